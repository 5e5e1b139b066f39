/// The timeline of one arm as an SVG file: the axis, the faults, the lanes in which something happens in any arm, and their legend.
struct TimelineFile {
    private let timeline: TimelineSection
    private let arm: Arm
    private var drawing: HTML = ""
    /// Where the next row begins.
    private var top = 0.0

    /// Of the three columns, in pixels.
    private static let (labelWidth, plotWidth, valueWidth) = (270.0, 680.0, 290.0)
    private static let width = labelWidth + plotWidth + valueWidth

    init(_ timeline: TimelineSection, arm: Arm) {
        (self.timeline, self.arm) = (timeline, arm)
        addRow("scenario time", timeline.ruler, height: 26, value: "")
        for fault in timeline.plannedFaults {
            addRow("fault \(fault.number)", fault.marks, height: 24, value: fault.times)
        }
        var group: Lane.Group?
        for lane in timeline.lanes where lane.arm == arm && !timeline.quiet.contains(lane.subject) {
            if lane.subject.group != group {
                group = lane.subject.group
                drawing += "<text x=\"10\" y=\"\(top + 18)\" font-weight=\"bold\">\(lane.subject.group.title)</text>\n"
                top += 24
            }
            add(lane)
        }
        addLegend()
    }

    var text: String {
        let result = timeline.result
        let run = result.runs.first.map { ", run \($0.number)" } ?? ""
        return SVGFile.text(
            title: result.scenario.title,
            subtitle: "\(arm.rawValue): \(arm.meaning) · driver \(result.driver.rawValue), seed \(result.seed)\(run)",
            size: (Self.width, top + 10), "\(timeline.definitions)\(drawing)")
    }

    private mutating func add(_ lane: Lane) {
        let scale = timeline.drawing.scale(lane)
        if !scale.isEmpty { top += 5 }
        for (text, y) in scale {
            drawing +=
                "<text x=\"\(Self.labelWidth - 4)\" y=\"\(top + Double(y) + 4)\" text-anchor=\"end\">\(text)</text>"
        }
        addRow(
            lane.subject.title, timeline.drawing.content(lane), height: Double(timeline.drawing.height(lane)),
            value: lane.summary)
    }

    /// The plot has a viewport of its own, to which its percentages refer.
    private mutating func addRow(_ label: String, _ plot: HTML, height: Double, value: String) {
        let (middle, right) = (top + height / 2 + 4, Self.labelWidth + Self.plotWidth)
        drawing += """
            <text class="ink" x="10" y="\(middle)">\(SVGFile.fitted(label, to: Self.labelWidth - 20))</text>\
            <svg x="\(Self.labelWidth)" y="\(top)" width="\(Self.plotWidth)" height="\(height)" overflow="visible">\(plot)</svg>\
            <line class="grid" x1="\(Self.labelWidth)" x2="\(right)" y1="\(top + height)" y2="\(top + height)"/>\
            <text x="\(right + 10)" y="\(middle)">\(SVGFile.fitted(value, to: Self.valueWidth - 10))</text>

            """
        top += height + 1
    }

    /// In two columns, with only the entries that the drawing uses.
    private mutating func addLegend() {
        let styles = Set(
            drawing.text.utf8.split(separator: UInt8(ascii: "\"")).filter { $0.count < 20 }.map { String($0) })
        let keys = timeline.keys.filter { $0.style == "shade" || styles.contains($0.style) }
        for (index, key) in keys.enumerated() {
            let (x, y) = (10 + Double(index % 2) * Self.width / 2, top + 14 + Double(index / 2) * 18)
            drawing += """
                <g transform="translate(\(x) \(y))">\(key.sample)<text x="36" y="11">\(key.title): \(key.meaning)</text></g>

                """
        }
        top += 14 + Double((keys.count + 1) / 2) * 18
    }
}
