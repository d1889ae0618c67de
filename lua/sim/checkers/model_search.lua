--- Looks for an order of some operations in which a sequential model accepts every outcome.
---
--- The order must respect real time. An operation with a known outcome takes effect once, between
--- its beginning and its end. One with an unknown outcome may take effect at any time after its
--- beginning, or never.
---
--- Like sim.checkers.register_search, this is Wing and Gong's search with Lowe's just-in-time
--- linearization: it goes through the ends of operations, and lets open operations take effect
--- until the one that ends has. It knows nothing about the model, so it has only these rules, which
--- lose no order:
---
---   - An open operation that fits a state without changing it needs no other place. It may still
---     take effect later, as a write of the present value may.
---   - Of operations that the model cannot tell apart, the one that ends first takes effect first.
---   - A configuration is skipped if a better one was visited: the same, but with more operations
---     placed and fewer of unknown outcome used.
---
--- Operations of unknown outcome can explain almost anything for a while. So before the search uses
--- one more of them, it goes back a few ends and tries other orders of the known ones.

local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

local byte, sub = string.byte, string.sub

--- An operation as the search sees it.
---@class sim.ModelEntry
---@field op sim.Operation
---@field kind table the same table for operations that the model cannot tell apart
---@field is_known boolean whether its outcome is known
---@field slot integer? its position in a configuration's sets, which no other open operation has
---@field since integer? the first end before which an operation of unknown outcome may take effect

--- A point of the search. Its sets are texts of 0 and 1, with a digit for each slot.
---@class sim.ModelConfiguration
---@field at integer the number of the next end
---@field state sim.ModelState
---@field placed string the open operations that have a place in the order
---@field applied string the open operations that have changed the state
---@field used string the operations of unknown outcome that have changed the state
---@field penalty integer by how many ends the search ranks it back, for the operations in `used`
---@field changes sim.ModelChange? the last change of the state
---@field is_visited boolean? set while only its operations of unknown outcome are left to try

---@alias sim.ModelChange {op: sim.Operation, before: sim.ModelChange?}

--- The first end that no order gets past.
---@class sim.ModelDeadEnd
---@field open sim.ModelEntry[] the operations that are open then; the first one ends
---@field states sim.ModelState[] some of the states that the model can have then
---@field changes sim.ModelChange? the changes that lead to the first of those states

---@class sim.ModelSearch
---@field machine sim.ModelMachine
---@field ends sim.ModelEntry[][] for each end, the open operations in the order of their ends
---@field groups sim.ModelEntry[][] the operations of unknown outcome, by kind
---@field queue table<integer, sim.ModelConfiguration[]> the configurations left to visit, by rank
---@field top integer no configuration in `queue` has a higher rank
---@field size integer the number of configurations in `queue`
---@field visited table<integer, table<string, string[]>>
---@field furthest integer the number of the last end that the search has reached
---@field dead_end sim.ModelDeadEnd?
local Search = {}
Search.__index = Search

local PENALTY = 4 -- how many ends the search goes back before it uses an unknown outcome
local SHOWN_STATES = 3
local VISIT = 12 -- the work of visiting a configuration, besides one for each operation in it
local ONE = byte("1")

---@param set string
---@param slot integer
---@param digit "0"|"1"
---@return string
local function with(set, slot, digit)
  return sub(set, 1, slot - 1) .. digit .. sub(set, slot + 1)
end

---@param a sim.ModelEntry
---@param b sim.ModelEntry
---@return boolean
local function ends_earlier(a, b)
  return a.op.complete_index < b.op.complete_index
end

-- Fills `ends` and `groups`, and gives each entry its slot. Returns how many slots the operations
-- with known and with unknown outcomes need.
---@param entries sim.ModelEntry[]
---@return integer known
---@return integer unknown
function Search:arrange(entries)
  local events = {}
  for _, entry in ipairs(entries) do
    events[entry.op.invoke_index] = entry
    if entry.is_known then
      events[entry.op.complete_index] = entry
    end
  end
  local open, free, by_kind, known, unknown = {}, {}, {}, 0, 0
  for _, index in ipairs(sorted.keys(events)) do
    local entry = events[index]
    if not entry.is_known then
      unknown = unknown + 1
      entry.slot, entry.since = unknown, #self.ends + 1
      lists.add(by_kind, entry.kind, entry)
      if #by_kind[entry.kind] == 1 then
        table.insert(self.groups, by_kind[entry.kind])
      end
    elseif index == entry.op.invoke_index then
      entry.slot = table.remove(free) or known + 1
      known = math.max(known, entry.slot)
      table.insert(open, entry)
      table.sort(open, ends_earlier)
    else
      table.insert(self.ends, lists.append({}, open))
      table.insert(free, table.remove(open, 1).slot)
    end
  end
  return known, unknown
end

-- Queues a configuration. Of those with the highest rank, the search takes the last one first.
---@param c sim.ModelConfiguration
---@param penalty integer
function Search:push(c, penalty)
  local rank = c.at - penalty
  lists.add(self.queue, rank, c)
  self.top, self.size = math.max(self.top, rank), self.size + 1
end

---@return sim.ModelConfiguration
function Search:pop()
  while not (self.queue[self.top] and self.queue[self.top][1]) do
    self.top = self.top - 1
  end
  self.size = self.size - 1
  return table.remove(self.queue[self.top])
