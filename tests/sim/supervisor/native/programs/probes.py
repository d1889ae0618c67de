"""Tries files, sockets and processes, each probe in a process of its own, and reports on stderr. The
report is the same in real and in virtual time, however busy the machine is.

It needs a folder with the files real-1.txt to real-4.txt, which have the line "old"."""
import array
import ctypes
import errno
import fcntl
import mmap
import multiprocessing
import multiprocessing.util
import os
import resource
import select
import shutil
import signal
import socket
import sqlite3
import stat
import struct
import subprocess
import sys
import tempfile
import threading
import time

PROBES = []
LIBC = ctypes.CDLL(None, use_errno=True)


def probe(function):
    PROBES.append(function)
    return function


def outcome(action, *arguments):
    try:
        return action(*arguments)
    except OSError as error:
        return errno.errorcode[error.errno]


def read(path):
    with open(path) as file:
        return file.read()


def write(path, text, mode="w"):
    with open(path, mode) as file:
        file.write(text)


def later(action, *arguments):
    threading.Timer(0.005, action, arguments).start()


def fork(action):
    child = os.fork()
    if child == 0:
        os._exit(action() or 0)
    return child


def timeval(ms):
    return struct.pack("ll", 0, ms * 1000)


# Sockets and pipes

@probe
def long_datagrams():
    for kind in socket.SOCK_DGRAM, socket.SOCK_SEQPACKET:
        a, b = socket.socketpair(type=kind)
        yield os.write(a.fileno(), b"x" * 10000), a.sendmsg([b"y" * 9000, b"z"]), a.send(b"")
        yield len(b.recv(99999)), len(b.recv(99999, socket.MSG_WAITALL)), b.recv(1)
        yield outcome(a.send, b"x" * (64 << 20))


@probe
def socket_timeouts():
    a, b = socket.socketpair()
    a.setsockopt(socket.SOL_SOCKET, socket.SO_RCVTIMEO, timeval(5))
    a.setsockopt(socket.SOL_SOCKET, socket.SO_SNDTIMEO, timeval(5))
    yield outcome(a.recv, 1), outcome(os.read, a.fileno(), 1)
    b.send(b"abc")
    yield a.recv(9, socket.MSG_WAITALL)
    yield 0 < a.send(b"x" * (8 << 20)) < 8 << 20, outcome(a.send, b"x" * 99999)


@probe
def whole_transfers():
    a, b = socket.socketpair()
    a.send(b"1234")
    later(a.send, b"5678")
    yield b.recv(8, socket.MSG_WAITALL)
    later(a.sendmsg, [b"x" * 700000, b"y" * 300000])
    data = b.recvmsg(1000000, 0, socket.MSG_WAITALL)[0]
    yield data.count(b"x"), data.count(b"y"), data[-1]
    b.setsockopt(socket.SOL_SOCKET, socket.SO_RCVLOWAT, 3)
    a.send(b"a")
    later(a.send, b"bc")
    yield b.recv(9)
    a.send(b"end")
    later(a.close)
    yield b.recv(9, socket.MSG_WAITALL)


@probe
def full_buffers():
    a, b = socket.socketpair()
    yield sum(a.send(b"x" * 20000) for _ in range(5))
    reader, writer = os.pipe()
    yield os.read(reader, 0), sum(os.write(writer, b"x" * 1024) for _ in range(64))
    later(os.read, reader, 8192)
    yield os.write(writer, b"x")
    later(os.close, reader)
    yield outcome(os.write, writer, b"x" * 99999) != 99999


@probe
def passed_descriptor():
    a, b = socket.socketpair()
    reader, writer = os.pipe()
    later(a.sendmsg, [b"x" * 500000],
          [(socket.SOL_SOCKET, socket.SCM_RIGHTS, array.array("i", [writer]))])
    control = b.recvmsg(1, socket.CMSG_SPACE(4))[1]
    os.write(array.array("i", control[0][2])[0], b"through")
    yield os.read(reader, 9), len(b.recv(499999, socket.MSG_WAITALL))


