--- A host's claim on a node id: see invariants 1 and 2 of live.host.
--
-- The key `seat.ID` in the bucket names the holder as MACHINE-PID-RANDOM.DISK. A process subscribes
-- to its name first, so a holder is gone if its name has no subscriber. A server may have lost its
-- values, so an id that answers a probe is not free either.
-- @module live.claim

local live = require "live.core"
local machine = require "hearsay.machine"
local token = require "live.token"

local LEASE = 2 -- seconds
local WAIT = 0.5 -- seconds; the servers answer at once when nobody listens
local ECHO_TIMEOUT = 10 -- seconds
local STATUS = { type = "live_status" }

---@class live.Holder
---@field name? string nil if the id was never held
---@field revision integer
---@field machine? string
---@field disk? string nil if the claim names none

---@class live.Claim
---@field bucket live.Bucket
---@field cluster table see live.cluster
---@field machine string the name of ours, as it appears in a claim
---@field process string our name, without the disk
---@field is_subscribed? boolean
---@field id? string once we hold one
---@field name? string
---@field disk? string
---@field revision? integer of our last write
---@field bucket_id? string of the bucket that has that write
local Claim = {}
Claim.__index = Claim

local claims = { LEASE = LEASE }

---@param bucket live.Bucket
---@return live.Claim
function claims.new(bucket)
  local name, pid = live.whoami()
  name = name:gsub("[^%w-]", "-")
  return setmetatable({ bucket = bucket, cluster = bucket.cluster, machine = name,
    process = ("%s-%d-%s"):format(name, pid, token()) }, Claim)
end

--- Subscribes to our name, and waits until the servers know that.
---@return boolean? ok
---@return string? why
---@return boolean? may_retry
function Claim:listen()
  local connection = self.cluster.connection
  if not self.is_subscribed then
    local ok, why = connection:subscribe(self.cluster:private_subject(self.process .. ".*"))
    if not ok then
      return nil, "NATS: " .. why, true
    end
    self.is_subscribed = true
  end
  local ok, why = connection:send(self.cluster:private_subject(self.process .. ".echo"), "")
  local deadline = machine.now() + ECHO_TIMEOUT
  while ok and not connection:next() do
    ok, why = connection:wait(1), "interrupted"
    local server, trouble = connection:server()
    if trouble and server then
      return nil, "the server does not carry messages of the cluster: " .. trouble
    elseif not server or machine.now() > deadline then
      ok, why = false, "a message to this process did not come back"
    end
  end
  return ok or nil, not ok and "NATS: " .. why or nil, true
end

-- Splits a holder's name. This also migrates a claim of release 0.8.0 or earlier, which is
-- MACHINE-PID and names no disk. The next holder overwrites it in today's form.
---@param name string
---@return string? machine
---@return string? disk
local function parse_name(name)
  local on, disk = name:match("^(.*)%-%d+%-%x+%.(%x+)$")
  return on or name:match("^(.*)%-"), disk
end

--- Reads who held an id last.
---@param id string
---@return live.Holder?
---@return string? why
function Claim:holder(id)
  local name, revision = self.bucket:get("seat." .. id)
  if not name and revision then
    return nil, revision
  elseif not name then
    return { revision = 0 }
  end
  local on, disk = parse_name(name)
  return { name = name, revision = revision, disk = disk, machine = on }
end

--- Checks the bucket, and then reads who held an id last.
---@param id string
---@return live.Holder?
---@return string? why
function Claim:checked_holder(id)
  local why, holder = self.bucket:check(), nil
  if not why then
    holder, why = self:holder(id)
  end
  if not holder then
    self.bucket:recheck_later()
  end
  return holder, why
end

---@alias live.Presence "gone"|"silent"|"draining"|"here"

--- Asks whether a process or a node is there.
---@param name string?
---@param seconds? number
---@return live.Presence
function Claim:probe(name, seconds)
  if not name then
    return "gone"
  end
  local status, _, is_nobody = self.cluster:ask(name, STATUS, seconds or WAIT, true)
  if status then
    return status.state == "draining" and "draining" or "here"
  end
  return is_nobody and "gone" or "silent"
end

-- Whether somebody subscribes to all private subjects, as with `>`. Then a holder that is gone
-- looks silent, and only the end of its lease frees its id.
---@return boolean
function Claim:is_watched()
  return self:probe("nobody.here") == "silent"
end

---@alias live.Outcome "ours"|"taken"|"draining"|"silent"|"failed"

--- Takes an id, unless its holder is there.
---@param id string
---@param holder live.Holder
---@param disk string? ours, if the folder has one
---@param may_evict boolean whether to take it from a silent holder
---@return live.Outcome
---@return string? detail who has it, or what failed
function Claim:take(id, holder, disk, may_evict)
  local presence = self:probe(holder.name, may_evict and LEASE + 1 or nil)
  if presence == "silent" and not may_evict and self:is_watched() then
    return self:take(id, holder, disk, true)
  elseif presence == "here" then
    return "taken", holder.machine
  elseif presence == "draining" or presence == "silent" and not may_evict then
    return presence --[[@as live.Outcome]], holder.machine
  elseif self.cluster:ask(id, STATUS, WAIT) then
    return "taken", "a process that the server has forgotten"
  end
  disk = disk or token()
  local name = self.process .. "." .. disk
  local revision, why = self.bucket:put("seat." .. id, name, holder.revision)
  if not revision then
    return revision == false and "taken" or "failed", why or "another process"
  end
  self.id, self.name, self.disk = id, name, disk
  self.revision, self.bucket_id = revision, self.bucket.id
  return "ours"
end

-- Whether a holder in the bucket came before us. Revisions show that only within one bucket. If an
-- earlier bucket has come back, it names a former host of our disk.
---@param holder live.Holder
---@return boolean
function Claim:succeeds(holder)
  if self.bucket_id == self.bucket.id then
    return holder.revision < self.revision and self:probe(holder.name) ~= "here"
  end
  return holder.disk == self.disk and self:probe(holder.name) == "gone"
end

--- Checks that the id is still ours. A read may be stale, so this writes what it has read. It takes
--- the id again if the servers have lost our write.
---@return boolean? is_ours nil if that is unknown
---@return string? detail the machine that has it, or why it is unknown
function Claim:confirm()
  local holder, why = self:checked_holder(self.id)
  if not holder then
    return nil, why
  end
  local is_ours = holder.name == nil or holder.name == self.name or self:succeeds(holder)
  local revision, reason, is_read_only = self.bucket:put("seat." .. self.id,
    is_ours and self.name or holder.name, holder.revision)
  if is_read_only and holder.name == self.name then
    return true
  elseif not revision then
    self.bucket:recheck_later()
    return nil, reason or "another process writes it"
  elseif is_ours then
    self.revision, self.bucket_id = revision, self.bucket.id
  end
  return is_ours, holder.machine
end

return claims
