"""Runs suites side by side, so that tests which wait for real timers overlap with tests which compute.

As with `make --load-average`, another process starts whenever a core has nothing to do. A fixed number of processes
would leave the cores idle while they all wait, and delay the tests' real timers while they all compute.
"""

import os
import sys
import time
from collections.abc import Iterator, Sequence
from concurrent.futures import FIRST_COMPLETED, Future, ThreadPoolExecutor, wait
from pathlib import Path

from .processes import Result, TestProgram, suite_of

# The modules with long suites. They start first, so that the run does not end with one busy core.
SLOW_MODULES = ["EndToEndTests", "ExperimentsTests", "ScriptTests", "SimulatorTests", "LoadTests", "ConformanceTests"]
# Suites of the other modules share a process, because most of them take less than the 0.2 s that it needs to start.
QUICK_SUITES_PER_PROCESS = 6
# Processes for each core: the least, also on a machine that is busy with other work, and the most.
LEAST_PER_CORE, MOST_PER_CORE = 1.5, 4
# The load is sampled at this interval in seconds, and each sample has this weight in its moving average.
SAMPLE_INTERVAL, SAMPLE_WEIGHT = 0.1, 0.1
# Seconds between two lines of progress in a file or a pipe.
PROGRESS_INTERVAL = float(os.environ.get("HEARSAY_PROGRESS") or 30)


def batches(tests: Sequence[str]) -> Iterator[list[str]]:
    """The tests of each process, in the order in which they start."""
    suites: dict[str, list[str]] = {}
    for test in tests:
        suites.setdefault(suite_of(test), []).append(test)
    for module in SLOW_MODULES:
        yield from [suites.pop(suite) for suite in list(suites) if suite.startswith(module + ".")]
    quick = list(suites.values())
    for start in range(0, len(quick), QUICK_SUITES_PER_PROCESS):
        yield sum(quick[start : start + QUICK_SUITES_PER_PROCESS], [])


def runnable_threads() -> int:
    """How many threads of the machine run or wait for a core, besides this one."""
    return int(Path("/proc/loadavg").read_text().split()[3].split("/")[0]) - 1


def finished_batches(program: TestProgram, tests: Sequence[str]) -> Iterator[list[Result]]:
    """Yields the new results after each sample of the load, also if there are none."""
    cores = len(os.sched_getaffinity(0))
    waiting = list(batches(tests))
    running: set[Future[list[Result]]] = set()
    load = 0.0
    pool = ThreadPoolExecutor(MOST_PER_CORE * cores)
    try:
        while waiting or running:
            load += SAMPLE_WEIGHT * (runnable_threads() - load)
            has_room = len(running) < (MOST_PER_CORE if load < cores + 1 else LEAST_PER_CORE) * cores
            if waiting and has_room:
                running.add(pool.submit(program.run, waiting.pop(0)))
                # The average would notice the new process too late.
                load += 1
            done, running = wait(running, SAMPLE_INTERVAL, FIRST_COMPLETED)
            yield [result for job in done for result in job.result()]
    finally:
        # After Ctrl-C the processes end, and no further one starts.
        program.is_stopped = True


def run_all(program: TestProgram, tests: Sequence[str]) -> list[Result]:
    """Returns one result for each test. Names failed tests as they end, and shows the progress."""
    clear_line = "\r\033[K" if sys.stdout.isatty() else ""
    results: list[Result] = []
    print(f"running {len(tests)} tests", flush=True)
    started = shown = time.monotonic()
    for batch in finished_batches(program, tests):
        results += batch
        for result in batch:
            if result.outcome == "failed":
                print(f"{clear_line}failed: {result.name}", flush=True)
        if time.monotonic() - shown >= (1 if clear_line else PROGRESS_INTERVAL):
            shown = time.monotonic()
            progress = f"{len(results)} of {len(tests)} tests, {shown - started:.0f} s"
            print(clear_line + progress, end="" if clear_line else "\n", flush=True)
    print(clear_line, end="")
    return results