end

-- Marks a configuration as visited. Returns false if an equal or better one was visited before.
---@param c sim.ModelConfiguration
---@return boolean
function Search:is_new(c)
  self.visited[c.at] = self.visited[c.at] or {}
  local visited, key = self.visited[c.at], c.applied .. c.state.number
  if visited[key] then
    local better = "^" .. c.placed:gsub("0", ".") .. c.used:gsub("1", ".")
    self.machine:spend(#visited[key] + #better // 4)
    for _, sets in ipairs(visited[key]) do
      if sets:find(better) then
        return false
      end
    end
  end
  lists.add(visited, key, c.placed .. c.used)
  return true
end

-- Queues the configuration in which an operation has changed the state of `c` to `state`.
---@param c sim.ModelConfiguration
---@param entry sim.ModelEntry
---@param state sim.ModelState
function Search:push_change(c, entry, state)
  local after = { at = c.at, state = state, placed = c.placed, applied = c.applied, used = c.used,
    penalty = c.penalty, changes = { op = entry.op, before = c.changes } }
  local slot = entry.slot --[[@as integer]]
  if entry.is_known then
    after.placed, after.applied = with(c.placed, slot, "1"), with(c.applied, slot, "1")
  else
    after.used, after.penalty = with(c.used, slot, "1"), c.penalty + PENALTY
  end
  self.machine:spend(VISIT)
  self:push(after, after.penalty)
end

-- Queues the changes that the open operations can make, so that the one that ends first comes
-- first.
---@param c sim.ModelConfiguration
function Search:try_known(c)
  local options, is_listed = {}, { [true] = {}, [false] = {} }
  for _, entry in ipairs(self.ends[c.at]) do
    local state = byte(c.applied, entry.slot) ~= ONE and self.machine:after(c.state, entry.kind)
    local alike = is_listed[byte(c.placed, entry.slot) == ONE]
    if state and state ~= c.state and not alike[entry.kind] then
      options[#options + 1], alike[entry.kind] = entry, true
    end
  end
  for i = #options, 1, -1 do
    local state = self.machine:after(c.state, options[i].kind) --[[@as sim.ModelState]]
    self:push_change(c, options[i], state)
  end
end

-- Queues the changes that operations of unknown outcome can make.
---@param c sim.ModelConfiguration
function Search:try_unknown(c)
  for _, group in ipairs(self.groups) do
    if group[1].since > c.at then -- the later groups begin later still
      break
    end
    local entry = lists.find(group, function(one) return byte(c.used, one.slot) ~= ONE end)
    local state = entry and entry.since <= c.at and self.machine:after(c.state, entry.kind)
    self.machine:spend(2)
    if entry and state and state ~= c.state then
      self:push_change(c, entry, state)
    end
  end
end

-- Records how far the search has come, for the explanation of a failure.
---@param c sim.ModelConfiguration
function Search:note_progress(c)
  if c.at > self.furthest then
    self.furthest = c.at
    self.dead_end = { open = self.ends[c.at], states = { c.state }, changes = c.changes }
    self.machine:reward(c.state)
  elseif c.at == self.furthest then
    local states = self.dead_end.states
    if #states <= SHOWN_STATES and not lists.contains(states, c.state) then
      table.insert(states, c.state)
    end
  end
end

---@param c sim.ModelConfiguration
function Search:visit(c)
  local open, machine = self.ends[c.at], self.machine
  machine:spend(VISIT + #open)
  for _, entry in ipairs(open) do
    if byte(c.placed, entry.slot) ~= ONE and machine:after(c.state, entry.kind) == c.state then
      c.placed = with(c.placed, entry.slot, "1")
    end
  end
  if not self:is_new(c) then
    return
  end
  self:note_progress(c)
  local slot = open[1].slot --[[@as integer]]
  if byte(c.applied, slot) ~= ONE then
    self:try_known(c)
    if self.groups[1] and self.groups[1][1].since <= c.at then
      c.is_visited = true
      self:push(c, c.penalty + PENALTY)
    end
  end
  if byte(c.placed, slot) == ONE then
    self:push({ at = c.at + 1, state = c.state, placed = with(c.placed, slot, "0"),
      applied = with(c.applied, slot, "0"), used = c.used, penalty = c.penalty,
      changes = c.changes }, c.penalty)
  end
end

--- Returns true if an order exists, false if none does, or "unknown" if the machine has stopped.
---@param machine sim.ModelMachine
---@param entries sim.ModelEntry[]
---@return boolean|"unknown"
---@return sim.ModelDeadEnd? # unless an order exists
return function(machine, entries)
  local self = setmetatable({ machine = machine, ends = {}, groups = {}, queue = {}, top = 0,
    size = 0, visited = {}, furthest = 0 }, Search)
  local known, unknown = self:arrange(entries)
  self:push({ at = 1, state = machine.first, placed = ("0"):rep(known), applied = ("0"):rep(known),
    used = ("0"):rep(unknown), penalty = 0 }, 0)
  while not machine:has_stopped() do
    if self.size == 0 then
      return false, self.dead_end
    end
    local c = self:pop()
    if not self.ends[c.at] then
      return true
    elseif c.is_visited then
      self:try_unknown(c)
    else
      self:visit(c)
    end
  end
  return "unknown", self.dead_end
end
