/// Fetches registration images over one link, one image at a time and part by part.
struct ImagePuller {
    /// The request that the peer has not answered yet.
    private(set) var request: (round: Round, item: UInt64)?
    private var bytes: [UInt8] = []
    /// The items that may be worth fetching, as of the last exchange. The next one is at the end.
    private var queue: [UInt64] = []

    /// How many bytes of the current image have arrived.
    var offset: Int { bytes.count }

    mutating func plan(_ items: [UInt64]) { queue = items.sorted(by: >) }

    /// Removes the next item from the queue; nil while an image is being fetched.
    mutating func next() -> UInt64? { request == nil ? queue.popLast() : nil }

    mutating func requested(_ item: UInt64, in round: Round) { request = (round, item) }

    /// Appends the next part, and returns the image when it is complete.
    mutating func append(_ chunk: ImageChunk) -> [UInt8]? {
        bytes += chunk.bytes
        guard bytes.count >= chunk.total else { return nil }
        defer { cancel() }
        return bytes
    }

    /// Discards the current image, and keeps the queue.
    mutating func cancel() { (request, bytes) = (nil, []) }
}
