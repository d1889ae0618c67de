--- Keeps a bucket below the limits at which NATS erases values.
--
-- NATS can lose acknowledged values at two limits. NATS 2.9 accepts a message that slightly exceeds
-- the stream's `max_bytes`, and then drops the oldest keys, even with `discard new`. And NATS
-- checks an account's limit only after it has replaced the old value, and then removes the new
-- value too.
--
-- So if such a limit is set, we measure the free space before each write. The measurement and the
-- write are not atomic, so we keep a reserve that absorbs the concurrent writes of other processes.
-- @module live.space

local machine = require "hearsay.machine"

local RESERVE_SHARE, MAX_RESERVE_BYTES = 0.1, 16 << 20
local REFRESH = 10 -- seconds between two looks for a new limit, while none is known
local DENIAL_WAIT = 0.2 -- seconds; short, since a denied request waits for its whole timeout

---@class live.Limit
---@field name string the limit's name, for messages
---@field max_bytes number the limit for one replica
---@field used_bytes number

---@class live.Space
---@field stream live.Stream
---@field limits live.Limit[] the limits that are set, as last measured
---@field next_refresh number when to look for new limits, on the clock of machine.now
---@field is_account_hidden? boolean true if we have no permission to read the account's limits; nil
---   before the first try
local Space = {}
Space.__index = Space

local spaces = {}

---@param stream live.Stream
---@return live.Space
function spaces.of(stream)
  return setmetatable({ stream = stream, limits = {}, next_refresh = 0 }, Space)
end

--- Whether the server applies max_stream_bytes to the account's total, as NATS did before 2.12.5.
---@param config table the stream's settings, which include the server's version since NATS 2.11
---@return boolean
local function limits_total_as_one_stream(config)
  local version = config.metadata and config.metadata["_nats.ver"] or ""
  local major, minor, patch = version:match("^(%d+)%.(%d+)%.(%d+)")
  return not major or ("%03d.%03d.%03d"):format(major, minor, patch) < "002.012.005"
end

--- Returns the storage limits of the NATS account, converted to bytes for one replica.
---@param account table the answer to JetStream's INFO
---@param config table the stream's settings
---@return live.Limit[]
local function quotas_of(account, config)
  local replicas = config.num_replicas
  local tier = account.tiers and account.tiers["R" .. replicas]
  local usage, kind = tier or account, config.storage == "memory" and "memory" or "storage"
  -- A tier's limit covers the sum of the replicas, except on servers that report reservations.
  local copies = tier and tier.reserved_storage and 1 or replicas
  local quotas = {}
  local function add(name, setting)
    local max_bytes = usage.limits and usage.limits[setting] or 0
    if max_bytes > 0 then
      table.insert(quotas, { name = name, used_bytes = usage[kind] / replicas,
        max_bytes = max_bytes / copies })
    end
  end
  add("the account's storage limit", "max_" .. kind)
  if limits_total_as_one_stream(config) then
    add("the account's max_stream_bytes", kind .. "_max_stream_bytes")
  end
  return quotas
end

--- Asks JetStream for the limits of the stream and the account, and stores them in `limits`.
---@return string? why the error, if that failed
function Space:measure()
  self.next_refresh = machine.now() + REFRESH
  local info, why = self.stream:info()
  if not info then
    return why
  end
  local limits = {}
  if (info.config.max_bytes or 0) > 0 then
    table.insert(limits, { name = "the stream's max_bytes", max_bytes = info.config.max_bytes,
      used_bytes = info.state.bytes })
  end
  if self.is_account_hidden == nil then
    local _, _, _, is_denied = self.stream:call("INFO", nil, DENIAL_WAIT)
    self.is_account_hidden = is_denied == true
  end
  if not self.is_account_hidden then
    local account, reason, _, is_denied = self.stream:call("INFO")
    if not account and not is_denied then
      return reason
    end
    self.is_account_hidden = is_denied == true
    if account then
      for _, quota in ipairs(quotas_of(account, info.config)) do
        table.insert(limits, quota)
      end
    end
  end
  self.limits = limits
  return nil
end

--- Returns a limit that does not allow the bucket to grow by `bytes`, or nil if there is room.
---@param bytes integer
---@param reserves number how much space must stay free, as a multiple of the reserve
---@return live.Limit?
---@return string? why the error, if a limit is known but the space could not be measured
function Space:shortage(bytes, reserves)
  if self.limits[1] or machine.now() >= self.next_refresh then
    local why = self:measure()
    if why and self.limits[1] then
      return nil, why
    end
  end
  for _, limit in ipairs(self.limits) do
    local reserve = math.min(limit.max_bytes * RESERVE_SHARE, MAX_RESERVE_BYTES)
    if limit.used_bytes + bytes + reserves * reserve > limit.max_bytes then
      return limit
    end
  end
  return nil
end

return spaces
