--- Waits at startup for NATS, JetStream or a node id to become available, and logs what it waits
-- for.
-- @module live.waiting

local buckets = require "live.bucket"
local clusters = require "live.cluster"
local machine = require "hearsay.machine"

local PAUSE = 0.3 -- seconds between two tries
local TLS_PAUSE = 4 -- with TLS the pause grows to this, since each try parses all CA certificates
local REMINDER = 60 -- seconds until the same reason is printed again

local waiting = {}

-- Sleeps, and drops any messages that arrive meanwhile. Returns false if this program was asked to
-- end.
---@param connection table?
---@param seconds number
---@return boolean
local function pause(connection, seconds)
  if not connection then
    return machine.wait(seconds)
  end
  local deadline = machine.now() + seconds
  while connection:wait(seconds) do
    repeat until not connection:next()
    if machine.now() >= deadline then
      return true
    end
  end
  return false
end

--- Calls a function until it succeeds, or fails with an error that a retry cannot fix.
---@generic T
---@param connection table? a connection to poll during the pauses, so that it can reconnect
---@param say fun(text: string)
---@param try fun(): T?, string?, boolean? returns a result; or nil, the error, and whether to retry
---@param longest_pause? number the pause doubles after each try, up to this many seconds
---@return T? result
---@return string? why nil if this program was asked to end
function waiting.retry(connection, say, try, longest_pause)
  local said, said_at, seconds
  repeat
    local result, why, may_retry = try()
    if result or not may_retry then
      return result, why
    elseif why ~= said or machine.now() > said_at + REMINDER then
      said, said_at = why, machine.now()
      say("waits for " .. why)
    end
    seconds = seconds and math.min(2 * seconds, longest_pause or PAUSE) or PAUSE
  until not pause(connection, seconds)
  return nil
end

--- Waits for NATS, and then for the cluster's bucket.
---@param opts table see live.cluster
---@param say fun(text: string)
---@param say_later? fun(text: string) prints what happens to the bucket later
---@param inboxes? string see cluster.join
---@return live.Bucket?
---@return string? why the error; nil if this program was asked to end
function waiting.for_bucket(opts, say, say_later, inboxes)
  local has_tls = opts.ca or opts.nats:lower():find("tls://", 1, true)
  local cluster, reason = waiting.retry(nil, say, function()
    local joined, why, may_retry = clusters.try_to_join(opts, inboxes)
    return joined, may_retry and "NATS at " .. why or why, may_retry == true
  end, has_tls and TLS_PAUSE or PAUSE)
  if not cluster then
    return nil, reason
  end
  local bucket = buckets.new(cluster, say_later)
  return waiting.retry(cluster.connection, say, function()
    local is_found, why, may_retry = bucket:find(2) -- another node may be creating it
    if is_found ~= nil then
      return bucket
    end
    return nil, may_retry and "JetStream: " .. why or why, may_retry
  end)
end

return waiting
