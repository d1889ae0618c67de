--- Gives the kinds of operations that never succeeded a second chance. In a load of a few
--- operations, a correct node may well fail all of a kind.

local ending = require "sim.diagnosis.ending"
local lists = require "sim.base.lists"
local probing = require "sim.run.settle.probing"

local IN_REAL_TIME = 10 -- seconds

--- Returns the check. It sets `has_recovered` if some node answers each kind, or none has to.
---@param kinds string[]
---@return sim.Check
return function(kinds)
  ---@type sim.Check
  return {
    -- With --recovery they have had their chance.
    applies = function(run) return not (run.opts.recovery and ending.has_majority(run)) end,
    seconds = function(run) return not run.opts.engine.is_virtual and IN_REAL_TIME or nil end,
    attempt = function(run, progress)
      if not ending.has_majority(run) then
        return true
      end
      local samples = lists.filter(probing.samples(run.history), function(op)
        return lists.contains(kinds, op.f)
      end)
      local function is_enough(probes)
        return probing.are_all_served(samples, probes)
      end
      return is_enough(probing.run(run, samples, progress.seconds, is_enough))
    end,
    finish = function(run, _, has_settled) run.has_recovered = has_settled or nil end,
  }
end
