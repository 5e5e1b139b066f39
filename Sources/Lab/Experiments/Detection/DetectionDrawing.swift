/// The charts and tables of a `DetectionPicture`.
struct DetectionDrawing {
    let picture: DetectionPicture

    /// The width of the classes of outage length, in seconds.
    private static let classWidth = 25

    var html: HTML {
        let legend = Chart.legend(picture.curves.map(\.mode))
        let all = tradeOff("all outages", DetectionPicture.outages)
        let kinds = DetectionPicture.outages.map { tradeOff($0.rawValue, [$0]) }
        let meanings = DetectionPicture.outages.map { "\($0.rawValue): \($0.title)" }.joined(separator: "; ")
        return """
            <section id="picture"><h2>Detection time against false removals</h2>
            <p class="note">Each point is one threshold: the heartbeat timeout in stock and off, and gossip.unreachableAfter in \
            protect and replicate. A timeout is run with the 30 s heartbeat and with about ten heartbeats per timeout, and \
            the point shows the one with fewer false removals. A false removal is an outage after which the live \
            broker was missing from any node's routes. Lower and further left is better. Bands and parentheses are 95 % \
            intervals. \(meanings). Outage lengths are uniform and the three kinds count equally; a real network has its own mix.</p>
            \(legend)<div class="panels">\(all)\(kinds)</div>
            <h2>Median detection time at equal false-removal rates</h2>
            \(table("equal-rates", picture.equalRates))
            <h2>False removals by outage length, with default settings</h2>
            \(legend)<div class="panels">\(DetectionPicture.outages.map(byLength))</div>
            \(table("defaults", picture.rows(of: picture.defaults)))
            <h2>All points</h2>
            <p class="note">Traffic is the mean of all registrations, probes and gossip in the cluster. Brokers have one topic; \
            a registration grows with the number of topics, and a probe does not.</p>
            \(table("points", picture.rows(of: picture.curves.flatMap(\.points))))</section>

            """
    }

    private func tradeOff(_ title: String, _ faults: [DetectionFault]) -> HTML {
        let longest = picture.curves.flatMap(\.points).map(\.detection.median).max() ?? 0
        let lines = picture.curves.map { curve -> (arm: Arm, points: [Chart.Point]) in
            let points = curve.points.map { point -> Chart.Point in
                let rate = DetectionPicture.Rate(point.outages.filter { faults.contains($0.fault) })
                return Chart.Point(
                    x: point.detection.median, y: rate.percent, band: rate.interval,
                    title: "threshold \(point.threshold) s: \(rate.text)")
            }
            return (curve.mode, points)
        }
        let chart = Chart(
            title: "false removals in %: \(title)", across: "seconds to detect a power loss",
            marks: Chart.scale(to: longest).map { ($0, ReportText.number($0)) }, top: 100, lines: lines)
        return figure(chart, named: "trade-off-\(faults.count == 1 ? title : "all")")
    }

    private func byLength(_ fault: DetectionFault) -> HTML {
        let starts = Array(stride(from: 0, to: 150, by: Self.classWidth))
        let lines = picture.defaults.map { point -> (arm: Arm, points: [Chart.Point]) in
            let points = starts.compactMap { start -> Chart.Point? in
                let lengths = start + 1...start + Self.classWidth
                let rate = DetectionPicture.Rate(
                    point.outages.filter { $0.fault == fault && lengths.contains($0.outage ?? 0) })
                guard rate.runs > 0 else { return nil }
                return Chart.Point(
                    x: Double(start) + Double(Self.classWidth) / 2, y: rate.percent, band: rate.interval,
                    title: "\(lengths.lowerBound) to \(lengths.upperBound) s: \(rate.text)")
            }
            return (point.mode, points)
        }
        let chart = Chart(
            title: "false removals in %: \(fault.rawValue)", across: "length of the outage in seconds",
            marks: (starts + [150]).map { (Double($0), "\($0)") }, top: 100, lines: lines)
        return figure(chart, named: "by-length-\(fault.rawValue)")
    }

    private func figure(_ chart: Chart, named name: String) -> HTML {
        .figure(
            chart.html, file: name + ".svg",
            content: chart.file(title: "Failure detection", subtitle: "simulated · bands are 95 % intervals"))
    }

    private func table(_ id: String, _ rows: [[String]]) -> HTML {
        let heads = rows[0].map { text -> HTML in "<th scope=\"col\">\(text)</th>" }
        let body = rows.dropFirst().map { row -> HTML in
            let cells = row.map { text -> HTML in "<td>\(text)</td>" }
            return "<tr>\(cells)</tr>\n"
        }
        return
            "<div class=\"scroll\"><table id=\"\(id)\"><thead><tr>\(heads)</tr></thead><tbody>\n\(body)</tbody></table></div>"
    }
}
