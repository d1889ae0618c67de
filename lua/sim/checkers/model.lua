--- Checks that a history is linearizable with respect to a workload's `model`.
---
--- The model gets the successes, the refusals that say something about the state, and the
--- operations of unknown outcome. Any other failure only shows that a node was unavailable.

local codes = require "hearsay.codes"
local copy_of = require "sim.base.copy"
local excerpt = require "hearsay.excerpt"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local machines = require "sim.checkers.model_machine"
local search = require "sim.checkers.model_search"

--- The result of the check. Unless it is valid, it describes one part of the history.
---@class sim.ModelResult
---@field ["valid?"] sim.Validity
---@field summary string? a sentence for the headline
---@field expected string? says which line of the model rejects the outcome, and in which states
---@field witness sim.ModelRequest[]? the requests around the failure, in the order of the history

---@class sim.ModelRequest
---@field process integer
---@field invoke_index integer
---@field time_us integer when the request began
---@field text string

local model_checker = {
  --- The work that the search may do for one key, besides what it earns by getting further.
  budget = 4000000,
}

local REFUSALS = { key_does_not_exist = true, key_already_exists = true,
  precondition_failed = true }
local FIRST_OWN_CODE = 1000
local SHOWN_CHANGES, SHOWN_OPEN, SHOWN_STATES = 3, 4, 3
local COLUMNS, STATE_COLUMNS = 70, 200 -- of a value in a request or a reply, and of a state

---@param op sim.Operation
---@return boolean
local function is_informative(op)
  local err = op.error or {}
  local is_refusal = REFUSALS[err.name] and not tostring(err.text):find(codes.CONTENDED, 1, true)
  return op.outcome ~= "fail" or is_refusal or (err.code or 0) >= FIRST_OWN_CODE
end

-- Splits the operations that the model gets by their keys.
---@param model sim.Model
---@param history sim.Operation[]
---@return sim.Operation[][]
local function parts_of(model, history)
  local parts, by_key = {}, {}
  for _, op in ipairs(lists.filter(history, is_informative)) do
    local key = not model.key or model.key(op)
    if key == nil then
      machines.blame(model.key, ("key returned nil for %s. If one request can concern several "
        .. "keys, leave key out"):format(op.f))
    end
    key = machines.text(key)
    lists.add(by_key, key, op)
    if #by_key[key] == 1 then
      table.insert(parts, by_key[key])
    end
  end
  return parts
end

---@param v any
---@return string
local function quote(v)
  return format.cut(machines.text(v), COLUMNS)
end

---@param op sim.Operation
---@return string
local function request_of(op)
  return op.value == nil and op.f or op.f .. " " .. quote(op.value)
end

---@param op sim.Operation
---@return string
local function outcome_of(op)
  local result = op.result
  if op.outcome ~= "ok" then
    return op.outcome == "fail" and op.error.name or "an unknown outcome"
  elseif type(result) == "table" and result.type == op.f .. "_ok" then
    result = copy_of(result, { type = false })
    return next(result) and quote(result) or "ok {}"
  end
  return result == true and "ok" or quote(result)
end

-- Returns the operation that fits nowhere, the last changes before it, and some that were open.
---@param dead_end sim.ModelDeadEnd
---@return sim.ModelRequest[]
local function witness_of(dead_end)
  local ops = lists.map(dead_end.open, function(entry) return entry.op end, 1 + SHOWN_OPEN)
  local change = dead_end.changes
  for _ = 1, SHOWN_CHANGES do
    if change then
      table.insert(ops, change.op)
      change = change.before
    end
  end
  ops = lists.distinct(ops)
  table.sort(ops, function(a, b) return a.invoke_index < b.invoke_index end)
  return lists.map(ops, function(op)
    local is_known = op.outcome == "ok" or op.outcome == "fail"
    return { process = op.process, invoke_index = op.invoke_index, time_us = op.invoke_us,
      text = ("%s gets %s: %s%s"):format(op.node or "a node", request_of(op), outcome_of(op),
        is_known and " at " .. format.seconds(op.complete_us * 1000) or "") }
  end)
end

-- Whether each operation had ended before the next began, until `last` ended.
---@param ops sim.Operation[] in the order in which they began
---@param last sim.Operation
---@return boolean
local function is_sequential(ops, last)
  local ended = 0
  for _, op in ipairs(ops) do
    if op.invoke_index < math.min(ended, last.complete_index) then
      return false
    end
    ended = (op.outcome == "ok" or op.outcome == "fail") and op.complete_index or math.maxinteger
  end
  return true
end

---@param model sim.Model
---@param ops sim.Operation[]
---@param machine sim.ModelMachine
---@param dead_end sim.ModelDeadEnd
---@return sim.ModelResult
local function refutation(model, ops, machine, dead_end)
  local op, states = dead_end.open[1].op, dead_end.states
  local place, reason = machine:rejection(states[1], dead_end.open[1].kind)
  local texts = lists.map(states, function(state) return format.cut(state.text, STATE_COLUMNS) end,
    SHOWN_STATES)
  local source = excerpt(place .. ": "):match("|%s*([^\n]+)")
  local expected = ("%s%s rejects this %s in %s %s%s."):format(place,
    source and (" (%s)"):format(source) or "", op.f,
    states[SHOWN_STATES + 1] and "a state such as" or "the state", format.join(texts, " or "),
    model.key and ", which only requests with the key " .. quote(model.key(op)) .. " change" or "")
  if is_sequential(ops, op) then
    expected = expected .. " No requests overlapped, so this is no race between clients: either "
      .. "the reply or the model is wrong."
  end
  return { ["valid?"] = false, witness = witness_of(dead_end), expected = expected,
    summary = ("%s got %s, which fits no order of the requests%s"):format(request_of(op),
      outcome_of(op), reason and ": " .. tostring(reason) or "") }
end

---@param model sim.Model
---@param ops sim.Operation[]
---@param budget number
---@param is_whole boolean
---@return sim.ModelResult
local function check_part(model, ops, budget, is_whole)
  local machine = machines.new(model, budget, is_whole)
  local entries = lists.map(ops, function(op)
    local kind = machine:kind_of(op)
    return { op = op, kind = kind, is_known = kind.outcome ~= "info" }
  end)
  local valid, dead_end = search(machine, entries)
  if machine.needs_whole_ops then
    return check_part(model, ops, budget, true)
  elseif valid == "unknown" then
    local unknown = lists.filter(entries, function(entry) return not entry.is_known end)
    return { ["valid?"] = valid, summary = ("the model's search ran out of budget on %s, %s of "
      .. "unknown outcome. Lower --concurrency or --time-limit%s"):format(
      format.count(#ops, "request"), format.whole(#unknown),
      model.key and "" or ". If each request concerns one item, give the model a key") }
  end
  return valid and { ["valid?"] = true } or refutation(model, ops, machine, assert(dead_end))
end

--- Checks a history. Raises if the model does.
---@param model sim.Model
---@param history sim.Operation[]
---@return sim.ModelResult
function model_checker.check(model, history)
  local result, budget = { ["valid?"] = true }, model_checker.budget
  for _, ops in ipairs(parts_of(model, history)) do
    local found = check_part(model, ops, budget, false)
    if found["valid?"] == false then
      return found
    elseif found["valid?"] == "unknown" then
      result, budget = found, budget / 2 -- so many hard keys cost little more than one
    end
  end
  return result
end

return model_checker
