"""The tables of docs/lab/benchmarks.md: registrations a second by set-up, and the memory and CPU time of four sites."""

from statistics import median
from typing import Any

from . import pages
from .chart import chart

TOPICS = [10, 100, 1_000, 10_000]
SETUPS = {
    "1 node": "--nodes 1",
    "1 node, TLS": "--nodes 1 --tls",
    "3 nodes": "--nodes 3",
    "3 nodes, protect": "--nodes 3 --gossip protect",
    "3 nodes, protect, TLS": "--nodes 3 --gossip protect --tls",
}
# Brokers, topics of each, brokers that share a topic, and lookups a second in the whole cluster.
SITES = {
    "small": (4, 100, 2, 100),
    "medium": (50, 1_000, 5, 2_000),
    "large": (300, 5_000, 10, 20_000),
    "many brokers": (1_000, 1_000, 10, 2_000),
}
# The sites that are also measured with one new topic a second, and what that adds to the name of a run.
GROWING_SITES, GROWING = ["medium", "large"], ", one new topic a second"
SITE_OPTIONS = {name: "--brokers {} --topics {} --spread {} --rate {}".format(*site) for name, site in SITES.items()}
# For each step, the command, and the options that each of its runs adds.
STEPS = {
    "registrations": (
        "run heartbeat --closed 4 --seconds 2 --repetitions 3 --no-ceiling",
        {f"{topics} topics, {name}": f"--topics {topics} {more}" for topics in TOPICS for name, more in SETUPS.items()},
    ),
    "sites": (
        # The warm-up is one heartbeat period, and so are the repetitions together.
        "run fleet --nodes 3 --gossip protect --warm-up 30 --seconds 10 --repetitions 3 --no-ceiling",
        SITE_OPTIONS | {name + GROWING: SITE_OPTIONS[name] + " --new-topics 1" for name in GROWING_SITES},
    ),
}

Runs = dict[str, list[dict[str, Any]]]


def per_core(repetition: dict[str, Any]) -> float:
    """The responses that the busiest node gives in a second of its CPU time."""
    return 1e6 / float(max(repetition.get("nodeMicroseconds") or [repetition["cpuMicroseconds"]]))


def rate(repetition: dict[str, Any]) -> float:
    return float(repetition["answered"] / repetition["seconds"])


def rounded(values: list[float]) -> str:
    return f"{float(f'{median(values):.2g}'):,.0f}"


def registrations_table(runs: Runs, limited: list[str]) -> str:
    """Marks the rates of the runs that the load generator may have limited."""

    def cell(name: str) -> str:
        reached = rounded([rate(one) for one in runs[name]]) + (r"\*" if name in limited else "")
        return f"{rounded([per_core(one) for one in runs[name]])} ({reached})"

    rows = [[name, *(cell(f"{topics} topics, {name}") for topics in TOPICS)] for name in SETUPS]
    return pages.table(["", *(f"{topics:,} topics" for topics in TOPICS)], rows)


def registrations_chart(runs: Runs) -> str:
    values = {
        f"{topics:,} topics": {name: [per_core(one) for one in runs[f"{topics} topics, {name}"]] for name in SETUPS}
        for topics in TOPICS
    }
    return chart("Registrations a second, with one core for each node", values, list(SETUPS))


def milliseconds(repetitions: list[dict[str, Any]]) -> list[float]:
    """The CPU time of the busiest node in each second."""
    return [1000 * rate(one) / per_core(one) for one in repetitions]


def sites_table(runs: Runs, peaks: dict[str, int]) -> str:
    def cpu(name: str) -> str:
        return pages.spread(milliseconds(runs[name]), 2) if name in runs else ""

    rows = []
    for name, (brokers, topics, spread, lookups) in SITES.items():
        memory = max(one["residentBytes"] for one in runs[name]) / 2**20
        peak = f"{peaks[name] / 2**20:,.0f}" if name in peaks else ""
        sizes = (f"{size:,}" for size in (brokers, topics, brokers * topics // spread, lookups))
        rows.append([name, *sizes, f"{memory:,.0f}", peak, cpu(name), cpu(name + GROWING)])
    head = ["site", "brokers", "topics of a broker", "topics", "lookups/s", "MiB, steady", "MiB, peak", "CPU ms/s"]
    return pages.table([*head, "with one new topic a second"], rows)


def site_fault(name: str, measurement: dict[str, Any]) -> str | None:
    """Why a run did not put the load of its row on the nodes; None if it did."""
    brokers, probes = SITES[name.removesuffix(GROWING)][0], measurement.get("probes", {})
    if (answering := probes.get("answeringBrokers", 0)) < brokers:
        reason = f": {probes['reason']}" if "reason" in probes else ""
        return f"{answering:,} of {brokers:,} brokers answered probes{reason}"
    return next((note for note in measurement["notes"] if note.startswith("saturated")), None)


def table(step: str, raw: dict[str, Any]) -> str:
    if step == "registrations":
        return registrations_table(raw["runs"], raw.get("generator_limited", []))
    return sites_table(raw["runs"], raw.get("peak_bytes", {}))
