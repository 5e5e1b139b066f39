import Arguments
import Glibc
import Load

extension Program {
    /// This program. Throws if it is an unoptimised build of Hearsay.
    func optimised() throws(LoadError) -> Program {
        try refuseUnoptimised(file: path, called: path, advice: "measure .build/release/hearsay")
        return self
    }
}

/// Throws if the process is an unoptimised build of Hearsay. Only its program shows that, so an address is not enough.
func refuseUnoptimised(process: Int32) throws(LoadError) {
    try refuseUnoptimised(
        file: "/proc/\(process)/exe", called: "process \(process)", advice: "start the node from .build/release/hearsay"
    )
}

/// The beginning of `unoptimisedNotice`, which no optimised program contains.
private let mark = Array("this build is not optimised".utf8)

/// The file is searched and not executed, because it may be any server.
private func refuseUnoptimised(file path: String, called name: String, advice: String) throws(LoadError) {
    guard !isUnderTest, file(path, contains: mark) else { return }
    throw LoadError(.usage, "\(name) is not optimised, so its figures would mislead; run 'make build', and \(advice)")
}

/// False if the file cannot be read.
private func file(_ path: String, contains text: [UInt8]) -> Bool {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return false }
    defer { close(descriptor) }
    let size = Int(lseek(descriptor, 0, SEEK_END))
    guard size >= text.count, let start = mmap(nil, size, PROT_READ, MAP_PRIVATE, descriptor, 0), start != MAP_FAILED
    else { return false }
    defer { munmap(start, size) }
    let end = start + size - text.count + 1
    var next = start
    while let found = memchr(next, Int32(text[0]), end - next) {
        if memcmp(found, text, text.count) == 0 { return true }
        next = found + 1
    }
    return false
}
