--- Decides whether a host may carry its program's messages: see invariants 3 and 4 of live.host.
--
-- The host checks its claim in the bucket only when the lease has ended, or when it receives the
-- heartbeat of another host. So a node that stays connected does not need JetStream.
-- @module live.lease

local json = require "hearsay.json"
local machine = require "hearsay.machine"
local claims = require "live.claim"

local HEARTBEAT = 0.5 -- seconds between two heartbeats
local RETRY = 0.5 -- seconds after a check that failed

---@class live.Lease
---@field claim live.Claim
---@field log live.Log
---@field is_valid boolean
---@field ends_at number by machine.now
---@field ends_by integer by os.time, which also runs while the machine is suspended
---@field epoch? integer in which the lease holds; nil while there is no connection
---@field next_heartbeat number
---@field next_check number
---@field trouble? string why the last check failed
---@field successor? string the machine that has replaced this one
local Lease = {}
Lease.__index = Lease

local leases = {}

--- Makes a lease, which is valid after its first check.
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

-- Checks the claim in the bucket.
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

--- Updates `is_valid`. Call it after each wait, before any message is carried.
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
    cluster.connection:send(cluster:subject(self.claim.id),
      json.encode({ holder = self.claim.name, at = now }))
  end
end

--- Handles a text that came on the node's subject, if it is a heartbeat.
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
