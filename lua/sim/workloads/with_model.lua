--- Makes a workload's `model` a part of its `check`, so that every command judges by it. The result
--- has the model's verdict under `model`, beside the fields from the workload's own `check`.

local checkers = require "sim.checkers"
local copy_of = require "sim.base.copy"
local mistakes = require "sim.workloads.mistakes"
local model_checker = require "sim.checkers.model"
local refutations = require "sim.checkers.refutations"
local sorted = require "hearsay.sorted"

local IS_REQUIRED = { init = true, step = true, key = false }

---@param model any
local function inspect(model)
  if type(model) ~= "table" then
    error(("model is a %s, not a table with the functions init and step"):format(type(model)), 0)
  end
  for _, name in ipairs(sorted.keys(IS_REQUIRED)) do
    if (IS_REQUIRED[name] or model[name] ~= nil) and type(model[name]) ~= "function" then
      error(("model.%s must be a function"):format(name), 0)
    end
  end
  for _, name in ipairs(sorted.keys(model)) do
    if IS_REQUIRED[name] == nil then
      error(("Hearsay does not read model.%s; a model has only init, step and key"):format(name), 0)
    end
  end
end

---@param t any
---@return boolean
local function has_model_functions(t)
  return type(t) == "table" and type(rawget(t, "init")) == "function"
    and type(rawget(t, "step")) == "function"
end

-- Raises if a workload has a model under another name, since every run would pass unchecked.
---@param workload table
local function refuse_misplaced(workload)
  for name, field in pairs(workload) do
    if has_model_functions(name == "step" and workload or field) then
      error(("Hearsay does not read %s; write model = { init = .., step = .. }"):format(name), 0)
    end
  end
end

--- Changes a workload that has a model, and sets `has_model`. Raises if the model is malformed.
--- Beside a `check`, a field `model` that looks nothing like a model is the user's own.
---@param workload table
return function(workload)
  local model, check, has_too_little = workload.model, workload.check, workload.has_too_little
  if model == nil and not check then
    refuse_misplaced(workload)
    return
  elseif model == nil or check and not (type(model) == "table" and (model.init or model.step)) then
    return
  end
  inspect(model)
  workload.has_model = true
  if not check and workload.checks_probes == nil then
    workload.checks_probes = true
  end
  function workload.check(history, ...)
    local found = model_checker.check(model, history) -- first, since `check` may change the history
    local own, details = { ["valid?"] = true }, nil
    if check then
      own, details = mistakes.check_result(check(history, ...))
    end
    local result = copy_of(own, { model = found })
    result["valid?"] = checkers.merge_valid({ own["valid?"] or false, found["valid?"] })
    return refutations.note(result, found["valid?"] == false or refutations.has(own)), details
  end
  function workload.has_too_little(result)
    if result.model["valid?"] ~= true then
      return false
    elseif has_too_little then
      return has_too_little(result)
    end
    return result["valid?"] == "unknown"
  end
end
