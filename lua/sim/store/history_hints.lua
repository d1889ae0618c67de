--- Says which option of `check` may explain an invalid history that came without its run. Such a
--- file does not say what its system has promised, or what its registers held at the start.

local escape = require "sim.base.escape"
local linearizable = require "sim.checkers.linearizable"

-- Returns the text of the value with which all keys would be linearizable, if there is one.
---@param run sim.Run
---@return string?
local function fitting_start(run)
  local first = (run.results.workload["worst-failures"] or {})[1]
  if not first or not first.expected or run.opts.initial_value ~= nil then
    return nil
  end
  local initial = require("sim.base.value").decode(first.expected)
  local again = linearizable.check(run.history, { initial_value = initial })
  return again["valid?"] == true and first.expected or nil
end

--- Returns a sentence for a run of sim.store.lone_history that has been judged, or nil.
---@param run sim.Run
---@return string?
return function(run)
  if run.results.workload["valid?"] ~= false then
    return nil
  elseif run.workload:find("^txn%-") and run.assumes_models then
    return "The history does not say which consistency its system promises. For a weaker model, "
      .. "add --consistency-models, as in --consistency-models read-committed."
  end
  local initial = run.workload == "lin-kv" and fitting_start(run)
  return initial and ("It is linearizable if each key starts as %s. If so, add --initial-value %s")
    :format(initial, escape.command({ initial })) or nil
end
