-- A challenge that falls back to real time on an overloaded machine.

local bench = dofile("tests/helpers/bench.lua")
local machine = require "hearsay.machine"
local overload = require "sim.challenge.overload"
local task = require "sim.challenge.task"

describe("a machine", function()
  local function is_overloaded(...)
    local seen = overload.new()
    for _, more in ipairs({ ... }) do
      overload.sample(seen, ("1.00 1.00 1.00 %d/300 77"):format(machine.processors() + more))
    end
    return overload.is_shown(seen)
  end

  it("is overloaded if threads wait for a processor most of the time", function()
    assert.same({ true, false, false }, { is_overloaded(3, 0, 3), is_overloaded(0, 9, 1),
      is_overloaded() })
  end)
end)

describe("a failure in real time", function()
  local function mark(has_fallen_back, is_overloaded)
    local run = bench.run("challenges/broadcast_3a.lua", "--node-count 2 --time-limit 2")
    local shown = stub(overload, "is_shown", is_overloaded)
    local attempt = task.summarize(run, has_fallen_back)
    shown:revert()
    return attempt.account.mark
  end

  it("is not judged only after a fall-back on an overloaded machine", function()
    assert.same({ "UNKNOWN", "INVALID", "INVALID" },
      { mark(true, true), mark(true, false), mark(nil, true) })
  end)
end)
