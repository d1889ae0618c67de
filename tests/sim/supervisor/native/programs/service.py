"""A durable set over HTTP, or its helper. The first argument chooses a mistake, or the role."""
import json
import os
import socket
import sys
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

mode, address = sys.argv[1:3]
if mode == "needs-db":  # exits whenever it has no connection
    socket.create_connection((address, 8000)).recv(1)
    sys.exit("the connection to db has ended")
if mode == "spins":  # never notices the end of its connection
    link = socket.create_connection((address, 8000))
    while True:
        link.recv(1)
        os.sched_yield()
if mode == "hangs":  # never connects again
    socket.create_connection((address, 8000)).recv(1)
    time.sleep(1e6)
if mode == "gives-up":  # exits after ten seconds without its database
    while True:
        began = time.time()
        while socket.socket().connect_ex((address, 8000)) != 0:
            if time.time() > began + 10:
                sys.exit("giving up on db")
            time.sleep(0.5)
        time.sleep(0.5)

is_restart = os.path.exists("jobs")
if mode == "lock" and is_restart:
    sys.exit("the lock file exists")
log = os.open(sys.argv[3] if mode == "shared" else "jobs", os.O_CREAT | os.O_RDWR | os.O_APPEND)
os.sync()
adds, requests, started = 0, 0, time.time()
if mode == "expires":
    threading.Timer(40, lambda: None).start()


def is_unlucky():
    """Some requests fail: after a restart for ever or for 20 s, at a standby, or at all times."""
    global requests
    requests += 1
    if mode == "poisoned" or mode == "warming" and time.time() < started + 20:
        return is_restart and requests % 5 != 0
    if mode == "decays":
        return requests > 40 and requests % 5 != 0
    if mode == "expires":  # 100 s after a restart; only its timer hints at so long a time
        return is_restart and time.time() > started + 100
    if mode == "tires" and not is_restart and time.time() > started + 8:
        os._exit(3)
    if mode == "tires":
        return is_restart and requests % 2 == 0
    if mode in ("swaps", "both-standby"):  # a standby takes few requests; a restart swaps the two
        is_first = address.endswith(".1")
        is_active = is_first != is_restart and (is_first or mode == "swaps")
        return not is_active and requests % 5 > 1
    return mode in ("flaky", "forgets") and requests % 5 < 2


class Handler(BaseHTTPRequestHandler):
    def do_POST(self):
        global adds
        adds += 1
        if is_unlucky() or mode == "no-writes" and is_restart or mode == "leak" and adds > 3:
            return self.answer(500, None)
        if mode in ("segv", "exit") and adds == 5 and not is_restart:
            os.kill(os.getpid(), 11) if mode == "segv" else os._exit(3)
        wait = {"late": 30, "reaper": 120, "deaf": 1e9}.get(mode, 0) if is_restart else 0
        os.write(log, f"{self.path[1:]} {time.time() + wait if wait else 0}\n".encode())
        os.fsync(log)
        self.answer(200, None)

    def do_GET(self):
        if is_unlucky():
            return self.answer(500, None)
        jobs = [line.split() for line in os.pread(log, 1 << 20, 0).splitlines()]
        if mode == "garbage" and is_restart and time.time() < started + 15:
            return self.answer(200, [999999])
        if mode == "forgets" and time.time() > started + 80:  # long after the final reads
            jobs = jobs[:-1]
        self.answer(200, [int(job) for job, due in jobs if float(due) <= time.time()])

    def answer(self, status, value):
        self.send_response_only(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps({"value": value}).encode())


if mode == "reaper":
    threading.Timer(120, int).start()
ThreadingHTTPServer((address, 8000), Handler).serve_forever()
