--- Finds a witness for a register that is not linearizable: a few operations that are not
--- linearizable even without the rest of the history.
---
--- Leaving out a write would make any read of its value look wrong. So for each operation that saw
--- a value, the witness includes every write or cas that may have produced that value. Thus a
--- witness can only fail the check if the whole history fails it too.

local lists = require "sim.base.lists"
local register_search = require "sim.checkers.register_search"
local value = require "sim.base.value"

local BUDGET = 2000 -- configurations that each search may visit, plus one for each operation
local SEARCHES = 60 -- the maximum number of searches that try to make a witness smaller

---@alias sim.Need {to: string?, unless: string?} the value, as JSON, that an operation needs the
---   register to have (`to`) or not to have (`unless`)

---@param op sim.Operation
---@return boolean
local function is_change(op)
  return op.f ~= "read" and op.outcome ~= "fail"
end

---@param op sim.Operation
---@return sim.Need?
local function need_of(op)
  local seen = register_search.observation(op)
  if seen or op.f == "write" or op.outcome == "fail" then
    return seen
  elseif op.f == "read" then
    return { to = value.text(op.result) }
  end
  return { to = value.text(op.value.from) }
end

-- Returns the writes and cas operations that may have produced the value that `op` saw. If one of
-- them is a cas of unknown outcome, the result also has the possible sources of that cas's `from`.
---@param changes sim.Operation[]
---@param op sim.Operation an operation with a known outcome
---@return sim.Operation[]
local function sources_of(changes, op)
  local overwritten = 0 -- a change that ended before this index was overwritten before `op` began
  for _, change in ipairs(changes) do
    if change.outcome == "ok" and change.complete_index < op.invoke_index then
      overwritten = change.invoke_index
    end
  end
  local visible = lists.filter(changes, function(change)
    return change ~= op and change.invoke_index < op.complete_index
      and (change.outcome ~= "ok" or change.complete_index > overwritten)
  end)
  local needs, sources, is_source = { need_of(op) }, {}, {}
  for _, need in ipairs(needs) do
    for _, change in ipairs(visible) do
      local given = value.text(change.value[change.f == "cas" and "to" or "value"])
      if not is_source[change] and (given == need.to or need.unless and given ~= need.unless) then
        is_source[change] = true
        table.insert(sources, change)
        if change.outcome ~= "ok" and change.f == "cas" then
          table.insert(needs, need_of(change))
        end
      end
    end
  end
  return sources
end

-- Returns a function that completes a list of operations: it adds the writes and cas operations
-- whose values they may have seen, then the sources of those additions, and so on.
---@param ops sim.Operation[]
---@return fun(roots: sim.Operation[]): sim.Operation[]
local function closure_in(ops)
  local changes, sources = lists.filter(ops, is_change), {}
  return function(roots)
    local open, is_in = lists.append({}, roots), {}
    for _, op in ipairs(open) do
      if not is_in[op] and (op.outcome == "ok" or op.outcome == "fail") then
        sources[op] = sources[op] or sources_of(changes, op)
        lists.append(open, sources[op])
      end
      is_in[op] = true
    end
    return lists.filter(ops, function(op) return is_in[op] end)
  end
end

-- Shrinks a list by trying to remove each half, then each quarter, and so on. A removal is kept if
-- the rest still passes `is_enough`. It makes at most SEARCHES attempts.
---@param list sim.Operation[]
---@param is_enough fun(rest: sim.Operation[]): boolean
---@return sim.Operation[]
local function minimize(list, is_enough)
  local step, left = #list // 2, SEARCHES
  while step > 0 do
    local at = 1
    while at <= #list and left > 0 do
      local rest = table.move(list, at + step, #list, at, table.move(list, 1, at - 1, 1, {}))
      left = left - 1
      if is_enough(rest) then
        list = rest
      else
        at = at + step
      end
    end
    step = step // 2
  end
  return list
end

---@param all sim.Operation[] the operations on one key, in the order in which they began
---@param wrong sim.Operation the operation at whose end the history stops being linearizable
---@param named sim.Operation[] further operations that the witness must include
---@param is_sharp boolean? whether the search also uses what failed operations reveal about the
---   register, such as a cas that found another value
---@return sim.Operation[] # the witness, in the order of `all`
return function(all, wrong, named, is_sharp)
  local ops = lists.filter(all, function(op) return op.invoke_index < wrong.complete_index end)
  local close = closure_in(ops)
  local function with(more)
    return close(lists.append(lists.append({ wrong }, named), more))
  end
  local function is_enough(more)
    local witness = with(more)
    local _, _, obstacle = register_search.run(witness, BUDGET + #witness, is_sharp)
    return obstacle ~= nil and obstacle.op == wrong
  end
  local earlier = lists.filter(ops, function(op)
    local is_observation = register_search.observation(op) ~= nil
    return (is_observation and is_sharp or not is_observation and op.outcome == "ok")
      and op.complete_index < wrong.complete_index
  end)
  local latest = {}
  while not is_enough(latest) do
    if #latest == #earlier then -- even all earlier operations give no proof within the budget
      return with(earlier)
    end
    latest = table.move(earlier, math.max(1, #earlier - 2 * #latest), #earlier, 1, {})
  end
  return with(minimize(latest, is_enough))
end
