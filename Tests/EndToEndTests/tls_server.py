"""A TLS server on loopback that prints for each request whether it is signed.

usage: tls_server.py CERTIFICATE KEY [NODE_PORT]

It prints its port first, and answers every request with success. With NODE_PORT it is a broker with ACL 1.0: it
registers the topic `orders` at that node, and refuses unsigned requests.
"""

import asyncio
import contextlib
import json
import ssl
import struct
import sys

is_broker = len(sys.argv) > 3


def frame(header, body=b""):
    text = json.dumps({"language": "JAVA", "version": 479, **header}).encode()
    return struct.pack(">II", 4 + len(text) + len(body), len(text)) + text + body


async def receive(reader):
    """Returns the request's opaque, and whether it has a signature."""
    length, size = struct.unpack(">II", await reader.readexactly(8))
    header = (await reader.readexactly(length - 4))[: size & 0xFFFFFF]
    opaque = struct.unpack_from(">i", header, 5)[0] if size >> 24 else json.loads(header)["opaque"]
    return opaque, b"Signature" in header


async def serve(reader, writer):
    denial = {"code": 1, "remark": "org.apache.rocketmq.acl.common.AclException: No accessKey is configured"}
    with contextlib.suppress(asyncio.IncompleteReadError, OSError):
        while True:
            opaque, is_signed = await receive(reader)
            print("signed" if is_signed else "unsigned", flush=True)
            answer = denial if is_broker and not is_signed else {"code": 0}
            writer.write(frame({"flag": 1, "opaque": opaque, **answer}))
    writer.close()


async def register(address):
    client = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    client.check_hostname, client.verify_mode = False, ssl.CERT_NONE
    fields = {"clusterName": "C", "brokerName": "b", "brokerId": "0", "brokerAddr": address}
    fields |= {"haServerAddr": address, "compressed": "false"}
    topic = {"topicName": "orders", "readQueueNums": 1, "writeQueueNums": 1, "perm": 6}
    table = {"dataVersion": {"counter": 1, "timestamp": 1}, "topicConfigTable": {"orders": topic, "b": topic}}
    body = json.dumps({"topicConfigSerializeWrapper": table}).encode()
    reader, writer = await asyncio.open_connection("127.0.0.1", int(sys.argv[3]), ssl=client)
    writer.write(frame({"code": 103, "flag": 0, "opaque": 1, "extFields": fields}, body))
    await receive(reader)
    return writer


async def main():
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(*sys.argv[1:3])
    listener = await asyncio.start_server(serve, "127.0.0.1", 0, ssl=context)
    port = listener.sockets[0].getsockname()[1]
    with contextlib.ExitStack() as stack:
        if is_broker:
            stack.callback((await register(f"127.0.0.1:{port}")).close)
        print(port, flush=True)
        await listener.serve_forever()


asyncio.run(main())
