"""A queue of jobs, for dump_spec.lua and stories_spec.lua. `api` keeps the jobs in SQLite. `worker`
polls for them on one connection, and drops them; or with the argument `fragile`, exits on an
error."""
import http.client
import socket
import sqlite3
import sys
import time


def answer(db, path):
    if path.startswith("/add/"):
        db.execute("INSERT INTO jobs VALUES (?, 0)", [int(path[5:])])
        return ""
    row = db.execute("SELECT n FROM jobs WHERE NOT taken").fetchone()
    if row:
        db.execute("UPDATE jobs SET taken = 1 WHERE n = ?", row)
    return "job %d" % row if row else "none"


def api():
    import threading
    print("the api starts", flush=True)
    db = sqlite3.connect("jobs.db", isolation_level=None, check_same_thread=False)
    db.execute("CREATE TABLE IF NOT EXISTS jobs (n, taken)")
    print("its database is open", flush=True)
    lock = threading.Lock()

    def serve(connection):
        with connection:
            while request := connection.recv(999):
                with lock:
                    body = answer(db, request.split()[1].decode()).encode()
                connection.send(b"HTTP/1.1 200 OK\r\nX-Padding: %s\r\nContent-Length: %d\r\n\r\n"
                                % (b"x" * 3000 * (b"/add/" in request), len(body)))
                connection.send(body)

    listener = socket.create_server(("", 8000))
    while True:
        threading.Thread(target=serve, args=[listener.accept()[0]]).start()


def worker():
    connection = http.client.HTTPConnection("api", 8000)
    for poll in range(1, 1000):
        time.sleep(0.5)
        try:
            connection.request("GET", "/take?poll=%d" % poll)
            connection.getresponse().read()
        except OSError:
            if sys.argv[2] == "fragile":
                sys.exit("Error: the api is gone")
            connection.close()


api() if sys.argv[1] == "api" else worker()
