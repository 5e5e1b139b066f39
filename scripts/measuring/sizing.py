"""The tables of docs/lab/benchmarks.md: the latency of registrations, and the memory and CPU time of four sites."""

from statistics import median
from typing import Any

from . import pages
from .chart import chart

# By topics of a broker, the registrations a second. Two cores carry these rates with three nodes and TLS.
RATES = {100: 1_000, 1_000: 300, 10_000: 30}
SETUPS = {
    "1 node": "--nodes 1",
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
# The sites of scripts/compare, and what it adds to their names.
GROWING_SITES, GROWING = ["medium", "large"], ", one new topic a second"
SITE_OPTIONS = {name: "--brokers {} --topics {} --spread {} --rate {}".format(*site) for name, site in SITES.items()}
# For each step, the command, and the options that each of its runs adds.
STEPS = {
    "registrations": (
        "run heartbeat --warm-up 1 --seconds 2 --repetitions 3 --no-ceiling",
        {
            f"{topics} topics, {name}": f"--topics {topics} --rate {offered} {more}"
            for topics, offered in RATES.items()
            for name, more in SETUPS.items()
        },
    ),
    "sites": (
        # The warm-up is one heartbeat period, and so are the repetitions together.
        "run fleet --nodes 3 --gossip protect --new-topics 1 --warm-up 30 --seconds 10 --repetitions 3 --no-ceiling",
        SITE_OPTIONS,
    ),
}
# The places of p50 and p99 in the `latencies` of hearsay-bench.
P50, P99 = 0, 2

Runs = dict[str, list[dict[str, Any]]]


def per_core(repetition: dict[str, Any]) -> float:
    """The responses that the busiest node gives in a second of its CPU time."""
    return 1e6 / float(max(repetition.get("nodeMicroseconds") or [repetition["cpuMicroseconds"]]))


def rate(repetition: dict[str, Any]) -> float:
    return float(repetition["answered"] / repetition["seconds"])


def latency_cells(raw: dict[str, Any], name: str) -> list[str]:
    """p50 and p99 of all requests in milliseconds. The latency of a saturated run only reflects its length."""
    if any(one.get("saturated") for one in raw["runs"][name]):
        return ["saturated"] * 2
    found = raw.get("latencies", {}).get(name)
    return [pages.number(found[place] / 1000, 2) if found else "" for place in (P50, P99)]


def registrations_table(raw: dict[str, Any]) -> str:
    def cells(name: str) -> list[str]:
        reached = median(rate(one) for one in raw["runs"][name])
        # A repetition without a response has no CPU time.
        cpu = [1e6 / per_core(one) for one in raw["runs"][name] if one["answered"]]
        return [f"{reached:,.0f}", *latency_cells(raw, name), pages.spread(cpu, 2) if cpu else ""]

    rows = [
        [f"{topics:,}", name, f"{offered:,}", *cells(f"{topics} topics, {name}")]
        for topics, offered in RATES.items()
        for name in SETUPS
    ]
    return pages.table(["topics", "set-up", "sent/s", "answered/s", "p50 ms", "p99 ms", "CPU µs each"], rows)


def registrations_chart(runs: Runs) -> str:
    values = {
        f"{topics:,} topics, {offered:,} a second": {
            name: [one["latencies"][P50] for one in runs[f"{topics} topics, {name}"]] for name in SETUPS
        }
        for topics, offered in RATES.items()
    }
    return chart("Median latency of a registration in µs", values, list(SETUPS))


def milliseconds(repetitions: list[dict[str, Any]]) -> list[float]:
    """The CPU time of the busiest node in each second."""
    return [1000 * rate(one) / per_core(one) for one in repetitions]


def sites_table(raw: dict[str, Any]) -> str:
    rows = []
    for name, (brokers, topics, spread, lookups) in SITES.items():
        sizes = (f"{size:,}" for size in (brokers, topics, brokers * topics // spread, lookups))
        steady = max(one["residentBytes"] for one in raw["runs"][name])
        memory = (f"{size / 2**20:,.0f}" for size in (steady, raw["peak_bytes"][name]))
        rows.append(
            [name, *sizes, *latency_cells(raw, name), *memory, pages.spread(milliseconds(raw["runs"][name]), 2)]
        )
    head = ["site", "brokers", "topics of a broker", "topics", "lookups/s"]
    return pages.table([*head, "p50 ms", "p99 ms", "MiB, steady", "MiB, peak", "CPU ms/s"], rows)


def site_fault(name: str, measurement: dict[str, Any]) -> str | None:
    """Why a run did not put the load of its row on the nodes; None if it did."""
    brokers, probes = SITES[name][0], measurement.get("probes", {})
    if (answering := probes.get("answeringBrokers", 0)) < brokers:
        reason = f": {probes['reason']}" if "reason" in probes else ""
        return f"{answering:,} of {brokers:,} brokers answered probes{reason}"
    return next((note for note in measurement["notes"] if note.startswith("saturated")), None)


def table(step: str, raw: dict[str, Any]) -> str:
    return registrations_table(raw) if step == "registrations" else sites_table(raw)
