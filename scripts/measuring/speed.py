"""Reads a raw file of scripts/compare."""

import json
from pathlib import Path
from statistics import median

from . import pages

PLAIN, PROTECT, REPLICATE = "Hearsay", "Hearsay protect", "Hearsay replicate"
TITLES = {PLAIN: "Hearsay", PROTECT: "in `protect`", REPLICATE: "in `replicate`"}
# Each workload's title in tables, and its arguments for nsload.
WORKLOADS = {
    f"{title}, {topics:,} topics": f"{mode} -c {connections} -t {topics}"
    for title, mode in [("4.x heartbeat", "heartbeat"), ("5.x heartbeat", "5x"), ("new DataVersion", "register")]
    for topics, connections in [(100, 16), (1_000, 8), (10_000, 4)]
} | {
    "lookup, depth 1": "route -c 32 -t 100 -b 2 -n look-",
    "lookup, depth 16": "route -c 32 -d 16 -t 100 -b 2 -n look-",
}


class Speed:
    """Hearsay in one or more modes beside one other NameServer."""

    def __init__(self, path: Path) -> None:
        self.raw = json.loads(path.read_text(encoding="utf-8"))
        found = {self.raw["work"][name]: turns for name, turns in self.raw["results"].items()}
        self.turns = {title: found[arguments] for title, arguments in WORKLOADS.items() if arguments in found}
        self.other: str = next(name for name in self.raw["start_s"] if name not in TITLES)
        self.servers: list[str] = [name for name in TITLES if name in self.raw["start_s"]] + [self.other]

    def values(self, work: str, server: str, figure: str = "req_per_s") -> list[float]:
        return [turn[figure] for turn in self.turns[work][server]]

    def rate(self, work: str, server: str) -> str:
        return f"{median(self.values(work, server)):,.0f}"

    def ratios(self, work: str, server: str) -> list[float]:
        """Divides the rates round by round, because other load on the machine changes more slowly than that."""
        pairs = zip(self.values(work, server), self.values(work, self.other), strict=True)
        return [ours / theirs for ours, theirs in pairs if theirs]

    def is_overloaded(self, work: str, server: str) -> bool:
        """Whether it answered SYSTEM_BUSY. Such responses are not part of its rate."""
        return any(turn.get("busy") for turn in self.turns[work][server])

    def startup(self, server: str) -> str:
        return f"{1000 * self.raw['start_s'][server]:,.0f} ms"

    def megabytes(self, server: str) -> tuple[float, float]:
        """The resident memory when idle, and the highest under load."""
        loaded = max(value for work in self.turns for value in self.values(work, server, "rss_mb"))
        return self.raw["idle_mb"][server], loaded

    def memory(self, server: str) -> str:
        return " / ".join(f"{value:,.0f} MB" for value in self.megabytes(server))

    def wrong(self) -> str:
        """The servers that gave wrong responses, with their number; empty if none did."""
        counts = {name: sum(sum(self.values(work, name, "errors")) for work in self.turns) for name in self.servers}
        return ", ".join(f"{count:,} of {name}" for name, count in counts.items() if count)

    def method(self) -> str:
        raw = self.raw
        rounds = len(next(iter(self.turns.values()))[PLAIN])
        parts = [
            f"Hearsay {raw['release']} (`{raw['commit']}`) on {raw['cores']} cores of {raw['machine']}.",
            "The servers had one core, and the load another." if raw["pinned"] else "Servers and load shared them.",
            f"Rounds: {rounds} of {raw['seconds']:g} s.",
            f"JVM: `{raw['heap']}`, warmed up for {raw['warm_up_s']:g} s with each workload." if raw["heap"] else "",
            f"Other processes used {raw['busy_cores']} cores at the start.",
            f"Wrong responses: {self.wrong() or 'none'}.",
        ]
        return pages.paragraph(" ".join(filter(None, parts)))

    def table(self) -> str:
        def cell(work: str, server: str) -> str:
            text = f"{self.rate(work, server)} ({pages.number(median(self.values(work, server, 'cpu_us')))})"
            return text + (", overloaded" if self.is_overloaded(work, server) else "")

        def ratio(work: str, server: str) -> str:
            ratios = self.ratios(work, server)
            return pages.spread(ratios, 2) if ratios else ""

        head = ["responses/s (CPU µs each)", *(TITLES.get(name, name) for name in self.servers)]
        rows = [
            [work, *(cell(work, name) for name in self.servers), ratio(work, PLAIN), ratio(work, PROTECT)]
            for work in self.turns
        ]
        rows.append(["startup", *map(self.startup, self.servers), "", ""])
        rows.append(["memory, idle / under load", *map(self.memory, self.servers), "", ""])
        return pages.table([*head, "ratio", "ratio in `protect`"], rows)
