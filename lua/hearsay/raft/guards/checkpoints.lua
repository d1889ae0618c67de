-- Decides when a durable server takes a snapshot although its log is still short. Such a snapshot
-- is called a checkpoint.
--
-- After a restart, the script applies the entries since the last snapshot again. A script with
-- another `apply` must not do that, and so would lack the state. So a server takes a checkpoint
-- when the changes pause, and when it stops (hearsay.raft.protocol.handover). Under a steady load
-- it takes none, since a crash would find newer entries anyway.
--
-- A snapshot costs as much as the state is large, so checkpoints have a budget of bytes.

local host = require "hearsay.host"
local node = require "hearsay"
local startup = require "hearsay.internal.startup"

local BYTES_A_SECOND = 20000 -- the average rate at which checkpoints may write
local CREDIT = 60 -- checkpoints may use the budget of this many seconds in advance

---@class raft.Checkpoints
---@field server raft.Server
---@field guards raft.Guards
---@field changed integer The state has not changed since the entry at this index.
---@field polled integer The value of `changed` at the last poll.
---@field paid_at number The time until which earlier checkpoints have used the budget.
local Checkpoints = {}
Checkpoints.__index = Checkpoints

local checkpoints = {}

---@param server raft.Server
---@param guards raft.Guards
---@return raft.Checkpoints
function checkpoints.new(server, guards)
  return setmetatable({ server = server, guards = guards, changed = 0, polled = 0,
    paid_at = node.now() }, Checkpoints)
end

-- Whether the last snapshot and the log may hold data that the state has lost. A checkpoint would
-- then make the loss permanent. What a `load` has lost has a backup. So that does not count for a
-- server that stops, whose next script needs the state, if only to correct `load`.
---@param guards raft.Guards
---@param snapshot raft.Snapshot
---@return boolean
local function is_in_doubt(guards, snapshot)
  return guards.history.doubt ~= nil or guards.verdict.is_outvoted
    or next(startup.unfinished_inits) ~= nil
    or guards.rescue:has_altered(snapshot.index) and not guards:is_stopping()
end

--- Whether the state has changes that the snapshot lacks, and is fit to be saved.
---@return boolean
function Checkpoints:is_needed()
  local log, machine = self.server.log, self.server.machine
  local changed = math.min(self.changed, machine.applied) -- a leader's snapshot may be older
  return self.guards.history and changed > log.snapshot.index
    and machine:is_usable() and machine.failed_saves == 0 and not log.failure and log:is_final()
    and not is_in_doubt(self.guards, log.snapshot)
end

--- Whether the budget allows a checkpoint now.
---@return boolean
function Checkpoints:is_affordable()
  return self.paid_at + self.server.log.snapshot.size / BYTES_A_SECOND <= node.now() + CREDIT
end

--- Takes a checkpoint, unless none is needed or another task reads the state. Waits for the disk.
function Checkpoints:take()
  host.will_retry()
  local server = self.server
  if self:is_needed() and server.machine:can_read_state() then
    server.machine:write_snapshot(true)
    self.paid_at = math.max(self.paid_at + server.log.snapshot.size / BYTES_A_SECOND, node.now())
    server.status:try_sync()
  end
end

--- Begins a checkpoint if the state has not changed since the last call. Call it periodically.
function Checkpoints:poll()
  local is_quiet = self.changed == self.polled
  self.polled = self.changed
  if is_quiet and self:is_needed() and self:is_affordable() then
    node.spawn(self.take, self)
  end
end

return checkpoints
