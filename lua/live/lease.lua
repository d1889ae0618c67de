--- The lease that allows a host to carry its program's messages.
--
-- A host that was frozen or cut off may have been replaced without knowing it, and two hosts must
-- never act as the same node. So a host acts only while its lease is valid, and another host takes
-- the id from a silent holder only after its probe has gone unanswered for longer than a lease. See
-- invariants 2 to 4 of live.host.
--
-- The host gets a lease by confirming its claim in the bucket. It renews the lease with a
-- heartbeat, `{holder, at}`, which it sends to its own node id. NATS keeps messages in order, so
-- when the heartbeat comes back, the host has answered all earlier probes. The lease ends when the
-- connection changes, or claims.LEASE seconds after the last successful check or heartbeat was
-- sent.
--
-- The host checks the bucket only when the lease has ended, or when it receives another host's
-- heartbeat. So a node that stays connected does not need JetStream.
-- @module live.lease

local json = require "hearsay.json"
local machine = require "hearsay.machine"
local claims = require "live.claim"

local HEARTBEAT = 0.5 -- seconds between two heartbeats
local RETRY = 0.5 -- seconds until a failed check is repeated

---@class live.Lease
---@field claim live.Claim
---@field log live.Log
---@field is_valid boolean
---@field ends_at number when the lease ends, on the clock of machine.now
---@field ends_by integer a second deadline, on the clock of os.time, which keeps running while the
---   machine is suspended
---@field epoch? integer the number of the connection for which the lease holds; nil while there is
---   no connection
---@field next_heartbeat number
---@field next_check number
---@field trouble? string why the last check failed
---@field successor? string the machine that has replaced this one
local Lease = {}
Lease.__index = Lease

local leases = {}

--- Creates a lease. It becomes valid with its first successful check.
---@param claim live.Claim
---@param log live.Log
---@return live.Lease
function leases.new(claim, log)
  return setmetatable({ claim = claim, log = log, is_valid = false, ends_at = 0, ends_by = 0,
    next_heartbeat = 0, next_check = 0 }, Lease)
end

---@param from number when we sent the check or heartbeat that has succeeded
function Lease:extend(from)
  self.ends_at = math.max(self.ends_at, from + claims.LEASE)
  self.ends_by = os.time() + claims.LEASE
end

-- Confirms the claim in the bucket. This renews the lease, finds a successor, or schedules a retry.
function Lease:check()
  local asked_at = machine.now()
  local is_ours, detail = self.claim:confirm()
  self.is_valid = is_ours == true
  if is_ours then
    self:extend(asked_at)
    if self.trouble then
      self.log:say("still has its id, and goes on")
    end
    self.trouble = nil
  elseif is_ours == false then
    self.successor = detail or "another machine"
  else
    if detail ~= self.trouble then
      self.log:say("waits for JetStream, to check that it still has its id: " .. detail)
    end
    self.trouble, self.next_check = detail, machine.now() + RETRY
  end
end

--- Updates `is_valid`, and checks the claim or sends a heartbeat when that is due. The host calls
--- this after each wait, before it carries any message.
---@param now number
---@param epoch integer? nil while there is no connection
function Lease:update(now, epoch)
  if epoch ~= self.epoch or now >= self.ends_at or os.time() > self.ends_by then
    self.is_valid, self.epoch = false, epoch
  end
  if not self.is_valid and epoch and now >= self.next_check and not self.successor then
    self:check()
  end
  if self.is_valid and now >= self.next_heartbeat then
    local cluster = self.claim.cluster
    self.next_heartbeat = now + HEARTBEAT
    cluster.connection:send(cluster:private_subject(self.claim.id),
      json.encode({ holder = self.claim.name, at = now }))
  end
end

--- Handles a message on the private subject if it is a heartbeat. Our own heartbeat renews the
--- lease. Another host's heartbeat makes us check the claim.
---@param text string
---@return boolean is_heartbeat
function Lease:receive_heartbeat(text)
  local heartbeat = json.decode(text)
  if type(heartbeat) ~= "table" or type(heartbeat.holder) ~= "string"
    or type(heartbeat.at) ~= "number" then
    return false
  elseif self.is_valid and heartbeat.holder == self.claim.name then
    self:extend(math.min(heartbeat.at, machine.now()))
  elseif self.is_valid then
    self:check()
  end
  return true
end

return leases
