/// What a run found of one figure, or several runs of one of its quantiles.
package struct FigureValue: Hashable, Sendable {
    /// In the figure's unit.
    package var number: Double
    /// Whether the run ended first, so that the true value is above `number`.
    package var isLowerBound = false

    /// Nil for a lower bound.
    var exact: Double? { isLowerBound ? nil : number }

    /// Joins the two tables that results store. A lower bound wins.
    static func all(_ figures: [Figure: Double], lowerBounds: [Figure: Double]) -> [Figure: FigureValue] {
        figures.mapValues { FigureValue(number: $0) }
            .merging(lowerBounds.mapValues { FigureValue(number: $0, isLowerBound: true) }) { $1 }
    }
}

extension Figure {
    /// As `text`, and `over 10 s` for a lower bound.
    package func words(_ value: FigureValue?) -> String {
        (value?.isLowerBound == true ? "over " : "") + text(value?.number)
    }
}
