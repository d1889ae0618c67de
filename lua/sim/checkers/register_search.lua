--- Looks for an order of the operations on one register that explains all that clients saw.
--
-- The order must respect real time: an operation that ended before another one began comes first.
-- An acknowledged operation takes effect once, between its beginning and its end. One with an
-- unknown outcome may take effect at any time after its beginning, or never.
--
-- This is Wing and Gong's search with a memory of visited configurations, and Gavin Lowe's
-- just-in-time linearization ("Testing for linearizability", 2017). The search goes through the
-- ends of operations in the order of time; each is a step. A configuration is the value of the
-- register, and which of the open operations have taken effect. If an operation ends that has not
-- taken effect yet, open operations take effect until it has. The search follows the most promising
-- choice. If that fails, it returns to the last step with another choice.
--
-- These rules keep the search small, and lose no order:
--
--   - An open read takes effect as soon as the register has its value.
--   - If open operations have the same effect, the one that ends first takes effect first. Those
--     with an unknown outcome follow, and only if they change the value.
--   - Values that nothing expects cannot be told apart. So changes of unknown outcome that write
--     such a value count as having the same effect, and only a failed cas can need one.
--   - The search skips a configuration if it has visited a better one: the same, but with more
--     reads done and fewer operations of unknown outcome used.
--   - To find that no order exists, the search must try everything. Operations with unknown
--     outcomes make that slow. So if the search is stuck at a step for long, it tries a proof: it
--     begins some steps earlier, with every value and every set of open operations. If none of
--     these passes the step, no order exists.
--
-- Knossos ignores failed operations and reads of null. But they show something too: that the
-- register is empty, or that it does not have the value that a cas expected. A sharp search takes
-- such observations as reads.
-- @module sim.checkers.register_search

local patience = require "sim.checkers.patience"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local byte, sub = string.byte, string.sub

local register_search = {}

local CHOICES = 256 -- sets of open changes with which a proof may begin
local COMPARISONS = 50 -- with visited configurations, that cost as much as one more of them
local UNEXPECTED = "a value that nothing expects"

--- Configurations that the search visits, beyond one for each step, before it tries a proof.
register_search.patience = 1000
--- How many steps before the stuck one each attempt at a proof begins.
register_search.windows = { 16, 64, 256 }

-- A set of small integers is a text of 0 and 1, so that it can be a key.
local function has(set, i)
  return byte(set, i) == 49
end

local function with(set, i, digit)
  return sub(set, 1, i - 1) .. digit .. sub(set, i + 1)
end

--- What a failed operation or a read of null has seen: `to`, the text of the register's value, or
-- `unless`, that of a value which it did not have. Nil for any other operation.
function register_search.observation(op)
  local name = op.outcome == "fail" and op.error and op.error.name
  if name == "key_does_not_exist" and op.f ~= "write"
    or op.f == "read" and op.outcome == "ok" and value.is_null(op.result) then
    return { to = "null" }
  elseif name == "precondition_failed" and op.f == "cas" then
    return { unless = value.text(op.value.from) }
  end
end

-- Whether the register's value fits a read or an observation.
local function fits(entry, state)
  return entry.to == state or entry.unless ~= nil and entry.unless ~= state
end

-- An operation as the search sees it. The register must have the value `from`, or any if that is
-- nil, and then has the value `to`. `set` is the field of a configuration that says whether it has
-- taken effect. Returns nil for an operation that proves nothing, such as a read of null: Knossos
-- lets null match any value.
local function new_entry(op, is_sharp)
  local seen = is_sharp and register_search.observation(op)
  if seen then
    return { op = op, set = "seen", slot = 0, to = seen.to, unless = seen.unless }
  elseif op.outcome == "fail"
    or op.f == "read" and (op.outcome ~= "ok" or value.is_null(op.result)) then
    return nil
  elseif op.f == "read" then
    local shown = value.text(op.result)
    return { op = op, set = "seen", slot = 0, from = shown, to = shown }
  end
  local from = op.f == "cas" and value.text(op.value.from) or nil
  local to = value.text(op.value[from and "to" or "value"])
  return { op = op, set = op.outcome == "ok" and "done" or "used", slot = 0, from = from, to = to,
    effect = (from or "") .. "\n" .. to }
end

