-- Keeps a copy of a snapshot whose data the script drops, and reports that until an operator acts.
--
-- A script that was rolled back may not know all fields of its snapshot, so its next snapshot would
-- destroy them. But a newer script may retire a field on purpose, and the disk cannot tell the two
-- apart. So the server starts in both cases. The report ends when a script loads all of that same
-- snapshot, or when a start finds that the operator has deleted the copy.
--
-- The copies are in a hearsay.log of their own. A key is a snapshot's index, and its entries are
-- the pieces of the text (hearsay.raft.snapshot_text). In the server's journal, the last record
-- under the key "dropped" lists the losses. Earlier releases ignore it.
--
-- A script that puts new data in place of the old has most likely migrated it. That needs no
-- operator, so it only gets a warning in the log, and a copy under the key "migrated".

local dispatch = require "hearsay.dispatch"
local journals = require "hearsay.log"
local json = require "hearsay.json"
local node = require "hearsay"

local FILE, KEY = "raft.rescue", "dropped"
local FEWER_BYTES = "it saves fewer bytes"
local MAX_COPIES = 4
local MAX_SEARCH = 1 << 20 -- bytes of a snapshot; a search of that many takes about a second
local STEP_BYTES = 512 << 10 -- as in a snapshot
local PAUSE = 0.001 -- seconds between two steps

---@class raft.Loss
---@field index integer The index of the snapshot.
---@field paths string Names the data that the script drops.
---@field has_copy? boolean The copy was synced.
---@field failure? string Why there is no copy.
---@field is_accepted? boolean The operator has deleted the copy.

---@class raft.Rescue
---@field log raft.Log
---@field losses raft.Loss[] The oldest comes first.
---@field stored string The journal's record of them, as JSON.
---@field migrated? string Names the data that the last load has replaced.
---@field checked? integer The index of the last snapshot that this run has checked.
---@field report? fun() Updates the node's status. Nothing is written until `start` sets it.
local Rescue = {}
Rescue.__index = Rescue

local rescue = {}

---@param log raft.Log of a durable server
---@return raft.Rescue
function rescue.read(log)
  local journal = assert(log.journal)
  local last = journal:last(KEY)
  local losses = last and journal:entries(KEY, last, 1)[1][2] or json.array()
  return setmetatable({ log = log, losses = losses, stored = json.encode(losses, true) }, Rescue)
end

---@param loss raft.Loss
---@return string
local function describe(loss)
  local remedy = loss.failure and "It has no copy: " .. loss.failure
    or ("%s has a copy. If you meant that, delete it and restart"):format(FILE)
  return ("a script dropped data of snapshot %d (%s). %s. See hearsay help operations")
    :format(loss.index, loss.paths, remedy)
end

--- Describes the oldest loss that the operator has not accepted.
---@return string?
function Rescue:warning()
  for _, loss in ipairs(self.losses) do
    if not loss.is_accepted then
      return describe(loss)
    end
  end
end

---@param self raft.Rescue
local function store(self)
  local journal, text = assert(self.log.journal), json.encode(self.losses, true)
  if text ~= self.stored then
    journal:retain(KEY, (assert(journal:append(KEY, self.losses))))
    self.stored = text
  end
end

-- Copies the log's snapshot. It waits only after it has read all of that.
---@param log raft.Log
---@param key string
local function copy(log, key)
  local file <close> = assert(journals.open(FILE))
  local position = 0
  file:retain(key, (file:last(key) or -1) + 1) -- a crash may have left a part
  while position < log.snapshot.size do
    dispatch.next_slice()
    local piece = log.snapshots:read(log.snapshot, position)
    assert(file:append(key, piece))
    position = position + #piece
  end
  assert(file:sync())
end

