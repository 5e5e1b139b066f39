"""Draws measured ranges on a logarithmic axis, as SVG."""

import math
from statistics import median
from xml.sax.saxutils import escape

# Okabe and Ito's colours, which differ for every kind of colour vision; marks differ where colours are lost.
STYLES = [
    ("#D55E00", "circle"),
    ("#0072B2", "square"),
    ("#009E73", "diamond"),
    ("#CC79A7", "triangle"),
    ("#000000", "cross"),
    ("#E69F00", "circle"),
    ("#56B4E9", "square"),
]


def chart(title: str, values: dict[str, dict[str, list[float]]], series: list[str]) -> str:
    """Each series of each row has a mark at its median, and a stroke from its lowest to its highest value."""
    left, right, top, step = 250, 44, 58, 13
    rows = {name: [one for one in series if of.get(one)] for name, of in values.items()}
    everything = [value for of in values.values() for some in of.values() for value in some]
    low, high, ticks = scale(everything)
    width, heights = 860, {name: 12 + step * len(some) for name, some in rows.items()}
    height = top + sum(heights.values()) + 34

    def x(value: float) -> float:
        part = math.log10(value / low) / math.log10(high / low)
        return round(left + part * (width - left - right), 1)

    lines = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" '
        'font-family="sans-serif" font-size="12">',
        f"<title>{escape(title)}</title>",
        '<rect width="100%" height="100%" fill="#FFFFFF"/>',
        f'<text x="8" y="20" font-size="14" font-weight="bold">{escape(title)} (logarithmic scale)</text>',
    ]
    at = 8
    for name in series:
        lines += [
            mark(STYLES[series.index(name) % len(STYLES)], at + 6, 38),
            f'<text x="{at + 16}" y="42">{escape(name)}</text>',
        ]
        at += 36 + 7 * len(name)
    for tick in ticks:
        lines += [
            f'<path d="M{x(tick)} {top}V{height - 28}" stroke="#DDDDDD"/>',
            '<text x="{}" y="{}" text-anchor="middle">{}</text>'.format(x(tick), height - 12, format(tick, ",")),
        ]
    y = top
    for name, some in rows.items():
        lines.append(f'<path d="M8 {y}H{width - right}" stroke="#DDDDDD"/>')
        lines.append(f'<text x="8" y="{y + heights[name] / 2 + 4}">{escape(name)}</text>')
        for number, one in enumerate(some):
            style, found = STYLES[series.index(one) % len(STYLES)], values[name][one]
            line = y + 12 + step * number
            lines.append(f'<path d="M{x(min(found))} {line}H{x(max(found))}" stroke="{style[0]}" stroke-width="2"/>')
            lines.append(mark(style, x(median(found)), line))
        y += heights[name]
    return "\n".join(lines + ["</svg>"]) + "\n"


def scale(values: list[float]) -> tuple[float, float, list[float]]:
    """The lowest and the highest value of a logarithmic axis, and where it has lines."""
    first, last = math.floor(math.log10(min(values))), math.ceil(math.log10(max(values)))
    return 10**first, 10**last, [10**one for one in range(first, last + 1)]


def mark(style: tuple[str, str], x: float, y: float) -> str:
    color, shape = style
    if shape == "circle":
        return f'<circle cx="{x}" cy="{y}" r="4.5" fill="{color}"/>'
    points: dict[str, list[tuple[float, float]]] = {
        "square": [(-4, -4), (4, -4), (4, 4), (-4, 4)],
        "diamond": [(0, -5.5), (5.5, 0), (0, 5.5), (-5.5, 0)],
        "triangle": [(0, -5), (5, 4), (-5, 4)],
        "cross": [
            (-5, -3),
            (-3, -5),
            (0, -2),
            (3, -5),
            (5, -3),
            (2, 0),
            (5, 3),
            (3, 5),
            (0, 2),
            (-3, 5),
            (-5, 3),
            (-2, 0),
        ],
    }
    return '<path d="M{}Z" fill="{}"/>'.format("L".join(f"{x + dx:g} {y + dy:g}" for dx, dy in points[shape]), color)
