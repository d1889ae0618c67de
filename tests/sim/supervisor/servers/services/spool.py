"""A set in Redis. While that is down, values wait in a file, which is synced if argv says yes."""
import json, os, socket, sys
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

spool = os.open("waiting", os.O_CREAT | os.O_RDWR | os.O_APPEND)
os.sync()


def redis(command):
    with socket.create_connection(("db", 6379), 1) as link:
        link.sendall(command.encode() + b"\r\nQUIT\r\n")
        lines = link.makefile("rb").read().split()
    if lines[-1:] != [b"+OK"] or lines[0][:1] == b"-":
        raise OSError("no answer")
    return [int(line) for line in lines if line.isdigit()]


def add(value):
    try:
        redis("SADD done " + value)
    except OSError:
        os.write(spool, f"\n[{value}]\n".encode())
        if sys.argv[1] == "yes":
            os.fsync(spool)


def read():
    lines = os.pread(spool, 1 << 20, 0).split()
    waiting = {int(line[1:-1]) for line in lines if line[:1] + line[-1:] == b"[]"}
    return sorted(waiting.union(redis("SMEMBERS done")))


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        try:
            status, value = 200, read() if self.path == "/read" else add(self.path.split("/")[2])
        except OSError as why:
            status, value = 500, str(why)
        self.send_response_only(status)
        self.send_header("content-type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps({"value": value}).encode())


ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever()
