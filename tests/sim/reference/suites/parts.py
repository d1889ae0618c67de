"""Which tests of the outside suites we run. They must use only loopback and local files, so read a
module or a file before you add it."""
import collections
import functools
import os
import re
import subprocess
from pathlib import Path

Part = collections.namedtuple("Part", "name command is_quick")
HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[3]
BUILD = ROOT / "build/suites"

CPYTHON = """socket socketserver epoll poll select selectors fcntl shutil posix os threading signal
    mmap tempfile fileio glob asyncio.test_sock_lowlevel asyncio.test_streams asyncio.test_sendfile
    asyncio.test_server""".split()
GO = {
    "net": """conn file file_unix net packetconn protoconn rawconn sendfile server splice tcpsock
        timeout udpsock unixsock unixsock_linux unixsock_readmsg write_unix writev""".split(),
    "os": "fifo os os_unix path pipe read readfrom_linux removeall stat tempfile timeout".split(),
}

LEFT_OUT = "|".join([
    # They look up names, listen on all addresses, or need other networks.
    "GeneralModuleTests|CreateServer|VSOCK|TestResolve|IPv6|TestIPConn|Test(TCP|UDP)Server",
    "TestTCPListenerName|TestUDPConnLocalName",
    # They use devices, tracing or the root folder, or change users or the scheduler.
    "openpty|testAbles|TTY|TestNonPollable|TestRemoveAllNoFcntl|TestMkdirAllAtSlash",
    "test_oserror_filename|PosixUidGidTests|PosixGroupsTester|test_setres|test_initgroups",
    "test_get_and_set_scheduler",
    # It needs the suite installed, and otherwise never ends, natively too.
    "test_4_daemon_threads",
    # It would end the node's run: see differences.txt.
    "test_stress_modifying_handlers",
])

SLOW = "selectors|test_os|threading|signal|tempfile|glob|asyncio|timeout|tcpsock"


def cpython_command(module):
    folders = [*ROOT.glob("vendor/local/suites/usr/lib/python3*/test/test_socket.py"),
               *Path("/usr/lib").glob("python3*/test/test_socket.py")]
    return ["/usr/bin/python3", "-B", str(HERE / "cpython.py"), str(folders[0].parent), module,
            LEFT_OUT]


@functools.cache
def build_go(package):
    """Returns a copy of the package's folder, which its tests read, with the program `tests`."""
    root = subprocess.check_output(["go", "env", "GOROOT"], text=True).strip()
    subprocess.run(["cp", "-RL", f"{root}/src/{package}", f"{root}/src/testdata", BUILD], check=True)
    subprocess.run(["go", "test", "-c", "-vet=off", "-o", BUILD / package / "tests", package],
                   check=True, env={**os.environ, "CGO_ENABLED": "0"})
    return BUILD / package


def go_command(package, file):
    folder = build_go(package)
    names = re.findall(r"^func (Test\w+)\(t ", (folder / f"{file}_test.go").read_text(), re.M)
    chosen = "|".join(name for name in names if not re.search(LEFT_OUT, name))
    return ["env", "-C", str(folder), str(folder / "tests"), "-test.v", "-test.short",
            f"-test.run=^({chosen})$", "-test.skip=TestSplice/./big"]  # each moves 1 GiB


def all_parts():
    commands = {"cpython/test_" + module: functools.partial(cpython_command, "test_" + module)
                for module in CPYTHON}
    for package, files in GO.items():
        for file in files:
            commands[f"go/{package}/{file}"] = functools.partial(go_command, package, file)
    return [Part(name, command, not re.search(SLOW, name))
            for name, command in commands.items()]
