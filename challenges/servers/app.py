"""A counter over HTTP that keeps its sum in Redis. It has a bug, which app.lua finds."""
import os
import socket
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

ATTEMPTS, TIMEOUT = 3, 0.5  # seconds


def ask_redis(*words):
    """Sends one command, and returns the number in its reply."""
    with socket.create_connection((os.environ["REDIS_HOST"], 6379), TIMEOUT) as connection:
        parts = "".join(f"${len(str(word))}\r\n{word}\r\n" for word in words)
        connection.sendall(f"*{len(words)}\r\n{parts}".encode())
        reply = connection.makefile()
        line = reply.readline().strip()
        if line == "$-1":
            return 0
        if line.startswith("$"):
            return int(reply.readline())
        if line.startswith(":"):
            return int(line[1:])
        raise ConnectionError(line or "the connection was closed")


def redis(*words):
    """The same with retries, as many drivers have them."""
    for attempt in range(1, ATTEMPTS + 1):
        try:
            return ask_redis(*words)
        except OSError as error:
            print(f"attempt {attempt} of {words[0]} failed: {error}", flush=True)
    raise ConnectionError("Redis does not answer")


def add(delta):
    return redis("INCRBY", "sum", delta)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):  # /sum
        self.answer(lambda: redis("GET", "sum"))

    def do_POST(self):  # /add/3
        self.answer(lambda: add(int(self.path.split("/")[-1])))

    def answer(self, work):
        try:
            status, body = 200, work()
        except ConnectionError as error:
            status, body = 503, error
        self.send_response_only(status)
        self.end_headers()
        self.wfile.write(str(body).encode())


ThreadingHTTPServer((os.environ.get("LISTEN", "127.0.0.1"), 8000), Handler).serve_forever()
