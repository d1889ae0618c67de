--- Stores a cluster's shared values in the JetStream key-value bucket `hearsay-CLUSTER`. The hosts
-- keep their claims there, and the services (lin-kv and the others) keep their data. The keys are:
--
--     format             {"format": 2, "id": ..}. The id differs in each new bucket
--     seat.ID            the claim on a node's id; see live.claim
--     data.ID            the disk id of a holder that has had data; see live.keepers
--     history            set if the services' data was in another bucket; see live.history
--     formed             the number of nodes, once all have met; see live.peers
--     left.N             there were N nodes before a minority of them formed a cluster
--     region.ID          the region of a node, or empty; see live.regions
--     SERVICE.HEX        a value as JSON; HEX is the JSON of its key
--     SERVICE.long.HASH  where that subject would be too long: the key, a line feed, the value
--     lin-tso.ts         empty; its revision, plus the offset, is the timestamp
--     tso-offset         that offset, if a restore has raised it; see live.backups.values
--     restore            the state of the latest restore; see live.backups.record
--
-- An empty value marks a key that was read but never written.
--
-- Requests must be linearizable, but a read may be stale, since a deposed NATS leader can still
-- answer. So every request, even a read, ends with a write that is conditional on the revision that
-- it read. The request starts over if the revision has changed. A bucket with one replica has no
-- deposed leaders. There, reading a stored key needs no write, and works even when the store is
-- full.
-- @module live.bucket

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local machine = require "hearsay.machine"
local rules = require "live.stream_rules"
local streams = require "live.stream"
local token = require "live.token"

local FORMAT = 2
local NONE = ""
local SUBJECT_BYTES = 511 -- a key is stored unhashed if its subject has at most this length
local HEADROOM = 2048 -- bytes of a message that are left for headers, or for a reply's envelope
local FIRST_TRIES = 10 -- new servers must elect a leader first
local PAUSE = 0.3 -- seconds between two tries
local MOST_CONFLICTS, MOST_SECONDS = 200, 4 -- a request gives up at either limit
local REMINDER = 60 -- seconds between two log lines about a full store
local RECORD_BYTES = 200 -- the most bytes that NATS stores with a value, besides the names

-- The share of the reserve of live.space that each kind of write must leave free. As the store
-- fills, writes that grow a value fail first, then the services' other writes. The hosts can renew
-- their claims until the very end.
local RESERVES = { growth = 1, rewrite = 0.5, host = 0 }

---@class live.Bucket
---@field cluster table see live.cluster
---@field connection table see live.connection
---@field name string
---@field stream live.Stream
---@field info? table the stream's settings and state, as we last read them
---@field needs_ids? boolean whether writes need message ids; see live.values. Once true it stays
---   true, since an old server may become the leader again
---@field say fun(text: string) prints a line to the log
---@field id? string the id in the `format` key of the bucket that we last found
---@field reconnects? integer the connection's count of reconnects when we last checked the bucket.
---   If it is nil, the next request checks the bucket again
---@field revision integer the highest revision of our writes since the last check
---@field checked_in? integer that count when a check last succeeded
---@field tso_offset integer the value of the key `tso-offset` at the last check, or 0
---@field failure? string why the last check failed
---@field next_check number the os.time before which a failed check is not repeated
---@field next_reminder number the os.time before which a full store is not logged again
local Bucket = {}
Bucket.__index = Bucket

local buckets = { TSO_OFFSET = "tso-offset" }

--- Reads a key as Values:get does, but confirms that a missing key is really missing. When NATS
--- cannot read its files, it reports a stored key as missing, and lets a write at revision 0
--- replace it. So we also look for the key in the stream's index. If NATS cannot read the index
--- either, the write fails.
---@param name string
---@param is_blind? boolean true if the caller overwrites the value, whatever it is. The index is
---   then skipped, but only with one replica, since replicas could disagree on that write
---@return string? text
---@return any revision the key's revision, or why the read failed; nil if the key is missing
function Bucket:get(name, is_blind)
  local text, revision = self.stream.values:get(name)
  if revision or is_blind and self:is_unreplicated() then
    return text, revision
  end
  local is_listed, why = self.stream.values:lists(name)
  if not is_listed then
    return nil, why
  end
  text, revision = self.stream.values:get(name) -- another host may have just created it
  return text, revision or ("NATS cannot read a key of the bucket %s: check its disk, and its "
    .. "limit on open files"):format(self.name)
end

--- Reads the key `format`, and creates it with a new bucket id if it is missing. That also migrates
--- a bucket of format 1, which differs only in having no `format` key and no long keys.
---@return string? text
---@return string? why
function Bucket:read_format()
  for _ = 1, MOST_CONFLICTS do
    local text, why = self:get("format")
    if text or why then
      return text, why
    end
    text = json.encode({ format = FORMAT, id = ("%d-%s"):format(os.time(), token()) }, true)
    local done, reason = self.stream.values:put("format", text, 0)
    if done ~= false then
      return done and text, reason
    end
  end
  return nil, self.name .. ": cannot read its format"
