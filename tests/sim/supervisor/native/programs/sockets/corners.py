"""Corners of TCP and UDP, all on 127.0.0.1. Prints what each one gives, which must be the same on
Linux and in virtual time. It sends only to ports that it holds itself."""
import ctypes
import errno
import fcntl
import os
import select
import signal
import socket
import struct
import threading
from socket import IPPROTO_TCP, MSG_PEEK, SHUT_RD, SHUT_WR, SOCK_DGRAM, SOCK_STREAM, SOL_SOCKET

from cases import (HOME, bound, case, error_of, events, listener, outcome, pair, reset, rest,
                   run_cases, unread)


@case
def refused():
    with bound() as deaf:
        socket.socket().connect(deaf.getsockname())


@case
def refused_without_blocking():
    with bound() as deaf, socket.socket() as s:
        s.setblocking(False)
        first = outcome(s.connect, deaf.getsockname())
        rest()
        return first, events(s), error_of(s), error_of(s), outcome(s.connect, deaf.getsockname())


@case
def connect_again():
    with bound() as late, socket.socket() as s:
        first = outcome(s.connect, late.getsockname())
        late.listen()
        s.connect(late.getsockname())
        s.send(b"x")
        return first, late.accept()[0].recv(9), outcome(s.connect, late.getsockname())


@case
def not_connected():
    s = socket.socket()
    return [outcome(*call) for call in [(s.recv, 1), (s.send, b"x"), (s.getpeername,), (s.accept,),
                                        (s.shutdown, SHUT_WR), (s.getsockname,)]]


@case
def address_in_use():
    with listener(option=socket.SO_REUSEADDR) as s:
        port = s.getsockname()[1]
        return (outcome(bound, SOCK_STREAM, port), outcome(s.bind, (HOME, 0)),
                outcome(bound, SOCK_STREAM, port, socket.SO_REUSEADDR))


@case
def port_of_a_connection():
    server = listener(option=socket.SO_REUSEADDR)
    port = server.getsockname()[1]
    ends = socket.create_connection((HOME, port)), server.accept()
    server.close()
    return (outcome(bound, SOCK_STREAM, port), bool(bound(port=port, option=socket.SO_REUSEADDR)),
            len(ends))


@case
def reuse_port():
    first = listener(64, socket.SO_REUSEPORT)
    second = bound(port=first.getsockname()[1], option=socket.SO_REUSEPORT)
    second.listen(64)
    clients = [socket.create_connection(first.getsockname()) for _ in range(40)]
    rest()
    return events(first), events(second), len(clients)


@case
def names():
    a, b = pair()
    return a.getsockname() == b.getpeername(), b.getsockname() == a.getpeername(), a.getsockname()[0]


@case
def backlog():
    server, clients = listener(1), [socket.socket() for _ in range(3)]
    for s in clients:
        s.setblocking(False)
        s.connect_ex(server.getsockname())
        rest()
    before = [events(s) for s in clients], outcome(clients[2].connect, server.getsockname())
    first = server.accept()
    select.select([], clients[2:], [], 10)
    return before, first[1] == clients[0].getsockname(), events(clients[2])


@case
def half_close():
    a, b = pair()
    a.shutdown(SHUT_WR)
    rest()
    return events(b), b.recv(9), b.send(b"x"), a.recv(9), outcome(a.send, b"x")


@case
def peek_and_count():
    a, b = pair()
    a.send(b"ab")
    a.sendmsg([b"c", b"d"])
    rest()
    return b.recv(3, MSG_PEEK), unread(b), b.recvfrom(9)


@case
def wait_for_all():
    a, b = pair()
    a.send(b"ab")
    threading.Timer(0.05, a.send, [b"cd"]).start()
    return b.recv(4, socket.MSG_WAITALL)


@case
def close_with_unread_bytes():
    a, b = pair()
    a.send(b"x")
    b.send(b"last")
    rest()
    b.close()
    rest()
    return events(a), outcome(a.recv, 9), outcome(a.recv, 9), a.recv(9), outcome(a.getpeername)


@case
def write_after_close():
    a, b = pair()
    b.close()
    rest()
    signals = []
    signal.signal(signal.SIGPIPE, lambda number, _: signals.append(number))
    a.send(b"x")
    rest()
    results = a.recv(9), outcome(a.send, b"x"), outcome(a.send, b"x", socket.MSG_NOSIGNAL)
    signal.signal(signal.SIGPIPE, signal.SIG_IGN)
    return results, signals


@case
def linger_zero():
    a, b = pair()
    reset(b)
    return events(a), outcome(a.send, b"x"), outcome(a.send, b"x")


@case
def reset_before_accept():
    with listener() as server:
        reset(socket.create_connection(server.getsockname()))
        return outcome(server.accept()[0].recv, 9)


@case
def close_listener_before_accept():
    with listener() as server:
        a = socket.create_connection(server.getsockname())
    rest()
    return a.recv(9)


@case
def shut_a_listener_down():
    with listener() as server:
        threading.Timer(0.05, server.shutdown, [SHUT_RD]).start()
        server.accept()


@case
def time_outs():
    server, (a, _) = listener(), pair()
    for s in (server, a):
        s.setsockopt(SOL_SOCKET, socket.SO_RCVTIMEO, struct.pack("ll", 0, 10000))
    return outcome(a.recv, 9), outcome(server.accept)


