--- Finds a program that could not start for lack of a package, a library or a command. Such a run
--- says nothing about the program, so it gets no verdict.

local crashes = require "sim.program.crashes"
local format = require "sim.base.format"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"

local missing_parts = {}

--- Says why a program could not start, if its last error names something that is missing.
---@param run sim.Driver a run that has ended, and whose world has not been closed yet
---@return string?
function missing_parts.find(run)
  local id, _, ending = run.world:ending()
  if run.has_begun or ending.code ~= "exited" or run.opts.engine.server
    or not lists.contains(run.opts.nodes, id) or run.layout:engine_of(id).is_script then
    return nil
  elseif incidents.first(run, "limit") then
    return nil -- a simulator limit may be the cause, for example by blocking a download
  end
  local last = crashes.last_error(run.world:log(id)) or ""
  local patterns = require("sim.program.languages").collect("lacks")
  if not lists.find(patterns, function(pattern) return last:find(pattern) end) then
    return nil
  end
  return ("%s could not run: %s"):format(run.opts.mix and id or format.clean(run.script),
    format.clean(last))
end

return missing_parts
