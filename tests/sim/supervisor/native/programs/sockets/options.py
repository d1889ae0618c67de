"""Socket options, control messages, batches and edges of epoll. As in corners.py, it prints what
each case gives, and sends only to ports of 127.0.0.1 that it holds itself."""
import ctypes
import os
import select
import shutil
import socket
import struct
import subprocess
import tempfile
import threading
import time
from socket import MSG_DONTWAIT, SOCK_DGRAM, SOL_IP, SOL_SOCKET, SOL_TCP, SOL_UDP

from cases import HOME, bound, case, events, listener, outcome, pair, reset, rest, run_cases

IP_PKTINFO, IP_RECVERR, IP_RECVTTL, IP_RECVTOS, IP_MTU, IP_FREEBIND = 8, 11, 12, 13, 14, 15
IP_RECVORIGDSTADDR, IP_BIND_ADDRESS_NO_PORT, SO_TIMESTAMP, SO_ZEROCOPY = 20, 24, 29, 60
TCP_INQ, UDP_CORK, UDP_SEGMENT, MSG_WAITFORONE = 36, 1, 103, 0x10000
SECOND = struct.pack("ll", 1, 0)
LIBC = ctypes.CDLL(None, use_errno=True)
PLAIN = [(SOL_SOCKET, name) for name in (5, 6, 10, 11, 18, 19, SO_TIMESTAMP, 35, 40, SO_ZEROCOPY)]
PLAIN += [(SOL_IP, name) for name in (6, IP_PKTINFO, IP_RECVERR, IP_RECVTOS, IP_FREEBIND, 34, 250)]
PLAIN += [(SOL_TCP, name) for name in (1, 3, socket.TCP_DEFER_ACCEPT, 16, 18, TCP_INQ, 250)]


def udp_pair():
    a, b = bound(SOCK_DGRAM), bound(SOCK_DGRAM)
    a.connect(b.getsockname())
    return a, b


def edges(s, cause, count):
    epoll, kept, seen = select.epoll(), [], 0
    epoll.register(s, select.EPOLLIN | select.EPOLLET)
    for _ in range(count):
        kept.append(cause())
        seen += len(epoll.poll(0.1))
    return seen, epoll.poll(0)


@case
def presets():
    return [outcome(socket.socket().getsockopt, *option) for option in PLAIN]


@case
def values():
    s = socket.socket()
    return [(outcome(s.setsockopt, *option, value), outcome(s.getsockopt, *option))
            for option in PLAIN + [(SOL_TCP, socket.TCP_SYNCNT)] for value in (1, 5, 0)]


@case
def names():
    s = socket.socket()
    s.setsockopt(SOL_TCP, socket.TCP_CONGESTION, b"reno")
    missing = outcome(s.setsockopt, SOL_SOCKET, socket.SO_BINDTODEVICE, b"missing")
    s.setsockopt(SOL_SOCKET, socket.SO_BINDTODEVICE, b"lo")
    return (missing, s.getsockopt(SOL_TCP, socket.TCP_CONGESTION, 16),
            s.getsockopt(SOL_SOCKET, socket.SO_BINDTODEVICE, 16))


@case
def inherited_time_out():
    server = listener()
    server.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 100000))
    with socket.create_connection(server.getsockname()):
        b = server.accept()[0]
        return b.getsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, 16), outcome(b.recv, 1)


@case
def edge_for_each_arrival():
    server, (a, b) = listener(400), udp_pair()
    return (edges(server, lambda: socket.create_connection(server.getsockname()), 300),
            edges(b, lambda: a.send(b"x"), 3))


@case
def peek_for_all():
    a, b = pair()
    a.send(b"ab")
    threading.Timer(0.1, a.send, [b"cd"]).start()
    return (b.recv(4, socket.MSG_PEEK | socket.MSG_WAITALL), len(b.recv(3, socket.MSG_TRUNC)),
            outcome(b.recv, 1, socket.MSG_ERRQUEUE), b.recv(9))


