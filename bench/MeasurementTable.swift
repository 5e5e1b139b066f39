import Load

/// The table of `run` and `sweep`. It is printed as results arrive, so its columns have fixed widths, which add up to less than 100.
struct MeasurementTable {
    private static let columns = [
        ("ANSWERED/S", 12), ("CPU US", 8), ("LOAD US", 8), ("P50 US", 10), ("P99 US", 10), ("P99.9 US", 10),
        ("MAX US", 10), ("RSS MIB", 8), ("WRONG", 6),
    ]
    private static let labelWidth = 8
    private var isEmpty = true

    /// Prints a title, the median, lowest and highest of the repetitions, and the notes.
    ///
    /// The latencies in the row `median` are those of all requests. Scripts find that row by its name.
    mutating func print(_ measurement: Measurement) {
        if isEmpty {
            printLine("a workload's first row has the latencies of all requests, the others those of one repetition")
            printLine(line("", Self.columns.map(\.0)))
        }
        isEmpty = false
        printText(measurement.name)
        let capacity = measurement.capacityPerSecond.map { "; capacity \($0.short)/s" } ?? ""
        printText(" " + measurement.pacing + capacity)
        var median = cells(measurement, \.median, \.overall)
        if measurement.isGeneratorLimited { median[0] += "*" }
        median += [
            measurement.residentBytes.map { (Double($0) / 1_048_576).decimals(1) } ?? "-", "\(measurement.wrong)",
        ]
        printLine(line(" median", median))
        if measurement.repetitions.count > 1 {
            printLine(line(" lowest", cells(measurement, \.lowest, \.repetitions.lowest)))
            printLine(line(" highest", cells(measurement, \.highest, \.repetitions.highest)))
        }
        let nodes = measurement.nodeMicroseconds.map(\.median.short)
        if !nodes.isEmpty { printText("    CPU US of each node: \(nodes.joined(separator: ", "))") }
        if let probes = measurement.probes { printText("    " + probes.text) }
        for note in measurement.notes { printText("    " + note) }
    }

    private func cells(_ measurement: Measurement, _ value: (Spread) -> Double, _ latency: (Percentile) -> Double)
        -> [String]
    {
        let costs = [measurement.perSecond, measurement.cpuMicroseconds, measurement.generatorMicroseconds]
        let latencies =
            measurement.isSaturated
            ? ["-", "saturated", "-", "-"] : [50, 99, 99.9, 100].map { latency(measurement.latency($0)).short }
        return costs.map { value($0).short } + latencies
    }

    private func line(_ label: String, _ cells: [String]) -> String {
        var text = label + String(repeating: " ", count: Self.labelWidth - label.count)
        for (cell, column) in zip(cells, Self.columns) {
            text += String(repeating: " ", count: 1 + max(0, column.1 - cell.count)) + cell
        }
        return text
    }
}
