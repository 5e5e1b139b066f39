"""Runs nodes against a DNS server that is slow, late or changes its records.

usage: unshare -rnmupf --kill-child python3 faulty_dns.py HEARSAY STORY, in an empty directory
"""

import json
import os
import re
import socket
import struct
import subprocess
import sys
import threading
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

HEARSAY = sys.argv[1]
records: dict[str, list[str]] = {}
delays: dict[str, float] = {}


def answer_queries(server: socket.socket) -> None:
    while True:
        query, client = server.recvfrom(512)
        end, labels = 12, []
        while query[end]:
            labels.append(query[end + 1 : end + 1 + query[end]].decode())
            end += query[end] + 1
        name = ".".join(labels)
        found = records.get(name, []) if query[end + 2] == 1 else []
        flags = 0x8580 if name in records else 0x8583
        answer = query[:2] + struct.pack(">5H", flags, 1, len(found), 0, 0) + query[12 : end + 5]
        answer += b"".join(struct.pack(">HHHIH", 0xC00C, 1, 1, 5, 4) + socket.inet_aton(one) for one in found)
        threading.Timer(delays.get(name, 0), server.sendto, (answer, client)).start()


def prepare() -> None:
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    socket.sethostname("container")
    files = {"resolv.conf": "nameserver 127.0.0.1\noptions timeout:30\n", "nsswitch.conf": "hosts: dns\n"}
    for name, text in files.items():
        Path(name).write_text(text)
        subprocess.run(["mount", "--bind", name, f"/etc/{name}"], check=True)
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind(("127.0.0.1", 53))
    threading.Thread(target=answer_queries, args=(server,), daemon=True).start()


def until(condition: Callable[[], object]) -> None:
    for _ in range(1200):
        try:
            if condition():
                return
        except OSError:
            pass
        time.sleep(0.1)
    raise TimeoutError


def log(name: str) -> str:
    return Path(f"{name}.out").read_text()


def start(name: str, words: str, **variables: str) -> "subprocess.Popen[bytes]":
    variables |= {"HOME": str(Path(name).absolute()), "HEARSAY_GOSSIP_KEY": "5a" * 32}
    variables |= {key: os.environ[key] for key in ("ASAN_OPTIONS", "TSAN_OPTIONS") if key in os.environ}
    with Path(f"{name}.out").open("w") as output:
        return subprocess.Popen([HEARSAY, *words.split()], env=variables, stdout=output, stderr=output)


def serve(name: str, words: str, **variables: str) -> "subprocess.Popen[bytes]":
    node = start(name, f"serve {words}", **variables)
    until(lambda: "boot success" in log(name) or node.poll() is not None)
    assert node.poll() is None
    return node


def run(words: str, status: int = 0) -> str:
    assert start("command", words).wait() == status
    return log("command")


def call(connection: socket.socket, code: int) -> Any:
    header = json.dumps({"code": code, "flag": 0, "language": "JAVA", "opaque": 1, "version": 479}).encode()
    connection.sendall(struct.pack(">II", 4 + len(header), len(header)) + header)
    with connection.makefile("rb") as answer:
        size, length = struct.unpack(">II", answer.read(8))
        return json.loads(answer.read(size - 4)[length:])


def peers(host: str, port: int = 9876) -> dict[str, bool]:
    with socket.create_connection((host, port)) as connection:
        return {peer["name"]: peer["connected"] for peer in call(connection, 29002)["peers"]}


def listen_as_systemd() -> socket.socket:
    """The socket for nodes with NOTIFY_SOCKET=@notify."""
    systemd = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    systemd.bind("\0notify")
    systemd.settimeout(120)
    return systemd


def slow() -> None:
    """Each lookup takes longer than a connect timeout. One list has absolute names."""
    records.update({"a.test": ["127.0.0.2"], "b.test": ["127.0.0.3"]})
    delays.update({"a.test": 3.5, "b.test": 3.5, "c.test": 600})
    serve("a", "--bind 127.0.0.2 --node a.test --peers a.test.;b.test.")
    until(lambda: "look up b.test.: DNS has not answered in time" in log("a"))
    serve("b", "--bind 127.0.0.3 --node b.test. --peers a.test;b.test")
    until(lambda: peers("127.0.0.2") == {"b.test": True})
    run("admin kv put N k v -n a.test;b.test")
    assert "DNS has not answered in time" in run("admin kv put N k v -n c.test --timeout 200ms", 1)