@probe
def unix_sockets():
    for name in "socket", "\0hearsay probe %d" % os.getpid():
        server, client = socket.socket(socket.AF_UNIX), socket.socket(socket.AF_UNIX)
        server.bind(name)
        yield outcome(socket.socket(socket.AF_UNIX).bind, name), outcome(client.connect, name)
        server.listen()
        later(client.connect, name)
        peer = server.accept()[0]
        peer.send(b"hello")
        yield client.recv(9), os.fsdecode(client.getpeername()) == name
        pid = struct.unpack("3i", peer.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, 12))[0]
        yield pid == os.getpid(), server.getsockname() == peer.getsockname()
        for end in server, client, peer:
            end.close()
        yield outcome(socket.socket(socket.AF_UNIX).connect, name)
        yield outcome(socket.socket(socket.AF_UNIX).bind, name)
    yield stat.filemode(os.stat("socket").st_mode), outcome(open, "socket")


@probe
def many_descriptors():
    resource.setrlimit(resource.RLIMIT_NOFILE, (1500, 1500))
    reader, writer = os.pipe()
    poll = select.poll()
    for _ in range(1100):
        poll.register(os.dup(reader), select.POLLIN)
    later(os.write, writer, b"x")
    yield len(poll.poll())


# Files

@probe
def copies():
    write("source", "0123456789" * 50000)
    source, target = os.open("source", os.O_RDONLY), os.open("target", os.O_RDWR | os.O_CREAT)
    yield os.sendfile(target, source, 5, 3), os.sendfile(target, source, None, 4)
    yield os.copy_file_range(source, target, 2), os.copy_file_range(source, target, 2, 8, 0)
    yield os.lseek(source, 0, os.SEEK_CUR), read("target")
    yield os.copy_file_range(source, target, 1 << 30), os.copy_file_range(source, target, 1)
    yield os.sendfile(2, source, 0, 10)
    a, b = socket.socketpair()
    threading.Thread(target=os.sendfile, args=(a.fileno(), source, 0, 500000)).start()
    yield b.recv(500000, socket.MSG_WAITALL) == read("source").encode()
    reader, writer = os.pipe()
    later(os.write, writer, b"spliced")
    yield LIBC.splice(reader, None, target, None, 99, 0), read("target")[-9:]
    yield shutil.copy2("real-1.txt", "copied"), read("copied")


@probe
def reader_of_a_real_file():
    reader = os.open("real-2.txt", os.O_RDONLY)
    twin, before = os.dup(reader), os.fstat(reader)
    go, told = os.pipe()
    child = fork(lambda: os.read(go, 1) and len(os.pread(reader, 99, 0)))
    yield os.read(reader, 2)
    write("real-2.txt", "new", "a")
    yield os.pread(reader, 99, 0), os.read(twin, 3), os.read(reader, 99)
    yield os.path.samestat(before, os.stat("real-2.txt")), os.get_inheritable(reader)
    os.write(told, b"x")
    yield os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
    reader = os.open("real-3.txt", os.O_RDONLY)
    write("real-3.txt", "x")
    yield os.read(reader, 99)


@probe
def locks():
    write("lock", "")
    for path in "lock", "real-4.txt", ".":
        first, second = os.open(path, os.O_RDONLY), os.open(path, os.O_RDONLY)
        fcntl.flock(first, fcntl.LOCK_EX)
        yield outcome(fcntl.flock, second, fcntl.LOCK_SH | fcntl.LOCK_NB)
        later(os.close, first)
        yield fcntl.flock(second, fcntl.LOCK_EX)
    yield "real-4.txt" in os.listdir(second), read("real-4.txt")
    held, (locked, tell) = os.open("lock", os.O_RDWR), os.pipe()
    child = fork(lambda: fcntl.lockf(held, fcntl.LOCK_EX) or os.write(tell, b"x") and time.sleep(99))
    os.read(locked, 1)
    answer = fcntl.fcntl(held, fcntl.F_GETLK, struct.pack("hhqqi4x", fcntl.F_WRLCK, 0, 0, 0, 0))
    yield struct.unpack("hhqqi4x", answer)[4] == child
    later(os.kill, child, signal.SIGKILL)
    yield fcntl.lockf(held, fcntl.LOCK_EX)


