"""servers_natively.py redis|etcd SECONDS RATE: the baseline of servers.lua. Runs the cluster of
challenges/servers on free ports of 127.0.0.1, under a load of reads, writes and compare-and-sets."""
import base64
import http.client
import json
import random
import socket
import subprocess
import sys
import tempfile
import time

HOME = "127.0.0.1"
CAS = "if redis.call('GET', KEYS[1]) == ARGV[1] then redis.call('SET', KEYS[1], ARGV[2]) end"


def free_ports(count):
    held = [socket.create_server((HOME, 0)) for _ in range(count)]
    return [s.getsockname()[1] for s in held]


def redis():
    [port] = free_ports(1)

    def connect(_):
        stream = socket.create_connection((HOME, port)).makefile("rwb")

        def operate(kind, old, new):
            stream.write({"read": "GET k", "write": f"SET k {new}",
                          "cas": f'EVAL "{CAS}" 1 k {old} {new}'}[kind].encode() + b"\r\n")
            stream.flush()
            if stream.readline() == b"$1\r\n":
                stream.readline()
        return operate
    return [["redis-server", "--bind", HOME, "--port", str(port), "--save", "", "--appendonly", "yes",
             "--appendfsync", "always"]], connect


def etcd():
    ports = free_ports(6)
    urls = [f"http://{HOME}:{port}" for port in ports]
    cluster = ",".join(f"n{i}={urls[3 + i]}" for i in range(3))

    def connect(i):
        connection = http.client.HTTPConnection(HOME, ports[i], timeout=10)

        def operate(kind, old, new):
            key, old, new = (base64.b64encode(str(v).encode()).decode() for v in ("k", old, new))
            put = {"key": key, "value": new}
            call, body = {"read": ("range", {"key": key}), "write": ("put", put), "cas": ("txn", {
                "compare": [{"key": key, "target": "VALUE", "value": old}],
                "success": [{"request_put": put}]})}[kind]
            connection.request("POST", "/v3/kv/" + call, json.dumps(body).encode())
            response = connection.getresponse()
            if not response.read() or response.status != 200:
                raise ConnectionError(response.status)
        return operate
    return [["etcd", "--name", f"n{i}", "--data-dir", f"n{i}", "--listen-client-urls", urls[i],
             "--advertise-client-urls", urls[i], "--listen-peer-urls", urls[3 + i],
             "--initial-advertise-peer-urls", urls[3 + i], "--initial-cluster", cluster]
            for i in range(3)], connect


def await_ready(connect, i):
    for _ in range(300):
        try:
            operate = connect(i)
            operate("read", 0, 0)
            return operate
        except OSError:
            time.sleep(0.1)
    sys.exit("the server did not get ready")


def main(name, seconds, rate):
    commands, connect = {"redis": redis, "etcd": etcd}[name]()
    with tempfile.TemporaryDirectory() as folder:
        servers = [subprocess.Popen(["timeout", str(seconds + 60)] + command, cwd=folder,
                                    stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
                   for command in commands]
        try:
            clients, rng = [await_ready(connect, i) for i in range(len(servers))], random.Random(1)
            start = time.monotonic()
            for count in range(seconds * rate):
                time.sleep(max(0, start + count / rate - time.monotonic()))
                rng.choice(clients)(rng.choice(["read", "read", "write", "cas", "cas"]),
                                    rng.randrange(5), rng.randrange(5))
        finally:
            for server in servers:  # one by one, or etcd would wait to hand its leadership on
                server.terminate()
                server.wait()


main(sys.argv[1], int(sys.argv[2]), int(sys.argv[3]))