def slow_brokers() -> None:
    """Each broker's name takes longer than the timeout, and there are more of them than libuv looks up at a time."""
    serve("a", "--bind 127.0.0.2")
    for number in range(5):
        name, host = f"b{number}.test", f"127.0.1.{number + 1}"
        records[name], delays[name] = [host], 3.5
        start(name, f"broker --name b{number} --listen {host}:10911 --advertise {name}:10911 -n 127.0.0.2:9876")
    with socket.create_connection(("127.0.0.2", 9876)) as connection:
        until(lambda: len(call(connection, 29001)["brokers"]) == 5)
    run("admin topic create Orders -n 127.0.0.2:9876")
    assert run("doctor Orders -n 127.0.0.2:9876").count(".test:10911: it answers") == 5


def late_entry() -> None:
    """The node's entry is the second with its port, and is not its host name."""
    records["b.test"] = ["127.0.0.3"]
    Path("n.properties").write_text("hearsay.peers=gone.test;a.test;b.test:9886\n")
    checked = run("check n.properties")
    assert "DNS does not resolve any entry" in checked
    assert "not known yet" in checked
    systemd = listen_as_systemd()
    node = serve("a", "-c n.properties", NOTIFY_SOCKET="@notify")
    assert re.fullmatch(b"READY=1\nSTATUS=.*DNS does not resolve any entry.*", systemd.recv(4096))
    serve("b", "-c n.properties --listen 127.0.0.3:9886")
    client = socket.create_connection(("127.0.0.2", 9876))
    assert call(client, 29002)["node"] == "container"
    records["a.test"] = ["127.0.0.2"]
    until(lambda: peers("127.0.0.3", 9886) == {"gone.test": False, "a.test": True})
    assert systemd.recv(4096) == b"STATUS=listening at 0.0.0.0:9876"
    node.send_signal(1)
    until(lambda: "configuration reloaded" in log("a"))
    assert "needs a restart" not in log("a")
    until(lambda: peers("127.0.0.2") == {"gone.test": False, "b.test-9886": True})
    assert call(client, 29001)["node"] == "a.test"


def late_address() -> None:
    """The node of a cluster.yaml listens at a name that does not resolve yet."""
    Path("cluster.yaml").write_text(
        "nodes: [{name: a, listen: 'container.:9876', http: 'container.:9878'}, {name: b, listen: '127.0.0.3:9886'}]\n"
        "gossip: {mode: protect}\n"
    )
    for words in "check", "check --node a":
        assert "DNS does not resolve container. yet" in run(words)
    assert "the DNS lookup failed" in run("serve --node a --bind other.test", 2)
    waiting = start("a", "serve --node a")
    until(lambda: "waits and opens no port" in log("a"))
    waiting.terminate()
    assert waiting.wait() == 0
    systemd = listen_as_systemd()
    start("a", "serve --config cluster.yaml", HEARSAY_NODE="a", NOTIFY_SOCKET="@notify")
    assert re.fullmatch(b"STATUS=DNS does not resolve container.*\nEXTEND_TIMEOUT_USEC=90000000", systemd.recv(4096))
    serve("b", "--node b")
    until(lambda: "waits and opens no port" in log("a"))
    assert not any(is_open("127.0.0.9", port) for port in (9876, 9877, 9878))
    records["container"] = ["127.0.0.2"]
    until(lambda: systemd.recv(4096).startswith(b"READY=1\n"))
    assert all(is_open("127.0.0.2", port) for port in (9876, 9877, 9878))
    until(lambda: peers("127.0.0.2") == {"b": True})
    assert not any(is_open("127.0.0.9", port) for port in (9876, 9877, 9878))


def slow_address() -> None:
    """Each lookup of the node's own name takes longer than the 6 s after which the node reports the wait."""
    records["a.test"], delays["a.test"] = ["127.0.0.2"], 6.5
    Path("cluster.yaml").write_text("nodes: [{name: a, listen: 'a.test.:9876', http: 'a.test.:9878'}]\n")
    serve("a", "--node a")
    assert "DNS now resolves a.test." in log("a")
    assert is_open("127.0.0.2", 9876)
    assert not is_open("127.0.0.9", 9876)


def shared_name() -> None:
    """The list of nodes is one name. It leads to a second node only after the first has started."""
    subprocess.run(["ip", "address", "add", "192.0.2.1/32", "dev", "lo"], check=True)
    subprocess.run(["ip", "address", "add", "192.0.2.2/32", "dev", "lo"], check=True)
    records.update({"mq.test": ["127.0.0.2"], "own.test": ["127.0.1.1", "192.0.2.1", "192.0.2.2"]})
    serve("single", "--bind 192.0.2.1 --peers own.test")
    serve("a", "--bind 127.0.0.2 --peers mq.test")
    assert "no peer" not in run("status -n 127.0.0.2")
    records["mq.test"] = ["127.0.0.2", "127.0.0.3"]
    serve("b", "--bind 127.0.0.3 --peers mq.test")
    for name, other in ("b", "127.0.0.2"), ("a", "127.0.0.3"):
        wait_for_line(name, f"has no peer: mq.test is the only entry in its list of nodes, and also leads to {other}")
    assert "has no peer" in run("status --strict -n 127.0.0.2", 1)
    assert "no peer" not in log("single")