@case
def low_water():
    (a, b), seen = pair(), []
    a.setsockopt(SOL_TCP, socket.TCP_NODELAY, 1)
    b.setsockopt(SOL_SOCKET, socket.SO_RCVLOWAT, 5)
    for step in (lambda: a.send(b"abc"), lambda: b.recv(1, MSG_DONTWAIT), lambda: a.send(b"defg"),
                 lambda: b.recv(3), a.close, lambda: b.recv(9)):
        seen.append((step(), rest(), events(b)))
    return seen


@case
def stream_ignores_address():
    a, b = pair()
    a.setblocking(False)
    return a.sendto(bytes(300000), a.getpeername()) > 0, b.recv(1)


@case
def small_buffers():
    server, a, sent = listener(), socket.socket(), 0
    server.setsockopt(SOL_SOCKET, socket.SO_RCVBUF, 16384)
    a.setsockopt(SOL_SOCKET, socket.SO_SNDBUF, 16384)
    a.connect(server.getsockname())
    b = server.accept()[0]
    while select.select([], [a], [], 0.1)[1]:
        sent += a.send(bytes(5000), MSG_DONTWAIT)
    threading.Thread(target=a.sendall, args=[bytes(500000 - sent)]).start()
    return sent < 200000, len(b.recv(500000, socket.MSG_WAITALL))


@case
def deferred_accept():
    server = listener()
    server.setsockopt(SOL_TCP, socket.TCP_DEFER_ACCEPT, 30)
    a = socket.create_connection(server.getsockname())
    return rest(), events(server), a.send(b"x"), server.accept()[0].recv(1)


@case
def disconnect():
    (a, b), server = pair(), listener()
    return (LIBC.connect(a.fileno(), bytes(16), 16), outcome(b.recv, 1), outcome(a.getpeername),
            a.connect(server.getsockname()))


@case
def many_small_writes():
    a, b = pair()
    a.setsockopt(SOL_TCP, socket.TCP_NODELAY, 1)
    for i in range(600):
        a.send(b"%9d\n" % i)
        time.sleep(0.0005)
    a.close()
    return rest(), events(b), list(map(int, b.recv(65536).split())) == list(range(600))


@case
def second_connect():
    server, a, epoll = bound(), socket.socket(), select.epoll()
    twin = a.dup()
    epoll.register(a, select.EPOLLIN)
    a.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, SECOND)
    first = outcome(a.connect, server.getsockname())
    server.listen()
    a.connect(server.getsockname())
    server.accept()[0].send(b"x")
    return (first, [fd == a.fileno() for fd, _ in epoll.poll(1)], twin.recv(1),
            a.getsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, 16))


@case
def sendfile_after_reset():
    (a, b), file = pair(), tempfile.TemporaryFile(buffering=0)
    file.write(b"text")
    reset(b)
    return rest(), [outcome(os.sendfile, a.fileno(), file.fileno(), 0, 4) for _ in range(2)]


@case
def tcp_info():
    def info(s, layout):
        return struct.unpack_from(layout, s.getsockopt(SOL_TCP, socket.TCP_INFO, 200))
    server, (a, b) = listener(7), pair()
    waiting = socket.create_connection(server.getsockname())
    b.setsockopt(SOL_TCP, TCP_INQ, 1)
    a.send(b"hello")
    received = b.recvmsg(2, 99)
    a.shutdown(socket.SHUT_WR)
    time.sleep(0.3)
    return (received, info(server, "B23xII"), info(waiting, "B"), info(a, "B"), info(b, "B127xQ"),
            a.getsockopt(SOL_TCP, socket.TCP_MAXSEG) > 536, a.getsockopt(SOL_IP, IP_MTU))


@case
def late_port():
    s = socket.socket()
    s.setsockopt(SOL_IP, IP_BIND_ADDRESS_NO_PORT, 1)
    return s.bind((HOME, 0)), s.getsockname()


@case
def control_messages():
    (a, b), seen = udp_pair(), []
    a.setsockopt(SOL_IP, socket.IP_TOS, b"\x10")
    for name in (IP_PKTINFO, IP_RECVTTL, IP_RECVTOS):
        b.setsockopt(SOL_IP, name, 1)
    source = struct.pack("i4s4x", 0, socket.inet_aton(HOME))
    for room in (0, 20, 30, 40, 200):
        a.sendmsg([b"x"], [(SOL_IP, socket.IP_TTL, struct.pack("i", 9)), (SOL_IP, IP_PKTINFO, source)])
        seen.append(b.recvmsg(9, room)[:3])
    return seen, outcome(a.sendmsg, [b"x"], [(SOL_IP, IP_PKTINFO, b"short")])


