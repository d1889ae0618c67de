-- #slow
-- Runs and specs that cannot fit in memory are refused before they start.

local arguments = require "sim.cli.arguments"
local failure = require "sim.base.failure"
local free_memory = require "sim.base.free_memory"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local memory = require "sim.cli.memory"
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local ECHO = "challenges/echo_1.lua"

-- A script for the broadcast workload, which runs `code` on its topology message.
local function script_with(code)
  return ([[
    local json, node = require "hearsay.json", require "hearsay"
    local partner, copy
    node.on("topology", function(msg)
      local row = msg.body.topology[node.id]
      %s
      return { type = "topology_ok" }
    end)
    node.on("broadcast", function() return { type = "broadcast_ok" } end)
    node.on("read", function() return { type = "read_ok", messages = json.array() } end)
  ]]):format(code)
end

describe("with 2 GB of memory", function()
  local sh = shell.open(teardown)
  local flood = sh:write("flood.lua", script_with("copy = table.move(row, 1, #row, 1, {})"))

  setup(function()
    stub(free_memory, "available", 2000000000)
    stub(machine, "watch_memory")
  end)

  teardown(function()
    free_memory.available:revert()
    machine.watch_memory:revert()
  end)

  -- Returns why a command is refused, or "runs".
  local function answer(command, words)
    local opts = arguments.read(lists.matches(words, "%S+"), command)
    local result, why, status = failure.catch(memory.call, function() return "runs" end, opts)
    assert.equal(why and 254, status)
    return result or why
  end

  it("a run with too many nodes is refused, with an estimate", function()
    assert.equal("50,000 nodes need at least 4.0 GB of memory, and 1.8 GB are available; lower "
      .. "--node-count to under 22,500", answer("test", ECHO .. " --node-count 50000"))
    assert.equal("runs", answer("test", ECHO .. " --node-count 14500"))
  end)

  it("a run whose graph has too many links is refused, unless no node gets that graph", function()
    local options = " --node-count 10000 --topology random:2000"
    assert.equal("the 10,000,000 links of random:2000 need at least 2.5 GB of memory, and 1.8 GB "
      .. "are available; lower --node-count", answer("test", flood .. options))
    assert.matches("links of random:2000", answer("compare", flood .. options .. ",grid"))
    assert.equal("runs", answer("test", ECHO .. options))
    assert.equal("runs", answer("test", flood .. " --node-count 10000 --topology random:20"))
  end)

  it("a run on a huge total graph is refused only if its nodes copy their neighbours", function()
    local options = " --node-count 10000 --topology total"
    assert.matches("^10,000 nodes need at least .* Each node keeps %d+ kB with the topology total",
      answer("test", flood .. options))
    for _, code in ipairs({ "partner = row[math.random(#row)]",
      'copy = node.id == "n9999" and table.move(row, 1, #row, 1, {})' }) do
      local script = sh:write("views.lua", script_with(code))
      assert.equal("runs", answer("test", script .. options))
    end
  end)

  it("a script's own graph counts by its links, and not by the size of the cluster", function()
    local function answer_3e(words)
      return answer("test", "challenges/broadcast_3e.lua --node-count 3000 " .. words)
    end
    assert.equal("runs", answer_3e("topology=random:4"))
    assert.matches("Each node keeps", answer_3e("topology=total"))
    assert.matches("Each node keeps", answer_3e("topology=given --topology total"))
    assert.matches("links of random:2000", answer_3e("topology=random:2000 --node-count 10000"))
  end)

  it("a mixed run is not judged by its main script alone", function()
    local light = sh:write("light.lua", script_with(""))
    assert.equal("runs", answer("test", flood .. " --node-count 10000 --topology total --mix 90%:"
      .. light))
  end)

  it("a spec has the same limits", function()
    for _, case in ipairs({
      { { nodes = 200000 }, "expected 1 to 100,000 nodes, got 200000" },
      { { nodes = 1e12 }, "expected 1 to 100,000 nodes" },
      { { nodes = {} }, "expected 1 to 100,000 nodes, got 0" },
      { { nodes = 50000 }, "50,000 nodes need at least 4.0 GB .* lower `nodes` to under 22,500" },
      { { nodes = 10000 }, "10,000 nodes need at least .* Each node keeps" },
      { { nodes = 900, topology = "total" }, "the 404,550 links of total need at least" },
    }) do
      assert.error_matches(function() testing.start(ECHO, case[1]) end,
        "testing.start: " .. case[2])
    end
  end)
end)
