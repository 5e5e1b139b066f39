"""The tables of bench/results/README.md that come from `hearsay-bench gossip`."""

from typing import Any

from . import pages

# By section: the heading of each column, and its key in the rows of hearsay-bench.
# CPU times are left out, because they omit sockets and TLS.
COLUMNS = {
    "idle": {"brokers": "brokers", "bytes a second on an idle link": "with TCP/IP"},
    "differences": {
        "differences": "differing",
        "bytes to find them, mean": "B mean",
        "bytes, p99": "B p99",
        "round trips, p99": "RTT p99",
    },
    "convergence": {
        "nodes": "nodes",
        "lost": "loss",
        "seconds until all know, mean": "known mean",
        "longest until all know": "known most",
        "seconds until all serve, mean": "served mean",
        "longest until all serve": "served most",
    },
    "detection": {
        "heartbeat / timeout": "timings",
        "cuts reported": "cuts seen",
        "seconds to the report, mean": "mean s",
        "at most": "most s",
    },
    "falseAlarms": {
        "brokers": "brokers",
        "hours": "hours",
        "heartbeats late by up to (s)": "heartbeats late by up to s",
        "false reports": "alarms",
    },
    "mesh": {"nodes": "nodes", "kB/s of one node": "KB/s with TCP/IP"},
}


def cell(value: str | float) -> str:
    if isinstance(value, str):
        return value
    return f"{value:,}" if isinstance(value, int) else pages.number(value)


def table(section: dict[str, Any]) -> str:
    columns = COLUMNS[section["name"]]
    return pages.table(list(columns), [[cell(row[key]) for key in columns.values()] for row in section["rows"]])


def tables(sections: list[dict[str, Any]]) -> str:
    return "\n\n".join(table(section) for section in sections if section["name"] in COLUMNS)
