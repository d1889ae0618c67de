-- A challenge that falls back to real time on an overloaded machine.

local grade = require "sim.grade"
local machine = require "hearsay.machine"
local overload = require "sim.grade.overload"
local verdicts = require "sim.show.verdict"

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
    return grade.of({ entry = { task = {}, bin = "x", has_fallen_back = has_fallen_back },
      attempts = { { seed = 1, is_overloaded = is_overloaded,
        verdict = verdicts.new("INVALID", "history", "1 value lost") } } }).verdict.mark
  end

  it("is not judged only after a fall-back on an overloaded machine", function()
    assert.same({ "UNKNOWN", "INVALID", "INVALID" },
      { mark(true, true), mark(true, false), mark(nil, true) })
  end)
end)
