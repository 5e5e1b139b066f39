#!/usr/bin/env python3
"""Takes the place of java and javac for restart.yaml; the links in bin/ point here.

It exits with a difference if its command line or its files are not those of expected.txt. Otherwise it starts a
stand-in slowly, or writes the lines of a LabClient. SUBSTITUTE_HEARSAY is the program hearsay, and SUBSTITUTE_ROCKETMQ
is DIR. The process that SUBSTITUTE_CRASH names exits with a stack trace. With SUBSTITUTE_HANG, javac hangs.
"""

import difflib
import json
import os
import socket
import struct
import sys
import time
from pathlib import Path

HERE = Path(__file__).resolve().parent
ARGUMENTS = sys.argv[1:]
# Seconds until a server starts for the first time, and again.
FIRST_START, RESTART = 1, 4


def check(name, work, home, files):
    sections = dict(part.split("\n", 1) for part in (HERE / "expected.txt").read_text().split("\n== ")[1:])
    given = " ".join(ARGUMENTS) + "\n" + "".join(f"-- {file}\n{file.read_text()}" for file in files)
    places = {home: "HOME", work: "WORK", os.environ["SUBSTITUTE_ROCKETMQ"]: "DIR"}
    for text, word in {**places, sections["options"].strip(): "OPTIONS"}.items():
        given = given.replace(str(text), word)
    if given != sections[name]:
        sys.exit("\n".join(difflib.unified_diff(sections[name].split("\n"), given.split("\n"), n=0, lineterm="")))


def become(arguments, port):
    """Becomes a stand-in. As a real broker does, it prints the ready line a moment after its registration."""
    if os.fork() == 0:
        parent = os.getppid()
        while os.getppid() == parent and not is_open(port):
            time.sleep(0.1)
        time.sleep(0.5)
        print("The server boot success. serializeType=JSON", flush=True)
        os._exit(0)
    hearsay = os.environ["SUBSTITUTE_HEARSAY"]
    # Without --exit-with-parent, which a JVM does not have either.
    os.execv(hearsay, [hearsay, *arguments])


def is_open(address):
    try:
        socket.create_connection(address, 1).close()
    except OSError:
        return False
    return True


def name_server(work, home):
    file = Path(ARGUMENTS[-1])
    check(home.name, work, home, [home / "conf/logback_namesrv.xml", file])
    time.sleep(FIRST_START)
    become(["serve", "-c", str(file), "--stock-removal", "--no-probes"], ("127.0.0.1", 9876))


def broker(work, home):
    file, topics, started = Path(ARGUMENTS[-1]), home / "store/config/topics.json", home / "started"
    # A real broker maintains the file of topics itself.
    if started.exists() and topics.stat().st_mtime != 0:
        sys.exit("topics.json was written again")
    check(home.name, work, home, [home / "conf/logback_broker.xml", file, topics])
    time.sleep(RESTART if started.exists() else FIRST_START)
    os.utime(topics, (0, 0))
    started.touch()
    values = dict(line.split("=", 1) for line in file.read_text().splitlines())
    address = (values["brokerIP1"], int(values["listenPort"]))
    arguments = ["broker", "--name", values["brokerName"], "--id", values["brokerId"]]
    arguments += ["--cluster", values["brokerClusterName"], "--listen", "{}:{}".format(*address)]
    arguments += ["--namesrv", values["namesrvAddr"], "--heartbeat", values["registerNameServerPeriod"] + "ms"]
    for name, topic in json.loads(topics.read_text())["topicConfigTable"].items():
        arguments += ["--topic", f"{name}:{topic['readQueueNums']}:{topic['writeQueueNums']}"]
    become(arguments, address)


