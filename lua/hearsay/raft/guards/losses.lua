-- Finds the data of a snapshot that the script's state has lost by loading it.
--
-- A correct script need not save exactly what it has loaded: `load` may give a missing field a
-- default, and `save` may add the time. So a difference is a loss only if a value of the snapshot
-- is gone, and `save` does not change that field by itself.
--
-- A value is identified by its path, which consists of the keys that lead to it. Positions in a
-- list are left out, since they may come from `pairs`. The length of a list counts as a value, so
-- that a `load` which duplicates items does not pass for one that adds a default.

local digest = require "hearsay.digest"
local host = require "hearsay.host"
local hashes = require "hearsay.raft.machine.hashes"
local json = require "hearsay.json"
local node = require "hearsay"
local snapshot_text = require "hearsay.raft.machine.snapshot_text"
local states = require "hearsay.raft.machine.state"

local TICK = 1.1 -- seconds; a clock that counts whole seconds has moved by then
local ITEMS, LENGTH = 1, 2 -- the steps of a path that are not keys
local MAX_ADDED = 1000 -- hashes of added values; they must fit into one record of the journal

--- Gets the hash of a path, the hash of that path with its value, and the path's first key.
---@alias raft.ValueVisitor fun(path: integer, value: integer, field?: string)

---@class raft.Losses
---@field has_lost boolean
---@field field? string The first key of a lost value's path.
---@field added? integer[] The hashes of the values that only the state has, unless there are none
---  or too many.

local losses = {}

-- Visits each value of a state.
---@param next_line fun(): string? returns the state's parts
---@param has_one_part boolean if false, lengths are left out, since a list may be split anywhere
---@param visit raft.ValueVisitor
local function each_value(next_line, has_one_part, visit)
  local function walk(value, path, field)
    if type(value) ~= "table" then
      visit(path, hashes.pair(path, states.tolerant_hash(json.encode(value))), field)
      return
    elseif has_one_part and #value > 0 then
      local length = hashes.pair(path, LENGTH)
      visit(length, hashes.pair(length, #value), field)
    end
    for key, item in pairs(value) do
      host.next_slice()
      local name = type(key) == "string" and key or nil
      walk(item, hashes.pair(path, name and digest.bytes(name) or ITEMS), field or name)
    end
  end
  for line in next_line do
    walk(json.decode(line), 0, nil)
  end
end

---@param counts table<integer, integer> how much more often the state has a value than the snapshot
---@return integer[]?
local function list_added(counts)
  local added = {}
  for value, count in pairs(counts) do
    host.next_slice()
    if count > 0 then
      table.insert(added, value)
      if #added > MAX_ADDED then
        return nil
      end
    end
  end
  table.sort(added)
  return added[1] and added or nil
end

--- Compares the log's snapshot with the state that has just loaded it. If values are gone, this
--- waits for a second, to see whether `save` reads a clock.
---@param log raft.Log
---@param state raft.State
---@param droppable? integer[] the hashes of values that may be gone: `added` of an earlier result
---@param goes_on fun(): boolean see snapshot_text.in_steps
---@return raft.Losses
function losses.find(log, state, droppable, goes_on)
  local function each(next_line, visit)
    each_value(snapshot_text.in_steps(next_line, goes_on), state.has_one_part, visit)
  end
  local counts, lost, may_drop = {}, {}, {}
  for _, value in ipairs(droppable or {}) do
    may_drop[value] = true
  end
  each(state:lines(), function(_, value) counts[value] = (counts[value] or 0) + 1 end)
  local stored = log.snapshots:lines(log.snapshot)
  stored() -- skip the snapshot's header
  each(stored, function(path, value, field)
    counts[value] = (counts[value] or 0) - 1
    if counts[value] < 0 and not may_drop[value] then
      lost[path] = { field = field, drift = 0 }
    end
  end)
  local added = list_added(counts)
  if not next(lost) then
    return { has_lost = false, added = added }
  end

  local function add_saved(sign)
    each(state:lines(), function(path, value)
      if lost[path] then
        lost[path].drift = lost[path].drift + sign * value
      end
    end)
  end
  add_saved(1)
  node.sleep(TICK)
  assert(goes_on(), "a snapshot has replaced the state")
  add_saved(-1)
  local has_lost, first = false, nil
  for _, loss in pairs(lost) do
    if loss.drift == 0 then
      has_lost = true
      if loss.field and (not first or loss.field < first) then
        first = loss.field
      end
    end
  end
  return { has_lost = has_lost, field = first, added = added }
end

return losses
