"""An echo node that first runs the functions that its arguments name. They report on stderr."""
import ctypes
import errno
import json
import os
import select
import signal
import socket
import subprocess
import sys
import threading
import time


def say(*words):
    print(*words, file=sys.stderr, flush=True)


def attempt(name, action):
    try:
        say(name, action())
    except OSError as error:
        say(name, errno.errorcode[error.errno])


def read(path):
    with open(path) as file:
        return file.read()


def write(path, text, mode="w"):
    with open(path, mode) as file:
        return file.write(text)


def files():
    """Needs a folder with old.txt, kept/inner.txt and the link to-kept. It reports the same
    whether the kernel or the supervisor has the files."""
    def mode(path):
        return oct(os.lstat(path).st_mode)

    def tree():
        return sorted((top, sorted(folders + names)) for top, folders, names in os.walk("."))

    def in_folder(path, action):
        home = os.getcwd()
        os.chdir(path)
        try:
            return os.getcwd()[len(home):], action()
        finally:
            os.chdir(home)

    def run_script():
        write("run.sh", "#!/bin/sh\necho ran\n")
        os.chmod("run.sh", 0o755)
        return subprocess.check_output(["./run.sh"])

    def fill_and_empty():
        os.mkdir("many")
        for i in range(300):
            write("many/%s-%d" % ("long" * 50, i), "")
        count = sum(os.unlink(entry.path) is None for entry in os.scandir("many"))
        return count, os.rmdir("many")

    os.umask(0o022)
    steps = [
        lambda: write("old.txt", " and more", "a"), lambda: read("old.txt"),
        lambda: os.truncate("kept/inner.txt", 2), lambda: read("to-kept/inner.txt"),
        lambda: os.chmod("kept/inner.txt", 0o600), lambda: mode("kept/inner.txt"),
        lambda: os.fchmod(os.open("other.txt", os.O_RDONLY), 0o400), lambda: mode("other.txt"),
        lambda: os.utime("other.txt", (5, 7)), lambda: os.stat("other.txt").st_mtime,
        lambda: write("to-kept/new.txt", "new"), lambda: read("kept/new.txt"),
        lambda: write("nowhere/a", "a"), lambda: write("old.txt/a", "a"),
        lambda: write("old.txt", "a", "x"), lambda: write("kept", "a"),
        lambda: os.makedirs("data/log"), lambda: os.mkdir("data"), lambda: read("data"),
        lambda: write("data/log/1", "one"), lambda: os.link("data/log/1", "data/log/2"),
        lambda: os.stat("data/log/2").st_nlink, lambda: os.symlink("log/1", "data/last"),
        lambda: os.readlink("data/last"), lambda: mode("data/last"), lambda: read("data/last"),
        lambda: os.symlink("loop", "loop"), lambda: read("loop"),
        lambda: os.rename("data", "moved"), lambda: read("moved/last"), lambda: read("data/last"),
        lambda: os.rename("moved", "moved/log/in"), lambda: os.rename("old.txt", "moved"),
        lambda: os.rename("moved", "kept"), lambda: os.replace("old.txt", "moved/log/1"),
        lambda: (read("moved/log/1"), read("moved/log/2"), os.path.exists("old.txt")),
        lambda: os.fsync(os.open("moved", os.O_RDONLY | os.O_DIRECTORY)),
        lambda: os.stat("log/2", dir_fd=os.open("moved", os.O_RDONLY)).st_size,
        lambda: in_folder("moved/log", lambda: (write("3", "three"), read("../../kept/new.txt"))),
        lambda: in_folder("to-kept", lambda: read("../moved/log/3")),
        lambda: os.rmdir("kept"), lambda: os.unlink("kept"), lambda: os.rmdir("other.txt"),
        lambda: os.statvfs("moved").f_namemax, run_script, fill_and_empty, tree,
        lambda: subprocess.call(["rm", "-r", "kept", "moved", "to-kept"]),
        lambda: os.mkdir("kept"), tree,
    ]
    for number, step in enumerate(steps):
        attempt(number, step)


def refused_files():
    attempt("mknod", lambda: os.mknod("device", 0o20600, os.makedev(1, 3)))
    attempt("setxattr", lambda: os.setxattr("old.txt", "user.a", b"b"))
    attempt("rename", lambda: os.rename("kept", "moved"))
    attempt("reopen", lambda: write("/proc/self/fd/%d" % os.open("old.txt", os.O_RDONLY), "new"))


def starts():
    os.makedirs("data", exist_ok=True)
    write("data/%d" % len(os.listdir("data")), "")
    say("starts:", *sorted(os.listdir("data")))


def timed(name, action):
    start = time.monotonic()
    action()
    say(name, round(time.monotonic() - start, 1))


def waits():
    timed("sleep", lambda: time.sleep(1))
    timed("select", lambda: select.select([os.pipe()[0]], [], [], 1))
    timed("poll", lambda: select.poll().poll(1000))
    timed("epoll", lambda: select.epoll().poll(1))
    timed("futex", lambda: threading.Event().wait(1))