def wait_for_line(name: str, text: str) -> None:
    until(lambda: text in log(name))


def loopback_name() -> None:
    """The host's own name resolves to loopback, as in Debian's /etc/hosts."""
    records["container"] = ["127.0.1.1"]
    Path("cluster.yaml").write_text("nodes: [{name: a, listen: 'container.:9876'}]\n")
    Path("n.properties").write_text("bindAddress=container\nlistenPort=9886\n")
    serve("a", "--node a")
    serve("b", "-c n.properties")
    for name in "a", "b":
        wait_for_line(name, "listens only on loopback")
        assert "resolves to 127.0.1.1 here" in log(name)
    for port, words in enumerate(["127.0.1.1", "0.0.0.0"], 9900):
        node = serve("c", f"--listen {words}:{port}")
        node.terminate()
        assert node.wait() == 0
        assert "loopback" not in log("c")


def is_open(host: str, port: int) -> bool:
    with socket.socket() as connection:
        return connection.connect_ex((host, port)) == 0


def local_node() -> None:
    """Nothing names a node. The first one is watched as systemd would."""
    assert "none listens at 127.0.0.1:9876" in run("diff", 2)
    systemd = listen_as_systemd()
    words = "--peers 127.0.0.1;127.0.0.3 --bind"
    serve("a", f"{words} 127.0.0.1", NOTIFY_SOCKET="@notify", WATCHDOG_USEC="200000")
    serve("b", f"{words} 127.0.0.3")
    assert systemd.recv(4096) == b"READY=1\nSTATUS=listening at 127.0.0.1:9876"
    assert [systemd.recv(64) for _ in range(3)] == [b"WATCHDOG=1"] * 3
    # A command follows only the peers that the first node has met.
    until(lambda: peers("127.0.0.1") == {"127.0.0.3": True})
    said = run("admin kv put N k v")
    assert "so this uses 127.0.0.1:9876" in said
    assert said.count(": done") == 2


def failed_start() -> None:
    """systemd gets the reason in one line, and no report that the node is ready."""
    systemd = listen_as_systemd()
    Path("cluster.yaml").write_text("nodes: [{name: a, listen: '127.0.0.1:9876', http: '127.0.0.1:9878'}]\n")
    Path("wrong.yaml").write_text("".join(f"unknown{number}: 1\n" for number in range(100)))
    reasons = {
        "--node other": "other",
        "--node a --bind other.test": "the DNS lookup failed",
        "--node a": "9878",
        "--node a --config wrong.yaml": "unknown1",
    }
    with socket.create_server(("127.0.0.1", 9878)):
        for words, reason in reasons.items():
            assert start("a", f"serve {words}", NOTIFY_SOCKET="@notify").wait() == 2
            message = systemd.recv(65536)
            assert re.fullmatch(f"STATUS=cannot start: .*{reason}.*", message.decode()), message
            assert len(message) < 4096


def replaced_pod() -> None:
    """A pod returns with another name and address. One that is down, but still in DNS, stays a peer."""

    def pod(number: int, service: str = "pods.test") -> "subprocess.Popen[bytes]":
        words = f"--bind 127.0.0.{number} --http 127.0.0.{number}:9878 --node pod-{number}"
        return serve(f"pod-{number}", words, HEARSAY_GOSSIP_DISCOVERY=f"{service}:9877")

    def listed() -> bytes:
        opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        return bytes(opener.open("http://127.0.0.2:9878/rocketmq/nsaddr").read())

    records["pods.test"] = ["127.0.0.2", "127.0.0.3", "127.0.0.4"]
    # They do not find the third pod, which therefore dials them and learns their names.
    pods = [pod(number, "none.test") for number in (4, 3)]
    pod(2)
    until(lambda: peers("127.0.0.2") == {"pod-3": True, "pod-4": True})
    assert listed() == b"127.0.0.2:9876;127.0.0.3:9876;127.0.0.4:9876"
    pods[0].kill()
    pods[1].kill()
    records["pods.test"] = ["127.0.0.2", "127.0.0.3", "127.0.0.5"]
    pod(5)
    until(lambda: peers("127.0.0.2") == {"pod-3": False, "pod-5": True})
    assert listed() == b"127.0.0.2:9876;127.0.0.3:9876;127.0.0.5:9876"
    pod(4)
    until(lambda: peers("127.0.0.2").get("pod-4"))


prepare()
try:
    for story in sys.argv[2:]:
        globals()[story]()
finally:
    for path in sorted(Path().glob("*.out")):
        print(path, path.read_text(), sep="\n", file=sys.stderr)
