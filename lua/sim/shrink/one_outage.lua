--- Shrinks a run whose faults target the current `leader` to a single outage. This step must run
--- before the shrinker replaces `leader` with node ids. After that, removing an early fault would
--- change who leads, and the later faults would hit the wrong node.

local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local scenario = require "sim.shrink.scenario"

local one_outage = {}

local SEEDS = 12 -- for each outage

-- Returns options that keep only the faults that begin at `from`, moved to the first fault's time.
---@param all sim.Scheduled[]
---@param from number
---@return sim.Changes
local function moved_to_front(all, from)
  local shift, last = from - all[1].from, 0
  local faults = lists.map(all, function(fault)
    if fault.from == from then
      last = math.max(last, fault.to - shift)
      return scenario.with(fault, { from = all[1].from, to = fault.to - shift })
    end
  end)
  return { faults = faults, ["time-limit"] = math.ceil(last + 1) }
end

--- Tries each outage alone, with several seeds. It has a budget of its own.
---@param trials sim.Trials
function one_outage.try(trials)
  local first, starts = trials.best, {}
  local opts = first.opts
  for _, fault in ipairs(opts.faults) do
    if not lists.contains(starts, fault.from) then
      table.insert(starts, fault.from)
    end
  end
  if first.faults or opts.load or not starts[2] or not leader.is_named(opts, opts.faults) then
    return
  end
  trials:with_budget(2, function()
    for attempt = 0, SEEDS * #starts - 1 do
      local changes = moved_to_front(opts.faults, starts[attempt % #starts + 1])
      changes.seed = attempt == 0 and opts.seed or attempt
      if not trials:has_budget() or trials:try(scenario.with_options(first, changes)) then
        break
      end
    end
  end)
end

return one_outage