end

-- Opens the stream, and checks that it has a leader. Do not probe with a get: it crashes
-- nats-server 2.9 while another node is still creating the bucket.
---@return boolean? ok
---@return string? why
---@return boolean? may_retry
---@return boolean? is_denied true if only a new permission would help
function Bucket:reach()
  local info, why, is_denied = self.stream:open()
  if not info then
    return nil, why, true, is_denied
  end
  local defect = self.stream:defect(info)
  if defect and not self.id then -- a running process continues, and `status` reports the defect
    return nil, defect, false
  end
  self.info, self.needs_ids = info, self.needs_ids or rules.needs_message_ids(info)
  local revision, reason, is_full = self.stream:probe()
  if revision or is_full then
    self.revision = revision or 0
    return true
  end
  return nil, self.stream:outage(info) or reason, true
end

--- Finds the bucket, or creates it, and checks its settings and format.
---@param tries integer how many times to try if JetStream is not ready
---@return boolean? is_same false if the server has lost the bucket that we knew
---@return string? why
---@return boolean? may_retry whether a later try may succeed
---@return boolean? is_denied true if only a new permission would help
function Bucket:find(tries)
  local reconnects = self.connection:reconnects()
  local ok, reason, may_retry, is_denied = self:reach()
  if may_retry and not is_denied and tries > 1 and machine.wait(PAUSE) then
    return self:find(tries - 1)
  elseif not ok then
    return nil, reason, may_retry, is_denied
  end
  local text, why = self:read_format()
  if not text then
    return nil, why, true
  end
  local found = json.decode(text)
  if type(found) ~= "table" or found.format ~= FORMAT then
    local number = type(found) == "table" and math.type(found.format) == "integer" and found.format
    return nil, ("the bucket %s has %s, and this program knows formats 1 and %d; update it, or "
      .. "choose another --cluster"):format(self.name,
      number and "format " .. number or "an unknown format", FORMAT)
  end
  local offset, revision = self:get(buckets.TSO_OFFSET)
  if not offset and revision then
    return nil, revision, true
  end
  self.tso_offset = offset and math.tointeger(tonumber(offset)) or 0
  local is_same = self.id == nil or self.id == found.id
  self.id, self.reconnects, self.checked_in = found.id, reconnects, reconnects
  return is_same
end

--- Creates the object for a cluster's bucket. It is usable once `find` has succeeded.
---@param cluster table see live.cluster
---@param say? fun(text: string) prints what happens to the bucket later
---@return live.Bucket
function buckets.new(cluster, say)
  local stream = streams.of(cluster)
  return setmetatable({ cluster = cluster, connection = cluster.connection, stream = stream,
    name = stream.bucket, say = say or function() end, next_check = 0, next_reminder = 0,
    revision = 0, tso_offset = 0 }, Bucket)
end

--- Opens the bucket of a cluster, or creates it.
---@param cluster table see live.cluster
---@return live.Bucket?
---@return string? why
function buckets.open(cluster)
  local bucket = buckets.new(cluster)
  local ok, why, _, is_denied = bucket:find(FIRST_TRIES)
  if is_denied then
    return nil, ("this login may not use the bucket. Use that of the nodes, from node.env (%s)")
      :format(why)
  end
  return ok and bucket or nil, why
end

--- Checks the bucket again if there was an error or a reconnect since the last check. After a
--- failed check, it returns the same failure for up to a second without asking the server, so that
--- requests do not pile up behind timeouts.
---@return string? why the reason why the bucket cannot serve this request
function Bucket:check()
  if not self.connection:server() then
    return "there is no server"
  elseif self.reconnects == self.connection:reconnects() then
    return nil
  elseif os.time() < self.next_check then
    return self.failure
  end
  local is_same, why = self:find(1)
  if is_same == nil then
    if why ~= self.failure then
      self.say("the services cannot use their values: " .. why)
    end
    self.failure, self.next_check = why, os.time() + 1
    return why
  end
  self.failure = nil
  if not is_same then
    why = "NATS has another bucket for this cluster than before"
    self.say(why)
    return why
  end
  return nil
end

--- Returns whether no check has succeeded on the current connection.
---@return boolean
function Bucket:has_reconnected()
  return self.checked_in ~= self.connection:reconnects()
end

-- The 64-bit FNV-1a hash. A long key is also stored with its value, so a collision is detected.
---@param text string
---@return integer
local function hash(text)
  local sum = 0xcbf29ce484222325
  for i = 1, #text do
    sum = (sum ~ text:byte(i)) * 0x100000001b3
  end
  return sum
end

--- Encodes a service's key for the bucket. The key may be any JSON, but JetStream allows only a few
--- characters. So we write the key in hexadecimal, or hash it if it is too long.
---@param service string
---@param key string
---@return string name the key's name in the bucket
---@return string prefix the text that must precede the stored value; empty unless the key is hashed
function Bucket:place(service, key)
  if #("$KV.%s.%s."):format(self.name, service) + 2 * #key > SUBJECT_BYTES then
    return ("%s.long.%016x"):format(service, hash(key)), key .. "\n"
  end
  return service .. "." .. key:gsub(".", function(char) return ("%02x"):format(char:byte()) end), ""