-- Marks the changes of unknown outcome whose values nothing needs, and gives them one effect. A
-- value is needed if an operation saw it, or a cas that is needed itself began with it.
local function merge_unexpected(steps, unknown)
  local is_expected, has_refusal = {}, false
  for _, step in ipairs(steps) do
    local entry = step[1]
    is_expected[entry.from or entry.unless or entry.set == "seen" and entry.to or false] = true
    has_refusal = has_refusal or entry.unless ~= nil
  end
  repeat
    local has_grown = false
    for _, entry in ipairs(unknown) do
      if entry.from and not is_expected[entry.from] and is_expected[entry.to] then
        is_expected[entry.from], has_grown = true, true
      end
    end
  until not has_grown
  for _, entry in ipairs(unknown) do
    if not is_expected[entry.to] then
      entry.effect, entry.is_unexpected = (entry.from or "") .. "\n" .. UNEXPECTED, true
    end
  end
  return has_refusal
end

-- Groups the changes of unknown outcome by their effect, and gives those of a group adjacent slots.
-- So a search finds the first unused change of an effect without looking at the used ones.
local function group_by_effect(unknown)
  local groups, by_effect, slot = {}, {}, 0
  for _, entry in ipairs(unknown) do
    if not by_effect[entry.effect] then
      by_effect[entry.effect] = {}
      table.insert(groups, by_effect[entry.effect])
    end
    table.insert(by_effect[entry.effect], entry)
  end
  for _, group in ipairs(groups) do
    for _, entry in ipairs(group) do
      slot = slot + 1
      entry.slot = slot
    end
  end
  return groups
end

-- Adds an entry to the open ones, which are in the order of their ends.
local function add_open(open, entry)
  local at = #open
  while at > 0 and open[at].op.complete_index > entry.op.complete_index do
    open[at + 1], at = open[at], at - 1
  end
  open[at + 1] = entry
end

