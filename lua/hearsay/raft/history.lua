-- Remembers how far this server has applied its log, and which entries raised a Lua error. An error
-- that is new in a replay would undo a change, as after a rollback of the script.
--
-- Both are under one key of the server's journal, which earlier releases ignore:
--
--     the committed offset   the last entry that was applied
--     [index, count]         so many changes of that entry have raised. The latest record counts
--
-- They are written at once, and synced with the next entries. The counts come before the offset,
-- so no prefix that a crash leaves makes an old error look new.

local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local node = require "hearsay"

local KEY = "applied"

---@class raft.History
---@field journal hearsay.log.log
---@field applied integer The journal has the outcomes up to this entry.
---@field errors table<integer, integer> The counts by index, unless they are 0.
---@field unsaved integer[] The journal lacks the counts of these entries.
---@field inherited integer An earlier run may have applied the entries up to here.
---@field regression? string Describes the first entry with a new error.
local History = {}
History.__index = History

local history = {}

-- Returns an iterator over the offsets and the records.
---@param journal hearsay.log.log
---@return fun(): integer?, integer[]
local function records(journal)
  local from = 0
  return function()
    dispatch.next_slice()
    local offset, record = table.unpack(journal:entries(KEY, from, 1)[1] or {})
    from = (offset or 0) + 1
    return offset, record
  end
end

---@param journal hearsay.log.log
---@param last integer the last entry of the log
---@return raft.History
function history.read(journal, last)
  local errors = {}
  for _, record in records(journal) do
    errors[record[1]] = record[2] > 0 and record[2] or nil
  end
  return setmetatable({ journal = journal, applied = math.min(journal:committed(KEY) or 0, last),
    errors = errors, unsaved = {}, inherited = last }, History)
end

--- Notes the outcome of an entry that raises, or has raised before.
---@param index integer
---@param count integer? of its changes that have raised; nil if none has
---@param why string? the last of these errors
function History:note(index, count, why)
  if count == self.errors[index] then
    return
  end
  local is_worse = (count or 0) > (self.errors[index] or 0)
  if is_worse and index <= self.applied then
    self.regression = self.regression or ("entry %d was applied without an error before, and now "
      .. "raises one: %s. Run the script that wrote it"):format(index, why)
    return
  elseif is_worse and index <= self.inherited then
    node.log("raft: entry %d raises an error, and this node has no record of whether it did "
      .. "before. If you have changed the script, run the one that wrote it", index)
  end
  table.insert(self.unsaved, index)
  self.errors[index] = count
end

--- Writes the outcomes up to an entry. If this raises, the next call makes up for it.
---@param applied integer
function History:save(applied)
  if self.unsaved[1] then
    for _, index in ipairs(self.unsaved) do
      dispatch.next_slice()
      assert(self.journal:append(KEY, json.array({ index, self.errors[index] or 0 })))
    end
    self.unsaved = {}
  end
  self.applied = self.journal:commit(KEY, applied)
end

--- Forgets the entries that a snapshot has replaced.
---@param index integer
function History:drop_to(index)
  local last
  for offset, record in records(self.journal) do
    if record[1] > index then
      break
    end
    last, self.errors[record[1]] = offset, nil
  end
  if last then
    self.journal:retain(KEY, last + 1)
  end
end

return history
