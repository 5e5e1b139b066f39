/// One workload, measured along an axis.
package struct Curve {
    /// What is varied.
    package enum Axis: String, CaseIterable, Sendable {
        case rate, topics, brokers, connections

        var title: String {
            switch self {
            case .rate: "requests per second"
            case .topics: "topics of each broker"
            case .brokers, .connections: rawValue
            }
        }
    }

    private let title: String
    private let axis: Axis
    /// What was measured, with its nodes and gossip mode.
    package var server = ""
    /// In ascending order.
    package var points: [(value: Double, measurement: Measurement)] = []

    /// Nothing measured yet.
    package init(_ title: String, over axis: Axis) { (self.title, self.axis) = (title, axis) }

    /// A line for each repetition of each point; times in microseconds, latencies empty where it was saturated.
    ///
    /// The columns that begin with `all` have the percentiles of all requests of the point.
    package var csv: String {
        var text = "\(axis.rawValue),repetition,capacity,due,answered,wrong,saturated,cpu,p50,p90,p99,p999,max,"
        text += "allP50,allP90,allP99,allP999,allMax,generatorLimited,answeringBrokers\n"
        for (value, found) in points {
            let overall = Measurement.percentiles.map { found.latency($0).overall }
            for (number, one) in found.repetitions.enumerated() {
                let counts: [Double?] = [
                    value, Double(number + 1), found.capacityPerSecond, Double(one.due) / one.seconds, one.perSecond,
                    Double(one.wrong + one.unanswered), found.isSaturated ? 1 : 0,
                ]
                let times = [one.cpuMicroseconds] + (one.latencies + overall).map { found.isSaturated ? nil : $0 }
                text +=
                    (counts.map { $0?.decimals(0) ?? "" } + times.map { $0?.decimals(2) ?? "" }).joined(separator: ",")
                    + (found.isGeneratorLimited ? ",1" : ",0")
                text += ",\(found.probes?.answeringBrokers ?? 0)\n"
            }
        }
        return text
    }

    /// Latency and CPU time, and capacity where the axis changes it.
    package var svg: String {
        func line(_ name: String, _ values: (Measurement) -> Spread) -> CurvePanel.Line {
            let spreads = points.map { (x: $0.value, y: values($0.measurement)) }
            return (name, spreads.filter { $0.y.lowest > 0 }.map { ($0.x, $0.y.median, $0.y) })
        }
        let latencies = [50, 99].map { percentile -> CurvePanel.Line in
            let found = points.filter { !$0.measurement.isSaturated }.map {
                (x: $0.value, y: $0.measurement.latency(Double(percentile)))
            }
            let drawn = found.filter { $0.y.overall > 0 && $0.y.repetitions.lowest > 0 }
            return ("p\(percentile)", drawn.map { ($0.x, $0.y.overall, $0.y.repetitions) })
        }
        var panels = [
            CurvePanel(
                title: "latency, µs", lines: latencies, gaps: points.filter(\.measurement.isSaturated).map(\.value)),
            CurvePanel(title: "server CPU, µs per response", lines: [line("") { $0.cpuMicroseconds }]),
        ]
        if axis != .rate {
            panels.append(
                CurvePanel(
                    title: "capacity, responses per second", lines: [line("") { Spread([$0.capacityPerSecond ?? 0]) }]))
        }
        panels.removeAll { $0.gaps.isEmpty && $0.lines[0].points.isEmpty }
        var canvas = Canvas(
            width: CurvePanel.width, height: 108 + Double(panels.count) * CurvePanel.height, title: title,
            subtitle: "Latency of all requests, otherwise medians; band: lowest to highest repetition; logarithmic axes"
        )
        let limited = points.filter(\.measurement.isGeneratorLimited).map(\.value)
        if !limited.isEmpty {
            canvas.text(20, canvas.height - 22, "* \(GeneratorLoad.warning)", size: 11, color: "#444")
        }
        for (number, panel) in panels.enumerated() {
            panel.draw(
                over: points.map(\.value), marked: limited, top: 70 + Double(number) * CurvePanel.height, &canvas)
        }
        canvas.text(canvas.width / 2, canvas.height - 34, axis.title, anchor: "middle")
        canvas.text(20, canvas.height - 6, server, size: 11, color: "#444")
        return canvas.svg
    }
}
