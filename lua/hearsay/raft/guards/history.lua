-- Records how far this server has applied its log, with which script, and which entries raised a
-- Lua error.
--
-- After a restart, the server applies the entries since its snapshot again. An entry that succeeded
-- before may raise an error this time, for example because the script has yet to set itself up.
-- That would silently undo an acknowledged change. The history lets the server detect this.
--
-- The history is stored in the server's journal, under keys of its own:
--
--     key       item                   meaning
--     applied   the committed offset   the index of the last applied entry, plus `shift`
--     applied   [index, count]         how many changes of that entry raised; the last record wins
--     scripts   a raft.Scripts         the last record wins; without one, the script is unknown
--
-- These items are written right after entries are applied, but are synced only with the next
-- entries. The offset is written last. So if a crash loses the end of the file, an entry that
-- raised can never appear to have been applied without an error.

local host = require "hearsay.host"
local json = require "hearsay.json"
local node = require "hearsay"
local script_hash = require "hearsay.internal.script_hash"

local KEY, SCRIPTS = "applied", "scripts"

---@class raft.Scripts
---@field current? string The hash of the most recent script that has applied (or replayed) every
---  entry that the journal records as applied.
---@field earlier {} It is empty. Release 0.19.0 cannot read the record without it.
---@field shift integer The journal stores the index of the last applied entry, plus this number, as
---  a committed offset. A committed offset cannot decrease, so `rewind` lowers the applied index by
---  increasing this number instead.

---@class raft.History
---@field journal hearsay.log.log
---@field applied integer The last entry that the journal records as applied.
---@field errors table<integer, integer> By index, how many changes of the entry raised. Entries
---  without errors are left out.
---@field unsaved integer[] The indexes whose error counts are not in the journal yet.
---@field script string The hash of the running script.
---@field scripts raft.Scripts
---@field doubt? string A warning about a new error that may have lost a change.
local History = {}
History.__index = History

local history = {}

-- Returns an iterator over the journal's [index, count] records. It yields each offset and record.
---@param journal hearsay.log.log
---@return fun(): integer?, integer[]
local function records(journal)
  local from = 0
  return function()
    host.next_slice()
    local offset, record = table.unpack(journal:entries(KEY, from, 1)[1] or {})
    from = (offset or 0) + 1
    return offset, record
  end
end

---@param journal hearsay.log.log
---@param last integer the index of the log's last entry
---@return raft.History
function history.read(journal, last)
  local errors = {}
  for _, record in records(journal) do
    errors[record[1]] = record[2] > 0 and record[2] or nil
  end
  local offset = journal:last(SCRIPTS)
  local scripts = offset and journal:entries(SCRIPTS, offset, 1)[1][2] or { shift = 0 }
  return setmetatable({ journal = journal, errors = errors, unsaved = {},
    applied = math.min((journal:committed(KEY) or 0) - scripts.shift, last),
    script = script_hash.running(), scripts = scripts }, History)
end

---@param self raft.History
---@param current? string
---@param shift integer
local function store(self, current, shift)
  local scripts = { current = current, earlier = {}, shift = shift }
  local offset = assert(self.journal:append(SCRIPTS, scripts))
  self.scripts = scripts
  self.journal:retain(SCRIPTS, offset)
end

--- Records how many of an entry's changes raised a Lua error. The state machine calls this for an
--- entry that raises now, or that raised when it was applied before. More errors than before mean
--- that an acknowledged change may be lost. Depending on the likely cause, this then marks the
--- node as unhealthy (`doubt`), or only logs a warning.
---@param index integer
---@param count integer? how many of the entry's changes raised; nil if none did
---@param why string? the message of the last error
---@param has_waited? boolean whether the machine has stopped before to wait for the script's setup
function History:note(index, count, why, has_waited)
  if count == self.errors[index] then
    return
  end
  if (count or 0) > (self.errors[index] or 0) and index <= self.applied then
    local text = ("entry %d was applied without an error before, and now raises one: %s")
      :format(index, why)
    if has_waited then
      self.doubt = text .. ". This node may lack changes. "
        .. "Set up what `apply` needs in a function of on_init, and restart the node"
      return
    elseif self.scripts.current ~= self.script then
      self.doubt = self.doubt or text .. ". If you have changed the script, run the one that wrote "
        .. "it. Otherwise restart the node"
    end
    node.log("hearsay: warning raft: %s", text)
  end
  table.insert(self.unsaved, index)
  self.errors[index] = count
end

--- Whether `save` has anything to write.
---@param applied integer
---@return boolean
function History:lacks(applied)
  return applied > self.applied or self.unsaved[1] ~= nil or self.scripts.current ~= self.script
end

--- Writes the error counts to the journal, and records the entries up to `applied` as applied. If
--- it raises, the next call writes whatever is missing.
---@param applied integer
function History:save(applied)
  if self.unsaved[1] then
    for _, index in ipairs(self.unsaved) do
      host.next_slice()
      assert(self.journal:append(KEY, json.array({ index, self.errors[index] or 0 })))
    end
    self.unsaved = {}
  end
  local scripts = self.scripts
  if applied >= self.applied and scripts.current ~= self.script then
    store(self, self.script, scripts.shift)
  end
  self.applied = self.journal:commit(KEY, applied + scripts.shift) - scripts.shift
end

--- Forgets that the entries after an index were applied. Call it before those entries are
--- overwritten by the leader's entries or snapshot.
---@param index integer
function History:rewind(index)
  if index < self.applied then
    node.log("hearsay: warning raft: the leader's log replaces entries %d to %d, which this node "
      .. "had applied, as after a restore from different copies", index + 1, self.applied)
    store(self, self.scripts.current, self.journal:committed(KEY) - index)
    self.applied = index
  end
end

--- Drops the records of the entries up to an index, once a snapshot covers them.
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
