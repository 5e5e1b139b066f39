"""A directory with processes on loopback, whose addresses and paths have other names in the manual."""

import os
import re
import shlex
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from contextlib import ExitStack
from pathlib import Path

# Seconds. It only keeps the script from waiting forever for a broken program.
DEADLINE = 300
POLL_INTERVAL = 0.2


def replace_words(text: str, table: dict[str, str], keeps_columns: bool = False) -> str:
    """Replaces the keys of the table, the longest first. `keeps_columns` adjusts the padding after a table's cell."""
    if not table:
        return text

    def replacement(match: re.Match[str]) -> str:
        new, padding = table[match[1]], match[2]
        return (new + "  ").ljust(len(match[0])) if keeps_columns and len(padding) > 1 else new + padding

    keys = "|".join(map(re.escape, sorted(table, key=len, reverse=True)))
    return re.sub(rf"({keys})(?!\d)( *)", replacement, text)


class Sandbox:
    def __init__(self, program: Path, stack: ExitStack) -> None:
        self.program, self.stack = program, stack
        self.directory = Path(stack.enter_context(tempfile.TemporaryDirectory())).resolve()
        # The real address or path for each one of the manual.
        self.real = {"/etc/hearsay": str(self.directory)}
        self.processes: dict[str, subprocess.Popen[bytes]] = {}
        # The user's own variables, such as NAMESRV_ADDR, must not lead a command to another cluster.
        self.environment = {"HOME": str(self.directory), "TZ": "UTC"}
        self.environment |= {name: os.environ[name] for name in ("PATH", "LD_LIBRARY_PATH") if name in os.environ}
        stack.callback(self.stop_all)

    def reserve(self, host: str, *ports: int) -> None:
        """Gives the manual's ports of this host consecutive free ports of loopback."""
        while True:
            with ExitStack() as attempt:
                holders = [attempt.enter_context(socket.socket()) for _ in ports]
                holders[0].bind(("127.0.0.1", 0))
                first = holders[0].getsockname()[1]
                try:
                    for offset, holder in enumerate(holders[1:], start=1):
                        holder.bind(("127.0.0.1", first + offset))
                except (OSError, OverflowError):
                    continue
                # The sockets never listen, so a server can bind their ports while no other process is assigned them.
                for offset, holder in enumerate(holders):
                    holder.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
                    self.real[f"{host}:{ports[offset]}"] = f"127.0.0.1:{first + offset}"
                self.stack.push(attempt.pop_all())
                return

    def write(self, name: str, text: str) -> None:
        (self.directory / name).touch(mode=0o600)
        (self.directory / name).write_text(replace_words(text, self.real))

    def as_shown(self, output: str) -> str:
        # The manual describes the packaged program, and tests run an unoptimised one.
        output = re.sub(r"(?m)^hearsay: this build is not optimised.*\n", "", output)
        return replace_words(output, {real: shown for shown, real in self.real.items()}, keeps_columns=True)

    def arguments(self, command: str) -> list[str]:
        return [str(self.program), *(replace_words(word, self.real) for word in shlex.split(command)[1:])]

    def run(self, command: str) -> tuple[int, str]:
        """Returns the exit status of a command line of the manual, and what a terminal would show."""
        result = subprocess.run(
            self.arguments(command),
            cwd=self.directory,
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=DEADLINE,
        )
        return result.returncode, self.as_shown(result.stdout)

    def start(self, name: str, command: str) -> None:
        with (self.directory / f"{name}.log").open("w") as log:
            self.processes[name] = subprocess.Popen(
                self.arguments(command),
                cwd=self.directory,
                env=self.environment,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
            )

    def log(self, name: str) -> str:
        return self.as_shown((self.directory / f"{name}.log").read_text())

    def stop(self, name: str, crash: bool = False) -> None:
        process = self.processes.pop(name)
        process.kill() if crash else process.terminate()
        process.wait(DEADLINE)

    def stop_all(self) -> None:
        for name in reversed(list(self.processes)):
            self.stop(name)

    def wait(self, what: str, attempt: Callable[[], tuple[bool, str]]) -> str:
        """Repeats an attempt until it succeeds, and returns its output."""
        deadline = time.monotonic() + DEADLINE
        while True:
            succeeded, output = attempt()
            if succeeded:
                return output
            for name, process in self.processes.items():
                if process.poll() is not None:
                    sys.exit(f"{name} has exited:\n{self.log(name)}")
            if time.monotonic() > deadline:
                sys.exit(f"waited in vain for {what}:\n{output}")
            time.sleep(POLL_INTERVAL)

    def wait_for(self, command: str, pattern: str = "", status: int = 0) -> str:
        """Repeats a command until it has this exit status, and its output has the pattern."""

        def attempt() -> tuple[bool, str]:
            actual, output = self.run(command)
            return actual == status and re.search(pattern, output, re.S) is not None, output

        return self.wait(f"status {status} and /{pattern}/ from {command}", attempt)

    def wait_for_log(self, name: str, pattern: str) -> str:
        """Returns the output of a running process up to the line that has the pattern."""

        def attempt() -> tuple[bool, str]:
            log = self.log(name)
            match = re.match(rf".*?(?:{pattern})[^\n]*\n", log, re.S)
            return (True, match[0]) if match else (False, log)

        return self.wait(f"/{pattern}/ from {name}", attempt)
