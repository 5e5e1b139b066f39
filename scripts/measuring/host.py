"""Reads what a raw file must record about its origin: commit, machine and load."""

import os
import platform
import re
import subprocess
import time
from pathlib import Path
from typing import Any


def cores() -> list[int]:
    """The cores that this process may use."""
    return sorted(os.sched_getaffinity(0))


def origin(hearsay: Path) -> dict[str, Any]:
    """The commit is the program's own, because the checkout may have changed since the build."""
    version = subprocess.run([hearsay, "version"], capture_output=True, text=True).stdout
    commit = re.search(r"^commit (\S+)", version, re.MULTILINE)
    release = re.match(r"hearsay (\S+)", version)
    processors = Path("/proc/cpuinfo").read_text()
    model = re.search(r"^model name\s*: (.+)", processors, re.MULTILINE)
    processor = (model[1] if model else platform.machine()) + (" (virtual)" if " hypervisor" in processors else "")
    return {
        "release": release[1] if release else None,
        "commit": commit[1] if commit else "unknown",
        "date": time.strftime("%Y-%m-%d"),
        "machine": f"{processor}, Linux {'.'.join(platform.release().split('.')[:2])}",
        "cores": len(cores()),
        "load_average": round(os.getloadavg()[0], 2),
    }


def busy_cores(seconds: float = 1) -> float:
    """How many of those cores are in use now. Unlike the load average, this excludes a run that has just ended."""

    def ticks() -> tuple[int, int]:
        names = {f"cpu{core}" for core in cores()}
        lines = map(str.split, Path("/proc/stat").read_text().splitlines())
        rows = [[int(word) for word in words[1:9]] for words in lines if words[0] in names]
        return sum(map(sum, rows)), sum(row[3] + row[4] for row in rows)

    before = ticks()
    time.sleep(seconds)
    total, idle = (late - early for early, late in zip(before, ticks(), strict=True))
    return round(len(cores()) * (total - idle) / max(1, total), 2)
