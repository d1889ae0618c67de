"""For stories_spec.lua. `app` has a pool of one connection to `db`, and leaks it after a time-out.
On another connection it waits for news that never come."""
import socket
import sys
import threading
import time


def db():
    def serve(connection):
        while request := connection.recv(99):
            if request == b"begin":
                connection.send(b"begun")

    listener = socket.create_server(("", 8000))
    while True:
        threading.Thread(target=serve, args=[listener.accept()[0]]).start()


def app():
    time.sleep(0.1)
    waiting = socket.create_connection(("db", 8000))
    waiting.send(b"wait")
    listener, pooled, is_leaked = socket.create_server(("", 8000)), None, False
    while True:
        with listener.accept()[0] as client:
            if b"/work" in client.recv(999) and not is_leaked:
                pooled = pooled or socket.create_connection(("db", 8000), timeout=1)
                pooled.send(b"begin")
                try:
                    pooled.recv(99)
                except TimeoutError:
                    is_leaked = True
            client.send(b"HTTP/1.0 %d X\r\nConnection: close\r\nContent-Length: 0\r\n\r\n"
                        % (500 if is_leaked else 200))


app() if sys.argv[1] == "app" else db()
