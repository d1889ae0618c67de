"""Unix datagrams, SIGIO, FIFOs, inotify and asynchronous I/O, in a folder of its own. Prints what
each case gives, which must be the same on Linux and in virtual time."""
import ctypes
import fcntl
import os
import select
import signal
import socket
import stat
import struct
import subprocess
import tempfile
import threading
from socket import AF_UNIX, SOCK_DGRAM, SOL_SOCKET

from cases import case, outcome, pair, rest, run_cases, unread

LIBC = ctypes.CDLL(None, use_errno=True)
IO_SETUP, IO_DESTROY, IO_GETEVENTS, IO_SUBMIT = {
    "x86_64": (206, 207, 208, 209), "aarch64": (0, 1, 4, 2)}[os.uname().machine]
READ, WRITE, SYNC = 0, 1, 2
IN_CREATE, IN_ALL_EVENTS, IN_ONESHOT = 0x100, 0xfff, 0x80000000


def named(name, kind=SOCK_DGRAM):
    s = socket.socket(AF_UNIX, kind)
    s.bind(name)
    return s


@case
def unix_datagrams():
    a, b, automatic = named("a"), named("b"), named("")
    a.sendto(b"one", "b")
    a.sendmsg([b"t", b"wo"], [], 0, "b")
    automatic.sendto(b"three", "b")
    seen = [b.recvfrom(9), b.recvmsg(2)]
    b.sendto(*b.recvfrom(9))
    b.close()
    return (seen, automatic.recvfrom(9), len(automatic.getsockname()),
            outcome(a.sendto, b"", "b"), outcome(a.sendto, b"", "missing"))


@case
def full_queue():
    a, b = socket.socket(AF_UNIX, SOCK_DGRAM), named("full")
    threading.Thread(target=lambda: [a.sendto(b"%d" % i, "full") for i in range(600)]).start()
    return rest(), [int(b.recv(9)) for _ in range(600)] == list(range(600))


@case
def named_client():
    server, client = named("server", socket.SOCK_STREAM), named("client", socket.SOCK_STREAM)
    server.listen()
    client.connect("server")
    return server.accept()[1]


@case
def credentials():
    a, b = socket.socketpair(type=SOCK_DGRAM)
    b.setsockopt(SOL_SOCKET, socket.SO_PASSCRED, 1)
    own = [(SOL_SOCKET, socket.SCM_CREDENTIALS,
            struct.pack("iII", os.getpid(), os.getuid(), os.getgid()))]
    return a.send(b"x"), a.sendmsg([b"y"], own), [b.recvmsg(1, 99)[1] == own for _ in range(2)]


@case
def sigio():
    seen = []
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGIO])
    for a, b in (socket.socketpair(), pair()):
        fcntl.fcntl(b, fcntl.F_SETOWN, os.getpid())
        fcntl.fcntl(b, fcntl.F_SETFL, os.O_ASYNC)
        threading.Timer(0.1, a.send, [b"x"]).start()
        seen += [signal.sigwait([signal.SIGIO]), fcntl.fcntl(b, fcntl.F_GETOWN) == os.getpid()]
        b.close()
    return seen


@case
def fifo_without_waiting():
    os.mkfifo("fifo", 0o600)
    alone = outcome(os.open, "fifo", os.O_WRONLY | os.O_NONBLOCK)
    with open("fifo", "r+b", buffering=0) as both:
        return (alone, stat.filemode(os.stat("fifo").st_mode), both.write(b"xy"), both.read(1),
                os.path.samestat(os.stat("fifo"), os.fstat(both.fileno())))


@case
def fifo_waits_for_the_other_end():
    return [subprocess.check_output(command + "; wait", shell=True) for command in (
        "cat fifo & sleep 0.1; echo reader first >fifo", "cat fifo & sleep 0.1; : >fifo",
        "echo writer first >fifo & sleep 0.1; cat fifo", "timeout 0.1 cat fifo; echo $?",
        "wc -c <fifo & head -c 300000 /dev/zero >fifo")]


def read_events(fd, room=4096):
    data, events = os.read(fd, room), []
    while data:
        watch, mask, cookie, length = struct.unpack_from("iIII", data)
        events.append((watch, hex(mask), cookie != 0, data[16:16 + length].rstrip(b"\0")))
        data = data[16 + length:]
    return events


@case
def inotify():
    fd, seen = LIBC.inotify_init1(os.O_NONBLOCK), []
    os.mkdir("watched")
    LIBC.inotify_add_watch(fd, b"watched", IN_ALL_EVENTS)
    for command in ("{ echo a; echo b; } >a", "read line <a", "chmod 600 a", "mv a b", "mkdir c",
                    "rmdir c", "rm b"):
        subprocess.run(command, shell=True, cwd="watched")
        seen += [read_events(fd), LIBC.inotify_add_watch(fd, b"watched/a", IN_ALL_EVENTS)]
    return seen, outcome(os.read, fd, 99), LIBC.inotify_rm_watch(fd, 1), read_events(fd)


@case
def inotify_waits():
    fd = LIBC.inotify_init()
    LIBC.inotify_add_watch(fd, b".", IN_CREATE | IN_ONESHOT)
    threading.Timer(0.1, os.mkdir, ["late"]).start()
    return (read_events(fd, 40), rest(), unread(fd), outcome(os.read, fd, 8), read_events(fd),
            select.select([fd], [], [], 0))


def call(*arguments):
    result = LIBC.syscall(*[ctypes.c_long(a) if isinstance(a, int) else a for a in arguments])
    return result if result >= 0 else -ctypes.get_errno()


class Context:
    def __init__(self):
        self.id, self.eventfd = ctypes.c_ulong(), os.eventfd(0)
        call(IO_SETUP, 8, ctypes.byref(self.id))

    def submit(self, fd, *requests):
        blocks = [ctypes.create_string_buffer(struct.pack(
            "Q8xH2xIQQq8xII", 70 + code, code, fd, ctypes.addressof(buffer) if buffer else 0,
            len(buffer), offset, 1, self.eventfd)) for code, buffer, offset in requests]
        pointers = b"".join(struct.pack("P", ctypes.addressof(block)) for block in blocks)
        return call(IO_SUBMIT, self.id, len(blocks), pointers)

    def events(self, count, timeout=None):
        room = ctypes.create_string_buffer(32 * count)
        got = call(IO_GETEVENTS, self.id, count, count, room, timeout)
        return sorted(struct.unpack_from("Q8xq", room, 32 * i) for i in range(got))


@case
def async_io():
    c, fd = Context(), os.open("data", os.O_RDWR | os.O_CREAT | os.O_DSYNC)
    text, room = ctypes.create_string_buffer(b"hello", 5), ctypes.create_string_buffer(20)
    return (c.submit(fd, (WRITE, text, 0), (WRITE, text, 7), (SYNC, b"", 0), (99, b"", 0)),
            c.events(3), c.submit(fd, (READ, room, 1)), c.events(1), room.raw, rest(),
            os.eventfd_read(c.eventfd), c.submit(999, (READ, room, 0)), call(IO_DESTROY, c.id),
            call(IO_DESTROY, c.id))


@case
def async_waits():
    c, room = Context(), ctypes.create_string_buffer(4)
    none = c.events(1, struct.pack("ll", 0, 10 ** 7))
    threading.Timer(0.1, c.submit, [os.open("data", os.O_RDONLY), (READ, room, 0)]).start()
    return none, c.events(1)


with tempfile.TemporaryDirectory() as folder:
    os.chdir(folder)
    run_cases()
