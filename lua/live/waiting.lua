--- Waits at the start for what is not there yet, and says why.
-- @module live.waiting

local buckets = require "live.bucket"
local clusters = require "live.cluster"
local machine = require "hearsay.machine"

local PAUSE = 0.3 -- seconds between two tries
local TLS_PAUSE = 4 -- the pause grows to this with TLS, where each try parses all authorities
local REMINDER = 60 -- seconds until the same reason is printed again

local waiting = {}

-- Returns false if this program was asked to end. Messages that come meanwhile are dropped.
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

--- Calls a function until it succeeds, or fails for good.
---@generic T
---@param connection table? which reconnects meanwhile
---@param say fun(text: string)
---@param try fun(): T?, string?, boolean? returns a result; or nil, why, and whether to try again
---@param longest_pause? number seconds, up to which the pause doubles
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
---@return live.Bucket?
---@return string? why as for `retry`
function waiting.for_bucket(opts, say, say_later)
  local has_tls = opts.ca or opts.nats:lower():find("tls://", 1, true)
  local cluster, reason = waiting.retry(nil, say, function()
    local joined, why, may_retry = clusters.try_to_join(opts)
    return joined, may_retry and "NATS at " .. why or why, may_retry == true
  end, has_tls and TLS_PAUSE or PAUSE)
  if not cluster then
    return nil, reason
  end
  local bucket = buckets.new(cluster, say_later)
  return waiting.retry(cluster.connection, say, function()
    local is_found, why, may_retry = bucket:find(2) -- another node may be creating it
    return is_found ~= nil and bucket or nil, may_retry and "JetStream: " .. why or why, may_retry
  end)
end

return waiting