-- Turns a history into a problem:
--
--   steps     one for each end of an acknowledged operation: the list of the open ones, in the
--             order of their ends. So the first one is the one that ends
--   unknown   the operations with unknown outcomes; each may take effect from the step `since` on
--   groups    the same operations, in one list for each effect
--   has_refusal  whether a failed cas counts
--   values    every value that the register may have
--   none, unused  the sets without any operation
--
-- An entry has a `slot`, its number in a set, which no other open one has.
local function new_problem(ops, is_sharp)
  local steps, unknown, values, entries = {}, {}, { null = true }, {}
  for _, op in ipairs(ops) do
    local entry = new_entry(op, is_sharp)
    if entry then
      entries[op.invoke_index], values[entry.to or "null"] = entry, true
      entries[entry.set == "used" and op.invoke_index or op.complete_index] = entry
    end
  end
  local open, is_taken, slots = {}, {}, 0
  for _, index in ipairs(sorted.keys(entries)) do
    local entry = entries[index]
    if entry.set == "used" then
      unknown[#unknown + 1] = entry
      entry.since = #steps + 1
    elseif index == entry.op.invoke_index then
      entry.slot = 1
      while is_taken[entry.slot] do
        entry.slot = entry.slot + 1
      end
      is_taken[entry.slot], slots = true, math.max(slots, entry.slot)
      add_open(open, entry)
    else
      steps[#steps + 1] = { table.unpack(open) }
      is_taken[table.remove(open, 1).slot] = nil
    end
  end
  local has_refusal = merge_unexpected(steps, unknown)
  return { steps = steps, unknown = unknown, groups = group_by_effect(unknown),
    values = sorted.keys(values), has_refusal = has_refusal,
    none = ("0"):rep(slots), unused = ("0"):rep(#unknown) }
end

-- A configuration is a table
--
--   k         the next step
--   state     the register's value, and `setter` the operation that gave it
--   done      the set of open changes that have taken effect
--   seen      the set of open reads that have taken effect
--   used      the set of operations with unknown outcomes that have taken effect

local Search = {}
Search.__index = Search

-- A search for an order that passes step `last`. The stack holds the configurations left to visit.
local function new_search(problem, last)
  return setmetatable({
    problem = problem, last = last, stack = {}, visited = {}, configurations = 0,
    comparisons = 0, furthest = 0, reached = {},
  }, Search)
end

-- Marks a configuration as visited. Returns false if an equal or better one was visited before.
function Search:is_new(c)
  local visited = self.visited[c.k] or {}
  self.visited[c.k] = visited
  local key = c.done .. c.state
  if not visited[key] then
    visited[key] = { c.seen .. c.used }
    return true
  end
  local better = "^" .. c.seen:gsub("0", ".") .. c.used:gsub("1", ".")
  self.comparisons = self.comparisons + #visited[key]
  for _, sets in ipairs(visited[key]) do
    if sets:find(better) then
      return false
    end
  end
  table.insert(visited[key], c.seen .. c.used)
  return true
end

-- Whether an open observation needs the register to lose its value, for whatever other one.
local function may_need_any_change(problem, step, c)
  for _, entry in ipairs(problem.has_refusal and step or {}) do
    if entry.unless == c.state and not has(c.seen, entry.slot) then
      return true
    end
  end
  return false
end

-- Returns the first change of a group, see group_by_effect, that may take effect next.
local function first_unused(problem, group, c)
  local first = group[1]
  if first.from and first.from ~= c.state or first.to == c.state and not first.is_unexpected
    or first.is_unexpected and not may_need_any_change(problem, problem.steps[c.k], c) then
    return nil
  end
  for slot = c.used:find("0", first.slot, true) or #c.used + 1, group[#group].slot do
    local entry = group[slot - first.slot + 1]
    if entry.since > c.k then
      return nil
    elseif entry.to ~= c.state and not has(c.used, slot) then
      return entry
    end
  end
  return nil
end

local function begins_earlier(a, b)
  return a.op.invoke_index < b.op.invoke_index
end

-- Lists the operations that may take effect next: open ones in the order of their ends, then those
-- with unknown outcomes in the order of their beginnings. It lists each effect only once.
local function options(problem, c)
  local step, listed, is_listed = problem.steps[c.k], {}, {}
  for i = 1, #step do
    local entry = step[i]
    if entry.set == "done" and (not entry.from or entry.from == c.state)
      and not is_listed[entry.effect] and not has(c.done, entry.slot) then
      listed[#listed + 1], is_listed[entry.effect] = entry, true
    end
  end
  local unknown = {}
  for _, group in ipairs(problem.groups) do
    if group[1].since > c.k then -- the later groups begin later still
      break
    elseif not is_listed[group[1].effect] then
      unknown[#unknown + 1] = first_unused(problem, group, c)
    end
  end
  table.sort(unknown, begins_earlier)
  return table.move(unknown, 1, #unknown, #listed + 1, listed)
end

-- Lets the open reads of the register's value take effect. Returns whether the operation that ends
-- has taken effect, and then removes it from the configuration.
local function pass(step, c)
  for i = 1, #step do
    local entry = step[i]
    if entry.set == "seen" and fits(entry, c.state) and not has(c.seen, entry.slot) then
      c.seen = with(c.seen, entry.slot, "1")
    end
  end
  local ending = step[1]
  if not has(c[ending.set], ending.slot) then
    return false
  end
  c[ending.set] = with(c[ending.set], ending.slot, "0")
  return true
end

-- Pushes the configuration in which an operation has taken effect after `c`.
function Search:push(c, entry)
  local after = { k = c.k, state = entry.to, done = c.done, seen = c.seen, used = c.used,
    setter = entry.to == c.state and c.setter or entry.op }
  after[entry.set] = with(c[entry.set], entry.slot, "1")
  self.stack[#self.stack + 1] = after
end

-- Pushes the configurations that may follow `c`, the most promising last. Changes that explain the
-- read that ends are more promising than all others, and otherwise the earlier option is.
function Search:push_successors(c)
  local listed, ending = options(self.problem, c), self.problem.steps[c.k][1]
  local ends_read = ending.set == "seen"
  for i = #listed, 1, -1 do
    if not (ends_read and fits(ending, listed[i].to)) then
      self:push(c, listed[i])
    end
  end
  for i = #listed, 1, -1 do
    if ends_read and fits(ending, listed[i].to) then
      self:push(c, listed[i])
    end
  end
end

-- Passes all steps that need no choice, and pushes the configurations that may follow. Returns true
-- if it passed the last step.
function Search:visit(c)
  while c.k <= self.last and pass(self.problem.steps[c.k], c) do
    c.k = c.k + 1
  end
  if c.k > self.last then
    return true
  elseif self:is_new(c) then
    self.configurations = self.configurations + 1
    if c.k > self.furthest then
      self.furthest, self.reached = c.k, {}
    end
    if c.k == self.furthest then -- one for each value that the register can have there
      self.reached[c.state] = self.reached[c.state] or c
    end
    self:push_successors(c)
  end
end

-- How much it has done, in configurations.
function Search:work()
  return math.max(self.configurations, self.comparisons // COMPARISONS)
end

-- Searches until its work has reached `limit`. Returns whether an order exists, or nil if
-- that is still open.
function Search:run(limit)
  while self.stack[1] do
    patience.check()
    if self:work() >= limit then
      return nil
    elseif self:visit(table.remove(self.stack)) then
      return true
    end
  end
  return false
end

-- A search that begins at step k with every configuration that is possible there, and with some
-- that are not. Returns nil if these are too many, or if one of them leads beyond the step `last`.
-- It assumes that all open reads have taken effect, and no operation with an unknown outcome, since
-- every other case allows less.
local function search_from_anything(problem, k, last)
  local search, choices, seen = new_search(problem, last), { problem.none }, problem.none
  for _, entry in ipairs(problem.steps[k]) do
    if entry.set == "seen" then
      seen = with(seen, entry.slot, "1")
    elseif #choices == CHOICES then
      return nil
    else
      for i = 1, #choices do
        choices[#choices + 1] = with(choices[i], entry.slot, "1")
      end
    end
  end
  for _, state in ipairs(problem.values) do
    patience.check()
    for _, done in ipairs(choices) do
      local c = { k = k, state = state, done = done, seen = seen, used = problem.unused }
      if search:visit(c) then
        return nil
      end
    end
  end
  return search
end

-- The values that the search has reached at its furthest step, and those that it did not need.
local function with_unexpected(search)
  local reached = {}
  for state, c in pairs(search.reached) do
    reached[state] = c
  end
  for _, entry in ipairs(search.problem.unknown) do
    if entry.is_unexpected and entry.since <= search.furthest
      and (not entry.from or reached[entry.from]) then
      reached[entry.to] = reached[entry.to] or { setter = entry.op }
    end
  end
  return reached
end

-- Describes the operation at which a search failed; see register_search.run.
local function describe_obstacle(search)
  local step, states, open = search.problem.steps[search.furthest], {}, {}
  local reached = with_unexpected(search)
  for i, state in ipairs(sorted.keys(reached)) do
    states[i] = { text = state, op = reached[state].setter }
  end
  for i = 2, #step do
    open[#open + 1] = step[i].set == "done" and step[i].op or nil
  end
  for _, entry in ipairs(search.problem.unknown) do
    open[#open + 1] = entry.since <= search.furthest and entry.op or nil
  end
  table.sort(open, function(a, b) return a.invoke_index < b.invoke_index end)
  return { op = step[1].op, states = states, open = open }
end

--- Judges the operations on one register.
-- @tparam {operation,...} ops in the order of invocation: "read", whose result is a value; "write",
--   whose value is {value}; "cas", whose value is {from, to}. The register begins as null
-- @tparam integer budget the most configurations to visit
-- @tparam[opt] boolean is_sharp whether observations count
-- @treturn boolean|string whether an order explains them, or "unknown" if the budget is used up
-- @treturn integer the number of visited configurations
-- @treturn table if no order exists: `op`, the first operation to end that no order explains;
--   `states`, the values that the register can have had when it ended, as {text, op}, with the
--   operation that wrote each; `open`, other changes that were under way or had an unknown outcome
function register_search.run(ops, budget, is_sharp)
  local problem = new_problem(ops, is_sharp)
  local search = new_search(problem, #problem.steps)
  search.stack[1] = { k = 1, state = "null", done = problem.none, seen = problem.none,
    used = problem.unused }
  local limit, spent = #problem.steps + register_search.patience, 0
  while true do
    local verdict = search:run(math.min(limit, budget - spent))
    local total = search:work() + spent
    if verdict ~= nil then
      return verdict, total, verdict == false and describe_obstacle(search) or nil
    elseif total >= budget then
      return "unknown", total
    end
    for _, window in ipairs(register_search.windows) do
      local proof = window < search.furthest
        and search_from_anything(problem, search.furthest - window, search.furthest)
      verdict = not proof or proof:run(math.min(limit, budget - total))
      total = total + (proof and proof:work() or 0)
      if verdict == false then
        return false, total, describe_obstacle(proof)
      elseif verdict == nil then
        break
      end
    end
    limit, spent = limit * 2, total - search:work()
  end
end

return register_search
