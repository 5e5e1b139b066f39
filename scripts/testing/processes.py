"""Runs some tests one after the other in a process of their own, and reads its event stream.

Swift Testing cannot stop a test that blocks its thread, and a crash ends all tests of the process. Here a hang or a
crash fails one test by its name, and a new process runs the rest.
"""

import json
import re
import subprocess
import tempfile
import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any, Literal

# How often the event stream is read, in seconds.
POLL_INTERVAL = 0.5
EVENT_STREAM = ["--event-stream-version", "0", "--event-stream-output-path"]


@dataclass
class Result:
    """The outcome of one test function, with all its arguments."""

    name: str
    outcome: Literal["passed", "failed", "skipped"] = "passed"
    seconds: float = 0
    messages: list[str] = field(default_factory=list)

    def fail(self, message: str) -> None:
        self.outcome = "failed"
        self.messages.append(message)


def suite_of(test: str) -> str:
    """`Module.Suite` for `Module.Suite/function()`."""
    return test.split("/")[0]


def slow_tests(tests: Sequence[str], records: Sequence[dict[str, Any]]) -> set[str]:
    """The tests that have the trait `.slow`, or are in a suite that has it. `records` describe tests and suites."""
    marked = [record for record in records if ".slow" in record.get("_tags", [])]
    suites = tuple(record["id"] + "/" for record in marked if record["kind"] == "suite")
    # An ID ends with the place in the source. The list of tests has that only where two names are equal.
    names = {name for record in marked for name in (record["id"], record["id"].rpartition("/")[0])}
    return {test for test in tests if test in names or test.startswith(suites)}


class Events:
    """What one process has reported so far. The format is version 0 of Swift Testing's event stream."""

    def __init__(self, tests: Sequence[str]) -> None:
        self.tests = set(tests)
        self.results: list[Result] = []
        self.running: Result | None = None
        self.started_at = 0.0
        # A line that names the arguments of the test case that runs, if it has any.
        self.arguments: list[str] = []

    def add(self, record: dict[str, Any]) -> None:
        event = record["payload"]
        if record["kind"] != "event":
            return
        texts = [message["text"] for message in event["messages"]]
        if place := event.get("issue", {}).get("sourceLocation"):
            texts.append(f"at {place['fileID']}:{place['line']}")
        # An issue from another thread names no test. Only one test runs at a time, so it belongs to that one.
        if event["kind"] == "issueRecorded" and not event["issue"]["isKnown"] and self.running:
            self.running.fail("\n".join(texts + self.arguments))
        # An ID ends with the place in the source. The list of tests has that only where two names are equal.
        name = event.get("testID", "")
        name = name if name in self.tests else name.rpartition("/")[0]
        if name not in self.tests:
            return
        if event["kind"] == "testSkipped":
            self.results.append(Result(name, "skipped", messages=texts))
        elif event["kind"] == "testStarted":
            self.running, self.started_at, self.arguments = Result(name), event["instant"]["absolute"], []
            self.results.append(self.running)
        elif event["kind"] == "testCancelled" and self.running and self.running.outcome == "passed":
            self.running.outcome, self.running.messages = "skipped", event.get("_comments", [])
        elif event["kind"] == "testCaseStarted" and "_testCase" in event:
            self.arguments = [f"with the arguments {event['_testCase']['displayName']}"]
        elif event["kind"] == "issueRecorded" and not event["issue"]["isKnown"] and not self.running:
            self.results.append(Result(name, "failed", messages=texts))
        elif event["kind"] == "testEnded" and self.running:
            self.running.seconds = event["instant"]["absolute"] - self.started_at
            self.running = None


class TestProgram:
    """The executable that `swift build --build-tests` makes."""

    def __init__(self, path: Path, limit: float) -> None:
        """After `limit` seconds a test, or one case of a test with arguments, counts as hung."""
        self.command = [str(path), "--testing-library", "swift-testing"]
        self.limit = limit
        self.is_stopped = False
        with tempfile.NamedTemporaryFile() as stream:
            command = [*self.command, "--list-tests", *EVENT_STREAM, stream.name]
            self.tests = subprocess.check_output(command, text=True).splitlines()
            self.slow = slow_tests(self.tests, [json.loads(line)["payload"] for line in stream])

    def run(self, tests: Sequence[str], niceness: int = 0) -> list[Result]:
        """Returns one result for each test."""
        results: list[Result] = []
        while tests and not self.is_stopped:
            results += self._run_process(tests, niceness)
            done = {result.name for result in results}
            tests = [test for test in tests if test not in done]
        return results

    def _filters(self, tests: Sequence[str]) -> list[str]:
        """Names whole suites where it can, because Swift Testing matches each filter against every test."""
        rest = set(tests)
        prefixes = []
        for prefix in sorted({suite_of(test) + "/" for test in tests}):
            below = {test for test in self.tests if test.startswith(prefix)}
            if below <= rest:
                prefixes.append(prefix)
                rest -= below
        return [word for prefix in prefixes + sorted(rest) for word in ("--filter", "^" + re.escape(prefix))]

    def _run_process(self, tests: Sequence[str], niceness: int) -> list[Result]:
        """Returns at least one result."""
        events = Events(tests)
        with tempfile.NamedTemporaryFile() as stream, tempfile.TemporaryFile() as output:
            command = ["nice", "-n", str(niceness), *self.command, "--no-parallel", "--quiet", *self._filters(tests)]
            command += [*EVENT_STREAM, stream.name]
            with subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output) as process:
                trouble = self._watch(process, Path(stream.name), events)
            output.seek(0)
            lines = output.read().decode(errors="replace").splitlines()
        # Swift Testing's own lines begin with a symbol and repeat the events.
        printed = "\n".join(line for line in lines if not line.startswith(tuple("◇✔✘↳➜━±")))
        if events.running:
            events.running.seconds = time.monotonic() - events.started_at
            events.running.fail("\n".join([trouble, *events.arguments]))
        elif not events.results:
            events.results = [Result(test, "failed", messages=[f"did not start: {trouble}"]) for test in tests]
        elif process.returncode and all(result.outcome != "failed" for result in events.results):
            # A sanitizer can end a process with an error after its last test.
            events.results[-1].fail(f"after this test, {trouble}")
        failed = [result for result in events.results if result.outcome == "failed"]
        if failed and printed:
            failed[-1].messages.append(f"its process printed:\n{printed}")
        return events.results

    def _watch(self, process: "subprocess.Popen[bytes]", path: Path, events: Events) -> str:
        """Reads events until the process ends or hangs, and returns which of the two happened."""
        last_event, pending = time.monotonic(), b""
        with path.open("rb") as stream:
            while True:
                try:
                    status = process.wait(POLL_INTERVAL)
                except subprocess.TimeoutExpired:
                    status = None
                *lines, pending = (pending + stream.read()).split(b"\n")
                for line in lines:
                    events.add(json.loads(line))
                    last_event = time.monotonic()
                if status is not None:
                    return f"the process ended with {f'signal {-status}' if status < 0 else f'status {status}'}"
                if self.is_stopped or time.monotonic() - last_event > self.limit:
                    process.kill()
                    return f"the test hung: it was stopped after {self.limit:g} s. If it is only slow, raise LIMIT."
