"""Measures the most memory that a node of a site uses through a restart, many clients and the console."""

import json
import resource
import socket
import struct
import tempfile
import time
import urllib.request
from collections import deque
from collections.abc import Callable
from contextlib import ExitStack, suppress
from pathlib import Path
from typing import Any

from .servers import TIMEOUT, Launcher, Server, ServerError

CLIENTS = 20_000
TOPICS_OF_A_CLIENT = 10
# What somebody does in the console: both long lists, and a search that is typed letter by letter.
QUESTIONS = ["topics", "client-list", "events?seconds=3600"] + [
    f"{view}?search={text[:length]}"
    for view, text in [("topics", "orders-12"), ("client-list", "127.9.10.")]
    for length in range(1, len(text) + 1)
]


def frame(code: int, fields: dict[str, str], body: bytes = b"") -> bytes:
    header = json.dumps({"code": code, "flag": 0, "opaque": 1, "version": 479, "extFields": fields}).encode()
    return struct.pack(">II", 4 + len(header) + len(body), len(header)) + header + body


def call(connection: socket.socket, requests: list[bytes]) -> None:
    connection.sendall(b"".join(requests))
    with connection.makefile("rb") as answers:
        for _ in requests:
            size, header_size = struct.unpack(">II", answers.read(8))
            header = json.loads(answers.read(size - 4)[: header_size & 0xFFFFFF])
            if header["code"]:
                raise ServerError(f"a node answered with code {header['code']}: {header.get('remark')}")


def topic(number: int) -> str:
    return f"shop-orders-{number:07d}-changed"


def dial(node: Server, network: int, number: int) -> socket.socket:
    """Each broker and each client has a loopback address of its own."""
    source = f"127.{network}.{number // 250}.{1 + number % 250}"
    return socket.create_connection(("127.0.0.1", node.port), TIMEOUT, (source, 0))


def get(node: Server, path: str) -> Any:
    with urllib.request.urlopen(f"http://127.0.0.1:{node.http_port}/{path}", timeout=TIMEOUT) as answer:
        return json.load(answer)


def wait_for(what: str, condition: Callable[[], Any]) -> None:
    end = time.monotonic() + TIMEOUT
    while time.monotonic() < end:
        with suppress(OSError):
            if condition():
                return
        time.sleep(0.2)
    raise ServerError(f"not within {TIMEOUT} s: {what}")


class Site:
    """Mock brokers and clients, whose connections stay open until `cleanup` closes. The brokers answer no probes."""

    def __init__(self, brokers: int, topics: int, spread: int, port: int, cleanup: ExitStack) -> None:
        self.brokers, self.topics, self.spread, self.port, self.cleanup = brokers, topics, spread, port, cleanup

    def register(self, nodes: list[Server]) -> None:
        body = b""
        for number in range(self.brokers):
            if number % self.spread == 0:
                first = number // self.spread * self.topics
                queues = {"readQueueNums": 8, "writeQueueNums": 8, "perm": 6}
                table = {topic(one): {"topicName": topic(one)} | queues for one in range(first, first + self.topics)}
                wrapper = {"dataVersion": {"counter": 1, "timestamp": 1}, "topicConfigTable": table}
                body = json.dumps({"topicConfigSerializeWrapper": wrapper}).encode()
            for node in nodes:
                connection = self.cleanup.enter_context(dial(node, 1, number))
                address = f"{connection.getsockname()[0]}:{self.port}"
                names = {"brokerName": f"broker-{number}", "clusterName": "shop", "brokerId": "0"}
                call(connection, [frame(103, names | {"brokerAddr": address, "haServerAddr": address}, body)])

    def add_clients(self, nodes: list[Server], count: int) -> None:
        """The first clients close again if this process may not have so many files. The nodes still list them."""
        room = resource.getrlimit(resource.RLIMIT_NOFILE)[0] - 4 * self.brokers - 100
        connections: deque[socket.socket] = deque()
        total = self.brokers // self.spread * self.topics
        for number in range(count):
            connections.append(self.cleanup.enter_context(dial(nodes[number % len(nodes)], 9, number)))
            asked = range(number * TOPICS_OF_A_CLIENT, (number + 1) * TOPICS_OF_A_CLIENT)
            call(connections[-1], [frame(105, {"topic": topic(one % total)}) for one in asked])
            if len(connections) > room:
                connections.popleft().close()


def measure(hearsay: Path, brokers: int, topics: int, spread: int, clients: int = CLIENTS) -> int:
    """Returns the highest resident bytes of any of three nodes in `protect`."""
    most = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    resource.setrlimit(resource.RLIMIT_NOFILE, (most, most))
    with ExitStack() as cleanup:
        launcher = Launcher(Path(cleanup.enter_context(tempfile.TemporaryDirectory())), [], cleanup)
        # A short period shortens the start. The brokers register only once, so they must not expire.
        more = "timings: {heartbeat: 5s, expiry: 10m}\nlimits: {idleConnection: 10m}\n"
        nodes = launcher.nodes(hearsay, "protect", more, has_console=True)
        site = Site(brokers, topics, spread, launcher.port(), cleanup)
        site.register(nodes)
        wait_for("the nodes are ready", lambda: all(get(node, "readyz") for node in nodes))
        first = nodes[0] = launcher.restart(nodes[0])
        wait_for("the handover", lambda: get(first, "api/status")["totals"]["learned"] == brokers)
        site.register([first])
        wait_for("the restarted node is ready", lambda: get(first, "readyz"))
        site.add_clients(nodes, clients)
        with urllib.request.urlopen(f"http://127.0.0.1:{first.http_port}/page/stream", timeout=TIMEOUT) as stream:
            next(line for line in stream if line.startswith(b"event: round"))
            for question in QUESTIONS:
                get(first, "page/" + question)
                # The node limits the requests of each second.
                time.sleep(0.1)
        return max(node.peak_bytes() for node in nodes)
