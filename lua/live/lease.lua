--- Decides whether a host may carry its program's messages.
--
-- A host publishes a beat on its node's subject twice a second. A beat that comes back shows that
-- the host has seen every earlier probe of a rival (live.seat), so it extends the lease. The host
-- checks its claim in the bucket only when the lease has run out, after a reconnect, or when it
-- hears the beat of another holder. So a node that stays connected does not need JetStream.
-- @module live.lease

local json = require "hearsay.json"
local machine = require "hearsay.machine"
local seats = require "live.seat"

local BEAT = 0.5 -- seconds
local RETRY = 0.5 -- seconds after a check that failed

---@class live.Lease
---@field seat live.Seat
---@field log live.Log
---@field is_valid boolean
---@field ends_at number by machine.now
---@field ends_by integer by os.time, which also runs while the machine is suspended
---@field link? integer the connection on which the lease holds
---@field next_beat number
---@field next_check number
---@field trouble? string why the last check failed
---@field successor? string the machine that has replaced this one
local Lease = {}
Lease.__index = Lease

local leases = {}

--- Makes a lease, which is valid after its first check.
---@param seat live.Seat
---@param log live.Log
---@return live.Lease
function leases.new(seat, log)
  return setmetatable({ seat = seat, log = log, is_valid = false, ends_at = 0, ends_by = 0,
    next_beat = 0, next_check = 0 }, Lease)
end

---@param from number the time at which we asked
function Lease:extend(from)
  self.ends_at = math.max(self.ends_at, from + seats.LEASE)
  self.ends_by = os.time() + seats.LEASE
end

function Lease:check()
  local asked_at = machine.now()
  local is_ours, detail = self.seat:confirm()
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
---@param link integer? the number of the connection; nil while there is none
function Lease:update(now, link)
  if link ~= self.link or now >= self.ends_at or os.time() > self.ends_by then
    self.is_valid, self.link = false, link
  end
  if not self.is_valid and link and now >= self.next_check and not self.successor then
    self:check()
  end
  if self.is_valid and now >= self.next_beat then
    local cluster = self.seat.cluster
    self.next_beat = now + BEAT
    cluster.connection:send(cluster:subject(self.seat.id),
      json.encode({ holder = self.seat.name, at = now }))
  end
end

--- Takes a text that may be a beat.
---@param text string
---@return boolean is_beat
function Lease:hear(text)
  local beat = json.decode(text)
  if type(beat) ~= "table" or type(beat.holder) ~= "string" or type(beat.at) ~= "number" then
    return false
  elseif self.is_valid and beat.holder == self.seat.name then
    self:extend(math.min(beat.at, machine.now()))
  elseif self.is_valid then
    self:check()
  end
  return true
end

return leases
