-- #full
-- Runs that fail by the way in which they are tested, and that a search must not report.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local KAFKA = "tests/sim/programs/kafka_awkward.lua --node-count 1 --key-count 1 --rate 100 "
  .. "--concurrency 2 --time-limit 2 --latency 0 --max-writes-per-key 1000 "

describe("a run that Maelstrom's kafka client spoils", function()
  local sh = shell.open(teardown)

  local function explore(arguments)
    local ran = sh:run("./sim explore --json --seeds 6 --no-shrink " .. KAFKA .. arguments)
    return json.decode(ran.out)
  end

  for arguments, cause in pairs({ ["most=1 --rate 400"] = "the final polls ran out of time",
    ["refuses=0.2"] = "a commit failed" }) do
    it("keeps its verdict, names the cause, and is unknown in a search: " .. arguments, function()
      local ran = sh:run(("./sim test --no-report --store %s %s%s"):format(sh:path("store"), KAFKA,
        arguments))
      assert.equal(1, ran.status)
      assert.matches("Cause: " .. cause, shell.flat(ran.out))
      local found = explore(arguments)
      assert.equal(0, found["invalid-count"])
      assert.matches(cause, found.tried.unknown[1].headline)
    end)
  end

  it("is still a finding if a node hides a message", function()
    assert.equal(1, explore("most=1 hides=2 --rate 400")["invalid-count"])
  end)
end)

describe("a shrunk command for nodes that may refuse", function()
  local sh = shell.open(teardown)

  it("passes once the bug is fixed", function()
    local ran = sh:run("./sim explore --json tests/sim/broken/lin_kv_steps_down.lua bug=true")
    local shrunk = json.decode(ran.out).failures[1].shrunk
    assert.equal(1, shrunk.faults)
    assert.equal(0, sh:run(shrunk.command:gsub(" bug=true", "") .. " --no-report --store "
      .. sh:path("store")).status)
  end)
end)
