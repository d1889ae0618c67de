-- #full
-- Programs as people write them, each with one quirk, and the verdict that Maelstrom 0.2.5 gives
-- them, which is the exit status under --no-strict. They run side by side, in real time. The
-- programs are in tests/sim/programs.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local VALID, INVALID, UNKNOWN = 0, 1, 2
local CRASH = INVALID -- Maelstrom gives no verdict here, and exits with 255
-- With more runs at once, a busy machine starts their programs too late to answer init.
local AT_ONCE = 6

-- Program, quirk, workload, nodes; Maelstrom's verdict; a pattern of what the screen says of it.
local cases = {
  { "echo", "", "echo", 1, VALID },
  { "echo", "crlf", "echo", 1, VALID },
  { "echo", "threads", "echo", 1, VALID },
  { "echo", "wrong", "echo", 1, INVALID, "echoes wrong" },
  { "echo", "busy", "echo", 1, INVALID, "echoe?s? wrong" },
  { "echo", "extra field", "echo", 1, INVALID, "Malformed replies: .-time does not belong there" },
  { "echo", "other type", "echo", 1, INVALID, 'type is "echo", not "echo_ok"' },
  { "echo", "print", "echo", 1, INVALID, "it wrote a line that is not a message .-: got c" },
  { "echo", "exception", "echo", 1, CRASH, "n0 crashed at echo.py:%d+: KeyError: 'oops'" },
  { "echo", "twice", "echo", 1, VALID, "Second replies" },
  { "echo", "to nobody", "echo", 1, VALID, "it sent a message to n99, which does not exist" },
  { "echo", "id null", "echo", 1, VALID, 'Ignored nodes: .-"id" is not an integer' },
  { "echo", "no flush", "echo", 1, CRASH, 'n0 did not answer "init"' },
  { "unique_ids", "", "unique-ids", 1, VALID },
  { "unique_ids", "64 bits", "unique-ids", 1, VALID },
  { "unique_ids", "floats", "unique-ids", 1, INVALID },
  { "unique_ids", "objects", "unique-ids", 1, UNKNOWN, "Jepsen's checker fails on objects" },
  { "unique_ids", "mixed", "unique-ids", 1, UNKNOWN, "ids are of these kinds: number, string" },
  { "broadcast", "null", "broadcast", 2, VALID },
  { "broadcast", "object", "broadcast", 2, VALID, "messages is {}, not a list; an empty list" },
  { "broadcast", "alone", "broadcast", 2, INVALID, "value %d+ was never sent to n%d" },
  { "broadcast", "extra field", "broadcast", 2, INVALID, "message does not belong there" },
  { "broadcast", "extra in topology", "broadcast", 2, CRASH, "topology does not belong there" },
  { "broadcast", "topology twice", "broadcast", 2, VALID, "Second replies: .-topology_ok" },
  { "broadcast", "doubled", "broadcast", 2, VALID, "Duplicate" },
  { "broadcast", "late", "broadcast", 2, VALID,
    "it sent a message to c%d+, which has disconnected" },
  { "g_set", "refuses reads", "g-set", 2, VALID },
  { "counter", "", "g-counter", 2, VALID },
  { "counter", "wide ids", "g-counter", 2, VALID, "all 4 final reads" },
  { "counter", "reads errors", "g-counter", 2, VALID, "all 4 final reads" },
  { "counter", "refuses", "g-counter", 2, INVALID, "no add succeeded" },
  { "counter", "floats", "pn-counter", 1, INVALID, "value is %d+.0, not a whole number" },
  { "kafka", "", "kafka", 2, VALID },
  { "kafka", "skips", "kafka", 1, INVALID, "gaps? within polls" },
  { "kafka", "refuses commits", "kafka", 1, INVALID, "polls? that skip" },
  { "kafka", "wrong commits", "kafka", 1, VALID, "Committed: .-lists offset" },
  { "lin_kv", "", "lin-kv", 2, VALID },
  { "lin_kv", "null", "lin-kv", 2, VALID },
  { "lin_kv", "alone", "lin-kv", 2, INVALID, "not linearizable" },
  { "txn", "", "txn-rw-register", 1, VALID },
  { "txn", "forgets", "txn-rw-register", 1, INVALID, "internal" },
  { "txn", "reads only", "txn-rw-register", 1, INVALID },
  { "txn", "text keys", "txn-rw-register", 1, UNKNOWN,
    'the read %["r",%d+,null%] came back as %["r","%d+",null%]' },
  { "txn", "reads only", "txn-list-append", 1, UNKNOWN, "read what nobody wrote" },
  { "txn", "", "txn-list-append", 1, VALID },
}

-- The load, where 20 operations a second for 5 s are not enough.
local loads = {
  late = "--rate 20 --time-limit 8",
  ["refuses commits"] = "--rate 300 --time-limit 5",
  ["wrong commits"] = "--rate 200 --time-limit 5",
}

describe("a program gets Maelstrom's verdict:", function()
  local sh = shell.open(teardown)

  setup(function()
    local commands = {}
    for i, case in ipairs(cases) do
      local program, quirk, workload, nodes = table.unpack(case)
      local load = loads[quirk] or "--rate 20 --time-limit 5"
      local command = ("{ ./sim test -w %s --node-count %d --concurrency %d %s --no-report "
        .. "--no-strict --store %s --bin $python -- tests/sim/programs/%s.py %s >%s 2>/dev/null; "
        .. "echo $? >%s; } & sleep 0.15"):format(workload, nodes, 2 * nodes, load,
        sh:path("store" .. i), program, shell.quote(quirk), sh:path("out" .. i),
        sh:path("status" .. i))
      table.insert(commands, i % AT_ONCE == 0 and command .. "; wait" or command)
    end
    commands[#commands + 1] = "wait"
    sh:run("unset PYTHONUNBUFFERED\n" -- python3 may be a script that looks for Python, slowly
      .. "python=$(python3 -c 'import sys; print(sys.executable)')\n"
      .. table.concat(commands, "\n"))
  end)

  for i, case in ipairs(cases) do
    local program, quirk, workload, _, verdict, pattern = table.unpack(case)
    it(("%s as %s %s"):format(program, workload, quirk), function()
      local text = sh:read("out" .. i):gsub("%s+", " ")
      assert(verdict == tonumber(sh:read("status" .. i)), text)
      local store = sh:path("store" .. i .. "/latest")
      local checked = sh:run("./sim check --no-strict --verbose " .. store)
      -- Without --verbose, the screen explains only one anomaly of transactions.
      assert((program == "txn" and checked.out:gsub("%s+", " ") or text):find(pattern or ""), text)
      assert.equal(verdict, checked.status)
    end)
  end
end)

-- Histories that random clients and faulty systems made, and what Maelstrom's checkers said of
-- them: Jepsen 0.3.7, Elle 0.2.2, Knossos 0.3.10.
describe("a history gets the verdict of Maelstrom's checker:", function()
  local workloads = require "sim.workloads"
  local by_workload = {}
  for line in io.lines("tests/sim/runs/histories.jsonl") do
    local case = assert(json.decode(line))
    by_workload[case.workload] = by_workload[case.workload] or {}
    table.insert(by_workload[case.workload], case)
  end

  for _, name in ipairs(require("hearsay.sorted").keys(by_workload)) do
    it(name, function()
      for _, case in ipairs(by_workload[name]) do
        local result = workloads.get(name).check(case.ops, { consistency_models = case.models })
        assert.equal(case.valid, result["valid?"], "seed " .. case.seed)
      end
    end)
  end
end)