def harder_waits():
    def alarm():
        signal.signal(signal.SIGALRM, lambda *_: None)
        signal.alarm(1)
        signal.pause()

    def sigwait():
        signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGALRM])
        signal.setitimer(signal.ITIMER_REAL, 1)
        signal.sigwait([signal.SIGALRM])

    def spin():
        until = time.monotonic() + 1
        while time.monotonic() < until:
            pass

    def long_write():
        child = subprocess.Popen("sleep 1; wc -c", shell=True, stdin=subprocess.PIPE, stdout=2)
        say("wrote", os.write(child.stdin.fileno(), b"x" * 300000))
        child.communicate()

    def kill():
        child = subprocess.Popen(["sleep", "100"], start_new_session=True)
        time.sleep(1)
        os.killpg(child.pid, signal.SIGTERM)
        say("child", child.wait())

    def timerfd():
        libc = ctypes.CDLL(None)
        fd = libc.timerfd_create(time.CLOCK_MONOTONIC, 0)
        libc.timerfd_settime(fd, 0, (ctypes.c_long * 4)(0, 250000000, 0, 250000000), None)
        time.sleep(0.8)
        say("ticks", os.read(fd, 8)[0], os.read(fd, 8)[0])
        os.close(fd)

    for action in alarm, sigwait, spin, long_write, kill, timerfd:
        timed(action.__name__, action)


def shortcuts():
    """Repeats the calls that lose their stop after the first time."""
    for size in 1, 3000, 3000, 5000, 1:
        os.write(2, b"%d" % (size % 7) * size + b"\n")
    stderr = os.dup(2)
    os.dup2(os.open("moved", os.O_CREAT | os.O_WRONLY), 2)
    say("to a file")
    os.dup2(stderr, 2)
    say("read", read("moved").strip())
    os.close(2)
    os.open("reused", os.O_CREAT | os.O_WRONLY)
    say("to another")
    os.dup2(stderr, 2)
    say("read", read("reused").strip())

    ids = {os.getpid(), os.getpid(), threading.get_native_id(), threading.get_native_id()}
    thread = threading.Thread(target=lambda: ids.add(threading.get_native_id()))
    thread.start()
    thread.join()
    child = os.fork()
    if child == 0:
        os._exit(os.getpid() % 100)
    say(len(ids), os.waitstatus_to_exitcode(os.wait()[1]) == child % 100)


def restless():
    threading.Timer(0.05, write, ("done", "")).start()
    while not os.path.exists("done"):
        os.getpid()


def entropy():
    with open("/dev/urandom", "rb") as device:
        say(os.urandom(8).hex(), device.read(8).hex(), hash("a"), id(object()), os.getpid(),
            threading.get_native_id(), time.time(), time.process_time(), os.times().elapsed)


def calibrate():
    """Doubles some work until it takes a microsecond."""
    count, took = 1, 0
    while took < 1000 and count < 100:
        count *= 2
        start = time.monotonic_ns()
        sum(range(count))
        took = time.monotonic_ns() - start
    say(count)


def clocks():
    def tell():
        while True:
            say("offset", round(time.time() - time.monotonic()))
            time.sleep(0.5)
    threading.Thread(target=tell, daemon=True).start()


def start_time():
    say("started at", time.time_ns())


def connect():
    """Its only address is a socket file in the test's own folder, which another process has made."""
    attempt("connect", lambda: socket.socket(socket.AF_UNIX).connect("outside"))
    datagrams = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    attempt("sendto", lambda: datagrams.sendto(b"a", "outside"))
    attempt("bind", lambda: socket.socket(socket.AF_UNIX).bind("socket"))


def loopback():
    attempt("bind", lambda: socket.socket().bind(("127.0.0.1", 0)))


def probe():
    attempt("bind", lambda: socket.socket(type=socket.SOCK_DGRAM).bind(("127.0.0.1", 0)))


def dial():
    attempt("connect", lambda: socket.socket().connect(("127.0.0.1", 0)))


def rule():
    say("hearsay: always the sum is even = false")


def message_queue():
    library, name = ctypes.CDLL("librt.so.1"), b"/hearsay-" + os.urandom(8).hex().encode()
    queue = library.mq_open(name, os.O_CREAT | os.O_RDWR, 0o600, None)
    library.mq_unlink(name)
    library.mq_receive(queue, ctypes.create_string_buffer(1 << 20), 1 << 20, None)


def vmsplice():
    ctypes.CDLL(None).vmsplice(1, None, 0, 0)


def hidden_file():
    attempt("io", lambda: read("/proc/self/io"))


def io_uring():
    libc = ctypes.CDLL(None, use_errno=True)
    libc.syscall(425, 0, 0)  # io_uring_setup
    say(os.strerror(ctypes.get_errno()))


def loop():
    say("one")
    say("last words")
    while True:
        pass


def spin_lock():
    done = []
    threading.Timer(0.05, done.append, (1,)).start()
    while not done:
        pass


def crash():
    say("last words")
    os.kill(os.getpid(), signal.SIGSEGV)


def after_input():
    """Ends the start of the program."""
    os.read(0, 0)


def leave():
    sys.exit(3)


def no_newline():
    os.write(1, b'{"src": "n0"}')
    time.sleep(100)


def daemon():
    """Leaves a grandchild that has its own session."""
    if os.fork() == 0:
        os.setsid()
        if os.fork() == 0:
            time.sleep(1e6)
        os._exit(0)


def orphans():
    """A child ends without waiting for its own, which have ended."""
    if os.fork() == 0:
        for _ in range(20):
            if os.fork() == 0:
                os._exit(0)
        time.sleep(0.1)
        os._exit(7)
    say("child", os.waitstatus_to_exitcode(os.wait()[1]))
    for _ in range(20):
        write("file", "")


def probes():
    subprocess.call(os.path.join(os.path.dirname(__file__), "probes"))
    __import__("probes").run()


def helper():
    __import__("helper")


def main():
    for name in sys.argv[1:]:
        globals()[name]()
    for line in sys.stdin:
        message = json.loads(line)
        body = dict(message["body"], type=message["body"]["type"] + "_ok")
        body["in_reply_to"] = body.pop("msg_id")
        print(json.dumps({"src": message["dest"], "dest": message["src"], "body": body}),
              flush=True)


if __name__ == "__main__":
    main()
