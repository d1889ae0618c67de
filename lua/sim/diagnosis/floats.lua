--- Explains where a script's floats come from, if its replies are malformed only because they have
--- a float such as 5.0 in place of an integer.

local lists = require "sim.base.lists"
local system = require "sim.base.system"
local warnings = require "sim.base.warnings"

local CJSON = "lua-cjson decodes every number as a float; hearsay.json keeps integers"
local ARITHMETIC = "In Lua, / and ^ give floats; // and math.tointeger give integers"

---@param run sim.Run
---@param script string the path of the script
---@return boolean
local function requires_cjson(run, script)
  return lists.find(lists.append({ script }, run.world:sources()), function(path)
    return (system.read(path) or ""):find("require[%s(]*[\"']cjson")
  end) ~= nil
end

--- If a script replied with floats in place of integers, appends their likely source to the warning
--- about malformed replies. That source is either lua-cjson or Lua's arithmetic.
---@param run sim.Run a run whose world has not been closed yet
return function(run)
  local warning = warnings.find(run.warnings, "malformed replies")
  local first = warning and run.opts.engine.is_script and lists.find(run.history, function(op)
    return op.error and op.error.has_floats
  end)
  if warning and first then
    warning.text = ("%s. %s"):format(warning.text,
      requires_cjson(run, run.opts.program.words[1]) and CJSON or ARITHMETIC)
  end
end
