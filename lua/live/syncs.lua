--- Decides whether the services may write, which they may only if NATS syncs each write to its disk.
--
-- By default NATS syncs every two minutes, and it tells an ordinary client nothing about that. So
-- the nats.conf of `hearsay new nats` has a mark beside `sync_interval: always`: it maps the subject
-- MARK to a request that the server answers itself. NATS 2.9, which cannot sync each write, does not
-- know that request either.
--
-- The mark shows only the server that we are connected to.
-- @module live.syncs

local machine = require "hearsay.machine"

local MARK = "hearsay-nodes.syncs"
local TIMEOUT = 2 -- seconds to wait for the server's answer
local RETRY = 2 -- seconds for which we rely on a check that has failed

local syncs = {
  --- The option of the commands that run the services.
  OPTION = { name = "allow-unsynced",
    help = "Let lin-kv and the other services write to a NATS server that may not sync" },
  REFUSAL = "NATS may not sync each write. Use the nats.conf of `hearsay new nats`, or give the "
    .. "nodes --allow-unsynced; see hearsay help clusters#the-services",
}

---@class live.Syncs
---@field connection table see live.connection
---@field is_waived boolean whether the user has given --allow-unsynced
---@field on_change fun(is_refusing: boolean)
---@field is_refusing boolean whether we have refused a write, and have not seen the mark since
---@field marked_in? integer the count of reconnects of the connection on which we saw the mark
---@field next_check number
local Syncs = {}
Syncs.__index = Syncs

---@param connection table
---@param is_waived boolean
---@param on_change fun(is_refusing: boolean) called when the services begin or cease to refuse
---@return live.Syncs
function syncs.new(connection, is_waived, on_change)
  return setmetatable({ connection = connection, is_waived = is_waived, on_change = on_change,
    is_refusing = false, next_check = 0 }, Syncs)
end

--- Returns why the services must not write now, or nil if they may.
---@return string?
function Syncs:refusal()
  local connection = self.connection
  local reconnects = connection:reconnects()
  if self.is_waived or self.marked_in == reconnects then
    return nil
  elseif not connection:server() then
    return "there is no server"
  elseif machine.now() < self.next_check then
    return syncs.REFUSAL
  end
  local is_refusing = not connection:ask(MARK, "", TIMEOUT)
  if is_refusing then
    self.next_check = machine.now() + RETRY
  else
    self.marked_in = reconnects
  end
  if is_refusing ~= self.is_refusing then
    self.is_refusing = is_refusing
    self.on_change(is_refusing)
  end
  return is_refusing and syncs.REFUSAL or nil
end

--- Looks for the mark again while the services refuse, so that the problem ends without a write.
function Syncs:tick()
  if self.is_refusing then
    self:refusal()
  end
end

return syncs
