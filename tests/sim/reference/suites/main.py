"""Runs test suites that others wrote, natively and in a node, and compares them test by test. A
difference fails unless differences.txt explains it. The logs stay in build/suites.

The suites are Debian's packages of the tests of CPython, and of Go's net and os. We take only tests
of loopback and local files, and run them in a network namespace as a user without privileges.

ONLY=pattern in the environment chooses parts by name, and QUICK=1 leaves out the slow ones."""
import fnmatch
import os
import re
import shlex
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from parts import BUILD, HERE, ROOT, all_parts

HUNG_S = "600"
ENVIRONMENT = {"PATH": "/usr/bin:/bin:/usr/sbin:/sbin", "TZ": "UTC"}

# A network that has only IPv4 on loopback, and in it a user without privileges.
ISOLATED = ["unshare", "--map-root-user", "--net", "sh", "-ec", """
    ipv6=/proc/sys/net/ipv6/conf/lo/disable_ipv6
    [ ! -e $ipv6 ] || echo 1 >$ipv6
    ip link set lo up
    exec unshare --map-user=65534 --map-group=65534 "$@" """, "sh"]


def run(command, folder):
    return subprocess.run([*ISOLATED, "timeout", HUNG_S, *command], cwd=folder, input="",
                          env={**ENVIRONMENT, "HOME": folder}, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, errors="replace").stdout


def in_node(command, folder):
    screen = run([ROOT / "sim", "test", HERE / "node.lua", "--no-report", "--rate", "0",
                  "--time-limit", "3600", "command=" + shlex.join(command)], folder)
    log = Path(folder, "store/latest/node-logs/n0.log")
    return (log.read_text(errors="replace") if log.exists() else "") + screen


def outcomes(runner, command, log_name):
    """Returns the outcome of each test, and whether the part has reached its end."""
    with tempfile.TemporaryDirectory() as folder:
        log = runner(command, folder)
    (BUILD / log_name.replace("/", "-")).write_text(log)
    found = {name: outcome for outcome, name in re.findall(r"--- (PASS|FAIL|SKIP): (\S+)", log)}
    return found, re.search(r"^(PASS|FAIL|END)$", log, re.M) is not None


def read_known():
    """The patterns of differences.txt. Each paragraph is a reason, and then indented patterns."""
    patterns = []
    for paragraph in (HERE / "differences.txt").read_text().split("\n\n"):
        if paragraph.startswith(" "):
            sys.exit("differences.txt has no reason for " + paragraph.strip())
        patterns += [line.strip() for line in paragraph.splitlines() if line.startswith(" ")]
    return patterns


def compare(part, command):
    """Returns how many tests pass on both sides, differ as known, and differ anew. A test that fails
    natively proves nothing, since a busy machine is enough for that."""
    start, known = time.monotonic(), read_known()
    with ThreadPoolExecutor() as pool:
        (native, has_ended), (node, _) = pool.map(
            outcomes, (run, in_node), (command, command),
            (part.name + ".native.log", part.name + ".node.log"))
    same = [name for name in native if native[name] == node.get(name) == "PASS"]
    failing = [name for name in native if native[name] == "FAIL"]
    different = [name for name in native
                 if name not in failing and node.get(name) not in (native[name], "PASS")]
    new = [f"{name}: {native[name]} natively, {node.get(name, 'not finished')} in a node"
           for name in different
           if not any(fnmatch.fnmatchcase(f"{part.name} {name}", each) for each in known)]
    explained = len(different) - len(new)
    if not has_ended or "PASS" not in native.values():
        new.append("natively it does not reach its end, or no test passes")
    print(f"{'FAIL' if new else 'ok  '} {part.name}: {len(same)} pass, {explained} known to differ, "
          f"{len(failing)} fail natively ({time.monotonic() - start:.0f} s)", *new, sep="\n    ",
          flush=True)
    return len(same), explained, len(new)


def main():
    check = 'said=$("$0" --check) || echo "${said:-it does not run}"'
    obstacle = run(["sh", "-c", check, ROOT / "build/native/supervisor"], "/")
    if obstacle:
        sys.exit("the suites need the supervisor, and namespaces for users and networks: " + obstacle)
    BUILD.mkdir(exist_ok=True)
    parts = [part for part in all_parts() if re.search(os.getenv("ONLY", ""), part.name)
             and (part.is_quick or not os.getenv("QUICK"))]
    if not parts:
        sys.exit("ONLY matches no part: see tests/sim/reference/suites/parts.py")
    with ThreadPoolExecutor(2) as pool:
        counts = pool.map(compare, parts, [part.command() for part in parts])
        passed, explained, failed = map(sum, zip(*counts))
    print(f"{passed} passed, {failed} failed, {explained} known differences")
    sys.exit(failed > 0)


main()