@probe
def modes_and_times():
    def mode(path):
        return stat.filemode(os.stat(path).st_mode)

    def is_touched_by(path, action):
        os.utime(path, (5, 7))
        action()
        return os.stat(path).st_mtime > 7

    for mask in 0o077, 0:
        os.umask(mask)
        write("file-%o" % mask, "")
        os.mkdir("folder-%o" % mask)
        yield mode("file-%o" % mask), mode("folder-%o" % mask)
    fd = os.open("file-0", os.O_RDWR)
    yield [is_touched_by("file-0", action) for action in (
        lambda: os.pwrite(fd, b"x", 0), lambda: os.ftruncate(fd, 9), lambda: os.write(fd, b""),
        lambda: os.posix_fallocate(fd, 0, 99), lambda: os.pwritev(fd, [b"y"], 0, os.RWF_DSYNC))]
    yield is_touched_by("folder-0", lambda: write("folder-0/new", "")), os.stat("folder-0").st_atime
    os.chmod("file-0", 0o400)
    yield outcome(write, "file-0", ""), os.access("file-0", os.W_OK), os.access("file-0", os.X_OK)
    yield outcome(os.chown, "file-0", 12345, -1), os.stat("file-0").st_uid


@probe
def files_without_names():
    with tempfile.TemporaryFile(dir=".") as file:
        file.write(b"abc")
        file.flush()
        facts = os.fstat(file.fileno())
        yield stat.filemode(facts.st_mode), facts.st_nlink, facts.st_size
    fd = os.open(".", os.O_TMPFILE | os.O_RDWR, 0o640)
    os.write(fd, b"named later")
    os.link("/proc/self/fd/%d" % fd, "named", src_dir_fd=fd, follow_symlinks=True)
    yield read("named"), os.fstat(fd).st_nlink
    before = os.fstat(fd)
    os.unlink("named")
    yield os.path.samestat(before, os.fstat(fd)), os.ftruncate(fd, 5), os.pread(fd, 99, 0)


@probe
def large_and_mapped_files():
    fd = os.open("sparse", os.O_RDWR | os.O_CREAT)
    os.ftruncate(fd, 2 << 30)
    yield os.pwrite(fd, b"x", 3 << 30), os.fstat(fd).st_size
    os.ftruncate(fd, 8192)
    with mmap.mmap(fd, 0) as memory:
        memory[:5] = b"hello"
        memory.flush()
        memory.resize(16384)
    yield os.pread(fd, 5, 0), os.fstat(fd).st_size, outcome(os.fsync, os.pipe()[0])


@probe
def renames():
    os.makedirs("one/inner")
    write("other", "text")
    os.link("other", "twin")
    yield os.rename("other", "twin"), os.path.exists("other")
    home = os.getcwd()
    os.chdir("one/inner")
    yield LIBC.renameat2(-100, b"../../one", -100, b"../../other", 2)  # AT_FDCWD, RENAME_EXCHANGE
    yield os.getcwd()[len(home):], read("../../one")


