import Basics

extension Timings {
    /// The keys of the section.
    package enum Key: String, SectionKey {
        /// As the property of that name.
        case heartbeat, scan, expiry, routePoll
        /// Its name in files.
        package static let section = "timings"
    }

    /// Reads and checks the section.
    package init(_ reader: MappingReader<Key>) {
        self.init()
        let period = Duration.milliseconds(10)...Duration.seconds(3600)
        heartbeat = reader.duration(.heartbeat, in: period, default: heartbeat)
        scan = reader.duration(.scan, in: period, default: scan)
        expiry = reader.duration(.expiry, in: .milliseconds(20) ... .seconds(86_400), default: expiry)
        routePoll = reader.duration(.routePoll, in: period, default: routePoll)
        if expiry <= heartbeat {
            reader.report(.expiry, "\(expiry.text) must be longer than timings.heartbeat (\(heartbeat.text))")
        }
        if expiry < scan {
            reader.report(.expiry, "\(expiry.text) must not be shorter than timings.scan (\(scan.text))")
        }
    }
}
