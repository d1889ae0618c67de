-- Which round of a run counts, and when values are late or lost.

local rounds = require "sim.record.rounds"

-- Makes a run with 10 s of load from waits such as `grace = "-+"`. Each character is a round of 1 s
-- that begins 10 s after the one before: "-" lacks values, "+" is good, and "?" has not ended.
local function run_of(waits)
  local all = {}
  for _, role in ipairs({ "grace", "outcome", "explanation" }) do
    local signs = waits[role] or ""
    for at = 1, #signs do
      local sign, read_us = signs:sub(at, at), (#all + 2) * 10000000
      table.insert(all, { role = role, number = #all + 1, read_us = read_us,
        ended_us = sign ~= "?" and read_us + 1000000 or nil, is_good = sign == "+",
        lacks_values = sign == "-", ending = at == #signs and sign ~= "?" and "answered" or nil })
    end
  end
  return { rounds = all, opts = { time_limit = 10 } }
end

describe("the round that counts", function()
  local function counting(waits, is_refuted)
    return rounds.counting(run_of(waits), is_refuted).number
  end

  it("is the last one within the grace, and never one that only explains", function()
    assert.equal(3, counting({ grace = "---", explanation = "-+" }))
  end)

  it("is the last one of a user's workload that passes, and the first if it fails", function()
    assert.equal(4, counting({ grace = "+", outcome = "--+" }))
    assert.equal(2, counting({ grace = "+", outcome = "-+-" }))
  end)

  it("is the one in which the run has ended", function()
    assert.equal(4, counting({ grace = "+", outcome = "--?" }))
  end)

  it("is the first that lacked values, once they are known to be lost", function()
    assert.equal(2, counting({ grace = "+", outcome = "--+" }, true))
    assert.equal(1, counting({ grace = "-+", outcome = "-+" }, true))
  end)
end)

describe("an arrival", function()
  it("lies between the last round that failed and the next, whatever confirms that", function()
    local arrival = rounds.arrival(run_of({ explanation = "--+++" }), "explanation")
    assert.same({ 20, 30 }, { arrival.missed_seconds, arrival.seconds })
  end)

  it("does not exist if the values go again, or were never missing", function()
    assert.is_nil(rounds.arrival(run_of({ explanation = "-+-" }), "explanation"))
    assert.is_nil(rounds.late_pass(run_of({ grace = "+", outcome = "++" })))
  end)
end)

describe("values that have arrived after 30 s", function()
  local function answer(for_timers, ...)
    return rounds.late_or_lost({ seconds = 30, last = { work = 1, for_timers = for_timers } },
      { ... })
  end

  it("are late if a run has them that reads once, after twice that time", function()
    assert.equal(60, answer(0).needs.seconds)
    assert.same({ is_late = true }, answer(0, { seconds = 60, has_values = true }))
  end)

  it("are lost if that run lacks them, and its nodes are silent", function()
    assert.same({ wait = { seconds = 60, needs_reads = true, is_silent = true } },
      answer(0, { seconds = 60, is_silent = true }))
  end)

  it("get a longer run if the nodes still send, or have a slow timer", function()
    assert.equal(240, answer(0, { seconds = 60 }).needs.seconds)
    assert.equal(400, answer(400, { seconds = 60, is_silent = true }).needs.seconds)
    assert.is_true(answer(0, { seconds = 60 }, { seconds = 240 }).wait.needs_reads)
  end)

  it("stay in question if a run does not end, unless an earlier one has lacked them", function()
    assert.same({ wait = { gap = "bound" } }, answer(0, { seconds = 60, gap = "bound" }))
    assert.is_true(answer(0, { seconds = 60 }, { seconds = 240, gap = "bound" }).wait.needs_reads)
  end)
end)