@case
def time_and_destination():
    a, b = udp_pair()
    b.setsockopt(SOL_SOCKET, SO_TIMESTAMP, 1)
    b.setsockopt(SOL_IP, IP_RECVORIGDSTADDR, 1)
    a.send(b"x")
    (_, _, stamp), (_, _, address) = b.recvmsg(9, 200)[1]
    return (abs(struct.unpack("ll", stamp)[0] - time.time()) < 60,
            struct.unpack_from("!2xH", address)[0] == b.getsockname()[1])


@case
def joined_and_split_datagrams():
    a, b = udp_pair()
    a.send(b"one ", socket.MSG_MORE)
    a.setsockopt(SOL_UDP, UDP_CORK, 1)
    a.send(b"two")
    early = rest(), outcome(b.recv, 9, MSG_DONTWAIT)
    a.setsockopt(SOL_UDP, UDP_CORK, 0)
    a.setsockopt(SOL_UDP, UDP_SEGMENT, 3)
    a.send(b"abcdefg")
    return early, [b.recv(9) for _ in range(4)]


@case
def error_queue():
    (deaf, _), a = udp_pair(), bound(SOCK_DGRAM)  # a connected socket takes no other sender
    a.setsockopt(SOL_IP, IP_RECVERR, 1)
    a.sendto(b"lost", deaf.getsockname())
    rest()
    *error, address = a.recvmsg(9, 200, socket.MSG_ERRQUEUE)
    return error, address == deaf.getsockname(), events(a), outcome(a.recv, 9, socket.MSG_ERRQUEUE)


def batch(call, s, texts, *arguments):
    def packed(layout, items):
        return ctypes.create_string_buffer(b"".join(struct.pack(layout, *item) for item in items))
    buffers = [ctypes.create_string_buffer(text, len(text)) for text in texts]
    parts = packed("PN", [(ctypes.addressof(buffer), len(buffer)) for buffer in buffers])
    heads = packed("16xPN32x", [(ctypes.addressof(parts) + 16 * i, 1) for i in range(len(texts))])
    count = call(s.fileno(), heads, len(texts), *arguments)
    return count, [buffers[i].raw[:struct.unpack_from("I", heads, 64 * i + 56)[0]]
                   for i in range(count)]


@case
def batches():
    seen = []
    for a, b in (udp_pair(), socket.socketpair(type=SOCK_DGRAM), pair()):
        seen += [batch(LIBC.sendmmsg, a, [b"one", b"two", b"six"], 0), time.sleep(0.1),
                 batch(LIBC.recvmmsg, b, [bytes(3)] * 5, 0, ctypes.create_string_buffer(16)),
                 batch(LIBC.recvmmsg, b, [bytes(3)] * 5, MSG_WAITFORONE, None),
                 batch(LIBC.recvmmsg, b, [bytes(3)], MSG_DONTWAIT, None), a.send(b"now")]
        threading.Timer(0.1, a.send, [b"end"]).start()
        seen += [batch(LIBC.recvmmsg, b, [bytes(3)] * 2, 0, None), batch(LIBC.sendmmsg, a, [], 0)]
    return seen


@case
def listed_in_proc():
    def row(name, s):
        with open("/proc/net/" + name) as rows:
            return [(row[1] == "0100007F:%04X" % s.getsockname()[1], row[3])
                    for row in map(str.split, rows) if row[9] == str(os.fstat(s.fileno()).st_ino)]
    a, b = pair()
    with open("/proc/sys/net/core/somaxconn") as limit:
        return (row("tcp", listener()), row("tcp", a), row("tcp", b), row("tcp", bound()),
                row("udp", bound(SOCK_DGRAM)), int(limit.read()) > 0)


@case
def listed_by_ss():
    if not shutil.which("ss"):
        return "not installed"
    server = listener()
    lines = subprocess.run(["ss", "-nltpH"], capture_output=True, text=True).stdout.splitlines()
    return [f"pid={os.getpid()}," in line for line in lines if "%s:%d " % server.getsockname() in line]


run_cases()
