--- The work of each thread for sim.shrink.lookahead.

local build = require "sim.program.build"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local interrupts = require "sim.base.interrupts"
local json = require "hearsay.json"
local options = require "sim.options"
local trial = require "sim.shrink.trial"

---@param argument string the job as JSON
---@return fun(number: integer): string # a sim.Trial as JSON; empty if there is no verdict
return function(argument)
  local job = json.decode(argument)
  build.built = job.built
  return function(number)
    local tried = job.lines[number] and failure.catch(function()
      return trial.run(options.describe(job.lines[number]), job.needs_success)
    end)
    if not tried or interrupts.is_pending() then
      return "{}"
    end
    return json.encode({ work = tried.work, found = tried.found and finding.outline(tried.found) })
  end
end
