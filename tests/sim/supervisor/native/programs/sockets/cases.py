"""What the programs share whose answers must be the same on Linux and in virtual time."""
import errno
import fcntl
import select
import signal
import socket
import struct
import termios
import time
from socket import SOCK_STREAM, SOL_SOCKET

HOME = "127.0.0.1"
CASES = []
case = CASES.append


def rest():
    time.sleep(0.03)


def outcome(call, *args):
    try:
        return call(*args)
    except OSError as e:
        return errno.errorcode.get(e.errno, "time-out")


def bound(kind=SOCK_STREAM, port=0, option=None):
    s = socket.socket(type=kind)
    if option:
        s.setsockopt(SOL_SOCKET, option, 1)
    s.bind((HOME, port))
    return s


def listener(backlog=5, option=None):
    s = bound(option=option)
    s.listen(backlog)
    return s


def pair():
    with listener() as server:
        a = socket.create_connection(server.getsockname())
        return a, server.accept()[0]


def events(s):
    poll = select.poll()
    poll.register(s, select.POLLIN | select.POLLOUT | select.POLLRDHUP)
    epoll = select.epoll()
    epoll.register(s, select.EPOLLIN | select.EPOLLOUT | select.EPOLLRDHUP)
    return [sum(mask for _, mask in each.poll(0)) for each in (poll, epoll)]


def error_of(s):
    return errno.errorcode.get(s.getsockopt(SOL_SOCKET, socket.SO_ERROR))


def unread(s):
    return struct.unpack("i", fcntl.ioctl(s, termios.FIONREAD, bytes(4)))[0]


def reset(s):
    s.setsockopt(SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    s.close()
    rest()


def run_cases():
    signal.alarm(100)
    for each in CASES:
        print(each.__name__, outcome(each), flush=True)
