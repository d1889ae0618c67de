"""watch_sockets.py SIM PYTHON: runs the scene `outside` of peers.py beside a real listener on
127.0.0.1. Prints the kinds of sockets that the simulator and its processes hold meanwhile, and
whether anything has reached the listener."""
import glob
import os
import select
import socket
import subprocess
import sys
import time


def read(path):
    try:
        with open(path) as f:
            return f.read()
    except OSError:
        return ""


def family_of(pid):
    parents = {int(path.split("/")[2]): int((read(path) or ") S 0").rsplit(")", 1)[1].split()[1])
               for path in glob.glob("/proc/[0-9]*/stat")}
    family = [pid]
    for member in family:
        family += [child for child, parent in parents.items() if parent == member]
    return family


def kinds_of(pid):
    for path in glob.glob(f"/proc/{pid}/fd/*"):
        try:
            yield os.getxattr(path, "system.sockprotoname").decode().split("-")[0].strip("\0")
        except OSError:
            pass


def holds_sockets(pid):
    return "holds-sockets\n" in map(read, glob.glob(f"/proc/{pid}/task/*/comm"))


def listen():
    while True:
        tcp, udp = socket.create_server(("127.0.0.1", 0)), socket.socket(type=socket.SOCK_DGRAM)
        try:
            udp.bind(tcp.getsockname())
            return tcp, udp
        except OSError:
            tcp.close()


listeners = listen()
scene = f"command={sys.argv[2]} {os.getcwd()}/peers.py outside {listeners[0].getsockname()[1]}"
command = [sys.argv[1], "test", "peers.lua", scene]
subprocess.run(command + ["--time-limit", "1"], timeout=100)
with subprocess.Popen(command + ["--time-limit", "50000", "--store", "long"],
                      stdout=subprocess.DEVNULL) as sim:
    limit = time.monotonic() + 100
    while not any(map(holds_sockets, family_of(sim.pid))) and time.monotonic() < limit:
        time.sleep(0.1)
    kinds = [kind for pid in family_of(sim.pid) for kind in kinds_of(pid)]
    sim.kill()
print("held:", sorted(set(kinds)), len(kinds) >= 10, "here:", sorted(set(kinds_of(os.getpid()))))
print("reached:", len(select.select(listeners, [], [], 0)[0]))