@case
def reads_without_a_stop():
    """The supervisor patches the call in syscall(), as it does that of Go."""
    libc, room = ctypes.CDLL(None, use_errno=True), ctypes.create_string_buffer(9)
    number = {"x86_64": 0, "aarch64": 63}[os.uname().machine]

    def read(s):
        count = libc.syscall(number, s.fileno(), room, 9)
        return room.raw[:count] if count >= 0 else errno.errorcode[ctypes.get_errno()]

    def prime(s):
        s.setblocking(False)
        return read(s), read(s), read(s)

    def read_late(s, peer):
        threading.Timer(0.05, peer.send, [b"late"]).start()
        return read(s)

    (a, b), (c, d) = pair(), pair()
    results = [prime(a), a.setblocking(True), read_late(a, b), prime(a)]
    fcntl.fcntl(a, fcntl.F_SETFL, 0)
    results += [read_late(a, b), prime(a), os.dup2(c.fileno(), a.fileno()) > 0, read_late(a, d)]
    results += [prime(a), d.close(), rest(), a.send(b"x"), rest()]
    return results, read(a)


@case
def back_pressure():
    a, b = pair()
    a.setblocking(False)
    sent = 0
    while sent < 1 << 27 and select.select([], [a], [], 0.3)[1]:
        sent += a.send(bytes(1 << 17))
    a.close()
    return sent < 1 << 27, len(b.makefile("rb").read()) == sent


@case
def options_are_kept():
    server, results = listener(), []
    options = [(IPPROTO_TCP, socket.TCP_NODELAY, 7), (SOL_SOCKET, socket.SO_KEEPALIVE, 1),
               (IPPROTO_TCP, socket.TCP_KEEPIDLE, 30), (IPPROTO_TCP, socket.TCP_KEEPCNT, 0),
               (SOL_SOCKET, socket.SO_SNDBUF, 50000), (IPPROTO_TCP, socket.TCP_USER_TIMEOUT, 900)]
    for option in options:
        results.append(outcome(server.setsockopt, *option))
    client = socket.create_connection(server.getsockname())
    accepted = server.accept()[0]
    results += [accepted.getsockopt(*option[:2]) for option in options if option[2] != 0]
    return results, [s.getsockopt(SOL_SOCKET, name) for s in (server, client, bound(SOCK_DGRAM))
                     for name in (socket.SO_TYPE, socket.SO_DOMAIN, socket.SO_PROTOCOL,
                                  socket.SO_ACCEPTCONN, socket.SO_KEEPALIVE)]


@case
def send_file():
    a, b = pair()
    with open(__file__, "rb") as f:
        a.send(b"<")
        os.sendfile(a.fileno(), f.fileno(), 0, 3)
        a.send(b">")
    return b.recv(5, socket.MSG_WAITALL)


@case
def inherited():
    a, b = pair()
    if os.fork() == 0:
        a.dup().send(b"child")
        os._exit(0)
    a.close()
    os.wait()
    return b.recv(9), b.recv(9)


@case
def killed():
    (a, b), (c, d) = pair(), pair()
    child = os.fork()
    if child == 0:
        signal.pause()
    a.close()
    c.close()
    d.send(b"unread")
    rest()
    os.kill(child, signal.SIGKILL)
    os.wait()
    return outcome(b.recv, 9), outcome(d.recv, 9)


@case
def many_connections():
    with listener() as server:
        kept, other = pair()
        reset(other)
        for _ in range(300):
            with socket.create_connection(server.getsockname()):
                server.accept()[0].close()
        return outcome(kept.recv, 9)


@case
def datagrams_keep_their_bounds():
    a, b = bound(SOCK_DGRAM), bound(SOCK_DGRAM)
    for data in (b"abcdef", b"", b"gh"):
        a.sendto(data, b.getsockname())
    rest()
    first = unread(b), b.recv(2, MSG_PEEK), events(b)
    data, _, flags, source = b.recvmsg(3)
    return first, data, flags, source == a.getsockname(), b.recv(9), b.recv(9), events(b)


@case
def datagram_mistakes():
    a = bound(SOCK_DGRAM)
    return (outcome(a.send, b"x"), outcome(a.sendto, bytes(65508), a.getsockname()),
            outcome(a.listen), outcome(a.recv, 9, socket.MSG_DONTWAIT), outcome(a.getpeername))


@case
def datagram_refused():
    a, b = bound(SOCK_DGRAM), bound(SOCK_DGRAM)
    a.connect(b.getsockname())
    b.connect(b.getsockname())  # so it takes only its own
    a.settimeout(5)
    a.send(b"x")
    first = outcome(a.recv, 9)
    a.send(b"x")
    rest()
    return first, outcome(a.send, b"x"), error_of(a)


@case
def interfaces():
    request = fcntl.ioctl(bound(SOCK_DGRAM), 0x8915, struct.pack("40s", b"lo"))  # SIOCGIFADDR
    return (socket.if_nameindex()[0], socket.if_nametoindex("lo"), socket.if_indextoname(1),
            socket.inet_ntoa(request[20:24]), socket.gethostbyname("localhost"),
            ctypes.CDLL(None).getifaddrs(ctypes.byref(ctypes.c_void_p())))


run_cases()
