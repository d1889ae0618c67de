-- Keeps a server from skipping an entry that raises only because the script is not set up yet.
--
-- The machine cannot simply wait for the functions of on_init: one may loop forever, or wait for
-- the group. So it applies entries at once. If one raises a new error that the setup may explain,
-- the machine stops, and later begins again from its snapshot.
--
-- - For an entry that it has applied before, it tries until every function of on_init has ended.
--   While the script has another task or a timer, it tries for PATIENCE.
-- - For a new entry it waits only for on_init, and only for PATIENCE; and not at all if the group
--   is new, or if that function has called the group.
-- - An upgrade waits PATIENCE for a follower's on_init, unless it is already in the log.
-- - Nothing notices an early `apply` that gives another result without an error.
-- - An `apply` that reads a variable of an earlier run may raise in every replay. A changed script
--   is then refused until that error is fixed.

local background = require "hearsay.raft.background"
local dispatch = require "hearsay.dispatch"
local node = require "hearsay"

local PATIENCE = 10 -- seconds from the start, for work that may never end

---@class raft.Setup
---@field server raft.Server
---@field deadline number The patience ends at this time.
---@field began_empty boolean
---@field askers table<thread, boolean> These functions of on_init have called the group.
---@field index integer The machine has last stopped for the setup at this entry; or 0.
local Setup = {}
Setup.__index = Setup

local setup = {}

---@param server raft.Server
---@return raft.Setup
function setup.new(server)
  return setmetatable({ server = server, deadline = node.now() + PATIENCE,
    began_empty = server.term == 0, askers = {}, index = 0 }, Setup)
end

-- Whether this server has run since its group's first entry. Then no other is ahead in its setup.
---@param self raft.Setup
---@return boolean
local function is_founder(self)
  local server = self.server
  return self.began_empty and (server.status.progress.target or server.follower.leader_commit) <= 1
end

--- Whether an entry that raises should be tried again later.
---@param index integer
---@return boolean
function Setup:may_explain(index)
  local history, is_early = self.server.log.history, node.now() < self.deadline
  if history and index <= history.applied then -- the disk proves that it can be applied
    return next(dispatch.unfinished_inits) ~= nil or is_early and not background.is_idle()
  elseif is_early and not is_founder(self) and self.server.machine:can_retry() then
    for task in pairs(dispatch.unfinished_inits) do
      if not self.askers[task] then
        return true
      end
    end
  end
  return false
end

--- Stops the machine, if the setup may explain the errors of an entry.
---@param index integer
---@param count integer of its changes that have raised
---@param why string the last of these errors
---@return boolean has_stopped
function Setup:hold(index, count, why)
  local server, history = self.server, self.server.log.history
  local is_new = count > (history and history.errors[index] or 0)
  -- A replay at init comes after the setup, and before there is a follower.
  if not (is_new and server.follower and self:may_explain(index)) then
    return false
  end
  self.index = index
  server.machine:stop(why .. "; the script's setup may not have ended", index)
  server.status:check_service()
  return true
end

---@param self raft.Setup
---@return boolean
local function is_holding(self)
  local machine = self.server.machine
  return machine.failure and self.index > 0 and machine.failed_at == self.index
end

--- Whether the machine has yet to get past a held entry that only other scripts have applied. The
--- server may have to refuse this script, so no snapshot must replace that entry.
---@return boolean?
function Setup:delays_replay()
  local machine, history = self.server.machine, self.server.log.history
  return history and self.index > machine.applied and machine:has_replay()
    and history:is_new_to_script(self.index)
end

-- Has the machine begin again, without waiting for its next retry.
---@param self raft.Setup
local function retry(self)
  local machine = self.server.machine
  if machine.phase == "stopped" and machine:can_retry() then
    machine:begin_load()
  end
end

--- Notes that the running task calls the group.
---@return boolean may_wait whether its request may wait for a machine that has stopped
function Setup:note_request()
  local matters = next(dispatch.unfinished_inits)
    and (node.now() < self.deadline or is_holding(self))
  if not (matters and dispatch.unfinished_inits[coroutine.running()]) then
    return false
  end
  self.askers[coroutine.running()] = true
  if not is_holding(self) then
    return false
  end
  retry(self)
  return true
end

--- The version to tell the leader. It is none while a function of on_init may still set up what
--- `upgrade` needs, since the last server to name its version is upgraded at once.
---@return integer?
function Setup:ready_version()
  if next(dispatch.unfinished_inits) and node.now() < self.deadline then
    return nil
  end
  return self.server.options.version
end

--- Call this periodically.
function Setup:poll()
  if is_holding(self) and not self:may_explain(self.index) then
    retry(self)
  end
end

return setup
