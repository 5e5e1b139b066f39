import Remoting

/// What the page's script needs to say a lane's value at a time.
struct LaneData {
    let span: TimeSpan

    /// The whole timeline: the axis, each arm's faults, and the lanes in the order of the page.
    func write(
        _ lanes: [Lane], faults: [(arm: Arm, windows: FaultWindows)], of scenario: Scenario, to json: inout JSONWriter
    ) {
        let names = PartyNames(scenario).faultNames
        json.object { json in
            json.member("start", span.start)
            json.member("end", span.end)
            json.member("column", span.columnWidth)
            json.member("states", LaneState.allCases.map(\.title))
            json.member("faults") { json in
                for (arm, windows) in faults {
                    json.key(arm.rawValue)
                    json.array(windows.windows) { json, window in
                        json.array { json in
                            json.add(window.from)
                            json.add(window.to)
                            json.add("\(names[window.fault]): \(scenario.faults[window.fault].text)")
                        }
                    }
                }
            }
            json.member("lanes", lanes) { json, lane in json.object { write(lane, to: &$0) } }
        }
    }

    private func write(_ lane: Lane, to json: inout JSONWriter) {
        switch lane.content {
        case .states(let spans, let shadow):
            json.member("kind", "states")
            json.member("spans", spans) { write($1, to: &$0) }
            json.member("broker", shadow) { write($1, to: &$0) }
        case .steps(let steps, let parts):
            json.member("kind", lane.subject.group == .queues ? "owners" : "steps")
            json.member("parts", parts)
            json.member("steps", steps) { json, step in
                json.array { json in
                    json.add(step.from)
                    json.array(step.values) { $0.add($1) }
                }
            }
        case .rates(let rates, let unit):
            json.member("kind", "rates")
            json.member("unit", unit)
            json.member("rates", rates) { $0.add(Self.short($1)) }
        case .columns(let categories):
            json.member("kind", "columns")
            json.member("names", categories.map(\.title))
            json.member("counts", categories) { json, category in json.array(category.counts) { $0.add($1) } }
        case .latencies(let columns):
            json.member("kind", "latencies")
            json.member("columns", columns) { json, latency in
                guard let latency else { return json.addNull() }
                json.array { json in
                    json.add(Self.short(latency.median))
                    json.add(Self.short(latency.high))
                    json.add(latency.count)
                }
            }
        case .marks(let marks):
            json.member("kind", "marks")
            json.member("marks", marks) { json, mark in
                json.array { json in
                    json.add(mark.time)
                    json.add(mark.text)
                }
            }
        }
    }

    private func write(_ span: StateSpan, to json: inout JSONWriter) {
        json.array { json in
            json.add(span.from)
            json.add(span.to)
            json.add(LaneState.allCases.firstIndex(of: span.state)!)
        }
    }

    /// Three places: more are never shown.
    private static func short(_ value: Double) -> Double { (value * 1000).rounded() / 1000 }
}
