-- #slow
-- Workloads, shipped scripts and their parameters as release 94863cd has them. `make
-- test-compatibility` runs the release's own files; this spec covers what its documentation says
-- beyond them.

local bench = dofile("tests/helpers/bench.lua")
local testing = require "hearsay.testing"

local WORKLOAD = [[
local workloads = require "sim.workloads"
return {
  types = { "add", "read" },
  generator = function() return function() return "add", 2 end end,
  final = workloads.once("read"),
  idempotent = { read = true },
  request = function(op) return { type = op.f, delta = op.value } end,
  result = function(op, reply)
    if reply.type ~= op.f .. "%s" then
      return nil, "another type"
    end
    return reply.value or true
  end,
  check = require("sim.checkers.counter").check,
}
]]

describe("a workload in the old form", function()
  local function run(text, options)
    local path = os.tmpname()
    assert(io.open(path .. ".lua", "w")):write(text):close()
    finally(function() return os.remove(path), os.remove(path .. ".lua") end)
    return bench.run("challenges/g_counter_4.lua",
      ("-w %s.lua --time-limit 4 --rate 20 --node-count 2 %s"):format(path, options or ""))
  end

  it("makes its requests, and is judged by a checker of the simulator", function()
    local results = run(WORKLOAD:format("_ok")).results
    assert.is_true(results["valid?"])
    local sum = 2 * results.workload["acknowledged-count"]
    assert(sum > 50)
    assert.same({ sum, sum }, results.workload["final-reads"])
  end)

  it("is invalid after a malformed reply", function()
    local result = run(WORKLOAD:format("_done")).results.workload
    assert.is_false(result["valid?"])
    assert.matches("add: answered with type add_ok; expected another", result["malformed-reply"])
  end)

  it("takes an idempotent operation without a reply as failed", function()
    local outcomes = {}
    local text = WORKLOAD:format("_ok"):gsub('return "add", 2', 'n = not n; return n and "read" '
      .. 'or "add", 2')
    local history = run("local n\n" .. text, "--faults kill@0.5-3.5 --concurrency 8").history
    for _, op in ipairs(history) do
      outcomes[op.f .. " " .. op.outcome] = true
    end
    assert.same({ true, true }, { outcomes["read fail"], outcomes["add info"] })
    assert.is_nil(outcomes["read info"])
  end)

  it("may require the modules of its release", function()
    run([[
      assert(require("sim.format").count(2, "key") == "2 keys")
      assert(require "sim.checkers.txn.list_versions")
      assert(not require "sim.checkers.txn.register_versions")
    ]] .. WORKLOAD:format("_ok"))
  end)
end)

it("echo's results count the echoes without an answer", function()
  local run = bench.run("challenges/echo_1.lua", "--time-limit 3 --faults kill@1-2")
  local unanswered = run.results.workload["unanswered-count"]
  assert(unanswered > 0)
  assert.equal(run.results.stats["info-count"], unanswered)
end)

describe("old parameters of the shipped scripts", function()
  it("give the same run as their new names", function()
    for script, case in pairs({
      ["kafka_5b.lua"] = { "linger=0.1 commit=1", "window=0.1", "kafka" },
      ["variants/txn_gossiped_snapshots.lua"] = { "interval=0.1", "window=0.1", "txn-rw-register" },
      ["variants/txn_root_pointer.lua"] = { "linger=0.1", "window=0.1", "txn-list-append" },
    }) do
      local function fingerprint(arguments)
        return bench.run(("challenges/%s %s"):format(script, arguments),
          "--time-limit 1 --rate 20 --node-count 2 -w " .. case[3]).fingerprint
      end
      assert.equal(fingerprint(case[2]), fingerprint(case[1]))
      assert.not_equal(fingerprint(""), fingerprint(case[1]))
    end
  end)

  it("let the counter go down", function()
    bench.valid("challenges/g_counter_4.lua negative=true", "-w pn-counter --time-limit 3 "
      .. "--availability total")
  end)

  for _, arguments in ipairs({ "segment=4096", "acks=majority keep=50" }) do
    it("make kafka_5c.lua survive kills: durable=true " .. arguments, function()
      bench.valid("challenges/kafka_5c.lua durable=true " .. arguments,
        "--node-count 3 --time-limit 8 --rate 40 --nemesis kill --nemesis-interval 1")
    end)
  end

  it("make kafka_5c.lua wait for all nodes, whose polls then show the message", function()
    local nodes = testing.start("challenges/kafka_5c.lua",
      { nodes = 3, latency = 50, args = { "acks=all" } })
    local offset = nodes:ask("n0", { type = "send", key = "k", msg = 7 }).offset
    local function poll(id) return nodes:ask(id, { type = "poll", offsets = { k = 0 } }).msgs.k end
    assert.same({ { offset, 7 } }, poll("n2"))
    nodes:restart("n0")
    nodes:eventually(3, function() return poll("n0") ~= nil end)
    assert(nodes:ask("n0", { type = "send", key = "k", msg = 8 }).offset > 1 << 20)
    nodes:isolate("n2")
    assert.is_nil(nodes:ask("n0", { type = "send", key = "k", msg = 9 }))
  end)
end)

it("the variants that are gone run under their old names", function()
  for _, name in ipairs({ "flood_grid", "jittered", "star_buffered" }) do
    bench.valid("challenges/variants/broadcast_" .. name .. ".lua", "--time-limit 2")
  end
end)
