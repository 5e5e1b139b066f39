extension PlatformError {
    /// The error of a lookup that has not ended in time.
    package init(slowLookupOf host: String) {
        self.init(operation: "look up \(host)", name: "EAI_AGAIN", message: "DNS has not answered in time")
    }

    /// Whether a name could not be resolved.
    package var isLookupFailure: Bool { name.hasPrefix("EAI") }
}

/// A stream that resolves a name before it connects.
package protocol ResolvingStream {
    /// Whether it still waits for DNS.
    var isResolving: Bool { get }
}
