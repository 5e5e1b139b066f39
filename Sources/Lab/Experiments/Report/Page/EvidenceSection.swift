/// What a referee asks for: how to run it again, and what the files beside the page hold.
struct EvidenceSection {
    var command: String?
    var yaml: String?
    var files: [(name: String, content: String)]

    var html: HTML {
        var html: HTML = "<h2>Reproduce</h2>\n"
        if let command {
            html += "<p>Run this in the directory of this report:</p>\n<pre id=\"command\">\(command)</pre>\n"
        }
        if let yaml {
            html +=
                "<details><summary>\(ResultFiles.scenarioName)</summary><pre id=\"scenario\">\(yaml)</pre></details>\n"
        }
        let rows = files.map { name, content -> HTML in
            // A directory, or a name that stands for one file of each arm, is no link.
            let isFile = !name.hasSuffix("/") && !name.contains("-ARM.")
            let address =
                "./" + name.replacing("%", with: "%25").replacing("#", with: "%23").replacing("?", with: "%3F")
            let term: HTML = isFile ? "<a href=\"\(address)\">\(name)</a>" : "\(name)"
            return "<dt>\(term)</dt><dd>\(content)</dd>\n"
        }
        return "\(html)<h2>Raw data</h2>\n<dl class=\"setting\" id=\"files\">\n\(rows)</dl>\n"
    }
}

extension EvidenceSection {
    init(_ result: ExperimentResult) {
        self.init(
            command: result.command, yaml: result.scenario.yaml,
            files: [
                (
                    ResultFiles.resultName,
                    "One JSON object: program and machine, the parsed scenario, every figure and every verdict."
                ),
                (
                    "history-ARM.jsonl",
                    "All events of an arm\(result.runs.first.map { " of run \($0.number)" } ?? ""); every figure is computed from them. One JSON object per line: time (seconds since the cluster was "
                        + "ready), event (faultBegan, faultEnded, process, sight, topics, holds, divergence, divergences, alarm, gossipBytes, asks, "
                        + "route, send, received, note, ended) and its subject. pandas: read_json(lines=True); R: jsonlite::stream_in."
                ),
                (
                    "timeline-ARM.svg",
                    "The timeline of an arm as a picture of its own, with the lanes in which something happens."
                ),
            ])
        if result.runs.isEmpty { return }
        files.append(
            (
                ResultFiles.runsName,
                "One line for each run, arm and figure: run, seed, delay (seconds added to all fault times), arm, "
                    + "figure, value (empty: does not apply), isLowerBound (1: the run ended first, and the true value is higher)."
            ))
    }
}
