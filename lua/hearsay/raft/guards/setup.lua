-- Keeps a server from skipping an entry that raises only because the script has not finished its
-- setup, for example because an on_init function has not yet loaded a table that `apply` uses.
--
-- The machine cannot simply wait for the on_init functions, because one of them may loop forever or
-- wait for the group. So it applies entries at once. If an entry raises a new error that the
-- unfinished setup could explain, the machine stops, and later starts over from its snapshot.
--
-- - An entry that this server has applied before is retried until all on_init functions have
--   returned. During the first PATIENCE seconds, it is also retried while the script has any other
--   task or timer.
-- - A new entry is retried only while an on_init function runs, and only during the first PATIENCE
--   seconds. It is not retried if the group is new, or if every running on_init function has itself
--   sent a request to the group.
-- - The switch to a new script waits for the same on_init functions as a new entry does.
--
-- Known limits:
--
-- - If `apply` runs too early and gives a different result without raising, this module does not
--   notice.
-- - If `apply` depends on a variable that only an earlier incarnation had set, it may raise in
--   every replay.

local background = require "hearsay.raft.protocol.background"
local node = require "hearsay"
local startup = require "hearsay.internal.startup"

local PATIENCE = 10 -- seconds after startup for which we wait for setup work that may never end

---@class raft.Setup
---@field server raft.Server
---@field history raft.History|false
---@field deadline number The time, PATIENCE seconds after startup, when we stop waiting for setup
---  work that may never end.
---@field began_empty boolean The server started in term 0, with no data from an earlier
---  incarnation.
---@field askers table<thread, boolean> The on_init tasks that have sent a request to the group.
---@field index integer The entry at which the machine last stopped to wait for the setup, or 0.
local Setup = {}
Setup.__index = Setup

local setup = {}

---@param server raft.Server
---@param history raft.History|false
---@return raft.Setup
function setup.new(server, history)
  return setmetatable({ server = server, history = history, deadline = node.now() + PATIENCE,
    began_empty = server.term == 0, askers = {}, index = 0 }, Setup)
end

-- Whether this server has been running since the group's first entry. In that case no other server
-- has had more time to run its on_init functions, so an error in an entry is not caused by a late
-- start of this server.
---@param self raft.Setup
---@return boolean
local function is_founder(self)
  local server = self.server
  return self.began_empty and (server.status.progress.target or server.follower.leader_commit) <= 1
end

--- Whether no on_init function is left that may set up what `apply` or `upgrade` needs, or those
--- have had their time.
---@return boolean
function Setup:is_ready()
  for task in pairs(startup.unfinished_inits) do
    if not self.askers[task] then
      return node.now() >= self.deadline
    end
  end
  return true
end

--- Whether an error in this entry may have occurred only because the script is still initializing,
--- for example in an on_init function. If so, the entry should be retried later.
---@param index integer
---@return boolean
function Setup:may_explain(index)
  local history = self.history
  if history and index <= history.applied then -- this server has applied the entry before
    return next(startup.unfinished_inits) ~= nil
      or node.now() < self.deadline and not background.is_idle()
  end
  return not (self:is_ready() or is_founder(self)) and self.server.machine:can_retry()
end

--- Stops the state machine if an entry raised more errors than before, and the cause may be that
--- the script has not finished initializing. The entry is then retried later.
---@param index integer
---@param count integer how many of the entry's changes raised
---@param why string the message of the last error
---@return boolean has_stopped
function Setup:hold(index, count, why)
  local server, history = self.server, self.history
  local is_new = count > (history and history.errors[index] or 0)
  if not (is_new and self:may_explain(index)) then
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

-- Restarts a stopped machine from its snapshot at once, without waiting for its retry timer.
---@param self raft.Setup
local function retry(self)
  local machine = self.server.machine
  if machine.phase == "stopped" and machine:can_retry() then
    machine:begin_load()
  end
end

--- Called for each request to the group. An on_init function that sends a request waits for the
--- state machine. If the machine also waited for that function to return, the two would deadlock.
--- So this records that the calling function must not be waited for, and restarts the machine if it
--- has stopped to wait for the script's initialization.
---@return boolean may_wait whether the request should wait for the stopped machine instead of
---  failing
function Setup:note_request()
  local matters = next(startup.unfinished_inits)
    and (node.now() < self.deadline or is_holding(self))
  if not (matters and startup.unfinished_inits[coroutine.running()]) then
    return false
  end
  self.askers[coroutine.running()] = true
  if not is_holding(self) then
    return false
  end
  retry(self)
  return true
end

--- Restarts the state machine if it stopped at a failing entry to wait for the script's
--- initialization, and that wait is over: the initialization has finished or timed out. Call it
--- periodically.
function Setup:poll()
  if is_holding(self) and not self:may_explain(self.index) then
    retry(self)
  end
end

return setup