class Client:
    """Asks a real node for its route. A send succeeds if a master's port is open. Consumers read the sends' file."""

    def __init__(self, home):
        self.settings = dict(word.split("=", 1) for word in ARGUMENTS[ARGUMENTS.index("LabClient") + 1 :])
        nodes = (node.split("=") for node in self.settings["nodes"].split(","))
        self.node, self.address = next(node for node in nodes if node[1] == self.settings["first"])
        self.sends = home.parent / "producer-1/events.jsonl"
        self.masters, self.next_poll = {}, 0
        self.record("asks", node=self.node)

    def record(self, event, **members):
        line = {"time": time.monotonic(), "event": event, "client": self.settings["name"], **members}
        with open(self.settings["events"], "a") as events:
            events.write(json.dumps(line) + "\n")

    def poll(self):
        if time.monotonic() < self.next_poll:
            return
        self.next_poll = time.monotonic() + int(self.settings["pollMillis"]) / 1000
        header = json.dumps({"code": 105, "version": 479, "extFields": {"topic": self.settings["topic"]}}).encode()
        with socket.create_connection(self.address.split(":")) as node, node.makefile("rb") as answer:
            node.sendall(struct.pack(">II", len(header) + 4, len(header)) + header)
            length, header_length = struct.unpack(">II", answer.read(8))
            route = json.loads(answer.read(length - 4)[header_length:])
        groups = {group["brokerName"]: group["brokerAddrs"] for group in route["brokerDatas"]}
        self.masters = {name: addresses["0"].split(":") for name, addresses in groups.items() if "0" in addresses}
        self.record("route", answer="route", brokers=sorted(f"{name}:{id}" for name in groups for id in groups[name]))

    def produce(self):
        # A cold client fails its first send.
        self.record("send", broker=None, failure="IllegalStateException", attempts=0, latencyMillis=3000)
        for number in range(1000):
            self.poll()
            names = sorted(self.masters, reverse=number % 2 == 1)
            attempts, name = next((place + 1, name) for place, name in enumerate(names) if is_open(self.masters[name]))
            accepted = {"broker": f"{name}:0", "message": number, "queue": {"group": name, "id": number // 2 % 4}}
            self.record("send", failure=None, attempts=attempts, latencyMillis=1, **accepted)
            time.sleep(1 / float(self.settings["rate"]))

    def consume(self):
        group = {"consumer-1": "broker-a", "consumer-2": "broker-b"}.get(self.settings["name"])
        if group:
            self.record("owns", queues=[])
            time.sleep(0.5)
            self.record("owns", queues=[{"group": group, "id": id} for id in range(4)])
        done = 0
        for _ in range(2000):
            self.poll()
            lines = self.sends.read_text().split("\n")[:-1] if self.sends.exists() else []
            sends = [send for send in map(json.loads, lines) if "message" in send]
            for send in sends[done:]:
                if send["queue"]["group"] == group:
                    self.record("consumed", producer="producer-1", message=send["message"])
            if not group and len(sends) > done:
                self.record("received", total=len(sends))
            done = len(sends)
            time.sleep(0.25)


def main():
    if ARGUMENTS == ["-version"]:
        print('openjdk version "17.0.99" 2025-04-15', file=sys.stderr)
    elif Path(sys.argv[0]).name == "javac":
        if "SUBSTITUTE_HANG" in os.environ:
            time.sleep(600)
        source = Path(ARGUMENTS[-1])
        check("javac", source.parent, "HOME", [])
        original = HERE.parents[3] / "Sources/Lab/Experiments/RocketMQ/LabClient.java"
        if source.read_bytes() != original.read_bytes() or not Path(ARGUMENTS[-2]).is_dir():
            sys.exit("the source differs, or the directory for classes is missing")
    else:
        home = Path(next(word for word in ARGUMENTS if word.startswith("-Duser.home=")).split("=", 1)[1])
        work = home.parents[1]
        (home / "pid").write_text(f"{os.getpid()}\n")
        if home.name == os.environ.get("SUBSTITUTE_CRASH"):
            sys.exit("java.lang.OutOfMemoryError: Java heap space\n\tat Substitute.main(Substitute.java:1)")
        if "LabClient" in ARGUMENTS:
            check(home.name, work, home, [])
            client = Client(home)
            client.produce() if client.settings["role"] == "producer" else client.consume()
        else:
            (name_server if home.name.startswith("ns-") else broker)(work, home)


main()