end

--- Makes the next call of `check` ask the server again.
function Bucket:recheck_later()
  self.reconnects = nil
end

--- Returns the error for a failed call, and makes the next request check the bucket again.
---@param kind string the name of the error
---@param why string?
---@return nil
---@return table error
function Bucket:fail(kind, why)
  self:recheck_later()
  return nil, errors.new(kind, why)
end

--- Logs that the store is full, at most once in REMINDER seconds.
---@param why string
function Bucket:report_full(why)
  if os.time() >= self.next_reminder then
    self.next_reminder = os.time() + REMINDER
    self.say("the services cannot write: " .. why)
  end
end

--- Writes a key as Values:put does, but refuses if space is so short that NATS might erase a
--- value.
---@param name string
---@param text string
---@param revision? integer
---@param old? string the stored text that a service's write replaces. Without it, the write may use
---   up the whole reserve
---@return integer|false|nil revision
---@return string? why
---@return boolean? is_read_only true if the store is full, nothing was written, and reads cannot be
---   stale
function Bucket:put(name, text, revision, old)
  local growth, reserves = #text, RESERVES.host
  if old then
    growth = #text - #old
    reserves = growth > 0 and RESERVES.growth or RESERVES.rewrite
  end
  -- The name is in the subject and in a header.
  local overhead = RECORD_BYTES + #self.name + 2 * #name
  local limit, reason = self.stream.space:shortage(growth + overhead, reserves)
  if limit then
    reason = ("the store of the bucket %s is full: raise %s"):format(self.name, limit.name)
    self:report_full(reason)
    return nil, reason, self:is_unreplicated()
  elseif reason then
    return nil, reason
  end
  local highest = self.revision
  local done, why, is_full, may_be_erased = self.stream.values:put(name, text, revision,
    self.needs_ids)
  if is_full then
    self:report_full(why --[[@as string]])
  elseif done and done <= highest then -- it was deleted and created again, without a reconnect
    self:recheck_later()
    return nil, ("the bucket %s has been replaced"):format(self.name)
  elseif done then
    self.revision = math.max(self.revision, done)
  end
  return done, why, is_full and not may_be_erased and self:is_unreplicated()
end

--- Returns whether the bucket has only one replica. Then no read is stale, and a refused write has
--- definitely not happened.
---@return boolean
function Bucket:is_unreplicated()
  local info = self.info
  if info and info.config.num_replicas == 1 and info.cluster and info.cluster.name then
    info = self.stream:info() -- an operator may have added replicas
    self.info = info or self.info
  end
  return info ~= nil and info.config.num_replicas == 1
end

--- Reads and changes the value of a key in one atomic step. Call `check` first.
---@param service string
---@param key string the key, encoded as JSON
---@param change fun(text: string?): table, string? gets the current value. It returns the reply,
---   and the new value if there is one. It is called again after each conflict
---@param is_blind? boolean true if `change` ignores the old value
---@return table? reply
---@return table? error
function Bucket:update(service, key, change, is_blind)
  local name, prefix = self:place(service, key)
  local deadline, most = os.time() + MOST_SECONDS, self.connection:max_payload() - HEADROOM
  for _ = 1, MOST_CONFLICTS do
    local stored, revision = self:get(name, is_blind)
    if not stored and revision then
      return self:fail("temporarily_unavailable", revision)
    elseif stored and stored ~= NONE and stored:sub(1, #prefix) ~= prefix then
      return nil, errors.new("abort", "another key of this store has the same hash")
    end
    local reply, new = change(stored and stored ~= NONE and stored:sub(#prefix + 1) or nil)
    -- Only a write confirms that a key is missing; see `get`.
    if stored and not new and self:is_unreplicated() then
      return reply
    elseif new and #prefix + #new > most then
      return nil, errors.new("malformed_request", ("the key and value have %d bytes, and the "
        .. "server's max_payload leaves room for %d"):format(#key + #new, most))
    end
    local done, reason, is_read_only = self:put(name, new and prefix .. new or stored or NONE,
      revision or 0, stored or NONE)
    if done then
      return reply
    elseif is_read_only then
      return nil, errors.new("temporarily_unavailable", reason)
    elseif done == nil then
      return self:fail("timeout", reason)
    elseif os.time() > deadline then
      break
    end
  end
  return nil, errors.new("temporarily_unavailable", "other requests changed the key each time")
end

--- Returns a timestamp for lin-tso, which is higher than all earlier ones. Call `check` first.
---@param service string
---@return integer?
---@return table? error
function Bucket:next_number(service)
  local revision, reason, is_read_only = self:put(service .. ".ts", NONE)
  if not revision then
    return self:fail(is_read_only and "temporarily_unavailable" or "timeout", reason)
  end
  return revision + self.tso_offset
end

return buckets
