import Basics
import FailureDetector
import Remoting

// Signs of life: the repeated registration, BROKER_HEARTBEAT (904) and QUERY_DATA_VERSION (322).

extension NameServer {
    /// 904: moves the time stamp of a known replica; an unknown one is no error (protocol.md 2.12). Of two brokers at one
    /// address only the one that speaks is heard.
    mutating func brokerHeartbeat(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) {
        guard let beat = LightHeartbeat(header) else {
            return fail("clusterName or brokerAddr is missing", arrival, &output)
        }
        _ = registry.lightHeartbeat(beat, arrival, &directives)
        output.answer(arrival)
    }

    /// 322: says whether the broker's DataVersion is the registered one, and moves the time stamp in any case (2.11).
    mutating func queryDataVersion(
        _ header: borrowing CommandHeader, _ body: UnsafeRawBufferPointer, _ arrival: Arrival,
        _ output: inout ByteWriter, _ directives: inout [Directive]
    ) {
        guard let beat = LightHeartbeat(header) else {
            return fail("clusterName or brokerAddr is missing", arrival, &output)
        }
        let version: DataVersion?
        do throws(RemotingError) {
            version = body.isEmpty ? nil : try DataVersion.decode(body, receivedAt: arrival.wallTime)
        } catch {
            return fail("\(error)", arrival, &output)
        }
        guard let known = registry.queryDataVersion(version, beat, arrival, &directives) else {
            return output.answer(arrival, fields: .one("changed", "true"))
        }
        let mark = output.beginAnswer(arrival, fields: .one("changed", known == version ? "false" : "true"))
        known.encode(into: &output)
        ResponseFrame.end(&output, mark)
    }

    mutating func unregisterBroker(
        _ header: borrowing CommandHeader, _ arrival: Arrival, _ output: inout ByteWriter,
        _ directives: inout [Directive]
    ) {
        let broker: ReplicaIdentity
        do throws(MissingField) {
            broker = ReplicaIdentity(
                cluster: try header.required("clusterName"), name: try header.required("brokerName"),
                id: try header.requiredInteger("brokerId"), address: try header.required("brokerAddr"))
        } catch {
            return fail(error.remark, arrival, &output)
        }
        supersede(broker)
        registry.unregister(broker, arrival, &directives)
        output.answer(arrival)
    }
}
