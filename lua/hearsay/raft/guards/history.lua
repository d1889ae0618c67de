-- Records how far this server has applied its log, with which scripts, and which entries raised a
-- Lua error.
--
-- After a restart, the server applies the entries since its snapshot again. If the script was
-- changed or rolled back, an entry that succeeded before may raise an error this time, which would
-- silently undo an acknowledged change. The history lets the server detect this and refuse the
-- script.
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
---@field earlier table<string, integer> For the hash of each earlier script, the last index that
---  the script applied.
---@field shift integer The journal stores the index of the last applied entry, plus this number, as
---  a committed offset. A committed offset cannot decrease, so `rewind` lowers the applied index by
---  increasing this number instead.

---@class raft.History
---@field journal hearsay.log.log
---@field applied integer The last entry that the journal records as applied.
---@field errors table<integer, integer> By index, how many changes of the entry raised. Entries
---  without errors are left out.
---@field unsaved integer[] The indexes whose error counts are not in the journal yet.
---@field inherited integer The last index of the log at startup. An earlier incarnation may have
---  applied the entries up to this index.
---@field script string The hash of the running script.
---@field scripts raft.Scripts
---@field has_fixed? boolean The running script has replayed an entry with fewer errors than an
---  earlier script raised for that entry.
---@field refusal? string The reason why the server must not continue with this script.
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
  local scripts = offset and journal:entries(SCRIPTS, offset, 1)[1][2]
    or { earlier = {}, shift = 0 }
  return setmetatable({ journal = journal, errors = errors, unsaved = {}, inherited = last,
    applied = math.min((journal:committed(KEY) or 0) - scripts.shift, last),
    script = script_hash.running(), scripts = scripts }, History)
end

---@param self raft.History
---@param scripts raft.Scripts
local function store(self, scripts)
  local offset = assert(self.journal:append(SCRIPTS, scripts))
  self.scripts = scripts
  self.journal:retain(SCRIPTS, offset)
end

--- Whether, according to the journal, another script has applied this entry, and the running script
--- has not.
---@param index integer
---@return boolean
function History:is_new_to_script(index)
  local scripts = self.scripts
  return (scripts.current or self.script) ~= self.script and index <= self.applied
    and index > (scripts.earlier[self.script] or 0)
end

--- Records how many of an entry's changes raised a Lua error. The state machine calls this for an
--- entry that raises now, or that raised when it was applied before. More errors than before mean
--- that an acknowledged change may be lost. Depending on the likely cause, this then refuses the
--- script (`refusal`), marks the node as unhealthy (`doubt`), or only logs a warning.
---@param index integer
---@param count integer? how many of the entry's changes raised; nil if none did
---@param why string? the message of the last error
---@param has_waited? boolean whether the machine has stopped before to wait for the script's setup
function History:note(index, count, why, has_waited)
  if count == self.errors[index] then
    return
  end
  local is_worse = (count or 0) > (self.errors[index] or 0)
  if is_worse and index <= self.applied then
    local text = ("entry %d was applied without an error before, and now raises one: %s")
      :format(index, why)
    if self:is_new_to_script(index) then
      self.refusal = ("it would lose a change: %s. Run the script that wrote it"):format(text)
      return
    elseif has_waited then
      self.doubt = text .. ". This node may lack changes. "
        .. "Set up what `apply` needs in a function of on_init, and restart the node"
      return
    elseif not self.scripts.current then
      self.doubt = self.doubt or text .. ". If you have changed the script, run the one that wrote "
        .. "it. Otherwise restart the node"
    end
    node.log("hearsay: warning raft: %s", text)
  elseif self:is_new_to_script(index) then
    self.scripts.earlier, self.has_fixed = {}, true
  elseif is_worse and index <= self.inherited then
    node.log("raft: entry %d raises an error, and this node has no record of whether it did "
      .. "before. If you have changed the script, run the one that wrote it", index)
  end
  table.insert(self.unsaved, index)
  self.errors[index] = count
end

--- Whether `save` has anything to write.
---@param applied integer
---@return boolean
function History:lacks(applied)
  return not self.refusal
    and (applied > self.applied or self.unsaved[1] ~= nil or self.scripts.current ~= self.script)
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
    if scripts.current and not self.has_fixed then
      scripts.earlier[scripts.current] = self.applied
    end
    store(self, { current = self.script, earlier = scripts.earlier, shift = scripts.shift })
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
    store(self, { current = self.scripts.current, earlier = {},
      shift = self.journal:committed(KEY) - index })
    self.applied = index
  end
end

--- Drops the records of the entries up to an index, once a snapshot covers them.
---@param index integer
function History:drop_to(index)
  for script, applied in pairs(self.scripts.earlier) do
    if applied <= index then
      self.scripts.earlier[script] = nil
    end
  end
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
