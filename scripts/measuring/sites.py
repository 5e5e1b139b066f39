"""The part of scripts/compare that loads servers as a site does, and reads their CPU time in each second."""

import json
import subprocess
from contextlib import ExitStack
from pathlib import Path
from statistics import median
from typing import Any

from . import pages, sizing
from .servers import TIMEOUT, Server, ServerError

# By title: what one of three nodes gets.
SITES = {
    f"{name} site{sizing.GROWING}": f"--brokers {brokers} --topics {topics} --spread {spread} --rate {lookups // 3}"
    for name in sizing.GROWING_SITES
    for brokers, topics, spread, lookups in [sizing.SITES[name]]
}
REPETITIONS = 2


def measure(
    bench: list[str], servers: dict[str, Server], site: str, warm_up: float, seconds: float, directory: Path
) -> dict[str, list[dict[str, Any]]]:
    """Loads all servers at once, so that other load on the host affects them alike. Returns their repetitions."""
    words = f"run fleet {SITES[site]} --new-topics 1 --warm-up {warm_up} --seconds {seconds} --no-ceiling".split()
    results = {}
    with ExitStack() as cleanup:
        running = {}
        for name, server in servers.items():
            target = ["--server", f"127.0.0.1:{server.port}", "--pid", str(server.pid)]
            more = ["--repetitions", str(REPETITIONS), "--json", str(directory / f"{server.port}.json")]
            with (directory / f"{server.port}.out").open("w") as output:
                running[name] = subprocess.Popen(bench + words + target + more, stdout=output, stderr=output)
            cleanup.callback(running[name].wait)
            cleanup.callback(running[name].kill)
        for name, process in running.items():
            files = directory / str(servers[name].port)
            if process.wait(warm_up + 2 * REPETITIONS * seconds + 2 * TIMEOUT):
                raise ServerError(f"{name} failed at the {site}:\n{files.with_suffix('.out').read_text()[-2000:]}")
            results[name] = json.loads(files.with_suffix(".json").read_text())["measurements"][0]["repetitions"]
    return results


def table(sites: dict[str, dict[str, list[dict[str, Any]]]]) -> str:
    """The ratio is that of the second server's CPU time to the first one's."""

    def cell(repetitions: list[dict[str, Any]]) -> str:
        memory = max(one["residentBytes"] for one in repetitions) / 2**20
        return f"{pages.spread(sizing.milliseconds(repetitions), 2)}; {memory:,.0f} MiB"

    rows = []
    for site, servers in sites.items():
        ours, other = (median(sizing.milliseconds(one)) for one in servers.values())
        rows.append([site, *map(cell, servers.values()), pages.number(other / ours, 2)])
    return pages.table(["CPU ms in each second; memory", *next(iter(sites.values())), "ratio"], rows)
