"""The pages that the tests look at. Each is made once, when it is first asked for."""
import atexit
import json
import os
import shutil
import subprocess
import tempfile
from pathlib import Path

ROOT = os.path.realpath(os.path.join(os.path.dirname(__file__), "../../.."))
THREE_E = ["-w", "broadcast", "--bin", "./node challenges/broadcast_3e.lua", "--node-count", "25",
           "--rate", "100", "--time-limit", "20", "--latency", "100"]
TICKETS = ["--bin", "tests/sim/pages/tickets.lua", "--node-count", "3", "--rate", "10",
           "--latency", "10", "--time-limit", "10", "--faults", "kill:n0@3.3-6"]
COMMANDS = {
    "calm": THREE_E,
    "partitioned": THREE_E + ["--nemesis", "partition"],
    "chosen": ["challenges/broadcast_3e.lua", "topology=random:4", "--challenge", "3d",
               "--time-limit", "2"],
    "over": ["challenges/broadcast_3d.lua", "topology=tree4", "--challenge", "3d"],
    "ring": ["challenges/broadcast_3e.lua", "topology=ring", "--challenge", "3e", "--seed", "1"],
    "disconnected": ["tests/sim/pages/disconnected.lua", "--challenge", "3e", "--time-limit", "3"],
    "encoded": ["tests/sim/costly/codec.lua", "codec=ranges", "--challenge", "3d", "--time-limit", "3"],
    "unstarted": ["tests/sim/pages/fails_init.lua", "-w", "broadcast"],
    "long": ["challenges/broadcast_3b.lua", "--time-limit", "1",
             "--load", '[[0.1,0,"broadcast",123456789012]]'],
    "lossy": ["--bin", "challenges/broadcast_3b.lua", "--rate", "20", "--time-limit", "20",
              "--latency", "20", "--nemesis", "partition,pause"],
    "unrepaired": ["--bin", "tests/sim/broken/broadcast_fire_and_forget.lua", "--node-count", "9",
                   "--rate", "100", "--time-limit", "12", "--latency", "20",
                   "--faults", "partition:n0@5-6"],
    "transactions": ["-w", "txn-rw-register", "--bin", "tests/sim/broken/txn_skew.lua",
                     "--node-count", "2", "--rate", "100", "--time-limit", "10"],
    "kafka": ["--bin", "tests/sim/broken/kafka_no_watermark.lua", "--node-count", "3", "--rate", "50",
              "--time-limit", "20", "--latency", "20", "--nemesis", "partition"],
    "restarts": ["challenges/kafka_5a.lua", "--node-count", "2", "--rate", "20", "--time-limit", "3"],
    "register": ["-w", "lin-kv", "--bin", "challenges/variants/lin_kv_service.lua", "--time-limit",
                 "10"],
    "echo": ["--bin", "challenges/echo_1.lua", "--node-count", "1", "--time-limit", "2"],
    "talks": ["--bin", "tests/sim/pages/talks.lua", "--time-limit", "3"],
    "short": ["--bin", "challenges/broadcast_3c.lua", "--rate", "20", "--time-limit", "3"],
    "digests": ["--bin", "challenges/variants/broadcast_anti_entropy.lua", "--node-count", "9",
                "--rate", "50", "--time-limit", "8", "--latency", "50"],
    "world": ["--bin", "challenges/broadcast_3b.lua", "--node-count", "48", "--network", "world",
              "--time-limit", "3"],
    "many": ["--bin", "challenges/broadcast_3b.lua", "--node-count", "600", "--latency", "10",
             "--time-limit", "2"],
    "defect": ["--bin", "tests/sim/broken/broadcast_leaves_one_out.lua", "--node-count", "3",
               "--rate", "10", "--time-limit", "2"],
    "crashed": ["--bin", "challenges/broadcast_3c.lua", "--node-count", "4", "--rate", "10",
                "--latency", "50", "--time-limit", "3", "--faults", "crash:n1@0-0.1"],
    "hubless": ["challenges/broadcast_3e.lua", "--challenge", "3e", "--time-limit", "6",
                 "--faults", "crash:n0@2"],
    "measured": ["--bin", "tests/sim/programs/teller.lua", "--rate", "20", "--time-limit", "3",
                 "--latency", "10", "--mix", "40%:share=0.5"],
    "shrunk": ["--bin", "tests/sim/broken/broadcast_fire_and_forget.lua", "--node-count", "2",
               "--time-limit", "2", "--load", '[[0.7,0,"broadcast",11]]',
               "--faults", "partition:n0@0.5-1.5", "--strict"],
    "story": ["--bin", "challenges/examples/caspaxos.lua bug=accept_keeps_promise",
              "--node-count", "3", "--time-limit", "2", "--latency", "1", "--latency-dist", "exact",
              "--load", '[[0.5,2,"write",{"key":0,"value":1}],[1.6,1,"write",{"key":1,"value":2}],'
              '[1.7,1,"write",{"key":1,"value":3}],[1.8,2,"read",{"key":1}]]',
              "--faults", "delay=accept:n1/n2@1.603-1.704,drop=prepare:n1/n2@1.7-1.702,"
              "drop=accept:n1/n0@1.703-1.705,drop=prepare:n2/n1@1.8-1.802"],
    "roles": ["tests/sim/supervisor/native/programs/jobs.lua", "--time-limit", "1",
              "--load", '[[0.1,0,"add",7]]'],
    "members": ["--bin", "challenges/membership/swim.lua", "--node-count", "5", "--time-limit", "30",
                "--faults", "partition:n0+n1@2-12,crash:n2@20-21"],
    "counter": ["-w", "g-counter", "--bin", "tests/sim/broken/counter_fire_and_forget.lua",
                "--node-count", "3", "--time-limit", "5", "--faults", "partition:n0@1-4"],
    "tickets": TICKETS + ["-w", "tests/sim/pages/tickets_workload.lua"],
    "named": TICKETS + ["-w", "tests/sim/pages/tickets_named.lua"],
    "wide": TICKETS + ["-w", "tests/sim/pages/tickets_wide.lua"],
    "twins": ["--bin", "challenges/echo_1.lua", "--node-count", "1", "--time-limit", "3",
              "--load", '[[2,0,"echo","a"],[2,0,"echo","b"]]'],
    "hidden": ["-w", "g-set", "--bin", "tests/sim/programs/map_set.lua", "--node-count", "3",
               "--rate", "20", "--time-limit", "3"],
    "idle": ["--bin", "challenges/broadcast_3b.lua", "--node-count", "1", "--time-limit", "1",
             "--rate", "0"],
    # 100,000 messages and some more
    "large": ["-w", "broadcast", "--bin", "./node challenges/broadcast_3b.lua", "--node-count", "25",
              "--rate", "100", "--time-limit", "34", "--latency", "100"],
}