@probe
def sqlite():
    def insert():
        other = sqlite3.connect("database", timeout=60)
        for i in range(5):
            other.execute("insert into numbers values (?)", (i,))
            other.commit()

    database = sqlite3.connect("database")
    yield database.execute("pragma journal_mode=wal").fetchone()
    database.execute("create table numbers (n)")
    threads = [threading.Thread(target=insert) for _ in range(2)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join()
    yield database.execute("select sum(n) from numbers").fetchone()


# Processes

@probe
def proc_self():
    def field(name, path="/proc/self/status"):
        return next(line.split()[1] for line in read(path).splitlines() if line.startswith(name))

    pid, done = str(os.getpid()), threading.Event()
    thread = threading.Thread(target=done.wait)
    thread.start()
    yield field("Pid:") == pid, field("Threads:"), int(field("VmRSS:")) > 0, field("Umask:")
    yield sorted(os.listdir("/proc/self/task")) == sorted([pid, str(thread.native_id)])
    write("/proc/self/task/%d/comm" % thread.native_id, "worker")
    yield field("Name:", "/proc/%s/task/%d/status" % (pid, thread.native_id))
    done.set()
    numbers = read("/proc/self/stat").split()
    yield len(numbers), numbers[0] == pid, int(numbers[3]) == os.getppid()
    yield len(read("/proc/self/statm").split()), os.readlink("/proc/self") == pid
    yield os.path.realpath("/proc/thread-self") == "/proc/%s/task/%s" % (pid, pid)
    os.mkdir("inside")
    os.chdir("inside")
    yield os.readlink("/proc/self/cwd") == os.getcwd(), "2" in os.listdir("/proc/self/fd")
    yield [bool(read("/proc/self/" + name)) for name in ("environ", "limits", "cgroup", "mounts")]
    child = subprocess.Popen(["sleep", "99"])
    yield str(child.pid) in os.listdir("/proc"), field("PPid:", "/proc/%d/status" % child.pid) == pid
    child.kill()


@probe
def machine():
    yield read("/proc/cpuinfo").count("processor\t") == os.cpu_count()
    kb = int(read("/proc/meminfo").split()[1])
    yield kb * 1024 == os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    yield len(read("/proc/loadavg").split()), len(read("/proc/sys/kernel/random/uuid"))
    yield resource.getrusage(resource.RUSAGE_SELF).ru_maxrss > 0
    first = {min(os.sched_getaffinity(0))}
    os.sched_setaffinity(os.getpid(), first)
    yield os.sched_getaffinity(0) == first, os.nice(40)
    yield resource.prlimit(os.getpid(), resource.RLIMIT_CORE, (0, 0))[0] >= -1


@probe
def stopped_child():
    reader, writer = os.pipe()
    child = fork(lambda: os.read(reader, 1)[0])
    os.kill(child, signal.SIGSTOP)
    yield os.WSTOPSIG(os.waitpid(child, os.WUNTRACED)[1])
    os.write(writer, b"\7")
    time.sleep(0.01)
    yield os.waitpid(child, os.WNOHANG)
    os.kill(child, signal.SIGCONT)
    yield os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])


@probe
def groups_and_children():
    yield os.setsid(), os.getsid(0) == os.getpid(), outcome(os.setsid)
    child = fork(lambda: time.sleep(99))
    fd = os.pidfd_open(child)
    yield select.select([fd], [], [], 0)[0], os.getsid(child) == os.getpid()
    signal.pidfd_send_signal(fd, signal.SIGTERM)
    yield select.select([fd], [], [])[0] == [fd]
    ended = os.waitid(os.P_PIDFD, fd, os.WEXITED)
    yield ended.si_pid == child, ended.si_status, outcome(os.kill, child, 0)
    program = os.open(shutil.which("false"), os.O_RDONLY)
    yield os.waitpid(fork(lambda: os.execve(program, ["false"], {})), 0)[1]
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    for delay in 0, 0.005:
        fork(lambda: time.sleep(delay))
    yield outcome(os.wait)


@probe
def worker_processes():
    for method in "spawn", "forkserver":
        context = multiprocessing.get_context(method)
        event = context.Event()
        worker = context.Process(target=event.set)
        worker.start()
        yield event.wait(), worker.join()


def run():
    os.umask(0o022)
    for function in PROBES:
        def report():
            answers = outcome(lambda: list(function()))
            print(function.__name__, answers, file=sys.stderr, flush=True)
            multiprocessing.util._exit_function()
        os.waitpid(fork(report), 0)
