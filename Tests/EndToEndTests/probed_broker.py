"""A broker that registers every 200 ms and prints a line for each connection and probe at its listen port.

usage: probed_broker.py NODE_PORT NAME [--host HOST] [--tls CERTIFICATE KEY [--trust CA [--require]]] [--acl] [--named]

It registers from 127.0.0.1 and listens at HOST. With --tls it speaks only TLS. With --acl it answers as ACL 1.0 does.
With --trust it asks clients for a certificate, and rejects those of another CA. With --require they must have one.
With --named it advertises the name localhost, and registers from 127.0.0.2, as if through a gateway.
"""

import argparse
import asyncio
import contextlib
import json
import os
import socket
import ssl
import struct
import threading

parser = argparse.ArgumentParser()
parser.add_argument("node", type=int)
parser.add_argument("name")
parser.add_argument("--host", default="127.0.0.1")
parser.add_argument("--tls", nargs=2)
parser.add_argument("--trust")
parser.add_argument("--require", action="store_true")
parser.add_argument("--acl", action="store_true")
parser.add_argument("--named", action="store_true")
options = parser.parse_args()


def frame(header, body=b""):
    text = json.dumps({"language": "JAVA", "version": 479, **header}).encode()
    return struct.pack(">II", 4 + len(text) + len(body), len(text)) + text + body


async def receive(reader):
    length, header = struct.unpack(">II", await reader.readexactly(8))
    rest = await reader.readexactly(length - 4)
    return json.loads(rest[:header]), rest[header:].decode()


def serve(connection, context):
    """It blocks, because asyncio closes a rejected connection without the TLS alert that brokers send."""
    denial = {"code": 1, "remark": "org.apache.rocketmq.acl.common.AclException: No accessKey is configured"}
    with contextlib.suppress(OSError, struct.error):
        if context:
            connection = context.wrap_socket(connection, server_side=True)
        say("connection")
        with connection, connection.makefile("rb") as stream:
            while True:
                length, size = struct.unpack(">II", stream.read(8))
                rest = stream.read(length - 4)
                header = json.loads(rest[:size])
                say("probe", header["code"], rest[size:].decode())
                answer = denial if options.acl else {"code": 0}
                connection.sendall(frame({"flag": 1, "opaque": header["opaque"], **answer}))


def accept(listener, context):
    while True:
        threading.Thread(target=serve, args=(listener.accept()[0], context), daemon=True).start()


def say(*words):
    """One write, so that the lines of threads do not mix."""
    os.write(1, " ".join(map(str, words)).encode() + b"\n")


async def main():
    server = client = None
    if options.tls:
        server, client = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        server.load_cert_chain(*options.tls)
        if options.trust:
            server.load_verify_locations(options.trust)
            server.verify_mode = ssl.CERT_REQUIRED if options.require else ssl.CERT_OPTIONAL
            server.sni_callback = lambda *_: say("handshake")
        client.check_hostname, client.verify_mode = False, ssl.CERT_NONE
    # The node may dial this port at 127.0.0.1, where no other test must get it.
    reservation = socket.socket()
    if options.host != "127.0.0.1":
        reservation.bind(("127.0.0.1", 0))
    listener = socket.create_server((options.host, reservation.getsockname()[1]))
    threading.Thread(target=accept, args=(listener, server), daemon=True).start()
    address = "{}:{}".format(*listener.getsockname())
    source = None
    if options.named:
        address, source = address.replace(options.host, "localhost"), ("127.0.0.2", 0)
    fields = {"clusterName": "C", "brokerName": options.name, "brokerId": "0", "brokerAddr": address}
    fields |= {"haServerAddr": address, "compressed": "false"}
    topics = {name: {"topicName": name} for name in ["orders", "invoices"]}
    table = {"dataVersion": {"counter": 1, "timestamp": 1}, "topicConfigTable": topics}
    body = json.dumps({"topicConfigSerializeWrapper": table}).encode()
    reader, writer = await asyncio.open_connection("127.0.0.1", options.node, ssl=client, local_addr=source)
    while True:
        writer.write(frame({"code": 103, "flag": 0, "opaque": 1, "extFields": fields}, body))
        header, _ = await receive(reader)
        say("registered", header["code"])
        await asyncio.sleep(0.2)


asyncio.run(main())
