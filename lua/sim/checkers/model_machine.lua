--- Runs a workload's model for sim.checkers.model_search, as a machine whose states never change.
---
--- `step` gets copies of the state and the operation, so it may change both. Equal states are one
--- table, and `step` runs once for each state and kind of operation. The machine also keeps the
--- search's budget, which counts work instead of time, so that a verdict is the same everywhere.

local copy_of = require "sim.base.copy"
local value = require "sim.base.value"

---@class sim.Model
---@field init fun(): table
---@field step fun(state: table, op: sim.Operation): any, any
---@field key? fun(op: sim.Operation): any

---@class sim.ModelState
---@field number integer
---@field value table the table that the model works on
---@field text string
---@field after table<table, sim.ModelState|false> by kind of operation; false if it does not fit

---@class sim.ModelMachine
---@field first sim.ModelState
---@field needs_whole_ops boolean? set once `step` has read more of an operation than its kind has
---@field private model sim.Model
---@field private is_whole boolean whether each operation is a kind of its own
---@field private kinds table<string, table>
---@field private states table<string, sim.ModelState>
---@field private count integer the number of states
---@field private bytes integer the total length of their texts
---@field private budget number the work that is left; a unit is about a table lookup
local Machine = {}
Machine.__index = Machine

local machines = {}

local STEP = 30 -- the work of a call of `step`, besides one for each byte of the state's text
local STEPS_PER_END = 20 -- the calls of `step` that each end of an operation adds to the budget
local MAX_BYTES = 32 << 20
local MAX_DEPTH = 100

--- Raises an error that points to the first line of one of the model's functions.
---@param fn function
---@param text string
function machines.blame(fn, text)
  local info = debug.getinfo(fn, "S")
  error(("%s:%d: %s"):format(info.short_src, info.linedefined, text), 0)
end

-- A table that is in two places of the original is one table in the copy too.
---@param original any
---@param copies table<table, table>
---@return any
local function deep_copy(original, copies)
  if type(original) ~= "table" or copies[original] then
    return copies[original] or original
  end
  local copy = {}
  copies[original] = copy
  for key, field in next, original do
    copy[key] = type(field) == "table" and deep_copy(field, copies) or field
  end
  return setmetatable(copy, getmetatable(original))
end