_folder = tempfile.mkdtemp(prefix="hearsay-runs-")
atexit.register(shutil.rmtree, _folder, ignore_errors=True)


def _made(path, *command):
    if not os.path.exists(path):
        done = subprocess.run(["./sim", *command], cwd=ROOT, stdout=subprocess.DEVNULL,
                              stderr=subprocess.PIPE, text=True)
        if done.returncode > 2 or done.stderr:
            raise RuntimeError("%s: status %d: %s" % (path, done.returncode, done.stderr))
    return path


def page(name):
    """The path of a run's page."""
    store = os.path.join(_folder, name)
    return _made(os.path.join(store, "latest", "report.html"), "test", "--store", store,
                 *COMMANDS[name])


def of_last_release():
    """The path of the page of a run that has no breakdowns, as release 0.14.0 stored it."""
    folder = shutil.copytree(os.path.dirname(page("short")), os.path.join(_folder, "old"))
    for name, holder, keys in (("results.json", "spread", ["time-breakdown", "message-types"]),
                               ("run.json", "spread", ["time-breakdown", "message-types"]),
                               ("run.json", "picture", ["journeys"])):
        path = Path(folder, name)
        stored = json.loads(path.read_text())
        for key in keys:
            del stored[holder][key]
        path.write_text(json.dumps(stored))
    subprocess.run(["./sim", "report", folder], cwd=ROOT, capture_output=True, check=True)
    return os.path.join(folder, "report.html")


def index(name):
    """The path of the list of runs that has a run."""
    store = os.path.dirname(os.path.dirname(page(name)))
    return _made(os.path.join(store, "index.html"), "serve", store, "--no-open")


def of_maelstrom():
    """The path of the page of a run in Maelstrom's format."""
    folder = shutil.copytree(os.path.join(ROOT, "tests/sim/pages/maelstrom"),
                             os.path.join(_folder, "maelstrom"))
    subprocess.run(["./sim", "report", folder], cwd=ROOT, capture_output=True, check=True)
    return os.path.join(folder, "report.html")


def comparison(name, *options):
    """The path of the page that ./sim compare writes, by default for one seed."""
    path = os.path.join(_folder, name + ".html")
    return _made(path, "compare", "--page", path, "--seeds", "1", *options)
