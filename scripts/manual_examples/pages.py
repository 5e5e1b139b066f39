"""Reads the examples of the manual, compares them with real output, and writes them back.

An example is a line of a code block that begins with `$ hearsay`, and the lines up to the next such line or the end of
the block. A line `...` stands for omitted output.
"""

import re
from dataclasses import dataclass
from pathlib import Path

PROMPT = "$ hearsay"
OMISSION = "..."

# What differs between two runs of one command, and what replaces it in a comparison.
VARYING = [
    (r"\d{4}-\d\d-\d\d", "DATE"),
    (r"\d\d:\d\d:\d\d(\.\d+)?", "TIME"),
    (r"[\d,.]+ ?(messages)?/s\b", "RATE"),
    (r"(?<![\w.])([\d.]+ (ms|s|min|h)\b ?)+", ""),
    # `status` omits the column of uptimes if they are too long for the screen.
    (r"\bUP\b", ""),
    (r"process \d+", "PROCESS"),
    (r"\b[0-9a-f]{7,}\b", "ID"),
]


def comparable(text: str) -> str:
    """Returns the words of a text without what varies. Padding and line breaks depend on the length of ages."""
    text = " ".join(text.split())
    for pattern, word in VARYING:
        text = re.sub(pattern, word, text)
    return " ".join(text.split())


@dataclass
class Example:
    page: Path
    heading: str
    # The index of the command's line in the page.
    line: int
    indent: str
    command: str
    shown: list[str]
    # None until the command has run.
    actual: str | None = None

    def __str__(self) -> str:
        return f"{self.page}:{self.line + 1}: {self.command}"

    def shows(self, output: str) -> bool:
        parts = "\n".join("\0" if line == OMISSION else line for line in self.shown).split("\0")
        words = [re.escape(f" {comparable(part)}") if part.strip() else "" for part in parts]
        return re.fullmatch(r"(?: \S+)*?".join(words), f" {comparable(output)}".rstrip()) is not None

    @property
    def is_outdated(self) -> bool:
        return self.actual is not None and not self.shows(self.actual)


def read_examples(page: Path) -> list[Example]:
    examples: list[Example] = []
    heading, is_code, is_output = "", False, False
    for index, line in enumerate(page.read_text().splitlines()):
        text = line.lstrip()
        if text.startswith("```"):
            is_code, is_output = not is_code, False
        elif text.startswith(PROMPT):
            examples.append(Example(page, heading, index, line.removesuffix(text), text.removeprefix("$ "), []))
            is_output = is_code
        elif is_output:
            examples[-1].shown.append(line.removeprefix(examples[-1].indent))
        elif line.startswith("#") and not is_code:
            heading = line.lstrip("# ")
    return examples


def rewrite(outdated: list[Example]) -> None:
    """Replaces each example's output by the whole actual one."""
    for example in sorted(outdated, key=lambda example: -example.line):
        lines = example.page.read_text().splitlines()
        start = example.line + 1
        output = [(example.indent + line).rstrip() for line in (example.actual or "").splitlines()]
        lines[start : start + len(example.shown)] = output
        example.page.write_text("\n".join(lines) + "\n")
