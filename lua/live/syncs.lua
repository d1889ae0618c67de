--- Lets the services write only if NATS syncs each write to its disk.
--
-- By default NATS syncs every two minutes, and it tells an ordinary client nothing about that. So
-- the nats.conf of `hearsay new nats` has a mark beside `sync_interval: always`: it maps the
-- subject MARK to a request that the server answers itself. NATS 2.9, which cannot sync each write,
-- does not know that request either.
--
-- The mark shows only the server that we are connected to. A check runs in a task (live.overlap),
-- so no read waits for it.
-- @module live.syncs

local errors = require "hearsay.errors"
local machine = require "hearsay.machine"

local MARK, MAPPED = "hearsay-nodes.syncs", "$SYS.REQ.USER.INFO"
local TIMEOUT = 2 -- seconds to wait for the server's answer
local RETRY = 2 -- seconds for which we rely on a check that has failed
local NO_MARK = "NATS may not sync each write. Use NATS 2.10 or later with the nats.conf of "
  .. "`hearsay new nats`, or give the nodes --allow-unsynced; see hearsay help "
  .. "clusters#the-services"

local syncs = {
  --- The option of the commands that run the services.
  OPTION = { name = "allow-unsynced",
    help = "Let lin-kv and the other services write to a NATS server that may not sync" },
}

---@class live.Syncs
---@field connection table see live.connection
---@field channel live.Channel
---@field is_waived boolean whether the user has given --allow-unsynced
---@field err? table the error for writes, if the last check has not found the mark
---@field checked_in? integer the count of reconnects of the connection on which that check ran
---@field next_check number
local Syncs = {}
Syncs.__index = Syncs

---@param connection table
---@param channel live.Channel a channel that nothing else uses
---@param is_waived boolean
---@return live.Syncs
function syncs.new(connection, channel, is_waived)
  return setmetatable({ connection = connection, channel = channel, is_waived = is_waived,
    next_check = 0 }, Syncs)
end

-- Returns the subject of the check to which the server has denied us a message, if there is one. It
-- checks the permission after the mapping, and reports a denial only as a general complaint.
---@return string?
function Syncs:denied_subject()
  local _, complaint = self.connection:server()
  local subject = (complaint or ""):match('Permissions Violation for Publish to "(.-)"')
  return (subject == MARK or subject == MAPPED) and subject or nil
end

-- Asks the server for the mark. A missing mark or permission is the error `abort`, which scripts do
-- not retry, so that their clients get the reason and not a timeout.
function Syncs:check()
  local reconnects = self.connection:reconnects()
  self.next_check = machine.now() + TIMEOUT + RETRY
  local answer, _, is_nobody = self.channel:ask(MARK, "", TIMEOUT)
  if not self.connection:server() or reconnects ~= self.connection:reconnects() then
    return -- a lost connection says nothing about the mark
  end
  self.checked_in, self.next_check = reconnects, machine.now() + RETRY
  local denied = self:denied_subject()
  if answer or self.is_waived then
    self.err = nil
  elseif denied and not is_nobody then
    self.err = errors.new("abort", ("NATS denies the check that it syncs each write. Allow the "
      .. "user of the nodes to publish to %s"):format(denied))
  else
    self.err = errors.new(is_nobody and "abort" or "temporarily_unavailable", NO_MARK)
  end
end

---@return boolean
function Syncs:may_write()
  return self.is_waived or self.checked_in == self.connection:reconnects() and not self.err
end

--- Whether to run `check` now, so that the status need not wait for a write.
---@return boolean
function Syncs:is_due()
  return not self:may_write() and self.connection:server() ~= nil
    and machine.now() >= self.next_check
end

--- Returns the error for a write, or nil if the services may write now. On a new connection, the
--- calling task waits for a check.
---@return table?
function Syncs:refusal()
  if not self.is_waived and self.checked_in ~= self.connection:reconnects() then
    self:check()
  end
  if self:may_write() then
    return nil
  end
  return self.connection:server() and self.err
    or errors.new("temporarily_unavailable", "there is no server")
end

return syncs
