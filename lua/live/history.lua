--- Keeps a cluster that has had data from beginning an empty history by itself: see invariants 9
-- and 10 of live.host. The bucket and the disks are each other's witnesses.
--
-- **The disks.** The bucket records which nodes have had data (live.keepers). A host that finds
-- none of its node's data claims the id only if it can replace that node, so a start on empty
-- folders changes nothing. `release_ids` lifts that rule.
--
-- **The bucket.** Once a node has used the services, its claim file names the *origin*, the bucket
-- that has their data. A running process remembers the origin in any case. A process that finds
-- another bucket writes the origin to that bucket's key `history`, so that the other machines learn
-- of the loss too. The services then refuse all requests, until the origin is back or
-- `accept_bucket` has overwritten the key. A cluster that uses no service never notices that.
--
-- Both permissions act once, since the nodes record their new data, and since the next bucket
-- lacks the key.
-- @module live.history

local keepers = require "live.keepers"
local machine = require "hearsay.machine"
local program = require "cli.program"

local KEY, ACCEPTED = "history", "accepted"
local RETRY = 1 -- seconds for which we rely on a look that has failed, or has found the loss

---@class live.History
---@field bucket live.Bucket
---@field origin? string the id of the bucket that has the services' data
---@field looked_in? string the id of the bucket at the last successful look
---@field is_final? boolean whether no later look at that bucket can find a loss
---@field failure? string why the last look has failed
---@field next_look number
local History = {}
History.__index = History

local history = {}

--- Returns the command that lets nodes or the services start empty.
---@param cluster string the cluster's name
---@param what string an id, or "services"
---@return string
function history.command(cluster, what)
  return ("%s start-empty %s%s"):format(program.live,
    cluster == "demo" and "" or ("--cluster %s "):format(cluster), what)
end

--- Completes the sentence "The services refuse ..", for a bucket that is not the origin.
---@param cluster string the cluster's name
---@return string
function history.loss(cluster)
  return "all requests, since NATS has lost their bucket. Check its store_dir, or restore a "
    .. "backup. To go on without their data, run " .. history.command(cluster, "services")
end

--- Returns why the services refuse this bucket, or why that is unknown; nil if they serve from it.
---@param bucket live.Bucket
---@return string?
function history.why_refused(bucket)
  local mark, why = bucket:get(KEY)
  if not mark then
    return why
  end
  return mark ~= ACCEPTED and "the services refuse " .. history.loss(bucket.cluster.name) or nil
end

--- Lets these nodes start without their data, on any machine. It changes nothing if one of them
--- runs.
---@param bucket live.Bucket
---@param ids string[]
---@return boolean? ok
---@return string? why
function history.release_ids(bucket, ids)
  return keepers.release(bucket, ids)
end

--- Makes this bucket the one that has the services' data, whatever the nodes remember.
---@param bucket live.Bucket
---@return boolean? ok
---@return string? why
function history.accept_bucket(bucket)
  local revision, why = bucket:put(KEY, ACCEPTED)
  return revision and true or nil, why
end

---@param bucket live.Bucket
---@param origin? string the origin in the claim file
---@return live.History
function history.new(bucket, origin)
  return setmetatable({ bucket = bucket, origin = origin, next_look = 0 }, History)
end

-- Compares the bucket with the origin. A host does that before it helps to form the cluster. So if
-- we find `formed`, and then no loss, none can be reported later.
---@return string? why the error of JetStream
function History:look()
  local bucket = self.bucket
  local formed, why = bucket:get("formed")
  if not formed and why then
    return why
  end
  local mark, reason = bucket:get(KEY)
  if not mark and reason then
    return reason
  elseif not mark and self.origin and self.origin ~= bucket.id then
    local revision, failure = bucket:put(KEY, self.origin, 0)
    if not revision then
      return failure or self:look() -- another process has written the key first
    end
    mark = self.origin
  end
  self.origin = mark ~= ACCEPTED and mark or bucket.id
  self.looked_in, self.is_final = bucket.id, mark == ACCEPTED or not mark and formed ~= nil
  return nil
end

---@return boolean
function History:is_lost()
  return self.looked_in ~= nil and self.origin ~= self.looked_in
end

--- Looks at the bucket again, unless the result is known. The services call this before a request.
---@return string? why the error of JetStream
function History:refresh()
  local is_same = self.looked_in == self.bucket.id
  if is_same and self.is_final then
    return nil
  elseif machine.now() >= self.next_look or not (is_same or self.failure) then
    self.failure = self:look()
    self.next_look = (self.failure or self:is_lost()) and machine.now() + RETRY or 0
  end
  return self.failure
end

--- Whether we have yet to look at the current bucket.
---@return boolean
function History:is_behind()
  return self.looked_in ~= self.bucket.id
end

--- Looks at each bucket once. That is enough for a host, which only has to report a loss.
---@return string? why the error of JetStream
function History:follow()
  return self:is_behind() and self:refresh() or nil
end

return history