-- Copies the snapshot if that is due, and stores the losses.
---@param self raft.Rescue
local function save(self)
  self.report()
  if self.migrated then
    local paths = self.migrated
    local ok, why = pcall(copy, self.log, "migrated")
    node.log("hearsay: warning raft: `load` replaced data of the snapshot (%s), as a migration "
      .. "does. %s", paths, ok and FILE .. " has a copy" or "It has no copy: " .. tostring(why))
  end
  local loss = self.losses[#self.losses]
  if loss and loss.index == self.log.snapshot.index and not loss.has_copy then
    ---@type boolean, any
    local ok, why = false, ("%s has %d already"):format(FILE, MAX_COPIES)
    if #self.losses <= MAX_COPIES then
      ok, why = pcall(copy, self.log, tostring(loss.index))
    end
    loss.has_copy, loss.failure = ok, not ok and tostring(why) or nil
  end
  for _, each in ipairs(self.losses) do
    if not each.is_accepted then
      node.log("hearsay: warning raft: %s", describe(each))
    end
  end
  store(self)
end

--- Begins to write. Call it when the server is sure to start, before it can make a snapshot. It
--- waits if it makes a copy.
---@param report fun() is called when `warning` may have changed
function Rescue:start(report)
  self.report = report
  for _, loss in ipairs(self.losses) do
    if loss.has_copy and not loss.is_accepted then
      local file <close> = journals.open(FILE)
      loss.is_accepted = file and file:count(tostring(loss.index)) == 0
    elseif loss.failure then -- there is nothing to delete, so a restart accepts the loss
      loss.is_accepted = loss.index < self.log.snapshot.index
    end
  end
  if self.log.snapshot.index == self.checked then
    save(self)
  end
end

-- Makes an iterator wait between steps. It raises if the load has been abandoned.
---@param next_line fun(): string?
---@param goes_on? fun(): boolean
---@return fun(): string?
local function in_steps(next_line, goes_on)
  local bytes = 0
  return function()
    if goes_on and bytes >= STEP_BYTES then
      bytes = 0
      node.sleep(PAUSE)
      assert(goes_on(), "another load has begun")
    end
    dispatch.next_slice(true)
    local line = next_line()
    bytes = bytes + #(line or "")
    return line
  end
end

-- Returns as dropped.find. The usual case, in which nothing differs, needs only two hashes. If a
-- search would take too long or too much memory, the sizes decide.
---@param log raft.Log
---@param state raft.State
---@param goes_on? fun(): boolean
---@return string?
---@return boolean?
local function find_dropped(log, state, goes_on)
  local function snapshot()
    local next_line = log.snapshots:lines(log.snapshot)
    next_line() -- the head
    return in_steps(next_line, goes_on)
  end
  local function saved()
    return in_steps(state:lines(), goes_on)
  end
  local difference, lost_bytes = 0, log.snapshot.size - #log.snapshots:lines(log.snapshot)()
  if log.snapshot.size > MAX_SEARCH and state.has_one_part then -- so the size is exact
    collectgarbage() -- of the load, which is as large as that of `save`
    return #(saved()() or "") < lost_bytes and FEWER_BYTES or nil
  end
  for line in snapshot() do
    difference = difference + state:hash(line)
  end
  for line in saved() do
    difference, lost_bytes = difference - state:hash(line), lost_bytes - #line
  end
  -- The hash overlooks a field that has only empty tables. The size of parts depends on the split.
  if difference == 0 and (lost_bytes == 0 or not state.has_one_part) then
    return nil
  elseif log.snapshot.size <= MAX_SEARCH then
    local ok, paths, is_migration = pcall(require("hearsay.raft.dropped").find, snapshot, saved)
    if ok then
      return paths, is_migration
    end
  end
  return lost_bytes > 0 and FEWER_BYTES or nil
end

--- Compares the log's snapshot with the state that has just loaded it. It waits if it makes a copy.
---@param state raft.State
---@param goes_on? fun(): boolean as for snapshot_text.read
function Rescue:check(state, goes_on)
  local index, ok, paths, is_migration = self.log.snapshot.index, true, nil, nil
  if not state.is_map then -- a map keeps all that it loads
    ok, paths, is_migration = pcall(find_dropped, self.log, state, goes_on)
  end
  if goes_on and not goes_on() then
    return
  end
  self.migrated = nil
  if is_migration then
    self.migrated, paths = paths, nil
  end
  if ok then
    local losses, found = json.array(), paths and { index = index, paths = paths }
    for _, loss in ipairs(self.losses) do
      if loss.index == index and loss.paths == paths then
        found = loss
      elseif loss.index ~= index and not loss.is_accepted and #losses < MAX_COPIES then
        table.insert(losses, loss)
      end
    end
    losses[#losses + 1] = found
    self.losses = losses
  else
    node.log("raft: cannot check whether the script keeps all data of snapshot %d: %s", index,
      tostring(paths))
  end
  self.checked = index
  if self.report then
    save(self)
  end
end

return rescue
