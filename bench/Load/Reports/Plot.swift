// Pictures of results as SVG, written here: no library, no script, readable in print and for the colour-blind.

/// Draws reports.
package enum Plot {
    /// One file.
    package struct Picture: Hashable, Sendable {
        /// Without an ending.
        package var name: String
        /// The file's text.
        package var svg: String
    }

    /// Lines that can be told apart by colour, dashes and marks.
    package static let seriesLimit = 6

    /// Whether `pictures` can give a file this name.
    package static func isOwn(file name: String) -> Bool {
        name.wholeMatch(of: /(latency-[0-9]+|throughput|figures)\.svg/) != nil
    }

    /// One latency picture for each measurement, one of the throughput of those that have one, and one of all figures.
    ///
    /// - Parameter names: one for each report, for the legend.
    package static func pictures(_ reports: [Report], names: [String]) -> [Picture] {
        let workloads = aligned(reports.map(\.measurements), by: \.name)
        var pictures = workloads.enumerated().map { index, workload in
            let series = workload.values.enumerated().compactMap { number, found -> LatencyPlot.Series? in
                found.map { (names[number], reports[number].server, SeriesStyle.of(number), $0) }
            }
            return Picture(name: "latency-\(index + 1)", svg: LatencyPlot(workload.title, series).svg)
        }
        let legend = zip(names, reports).map { "\($0): \($1.server.isEmpty ? "" : $1.server + "; ")\($1.versions)" }
        func addBars(_ name: String, _ title: String, _ subtitle: String, isLimited: Bool, _ rows: [BarPlot.Row]) {
            let subtitle = subtitle + (isLimited ? "; * \(GeneratorLoad.warning)" : "")
            let plot = BarPlot(title: title, subtitle: subtitle, rows: rows, legend: legend)
            if !rows.isEmpty { pictures.append(Picture(name: name, svg: plot.svg)) }
        }
        let loaded = workloads.filter { $0.values.contains { $0?.throughput != nil } }
        addBars(
            "throughput", "Answers per second at full load",
            "Capacity, or median and range of the repetitions; each workload has its own scale",
            isLimited: reports.contains { $0.measurements.contains(where: \.isGeneratorLimited) },
            loaded.map { row in (row.title, row.values.map { $0.map(BarPlot.Bar.init) }) })
        let figures = aligned(reports.map { $0.figures.map(CapacityResult.asRate) }, by: \.name)
        addBars(
            "figures", "Figures", "The result, and the range of the repetitions; each figure has its own scale",
            isLimited: reports.contains { $0.figures.contains(where: \.isGeneratorLimited) },
            figures.map { row in (row.title, row.values.map { $0.map(BarPlot.Bar.init) }) })
        return pictures
    }

    /// Puts the entries with one name side by side. A list may repeat a name, as a sweep over rates does: then the first ones
    /// belong together, the second ones, and so on.
    private static func aligned<Value>(_ lists: [[Value]], by name: (Value) -> String)
        -> [(title: String, values: [Value?])]
    {
        let groups = lists.map { Dictionary(grouping: $0, by: name) }
        return lists.joined().map(name).distinct.flatMap { name -> [(title: String, values: [Value?])] in
            let count = groups.map { $0[name]?.count ?? 0 }.max() ?? 0
            return (0..<count).map { index in
                (
                    count == 1 ? name : "\(index + 1) of \(count): \(name)",
                    groups.map { $0[name]?.dropFirst(index).first }
                )
            }
        }
    }
}

/// How one series looks: Okabe and Ito's colours, which differ for every kind of colour vision, in order of contrast on white.
struct SeriesStyle {
    let color: String
    let dashes: String
    /// Tells series apart where colours are lost.
    let mark: Character

    private static let all = [
        SeriesStyle(color: "#0072B2", dashes: "", mark: "c"), SeriesStyle(color: "#D55E00", dashes: "8 4", mark: "s"),
        SeriesStyle(color: "#009E73", dashes: "2 3", mark: "t"),
        SeriesStyle(color: "#CC79A7", dashes: "10 3 2 3", mark: "d"),
        SeriesStyle(color: "#000000", dashes: "4 2", mark: "d"),
        SeriesStyle(color: "#56B4E9", dashes: "1 4", mark: "s"),
    ]

    static func of(_ series: Int) -> SeriesStyle { all[series % all.count] }

    /// The mark at a place.
    func marked(_ x: Double, _ y: Double) -> String {
        switch mark {
        case "s": "<rect x='\((x - 4).decimals(1))' y='\((y - 4).decimals(1))' width='8' height='8' fill='\(color)'/>"
        case "t":
            "<path d='M\(x.decimals(1)) \((y - 5).decimals(1)) l5 9 h-10 z' fill='\(color)'/>"
        case "d":
            "<path d='M\(x.decimals(1)) \((y - 5.5).decimals(1)) l5.5 5.5 l-5.5 5.5 l-5.5 -5.5 z' fill='\(color)'/>"
        default: "<circle cx='\(x.decimals(1))' cy='\(y.decimals(1))' r='4' fill='\(color)'/>"
        }
    }
}

/// The frame of a picture and its text.
struct Canvas {
    let width: Double
    let height: Double
    private var body = ""

    init(width: Double, height: Double, title: String, subtitle: String) {
        self.width = width
        self.height = height
        text(20, 28, title, size: 16, weight: "bold")
        text(20, 48, subtitle, size: 12, color: "#444")
    }

    mutating func add(_ element: String) { body += element + "\n" }

    mutating func text(
        _ x: Double, _ y: Double, _ words: String, size: Int = 12, anchor: String = "start", weight: String = "normal",
        color: String = "#000", turned: Bool = false
    ) {
        let turn = turned ? " transform='rotate(-90 \(x.decimals(1)) \(y.decimals(1)))'" : ""
        add(
            "<text x='\(x.decimals(1))' y='\(y.decimals(1))' font-size='\(size)' text-anchor='\(anchor)' "
                + "font-weight='\(weight)' fill='\(color)'\(turn)>\(Self.escaped(words))</text>")
    }

    mutating func line(
        _ x1: Double, _ y1: Double, _ x2: Double, _ y2: Double, color: String = "#CCC", width: Double = 1
    ) {
        add(
            "<line x1='\(x1.decimals(1))' y1='\(y1.decimals(1))' x2='\(x2.decimals(1))' y2='\(y2.decimals(1))' "
                + "stroke='\(color)' stroke-width='\(width)'/>")
    }

    var svg: String {
        "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 \(Int(width)) \(Int(height))' width='\(Int(width))' "
            + "height='\(Int(height))' font-family='DejaVu Sans, Helvetica, Arial, sans-serif'>\n"
            + "<rect width='100%' height='100%' fill='#FFF'/>\n\(body)</svg>\n"
    }

    static func escaped(_ text: String) -> String {
        var escaped = ""
        for scalar in text.unicodeScalars {
            switch scalar {
            case "<": escaped += "&lt;"
            case ">": escaped += "&gt;"
            case "&": escaped += "&amp;"
            default: escaped.unicodeScalars.append(scalar)
            }
        }
        return escaped
    }
}
