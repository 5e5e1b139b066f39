/// The throughput of all workloads: bars with the spread of the repetitions, each workload on its own scale, since a
/// lookup and a registration of 10,000 topics have nothing in common.
struct RatePlot {
    private static let (left, right, barHeight) = (360.0, 190.0, 20.0)

    private let workloads: [String]
    private let reports: [(name: String, report: Report)]

    init(_ workloads: [String], _ reports: [(String, Report)]) {
        self.workloads = workloads
        self.reports = reports.map { (name: $0.0, report: $0.1) }
    }

    var svg: String {
        let group = Double(reports.count) * Self.barHeight + 16
        let height = 70 + Double(workloads.count) * group + Double(reports.count) * 18 + 20
        let isLimited = reports.contains { $0.report.measurements.contains(where: \.isGeneratorLimited) }
        var canvas = Canvas(
            width: 960, height: height, title: "Answers per second at full load",
            subtitle: "Capacity, or median and range of the repetitions; each workload has its own scale"
                + (isLimited ? "; * \(GeneratorLoad.warning)" : ""))
        for (row, workload) in workloads.enumerated() {
            let place = 70 + Double(row) * group
            canvas.text(
                Self.left - 10, place + group / 2 - 4,
                workload.count > 52 ? String(workload.prefix(51)) + "…" : workload,
                anchor: "end")
            let found = reports.map { entry in
                let all = entry.report.measurements.filter { $0.name == workload && !$0.repetitions.isEmpty }
                return all.first { $0.throughput != nil } ?? all.first
            }
            let largest = found.compactMap { $0?.throughput?.highest }.max() ?? 0
            for case (let index, let value?) in found.enumerated() where largest > 0 {
                bar(value, largest, SeriesStyle.of(index), place + Double(index) * Self.barHeight, &canvas)
            }
        }
        for (index, entry) in reports.enumerated() {
            let place = height - 20 - Double(reports.count - 1 - index) * 18
            canvas.add(
                "<rect x='\(Self.left.decimals(0))' y='\((place - 10).decimals(1))' width='12' height='12' "
                    + "fill='\(SeriesStyle.of(index).color)'/>")
            canvas.text(Self.left + 20, place, "\(entry.name): \(entry.report.server); \(entry.report.versions)")
        }
        return canvas.svg
    }

    private func bar(
        _ found: Measurement, _ largest: Double, _ style: SeriesStyle, _ place: Double, _ canvas: inout Canvas
    ) {
        let scale = (960 - Self.left - Self.right) / largest
        let middle = place + (Self.barHeight - 4) / 2
        guard let value = found.throughput else {
            return canvas.text(Self.left, middle + 4, "not measured: the rate was fixed", color: style.color)
        }
        canvas.add(
            "<rect x='\(Self.left.decimals(1))' y='\(place.decimals(1))' width='\((value.median * scale).decimals(1))' "
                + "height='\((Self.barHeight - 4).decimals(1))' fill='\(style.color)' fill-opacity='0.75'/>")
        let (from, to) = (Self.left + value.lowest * scale, Self.left + value.highest * scale)
        canvas.line(from, middle, to, middle, color: "#000", width: 1.5)
        for end in [from, to] { canvas.line(end, middle - 4, end, middle + 4, color: "#000", width: 1.5) }
        canvas.add(style.marked(Self.left + value.median * scale, middle))
        canvas.text(to + 8, middle + 4, "\(value.median.short)/s\(found.isGeneratorLimited ? "*" : "")")
    }
}
