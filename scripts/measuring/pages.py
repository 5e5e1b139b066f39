"""Formats tables, and puts them into the marked blocks of Markdown pages."""

import math
import re
import textwrap
from pathlib import Path
from statistics import median


def number(value: float, digits: int = 3) -> str:
    """Has at least so many significant digits."""
    places = max(0, digits - 1 - math.floor(math.log10(abs(value)))) if value and math.isfinite(value) else 0
    return f"{value:,.{places}f}"


def spread(values: list[float], digits: int = 3, result: float | None = None) -> str:
    """The result, which is the median by default, and the range if there is one."""
    result = median(values) if result is None else result
    middle, low, high = (number(value, digits) for value in (result, min(values), max(values)))
    return middle if low == high else f"{middle} ({low}–{high})"


def table(head: list[str], rows: list[list[str]]) -> str:
    lines = ["|" + "".join(f" {cell} |" if cell else " |" for cell in line) for line in [head, *rows]]
    return "\n".join([lines[0], "|---" * len(head) + "|", *lines[1:]])


def paragraph(text: str) -> str:
    return textwrap.fill(text, 140, break_long_words=False, break_on_hyphens=False)


def filled(page: Path, script: str, blocks: dict[str, str]) -> str:
    """The page with each block between `<!-- SCRIPT: NAME -->` and `<!-- end -->` replaced."""
    text = page.read_text(encoding="utf-8")
    for name, block in blocks.items():
        marker = f"<!-- {script}: {name} -->"
        found = re.search(re.escape(marker) + "((?:(?!<!--).)*)<!-- end -->", text, re.DOTALL)
        if not found:
            raise SystemExit(f"{page} has no block from {marker} to <!-- end -->")
        text = f"{text[: found.start(1)]}\n\n{block}\n\n{text[found.end(1) :]}"
    return text


def update(files: dict[Path, str], script: str, is_check: bool) -> int:
    """Writes the files that differ, or only lists them. Returns the exit status."""
    stale = [path for path, text in files.items() if not path.exists() or path.read_text(encoding="utf-8") != text]
    for path in stale:
        if is_check:
            print(f"{path} is out of date: run {script}")
        else:
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_text(files[path], encoding="utf-8")
    return 1 if is_check and stale else 0
