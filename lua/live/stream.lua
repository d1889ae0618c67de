--- Finds, creates and checks the JetStream stream behind a cluster's bucket.
--
-- JetStream stores a key-value bucket as a stream with one subject for each key. The first host
-- creates that stream, with three replicas if the servers allow it. An operator may also have
-- created or changed it. So a starting host refuses settings that lose acknowledged writes, and
-- warns of risky settings. live.stream_rules lists both.
--
-- This module sends the requests of JetStream's API itself, since the key-value functions of
-- libnats hide the settings and the error codes.
-- @module live.stream

local json = require "hearsay.json"
local machine = require "hearsay.machine"
local rules = require "live.stream_rules"
local spaces = require "live.space"
local values = require "live.values"

local TIMEOUT = 2 -- seconds to wait for an answer
local GATHERING = 10 -- seconds that we give a new NATS cluster to find its third server
local NEARLY_FULL = 2 -- `status` reports a problem if fewer reserves of live.space are left
local NOT_FOUND, NOT_CLUSTERED, NOT_IN_ACCOUNT = 10059, 10074, 10039
local TRANSIENT = { [10008] = true, [10058] = true } -- no leader; another host has created it
local NO_JETSTREAM = "the server keeps no values: start it with JetStream, as in nats-server -js, "
  .. "and a majority of the servers if there are several"
local NO_ANSWER = "JetStream does not answer: check that most servers run, and read their logs"

---@class live.Stream
---@field cluster table see live.cluster
---@field bucket string the name of the bucket
---@field name string
---@field space live.Space
---@field values live.Values
---@field refused_at? number when the servers first refused three replicas
local Stream = {}
Stream.__index = Stream

local streams = {}

---@param cluster table see live.cluster
---@return live.Stream
function streams.of(cluster)
  local bucket = "hearsay-" .. cluster.name
  local stream = setmetatable({ cluster = cluster, bucket = bucket, name = "KV_" .. bucket,
    values = values.of(cluster.connection, bucket) }, Stream)
  stream.space = spaces.of(stream)
  return stream
end

--- Sends a request to JetStream's API, and waits for the answer.
---@param request string the subject, without "$JS.API."
---@param body? table
---@param seconds? number how long to wait for the answer
---@return table? answer
---@return string? why
---@return integer? code JetStream's error code
---@return boolean? is_denied true if this user has no permission for the request
function Stream:call(request, body, seconds)
  local text, why, is_nobody, is_denied = self.cluster.connection:ask("$JS.API." .. request,
    body and json.encode(body) or "", seconds or TIMEOUT)
  local answer = text and json.decode(text, false, true) -- 2.10 may reserve 2^64 - 1 bytes
  if is_denied then
    return nil, why, nil, true
  elseif type(answer) ~= "table" then
    return nil, is_nobody and NO_JETSTREAM or NO_ANSWER
  elseif answer.error then
    return nil, ("%s: %s"):format(self.bucket, answer.error.description), answer.error.err_code
  end
  return answer
end

--- Returns the stream's settings and state. The results are those of `call`.
---@return table? info
---@return string? why
---@return integer? code
---@return boolean? is_denied
function Stream:info()
  return self:call("STREAM.INFO." .. self.name)
end

--- Removes all keys that begin with a word and a dot.
---@param word string
---@return boolean? ok
---@return string? why
function Stream:purge(word)
  local answer, why = self:call("STREAM.PURGE." .. self.name,
    { filter = self.values:subject(word .. ".>") })
  return answer and true, why
end

---@param replicas integer
---@return table? info
---@return string? why
---@return integer? code
---@return boolean? is_denied
function Stream:create_with(replicas)
  return self:call("STREAM.CREATE." .. self.name, { name = self.name, num_replicas = replicas,
    subjects = { ("$KV.%s.>"):format(self.bucket) }, storage = "file", retention = "limits",
    discard = "new", max_msgs_per_subject = 1,
    allow_rollup_hdrs = true, deny_delete = true, allow_direct = true })
end

