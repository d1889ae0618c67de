-- The cells of the checklist, and what a search has covered. Nothing runs here.

local cells = require "sim.verdict.cells"
local coverage = require "sim.verdict.coverage"
local lists = require "sim.base.lists"

local function cell(column, ...)
  return { role = "db", column = column, runs = { ... } }
end

local function kill(mark, is_long)
  return { fault = "kill", mark = mark, ["is-long"] = is_long == true }
end

local function cover(search)
  for _, name in ipairs({ "cells", "requested", "effects", "suspects" }) do
    search[name] = search[name] or {}
  end
  return coverage.of(search)
end

local function marks_of(search)
  return lists.map(cover(search).cells, function(one) return one.mark end)
end

describe("a seed of the checklist", function()
  -- The fault ends at 3 s, and the load at 7 s. The lists have the times of operations.
  local function mark_of(case)
    local history = {}
    for outcome, times in pairs({ ok = case.ok or { 4, 5, 6 }, fail = case.failed }) do
      for _, time in ipairs(times) do
        table.insert(history, { outcome = outcome, invoke_us = time * 1000000 })
      end
    end
    local window = { fault = "pause", from_us = 0, to_us = 3000000,
      effects = case.effects or 1, is_cut_short = case.is_short }
    return cells.mark_of({ mark = case.mark or "VALID" },
      cells.aftermath({ history = history, faults = { window }, opts = { time_limit = 7 },
        judged_probes = case.probes }),
      "pause")
  end

  it("passes only if its fault struck all its nodes", function()
    assert.same({ "passed", "idle", "unknown" },
      { mark_of({}), mark_of({ effects = 0 }), mark_of({ is_short = true }) })
  end)

  it("needs a load after the fault, which final reads are not", function()
    assert.equal("unknown", mark_of({ ok = { 1, 2, 4, 5, 17, 17, 17 } }))
  end)

  it("needs three successes after the fault", function()
    assert.equal("unknown", mark_of({ ok = { 1, 17, 17 }, failed = { 4, 5, 6 } }))
    assert.equal("passed", mark_of({ ok = { 17, 17, 17 }, failed = { 4, 5, 6 } }))
  end)

  it("counts the probes that the checker has judged, as after an open circuit breaker", function()
    for outcome, mark in pairs({ ok = "passed", fail = "unknown" }) do
      assert.equal(mark,
        mark_of({ ok = { 17, 17 }, failed = { 4, 5, 6 }, probes = { { outcome = outcome } } }))
    end
  end)

  it("has the mark of a run that is not valid", function()
    assert.same({ "failed", "doubt", "doubt", "unknown" },
      lists.map({ "INVALID", "DOUBT", "DEFECT", "UNKNOWN" }, function(mark)
        return mark_of({ mark = mark })
      end))
  end)
end)

describe("a cell", function()
  it("keeps the seed that tells most, in any order", function()
    local order = { "untried", "unknown", "idle", "passed", "doubt", "failed" }
    for i, first in ipairs(order) do
      for j, second in ipairs(order) do
        assert.same({ order[math.max(i, j)] },
          marks_of({ cells = { cell("restart", kill(first), kill(second)) } }))
      end
    end
  end)

  it("passes only if each of its runs has", function()
    for other, mark in pairs({ untried = "untried", unknown = "unknown", idle = "partial",
      passed = "passed", doubt = "doubt", failed = "failed" }) do
      assert.same({ mark }, marks_of({ cells = { cell("x", kill("passed"), kill(other, true)) } }))
    end
  end)

  it("is unknown if its failure has shrunk to a run without faults", function()
    local totals = require "sim.explore.totals"
    for faults, mark in pairs({ [0] = "unknown", [1] = "failed" }) do
      local search = totals.new({},
        { cells = { cell("restart", { fault = "kill", mark = "failed", seed = 3 },
          kill("untried", true)) } })
      search.failures[1] = { seed = 3, shrunk = { faults = faults } }
      assert.equal(mark, totals.coverage(search).cells[1].mark)
    end
  end)

  it("shows a failure of its fault before all its runs were tried", function()
    assert.same({ "failed" }, marks_of({ suspects = { { role = "db", fault = "kill" } },
      cells = { cell("x", kill("passed"), kill("untried", true)) } }))
  end)

  it("loses a partial pass too", function()
    assert.same({ "failed" }, marks_of({ suspects = { { role = "db", fault = "kill" } },
      cells = { cell("x", kill("idle"), kill("passed", true)) } }))
  end)

  it("loses its pass to a failure that its fault has caused", function()
    local function after(windows, causes)
      local run = { faults = windows, fault_origins = { {}, {} }, opts = { nodes = { "n0", "n1" },
        roles = { { name = "app", nodes = { "n0" } }, { name = "db", nodes = { "n1" } } } } }
      return table.concat(marks_of({ suspects = cells.suspects(run, causes),
        cells = { cell("restart", kill("passed")), cell("outage", kill("passed", true)) } }), " ")
    end
    local function window(fault, id, seconds)
      return { number = 1, fault = fault, silenced = { id }, from_us = 0, to_us = seconds * 1e6 }
    end
    assert.equal("failed passed", after({ window("kill", "n1", 1) }))
    assert.equal("passed failed", after({ window("kill", "n1", 9) }))
    assert.equal("passed passed", after({ window("kill", "n0", 1) }))
    local both = { window("kill", "n1", 1), window("pause", "n1", 1) }
    assert.same({ "passed passed", "passed passed", "failed passed" },
      { after(both), after(both, { "pause" }), after(both, { "kill" }) })
  end)
end)

describe("a search", function()
  it("is complete without an open cell", function()
    for _, mark in ipairs({ "untried", "unknown", "idle", "passed" }) do
      assert.equal(mark == "passed", cover({ cells = { cell("x", kill(mark)) } }).is_complete)
    end
  end)

  it("is incomplete if a fault that the user has named was idle", function()
    local effects = { { fault = "loss", windows = 2, effects = 0 } }
    assert.is_true(cover({ effects = effects }).is_complete)
    assert.is_false(cover({ effects = effects, requested = { "loss" } }).is_complete)
  end)

  it("is incomplete if its survey failed, or did not end", function()
    assert.is_false(cover({ survey = "failed" }).is_complete)
    assert.is_false(cover({ survey = "unfinished" }).is_complete)
  end)
end)
