"""sequences.py FIRST LAST: for each seed, makes random calls on a few sockets and prints what each
gives, which must be the same on Linux and in virtual time. All are bound to 127.0.0.1, and it sends
only to ports that it holds itself."""
import errno
import fcntl
import random
import select
import signal
import socket
import struct
import sys
import termios
import time
from socket import SOCK_DGRAM, SOCK_STREAM, SOL_SOCKET

CALLS = 60


class End:
    """A socket, and what the sequence has done with it."""

    def __init__(self, ends, s, role):
        self.name, self.socket, self.role = len(ends), s, role
        s.setblocking(False)
        ends.append(self)


def make(ends, kind):
    s = socket.socket(type=kind)
    if kind == SOCK_STREAM:  # or Linux would hold small writes back
        s.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    s.bind(("127.0.0.1", 0))
    return End(ends, s, "fresh" if kind == SOCK_STREAM else "udp")


def name_of(ends, address):
    return [end.name for end in ends if end.role == "udp" and end.socket.getsockname() == address]


def target(rng, ends, *roles):
    return rng.choice([end for end in ends if end.role in roles]).socket.getsockname()


def connect(rng, ends, end):
    if end.role in ("fresh", "stream"):
        end.role = "stream"
    roles = ["udp"] if end.role == "udp" else ["listener"] * 3 + ["fresh"]
    end.socket.connect(target(rng, ends, rng.choice(roles), roles[0]))


def listen(_, __, end):
    if end.role != "stream":  # after a failed connect it would get another port
        end.socket.listen(50)
        end.role = "listener"


def accept(_, ends, end):
    return End(ends, end.socket.accept()[0], "stream").name


def send(rng, ends, end):
    data = rng.randbytes(rng.choice([0, 1, 5, 300]))
    if end.role == "udp" and rng.random() < 0.6:
        return end.socket.sendto(data, target(rng, ends, "udp"))
    return end.socket.send(data)


def receive(rng, ends, end):
    data, source = end.socket.recvfrom(rng.choice([2, 1000]), rng.choice([0, 0, socket.MSG_PEEK]))
    return len(data), data[:4], name_of(ends, source)


def shut_down(_, __, end):
    if end.role == "stream":
        end.socket.shutdown(socket.SHUT_WR)


def close(rng, ends, end):
    if end.role == "udp" or end is ends[0]:  # their ports stay ours
        return
    if rng.random() < 0.3:
        end.socket.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    end.socket.close()
    end.role = "closed"


def poll(_, __, end):
    """The manual lists the two differences that this leaves out."""
    watcher = select.poll()
    watcher.register(end.socket, select.POLLIN | select.POLLOUT | select.POLLRDHUP)
    mask = sum(mask for _, mask in watcher.poll(0))
    if end.role == "udp" and mask & select.POLLERR:
        return mask & ~select.POLLERR | select.POLLIN
    is_fresh = mask == select.POLLOUT | select.POLLHUP
    return select.POLLOUT if is_fresh else mask


def error(_, __, end):
    return errno.errorcode.get(end.socket.getsockopt(SOL_SOCKET, socket.SO_ERROR))


def count(_, __, end):
    return struct.unpack("i", fcntl.ioctl(end.socket, termios.FIONREAD, bytes(4)))[0]


def peer(_, __, end):
    return end.socket.getpeername()[0]


def choose(rng, ends):
    """Prefers the calls that bring a sequence forward."""
    end = rng.choice([end for end in ends if end.role != "closed" for _ in range(
        4 if end.role == "stream" else 1)])
    usual = {"fresh": [connect], "listener": [accept]}.get(end.role, [send, receive])
    return end, rng.choice(usual if rng.random() < 0.4 else [
        connect, listen, accept, send, receive, shut_down, close, poll, poll, error, count, peer])


def run(seed):
    rng, ends = random.Random(seed), []
    listen(rng, ends, make(ends, SOCK_STREAM))
    for step in range(CALLS):
        if step % 8 == 0:
            make(ends, SOCK_DGRAM if rng.random() < 0.25 else SOCK_STREAM)
        end, call = (ends[0], accept) if step % 8 == 7 else choose(rng, ends)
        role = end.role
        try:
            result = call(rng, ends, end)
        except OSError as e:
            result = errno.errorcode[e.errno]
        print(seed, step, role, end.name, call.__name__, result)
        time.sleep(0.001)
    for end in ends:
        end.socket.close()


signal.alarm(600)
for each in range(int(sys.argv[1]), int(sys.argv[2]) + 1):
    run(each)
sys.stdout.flush()