-- Creates the stream with three replicas, or with one if there are too few servers. Servers need
-- not advertise each other, so we can only find out by trying. If --nats names three or more
-- servers, we never fall back to one replica.
---@return table? info
---@return string? why
function Stream:create()
  local info, why, code = self:create_with(rules.REPLICAS)
  if not code or TRANSIENT[code] then
    return info, why
  end
  self.refused_at = self.refused_at or machine.now()
  if self.cluster.server_count >= rules.REPLICAS
    or code ~= NOT_CLUSTERED and machine.now() < self.refused_at + GATHERING then
    return nil, why .. " (three replicas need three servers in one cluster)"
  end
  info, why = self:create_with(1)
  return info, why
end

--- Finds the stream, or creates it.
---@return table? info
---@return string? why
---@return boolean? is_denied true if this user may not look for it
function Stream:open()
  local info, why, code, is_denied = self:info()
  if code == NOT_FOUND then
    info, why = self:create()
  end
  if info then
    self.refused_at = nil
  end
  return info, why, is_denied
end

--- Explains why the cluster must not start on this stream. Returns nil if its settings are safe.
---@param info table
---@return string?
function Stream:defect(info)
  local defect = rules.defect(info.config)
  return defect and ("the bucket %s has %s. Change that in the stream %s, or choose another "
    .. "--cluster"):format(self.bucket, defect, self.name)
end

--- Returns the warnings that a host logs at its start, about risky settings and storage limits.
---@param info table
---@return string[] warnings
function Stream:warnings(info)
  local warnings = {}
  for _, risk in ipairs(rules.risks(info)) do
    table.insert(warnings, ("the bucket %s has %s"):format(self.bucket, risk))
  end
  self.space:measure()
  for _, limit in ipairs(self.space.limits) do
    table.insert(warnings, ("NATS can erase keys of the bucket %s at %s. Hosts stop writing before "
      .. "that, but concurrent writes may still reach it. Use the server's max_file_store instead")
      :format(self.bucket, limit.name))
  end
  if self.space.is_account_hidden then
    table.insert(warnings, "cannot check the account's storage limit, at which NATS can erase "
      .. "keys. Allow this user to publish to $JS.API.INFO")
  end
  return warnings
end

--- Returns an explanation if the stream has no leader. Servers also elect no leader when their
--- store is full.
---@param info table
---@return string?
function Stream:outage(info)
  if info.cluster and info.cluster.name and not info.cluster.leader then
    return ("the bucket %s has no leader: most of its servers are down, or their store is full "
      .. "(it has %d bytes; see max_file_store)"):format(self.bucket, info.state.bytes)
  end
  return nil
end

--- Tests whether the bucket accepts writes, by writing the key `ready`, which nothing reads.
---@return integer|false|nil revision
---@return string? why
---@return boolean? is_full true if the store is full; false if we have no permission to write
function Stream:probe()
  return self.values:put("ready", "")
end

--- Explains why the bucket does not work, for `status`. It never creates the stream. Returns nil if
--- the bucket works or does not exist, or if this user has no permission to look at it. It also
--- returns nil if our NATS account has no JetStream, since the hosts may use another account.
---@return string?
function Stream:problem()
  local info, why, code, is_denied = self:info()
  if code == NOT_IN_ACCOUNT or code == NOT_FOUND or is_denied then
    return nil
  elseif not info then
    return why
  end
  local revision, reason, is_full = self:probe()
  local problem = self:defect(info) or is_full and reason or self:outage(info)
  if problem then
    return problem
  elseif not revision and is_full == nil then
    -- After a failed write to its disk, NATS ignores all writes, and only its log says why.
    return ("a write failed (%s). If the disk of a NATS server has been full, make room and "
      .. "restart that server. Otherwise read its log, and check the subjects of the stream %s")
      :format(reason, self.name)
  elseif (info.config.max_msgs or 0) > 0 and info.state.messages >= info.config.max_msgs then
    return ("the store of the bucket %s is full: raise the stream's max_msgs"):format(self.bucket)
  end
  local limit = self.space:shortage(0, NEARLY_FULL)
  if limit then
    return ("the store of the bucket %s is full, or nearly: raise %s")
      :format(self.bucket, limit.name)
  end
  local absent = rules.absent_servers(info)
  return absent[1] and ("the NATS server %s is down or cut off: bring it back before another fails")
    :format(table.concat(absent, " and "))
end

return streams
