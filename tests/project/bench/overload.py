#!/usr/bin/env python3
"""overload.py [--only REGEX] [--json] [NAME=]NODE..: overloads the executable ./node over pipes.

It prints a row for each scenario and executable. Several executables run at the same time, so that
each gets the same share of the machine. The driver plays the clients, lin-kv and the peer n1, which
are 5 ms away. n2 is dead, and n3 forwards requests. In the scenarios named "live", it also plays the
live host. It needs Linux, and takes about two minutes.

  ok        answered in time: within 2 s, 5 s under the live host, or at any time for piped input
  late      answered after that
  e11, err  refused with error 11; other errors
  none      not answered by the end
  p50, p99  seconds until an answer that is no error
  beat      seconds until the slowest answer to a peer's heartbeat, which may be error 11
  gap       the longest pause of a timer, in seconds
  ord       requests that started out of order
  MB, cpu   peak resident memory, and processor seconds"""
import argparse
import collections
import concurrent.futures
import json
import os
import re
import resource
import select
import signal
import subprocess
import tempfile
import time

SCRIPT = os.path.join(os.path.dirname(os.path.abspath(__file__)), "scripts", "overload.lua")
COLUMNS = "ok late e11 err none p50 p99 beat gap ord MB cpu".split()
LATENCY, BEAT_INTERVAL = 0.005, 0.1
REPLY = re.compile(rb'"in_reply_to":(\d+)')

# `count` puts come at `rate` a second, or as fast as the node reads. `seconds` ends the scenario.
Case = collections.namedtuple("Case", "name args count rate seconds nodes pad polls release is_live src",
                              defaults=(1, 0, 0, False, False, b"c1"))
HEAVY = " work=40000"
CASES = [
    Case("pipe", "work=1000", 100000, None, 30),
    Case("pipe, peers", "work=1000", 100000, None, 30, nodes=3, pad=200),
    Case("job at a lock", "job=lock", 200, 100, 5),
    Case("job, sleepers", "job=workers sleepers=1500 wait=sleep", 200, 100, 5),
    Case("job in a batch", "job=batch wait=disk", 200, 100, 5),
    Case("job in slices", "job=slices", 200, 100, 5),
    Case("job in a handler", "job=handler", 200, 100, 5),
    Case("job, 5000 polls", "job=workers", 200, 100, 5, polls=5000),
    Case("job, 1500 spinners", "job=workers spin=true", 200, 100, 5, polls=1500),
    Case("barrier", "", 0, 100, 5, polls=5000, release=True),
    Case("barrier, job", "job=workers", 0, 100, 5, polls=5000, release=True),
    Case("flood, peer", "wait=peer" + HEAVY, 48000, 6000, 10, nodes=3, pad=1000),
    Case("flood, ping", "ping=true" + HEAVY, 48000, 6000, 10, nodes=3, pad=1000),
    Case("flood, forwarded", HEAVY, 96000, 12000, 10, nodes=4, src=b"n3"),
] + [Case("live, " + wait, "wait=" + wait + HEAVY, 36000, 6000, 11, nodes=3, pad=100, is_live=True)
     for wait in ("kv", "rpc", "sleep", "nothing", "lock")]


def line(src, **body):
    return (json.dumps({"src": src, "dest": "n0", "body": body}) + "\n").encode()


def request(kind, number, pad=b"", src=b"c1"):
    return b'{"src":"%s","dest":"n0","body":{"type":"%s","msg_id":%d,"pad":"%s"}}\n' % (src, kind, number, pad)


