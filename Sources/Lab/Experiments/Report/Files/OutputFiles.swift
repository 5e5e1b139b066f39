import EventLoop
import Glibc

/// `ResultWriter` with the errors of an experiment.
package enum OutputFiles {
    package typealias File = ResultWriter.File

    /// Makes the directory, and throws if it takes no file. Call it before the work whose result goes there.
    package static func prepare(_ directory: String) throws(ExperimentError) {
        do { try ResultWriter.prepare("\(directory)/.probe") } catch {
            throw ExperimentError("cannot write to \(directory): \(error.cause)")
        }
    }

    /// See `ResultWriter.replace`.
    package static func replace(_ path: String, with bytes: [UInt8]) throws(ExperimentError) {
        do { try ResultWriter.replace(path, with: bytes) } catch { throw ExperimentError("cannot \(error)") }
    }

    /// See `ResultWriter.publish`.
    package static func publish(_ files: [File], in directory: String, superseding others: [String] = [])
        throws(ExperimentError) -> String?
    {
        do { return try ResultWriter.publish(files, in: directory, superseding: others) } catch {
            throw ExperimentError("cannot \(error)")
        }
    }

    /// The files with this ending in a subdirectory of a result, as `publish` takes them.
    package static func names(in subdirectory: String, of directory: String, ending: String) -> [String] {
        ResultWriter.names(in: "\(directory)/\(subdirectory)").filter { $0.hasSuffix(ending) }.map {
            "\(subdirectory)/\($0)"
        }
    }

    /// Writes all bytes to an open file. After a partial write only the next one sets `errno`, so this goes on until one fails.
    package static func write(_ bytes: [UInt8], to descriptor: Int32, named name: String) throws(ExperimentError) {
        var done = 0
        while done < bytes.count {
            let count = bytes[done...].withUnsafeBytes { Glibc.write(descriptor, $0.baseAddress, $0.count) }
            guard count >= 0 || errno == EINTR else { throw failure(name) }
            done += max(0, count)
        }
    }

    /// With the cause in `errno`.
    package static func failure(_ name: String) -> ExperimentError {
        let cause = String(cString: strerror(errno))
        return ExperimentError("cannot write \(name): \(cause)")
    }
}
