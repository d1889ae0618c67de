"""peers.py SCENE: a server for two nodes. n0 plays the scene against n1, and logs what it sees."""
import ctypes
import errno
import fcntl
import itertools
import random
import select
import socket
import struct
import sys
import termios
import threading
import time
from socket import IPPROTO_TCP, SOCK_DGRAM, SOL_SOCKET

ME = socket.gethostname()
OTHER = "n1" if ME == "n0" else "n0"
MIRROR, READY = 7, 8
SIZES = itertools.chain([1, 700000], itertools.cycle([1, 1000, 70000, 1000]))


def spawn(call, *args):
    threading.Thread(target=call, args=args, daemon=True).start()


def outcome(call, *args):
    try:
        return call(*args)
    except OSError as e:
        return errno.errorcode.get(e.errno, "time-out")


def log(*words):
    print(*words, flush=True)


def serve(listener, handle):
    while True:
        spawn(outcome, handle, listener.accept()[0])


def mirror(connection):
    with connection:
        while data := connection.recv(50000):
            connection.sendall(data)


def connect(timeout=None):
    return socket.create_connection((OTHER, MIRROR), timeout)


def round_trip(data):
    with connect() as peer:
        def send():
            peer.sendall(data)
            peer.shutdown(socket.SHUT_WR)
        spawn(outcome, send)
        return peer.makefile("rb").read()


def answer(connection):
    """For each line it sends up to 700 kB to the other node and back. A kill may cut that short."""
    for line in connection.makefile("rb"):
        data = random.Random(line).randbytes(next(SIZES))
        back = outcome(round_trip, data)
        is_cut = isinstance(back, str) or back != data and data.startswith(back)
        log("cut" if is_cut else "same" if back == data else "DIFFERENT", len(data))
        connection.sendall(b"cut\n" if is_cut else line if back == data else b"different\n")


def outage():
    """n1 is struck from 1 s to 20 s."""
    time.sleep(0.5)
    kept = connect()
    kept.setsockopt(SOL_SOCKET, socket.SO_KEEPALIVE, 1)
    for option in (socket.TCP_KEEPIDLE, socket.TCP_KEEPINTVL, socket.TCP_KEEPCNT):
        kept.setsockopt(IPPROTO_TCP, option, 2)
    impatient, stale = connect(), connect()
    impatient.setsockopt(IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 1000)
    time.sleep(1.5)
    log("at once:", bool(select.select([kept], [], [], 0)[0]))
    log("connect:", outcome(lambda: bool(connect(1))))
    impatient.send(b"x")
    time.sleep(0.5)
    log("unacknowledged:", struct.unpack("i", fcntl.ioctl(impatient, termios.TIOCOUTQ, bytes(4)))[0])
    time.sleep(1)
    log("write:", outcome(impatient.send, b"x"))
    kept.settimeout(10)
    log("read:", outcome(kept.recv, 1))
    time.sleep(25)
    stale.send(b"y")
    log("afterwards:", outcome(stale.recv, 1), round_trip(b"z"))


def flood():
    """n1 is paused from 1 s to 20 s."""
    time.sleep(2)
    peer, sent = connect(), 0
    peer.setblocking(False)
    while sent < 1 << 24 and select.select([], [peer], [], 1)[1]:
        sent += peer.send(bytes(1 << 16))
    peer.setblocking(True)
    peer.shutdown(socket.SHUT_WR)
    log("held back:", sent < 1 << 20, "whole:", len(peer.makefile("rb").read()) == sent)


def names():
    time.sleep(0.5)
    peer, udp = connect(), socket.socket(type=SOCK_DGRAM)
    udp.connect((OTHER, 9))
    udp.send(b"x")
    log(peer.getsockname()[0], peer.getpeername(), socket.gethostbyaddr("127.1.0.2")[0],
        socket.if_nameindex(), outcome(udp.recv, 1), outcome(socket.socket().bind, (OTHER, 0)))


def outside():
    """The test listens on this port of the real 127.0.0.1, for TCP and UDP."""
    port, held = int(sys.argv[2]), [socket.socket(socket.AF_NETLINK, socket.SOCK_RAW)]
    for host in ("127.0.0.1", "127.9.9.9"):
        held += [socket.socket(), socket.socket(type=SOCK_DGRAM)]
        log(host, outcome(held[-2].connect, (host, port)), outcome(held[-1].sendto, b"x", (host, port)))
    log(outcome(socket.socket, socket.AF_INET6), outcome(socket.create_server(("", port)).close))
    time.sleep(0.5)
    held.append(connect())
    ctypes.CDLL(None).prctl(15, b"holds-sockets")  # PR_SET_NAME
    time.sleep(1e6)


def unsupported():
    log(outcome(socket.socket().getsockopt, IPPROTO_TCP, 28))  # TCP_SAVED_SYN


spawn(serve, socket.create_server(("", MIRROR)), mirror)
if ME == "n0" and sys.argv[1] != "none":
    spawn(globals()[sys.argv[1]])
serve(socket.create_server(("", READY)), answer)