class Load:
    """Plays everything around one node. Its times are seconds since the load began."""

    def __init__(self, node, case):
        self.case, self.input, self.output = case, node.stdin.fileno(), node.stdout.fileno()
        self.expected = case.count + (case.polls + 1) * case.release
        self.unsent = collections.deque()
        self.replies = collections.deque()  # to the node's own requests, each with its time
        self.beats, self.open_beats, self.slowest_beat, self.last_beat = 0, {}, 0, {}
        self.outcomes, self.latencies = collections.Counter(), []
        self.sent, self.partial_line = 0, b""

    def start(self):
        case = self.case
        os.write(self.input, line("c0", type="init", msg_id=1, node_id="n0", all_started_in=0,
                                  node_ids=["n%d" % i for i in range(case.nodes)]))
        if not select.select([self.output], [], [], 5)[0] or b"init_ok" not in os.read(self.output, 1 << 16):
            raise RuntimeError("the node has not started")
        os.set_blocking(self.input, False)
        first = [line("c0", type="start")] if "job=" in case.args else []
        first += [request(b"poll", 10**6 + i) for i in range(case.polls)]
        if case.release:
            first.append(request(b"release", 10**7))
        self.unsent.append(b"".join(first))

    def queue_due_lines(self, now):
        case = self.case
        due = int(now * case.rate) if case.rate else self.sent + 1000 * (len(self.unsent) < 50)
        while self.sent < min(due, case.count):
            numbers = range(self.sent + 1, min(due, case.count, self.sent + 200) + 1)
            self.unsent.append(b"".join(request(b"put", i, b"x" * case.pad, case.src) for i in numbers))
            self.sent = numbers[-1]
        if case.rate and now >= self.beats * BEAT_INTERVAL:
            self.beats += 1
            self.open_beats[self.beats] = now
            self.unsent.append(line("n1" if case.nodes > 1 else "n0", type="beat", msg_id=self.beats))
        while self.replies and self.replies[0][0] <= now:
            self.unsent.append(self.replies.popleft()[1])

    def write(self):
        while self.unsent:
            try:
                written = os.write(self.input, self.unsent[0])
            except BlockingIOError:
                return
            rest = self.unsent.popleft()[written:]
            if rest:
                self.unsent.appendleft(rest)

    def take_answer(self, text, now):
        case = self.case
        if b'"error"' in text:
            self.outcomes["e11" if b'"code":11' in text else "err"] += 1
            return
        number = int(REPLY.search(text)[1])
        latency = now - (number / case.rate if case.rate and number <= case.count else 0)
        self.latencies.append(latency)
        is_in_time = not case.rate or latency <= (5 if case.is_live else 2)
        self.outcomes["ok" if is_in_time else "late"] += 1

    def take_line(self, text, now):
        if b'"dest":"%s"' % self.case.src in text:
            self.take_answer(text, now)
            return
        message = json.loads(text)
        body, dest = message["body"], message["dest"]
        if body["type"] in ("beat_ok", "error"):
            if body["type"] == "beat_ok":
                self.last_beat = body
            self.slowest_beat = max(self.slowest_beat, now - self.open_beats.pop(body["in_reply_to"]))
        elif dest != "n2" and "msg_id" in body:
            reply = line(dest, type=body["type"] + "_ok", value=1, in_reply_to=body["msg_id"])
            self.replies.append((now + LATENCY, reply))

    def run(self):
        """Returns the figures of the answers."""
        self.start()
        began, now = time.monotonic(), 0
        while now < self.case.seconds and sum(self.outcomes.values()) < self.expected:
            self.queue_due_lines(now)
            readable, writable, _ = select.select([self.output], [self.input] if self.unsent else [], [], LATENCY)
            if writable:
                self.write()
            text = os.read(self.output, 1 << 20) if readable else b""
            if readable and not text:
                raise RuntimeError("the node has ended")
            now = time.monotonic() - began
            *lines, self.partial_line = (self.partial_line + text).split(b"\n")
            for text in lines:
                self.take_line(text, now)
        for sent_at in self.open_beats.values():
            self.slowest_beat = max(self.slowest_beat, now - sent_at)
        return self.figures()

    def figures(self):
        figures = {name: self.outcomes[name] for name in ("ok", "late", "e11", "err")}
        figures["none"] = self.expected - sum(self.outcomes.values())
        latencies = sorted(self.latencies)
        if latencies:
            figures.update(p50=latencies[len(latencies) // 2], p99=latencies[int(0.99 * (len(latencies) - 1))])
        if self.beats:
            figures["beat"] = float(self.slowest_beat)
        if self.last_beat:
            figures.update(gap=float(self.last_beat["gap"]), ord=self.last_beat["reordered"])
        return figures


def limit_memory():
    resource.setrlimit(resource.RLIMIT_AS, (1 << 30, 1 << 30))


def run(program, case):
    env = dict(os.environ, HEARSAY_MEASURES="2") if case.is_live else None
    with tempfile.TemporaryDirectory() as folder:
        node = subprocess.Popen([os.path.abspath(program), "--data", folder, SCRIPT] + case.args.split(),
                                bufsize=0, stdin=subprocess.PIPE, stdout=subprocess.PIPE,
                                stderr=subprocess.DEVNULL, env=env, preexec_fn=limit_memory)
        try:
            figures = Load(node, case).run()
            with open("/proc/%d/status" % node.pid) as status:
                figures["MB"] = int(re.search(r"VmHWM:\s*(\d+)", status.read())[1]) >> 10
        except (OSError, RuntimeError) as error:
            figures = {"failure": str(error)}
        finally:
            os.kill(node.pid, signal.SIGKILL)
            _, node.returncode, usage = os.wait4(node.pid, 0)
    return dict(figures, cpu=usage.ru_utime + usage.ru_stime)


def show(scenario, label, cells, failure=""):
    texts = ["%.2f" % cell if isinstance(cell, float) else str(cell) for cell in cells]
    print("%-18s %-7s" % (scenario, label) + "".join("%7s" % text for text in texts), failure, flush=True)


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--only", default="")
    parser.add_argument("--json", action="store_true")
    parser.add_argument("programs", nargs="+")
    options = parser.parse_args()
    programs = [word.rpartition("=") for word in options.programs]
    if not options.json:
        show("scenario", "", COLUMNS)
    with concurrent.futures.ProcessPoolExecutor(len(programs)) as pool:
        for case in CASES:
            if not re.search(options.only, "overload: " + case.name):
                continue
            runs = [(label, pool.submit(run, program, case)) for label, _, program in programs]
            for label, future in runs:
                figures = future.result()
                if options.json:
                    print(json.dumps(dict(figures, scenario=case.name)), flush=True)
                else:
                    show(case.name, label, [figures.get(name, "-") for name in COLUMNS], figures.get("failure", ""))


if __name__ == "__main__":
    main()
