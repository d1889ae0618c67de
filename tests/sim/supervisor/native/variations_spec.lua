-- #full
-- Each dimension of the checklist finds a mistake that plain runs miss, and passes its fix.

local arguments = require "sim.cli.arguments"
local cells = require "sim.verdict.cells"
local schedule = require "sim.explore.schedule"
local decide = require "sim.verdict.decide"
local draw = require "sim.explore.draw"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local plans = require "sim.explore.plan"
local policy = require "sim.verdict.policy"
local runs = require "sim.run"
local calibration = require "sim.calibration"
local verdicts = require "sim.show.verdict"

local SERVICE = "tests/sim/findings/planted/service/service.lua"

local CASES = {
  { mistake = "no-fencing", writes = "leased", cell = "pause of app", value = "at each step" },
  { mistake = "open-transaction", writes = "transactions", cell = "pause of db", value = "idle" },
  { mistake = "last-write-wins", cell = "clock of app", value = "each replica" },
  { mistake = "rotation", cell = "power of db", value = "long load" },
  { mistake = "rewrite", cell = "starting of db", value = "while starting" },
}

-- The mark that the run of a case gives its cell; nil if the first 50 seeds lack it.
local function mark_of(case, mistake)
  local line = arguments.read({ SERVICE, "writes=" .. (case.writes or "plain"),
    "mistake=" .. mistake }, "explore")
  local plan = plans.new(line.run, line)
  plan.traits = calibration.run(plans.for_calibration(plan, line.run), nil, function() end)
  for seed = 1, 50 do
    local assignment = schedule.assignment(plan, seed)
    local item = assignment.strategy.item and assignment.strategy.item(plan, assignment.index)
    if item and item.column .. " of " .. item.role == case.cell
      and (item.variation or ""):find(case.value) then
      local run = assert(runs.make(draw(line.run, seed, plan)))
      local _ <close> = run.world
      local verdict = verdicts.of(run, decide(run.findings, policy.of(run, "search")))
      return cells.mark_of(verdict, cells.aftermath(run), item.window.name)
    end
  end
end

describe("the checklist of an application", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  for _, case in ipairs(CASES) do
    it(("finds %s in %s (%s)"):format(case.mistake, case.cell, case.value), function()
      assert.same({ "failed", "passed" }, { mark_of(case, case.mistake), mark_of(case, "none") })
    end)
  end
end)
