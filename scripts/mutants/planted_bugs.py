"""Reads planted.json, and writes its bugs into the text of the sources. docs/internals/simulator.md has the format."""

import json
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

ROOT = Path(__file__).resolve().parents[2]
TABLE = Path("scripts/mutants/planted.json")
SOURCES = Path("Sources/Node")

Json = dict[str, Any]


class StaleTable(Exception):
    """A row does not fit the sources."""


def bugs() -> dict[int, Json]:
    """The rows by their numbers. HEARSAY_MUTANT=NUMBER switches one on."""
    return dict(enumerate(json.loads((ROOT / TABLE).read_text()), start=1))


def place(code: str, text: str, start: int, end: int) -> tuple[int, int]:
    """Where the code is in this part of the text, however it is spaced or wrapped. It must be there exactly once."""
    tokens = r"\s*".join(map(re.escape, re.findall(r"\w+|\S", code)))
    found = list(re.compile(rf"(?<![\w.]){tokens}(?!(?<=\w)\w)").finditer(text, start, end))
    if len(found) != 1:
        raise StaleTable(f"has `{code}` {len(found)} times, not once")
    return found[0].span()


def insertions(number: int, edit: Json, text: str) -> Iterator[tuple[int, int, str]]:
    """Offsets, ranks and texts. Nothing is deleted, so edits can nest, and lines keep their numbers.

    At one offset, the lower rank comes first: statements, then the outer expression.
    """
    span = place(edit["in"], text, 0, len(text)) if "in" in edit else (0, len(text))
    if "append" in edit:
        yield len(text), 0, edit["append"] + "\n"
    elif "before" in edit:
        yield place(edit["before"], text, *span)[0], -len(text), f"if mutant({number}) {{ {edit['insert']} }}; "
    else:
        start, end = place(edit["expression"], text, *span)
        yield start, -end, f"(mutant({number}) ? ({edit['replacement']}) : ("
        yield end, 0, "))"


def planted_sources() -> dict[Path, str]:
    """The files that have a bug, each with all of its bugs."""
    texts: dict[Path, str] = {}
    changes: dict[Path, list[tuple[int, int, str]]] = {}
    stale = []
    for number, bug in bugs().items():
        for edit in bug["edits"]:
            path = SOURCES / edit["file"]
            try:
                text = texts.setdefault(path, (ROOT / path).read_text())
                changes.setdefault(path, []).extend(insertions(number, edit, text))
            except FileNotFoundError:
                stale.append(f"{bug['name']}: {path} does not exist")
            except StaleTable as error:
                stale.append(f"{bug['name']}: {path} {error}")
    if stale:
        raise StaleTable("\n".join([*stale, f"Change these rows of {TABLE}, then run scripts/mutants/planted NAME."]))
    for path, text in texts.items():
        for offset, _, code in sorted(changes[path], reverse=True):
            text = text[:offset] + code + text[offset:]
        texts[path] = text if "\nimport Basics\n" in f"\n{text}" else f"import Basics; {text}"
    return texts