--- Writes a value as Lua would, with sorted keys. Unlike JSON, this allows keys of any type.
---@param v any
---@param depth integer?
---@return string
function machines.text(v, depth)
  if type(v) == "string" then
    return ("%q"):format(v)
  elseif math.type(v) == "float" and tonumber(tostring(v)) ~= v then
    return ("%.17g"):format(v)
  elseif type(v) ~= "table" then
    return v ~= nil and value.is_null(v) and "null" or tostring(v)
  end
  depth = (depth or 0) + 1
  if depth > MAX_DEPTH then
    error(("the model's state contains itself, or is nested over %d deep"):format(MAX_DEPTH), 0)
  end
  local items, fields = {}, {}
  while rawget(v, #items + 1) ~= nil do
    items[#items + 1] = machines.text(v[#items + 1], depth)
  end
  for key, field in next, v do
    if not items[key] then
      local name = type(key) == "string" and key:match("^[%a_][%w_]*$")
      fields[#fields + 1] = (name or ("[%s]"):format(machines.text(key, depth))) .. "="
        .. machines.text(field, depth)
    end
  end
  table.sort(fields)
  return "{" .. table.concat(table.move(fields, 1, #fields, #items + 1, items), ", ") .. "}"
end

--- Returns the one sim.ModelState for all tables that equal this one.
---@param state table
---@return sim.ModelState
function Machine:intern(state)
  local text = machines.text(state)
  if not self.states[text] then
    self.count, self.bytes = self.count + 1, self.bytes + #text
    self.states[text] = { number = self.count, value = state, text = text, after = {} }
  end
  return self.states[text]
end

--- Returns an operation's kind: what `step` sees of it, as one table for all operations that look
--- the same. Most models read only the request and its outcome. If `step` reads another field, such
--- as `process`, the machine stops with `needs_whole_ops`.
---@param op sim.Operation
---@return table
function Machine:kind_of(op)
  local is_known = op.outcome == "ok" or op.outcome == "fail"
  local kind = self.is_whole and copy_of(op) or { f = op.f, value = op.value }
  local err = is_known and op.error or nil
  kind.outcome, kind.result = is_known and op.outcome or "info", nil
  kind.error = err and { code = err.code, name = err.name, text = err.text }
  if op.outcome == "ok" then
    kind.result = op.result
  end
  if self.is_whole then
    return kind
  end
  local text = machines.text(kind)
  self.kinds[text] = self.kinds[text] or setmetatable(kind, { __index = function(_, name)
    if name ~= "value" and name ~= "result" and name ~= "error" then
      self.needs_whole_ops = true
      return op[name]
    end
  end })
  return self.kinds[text]
end

-- Returns the verdict of `step` and its reason. Raises if `step` has raised, or has no verdict.
---@param step function
---@param kind table
---@param ok boolean the first result of `pcall`
---@param ... any its other results
---@return boolean?
---@return any reason
local function verdict_of(step, kind, ok, ...)
  local fits = ...
  if not ok and type(fits) == "string" and kind.outcome ~= "ok" then
    error(("%s. This %s %s, so it has no op.result"):format(fits, kind.f,
      kind.error and "was refused" or "has an unknown outcome"), 0)
  elseif not ok then
    error(fits, 0)
  elseif select("#", ...) == 0 or fits and fits ~= true then
    machines.blame(step, ("step returned %s for %s. It must change the state in place, and return "
      .. "true or false"):format(fits and "a " .. type(fits) or "nothing", kind.f))
  end
  return ...
end

--- Calls `step`. Returns the new state's table if the outcome fits, and otherwise nil and the
--- model's reason, if it gives one.
---@param state sim.ModelState
---@param kind table
---@return table?
---@return any reason
function Machine:step(state, kind)
  local step, copy = self.model.step, deep_copy(state.value, {})
  local fits, reason = verdict_of(step, kind, pcall(step, copy, deep_copy(kind, {})))
  self:spend(STEP + #state.text)
  return fits and copy or nil, reason
end

--- Calls `step` for an outcome that does not fit. Returns the last line of `step` that ran, as in
--- "mine.lua:7", and the model's reason.
---@param state sim.ModelState
---@param kind table
---@return string place
---@return any reason
function Machine:rejection(state, kind)
  local step = self.model.step
  local info = debug.getinfo(step, "S")
  local thread, last = coroutine.create(self.step), info.linedefined
  debug.sethook(thread, function(_, line) -- this thread's hook leaves that of the deadline alone
    last = debug.getinfo(2, "f").func == step and line or last
  end, "l")
  local _, _, reason = coroutine.resume(thread, self, state, kind)
  return ("%s:%d"):format(info.short_src, last), reason
end

--- Returns the state after an operation, or false if its outcome does not fit.
---@param state sim.ModelState
---@param kind table
---@return sim.ModelState|false
function Machine:after(state, kind)
  if state.after[kind] == nil then
    local changed = self:step(state, kind)
    state.after[kind] = changed and self:intern(changed) or false
  end
  return state.after[kind]
end

---@param work number
function Machine:spend(work)
  self.budget = self.budget - work
end

--- Adds to the budget, because the search has got one operation further. So a history is not left
--- undecided merely for being long.
---@param state sim.ModelState
function Machine:reward(state)
  self:spend(-STEPS_PER_END * (STEP + #state.text))
end

---@return boolean
function Machine:has_stopped()
  return self.budget < 0 or self.bytes > MAX_BYTES or self.needs_whole_ops == true
end

---@param model sim.Model
---@param budget number
---@param is_whole boolean true if `step` needs all fields of an operation
---@return sim.ModelMachine
function machines.new(model, budget, is_whole)
  local self = setmetatable({ model = model, budget = budget, is_whole = is_whole, kinds = {},
    states = {}, count = 0, bytes = 0 }, Machine)
  local first = model.init()
  if type(first) ~= "table" then
    machines.blame(model.init, "init must return a table, since step changes the state in place")
  end
  self.first = self:intern(first)
  return self
end

return machines
