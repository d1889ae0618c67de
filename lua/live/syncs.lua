--- Lets the services write only if NATS syncs each write to its disk.
--
-- By default NATS syncs every two minutes, and it tells an ordinary client nothing about that. So
-- the nats.conf of `hearsay new nats` has a mark beside `sync_interval: always`: it maps the
-- subject MARK to a request that the server answers itself. NATS 2.9, which cannot sync each write,
-- does not know that request either.
--
-- The mark shows only the server that we are connected to.
-- @module live.syncs

local errors = require "hearsay.errors"
local machine = require "hearsay.machine"

local MARK = "hearsay-nodes.syncs"
local TIMEOUT = 2 -- seconds to wait for the server's answer
local RETRY = 2 -- seconds for which we rely on a check that has failed

local syncs = {
  --- The option of the commands that run the services.
  OPTION = { name = "allow-unsynced",
    help = "Let lin-kv and the other services write to a NATS server that may not sync" },
  REFUSAL = "NATS may not sync each write. Use NATS 2.10 or later with the nats.conf of "
    .. "`hearsay new nats`, or give the nodes --allow-unsynced; see hearsay help "
    .. "clusters#the-services",
}

---@class live.SyncState
---@field lacks_mark boolean
---@field is_refusing boolean whether a write has been refused for that reason

---@class live.Syncs
---@field connection table see live.connection
---@field is_waived boolean whether the user has given --allow-unsynced
---@field on_change fun(state: live.SyncState)
---@field is_refusing? boolean whether a write has been refused since the mark was last seen
---@field err? table the error for writes, if the last check has not found the mark
---@field marked_in? integer the count of reconnects of the connection on which we saw the mark
---@field next_check number
local Syncs = {}
Syncs.__index = Syncs

---@param connection table
---@param is_waived boolean
---@param on_change fun(state: live.SyncState)
---@return live.Syncs
function syncs.new(connection, is_waived, on_change)
  return setmetatable({ connection = connection, is_waived = is_waived, on_change = on_change,
    next_check = 0 }, Syncs)
end

function Syncs:report()
  self.on_change({ lacks_mark = self.err ~= nil, is_refusing = self.is_refusing == true })
end

-- Asks the server for the mark. A missing mark is the error `abort`, which scripts do not retry, so
-- that their clients get the reason and not a timeout.
function Syncs:check()
  local reconnects, lacked_mark = self.connection:reconnects(), self.err ~= nil
  local answer, _, is_nobody = self.connection:ask(MARK, "", TIMEOUT)
  if answer then
    self.marked_in, self.err, self.is_refusing = reconnects, nil, false
  else
    self.err = errors.new(is_nobody and "abort" or "temporarily_unavailable", syncs.REFUSAL)
    self.next_check = machine.now() + RETRY
  end
  if lacked_mark ~= (self.err ~= nil) then
    self:report()
  end
end

--- Reports the first state. That follows a round trip, so the server has all earlier subscriptions.
function Syncs:begin()
  if self.is_waived then
    self.connection:ask(MARK, "", TIMEOUT)
  else
    self:check()
  end
  self:report()
end

---@return boolean
function Syncs:may_write()
  return self.is_waived or self.marked_in == self.connection:reconnects()
end

--- Looks for the mark if that is due, so that the status need not wait for a write.
function Syncs:tick()
  if not self:may_write() and self.connection:server() and machine.now() >= self.next_check then
    self:check()
  end
end

--- Returns the error for a write, or nil if the services may write now.
---@return table?
function Syncs:refusal()
  self:tick()
  if self:may_write() then
    return nil
  elseif not self.connection:server() then
    return errors.new("temporarily_unavailable", "there is no server")
  elseif self.err and not self.is_refusing then
    self.is_refusing = true
    self:report()
  end
  return self.err
end

return syncs
