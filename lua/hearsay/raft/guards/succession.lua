-- Keeps a changed script from giving new results to the changes that a crash has left in the log.
--
-- A server that stops takes a checkpoint, so the next script gets the state and not the entries.
-- After a crash, the changes since the last snapshot exist only as entries. Any of them may have
-- been acknowledged, even if this server has no record of applying it. A script with another
-- `apply` would compute another state from them, and nothing on the disk could show that.
--
-- So a server uses the state that it computes from those entries only in these cases:
--
-- - The script is the one that crashed, apart from comments and white space.
-- - One of the two scripts has a higher `version` than the data. That script has promised to keep
--   the earlier behaviour until the upgrade.
-- - The journal does not say how the last run ended, as in the logs of release 0.18.0 and earlier.
--
-- Otherwise the server "waits". It stores entries and votes, but it does not serve, lead or save
-- its state. Once those entries are committed, it asks the leader for a snapshot. If all servers
-- wait, there is no leader, and the operator must choose one of the cases above. A server without
-- peers refuses to start.
--
-- The journal has a raft.LastRun in its last record under the key "run". A server that waits leaves
-- that record alone, so the script that crashed can always return.

local cluster = require "hearsay.internal.cluster"
local codec = require "hearsay.raft.protocol.codec"
local host = require "hearsay.host"
local json = require "hearsay.json"
local node = require "hearsay"
local script_hash = require "hearsay.internal.script_hash"
local snapshot_text = require "hearsay.raft.machine.snapshot_text"

local KEY = "run"
local POLL = 0.005 -- seconds between two checks while a request waits for the leader's state

---@class raft.LastRun
---@field code string The hash of the script without its comments.
---@field version integer The script's version.
---@field stopped_at? integer The server was told to stop, and has tried to take a checkpoint after
---  this entry. It may have taken later entries, for example from a leader that then crashed.

---@class raft.Succession
---@field server raft.Server
---@field own raft.LastRun The record of this run.
---@field is_stored boolean The journal had that same record at the start.
---@field data_version integer The version of the data on disk at the start.
---@field is_same_code boolean The last run is known to have had this script, apart from comments.
---@field unsaved_to integer The last of the entries that a crash has left outside the snapshot.
---  It is 0 if none of them is a change, or if a version protects them.
---@field is_waiting boolean The server needs a peer's state.
local Succession = {}
Succession.__index = Succession

local succession = {}

-- Whether an entry after the snapshot and after `from` changes the state. An entry without a
-- command does so if a scheduled operation is due at its time.
---@param log raft.Log
---@param from integer
---@return boolean
local function has_changes(log, from)
  local due_us = snapshot_text.first_due_us(log) or math.huge
  for index = math.max(log.snapshot.index, from) + 1, log:last() do
    host.next_slice()
    if codec.origin(log:entry_at(index)) or log:time_at(index) >= due_us then
      return true
    end
  end
  return false
end

---@param self raft.Succession
---@return string
local function describe(self)
  return ("it crashed with changes that no snapshot has, and its script or parameters have changed "
    .. "since. Run the earlier script until the cluster is healthy, and then deploy. Or raise "
    .. "`version` above %d, and keep the old behaviour of `apply` while raft.version() is lower")
    :format(self.data_version)
end

--- Finds out how the last run ended, without writing anything.
---@param server raft.Server a durable server
---@param data_version integer
---@return raft.Succession
function succession.read(server, data_version)
  local log = server.log
  local journal = assert(log.journal)
  local offset = journal:last(KEY)
  local last = offset and journal:entries(KEY, offset, 1)[1][2] --[[@as raft.LastRun?]]
  local own = { code = script_hash.running_code(), version = server.options.version or 0 }
  local is_same_code = last ~= nil and last.code == own.code
  local needs_same_code = last and math.max(last.version, own.version) <= data_version
  local unsaved_to = needs_same_code and has_changes(log, assert(last).stopped_at or 0)
    and log:last() or 0
  return setmetatable({ server = server, own = own, data_version = data_version,
    is_stored = is_same_code and json.encode(last, true) == json.encode(own, true),
    is_same_code = is_same_code, unsaved_to = unsaved_to,
    is_waiting = unsaved_to > 0 and not is_same_code }, Succession)
end

--- Records this run, unless the server waits. Raises if it would wait, and has no peers. Call it
--- before the server accepts entries.
function Succession:begin()
  if self.is_waiting and not cluster.peers[1] then
    error("raft: this node does not start, since " .. describe(self), 0)
  elseif self.is_waiting then
    node.log("raft: this node %s", self:why_unavailable())
  elseif not self.is_stored then
    self.server.log:replace(KEY, self.own)
  end
end

--- Why this server does not serve, if it waits. The text continues "this node".
---@return string?
function Succession:why_unavailable()
  if self.is_waiting then
    return "does not serve until a peer sends it the state, since " .. describe(self)
  end
end

--- Whether a server that waits should ask the leader for a snapshot now. The snapshot covers the
--- commit index, so it then replaces all the entries in question. A server that asks confirms no
--- entries, so it must not ask a new leader that still needs its ack to commit that far.
---@param leader_commit integer the highest commit index that this leader has sent
---@return boolean
function Succession:wants_state(leader_commit)
  return self.server.commit >= self.unsaved_to and leader_commit >= self.server.commit
end

--- Call this before the leader's entries or snapshot replace the entries after an index.
---@param index integer
function Succession:before_overwrite(index)
  self.unsaved_to = math.min(self.unsaved_to, index)
end

--- Call this once the log has a leader's snapshot, and the machine has begun to load it.
function Succession:after_install()
  if self.is_waiting then
    self.is_waiting = false
    self:begin()
    self.server.status:check_service()
  end
end

--- Waits while a leader's state may be on its way, so that a short transfer fails no request.
---@param deadline number the latest time to return
function Succession:await_state(deadline)
  while self.is_waiting and node.now() < deadline do
    node.sleep(POLL)
  end
end

--- Records a clean stop. Call it after the checkpoint. A stop does not count if the server has yet
--- to apply the changes from before a crash, since its checkpoint then lacks them.
function Succession:note_stop()
  local server, own = self.server, self.own
  if not self.is_waiting and server.machine.applied >= self.unsaved_to then
    server.log:replace(KEY, { code = own.code, version = own.version,
      stopped_at = server.machine.applied })
    server.status:try_sync()
  end
end

return succession
