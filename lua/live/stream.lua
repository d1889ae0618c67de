--- Finds, creates and checks the JetStream stream behind a cluster's bucket.
--
-- It sends the requests of JetStream's API itself, since the key-value functions of libnats hide
-- the settings and the error codes.
-- @module live.stream

local json = require "hearsay.json"
local machine = require "hearsay.machine"
local rules = require "live.stream_rules"
local spaces = require "live.space"

local TIMEOUT = 2 -- seconds for an answer
local GATHERING = 10 -- seconds for a new cluster of NATS to find its third server
local NEARLY_FULL = 2 -- reserves of live.space that are left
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
---@field refused_at? number when the servers first refused three replicas
local Stream = {}
Stream.__index = Stream

local streams = {}

---@param cluster table see live.cluster; its connection uses this stream from now on
---@return live.Stream
function streams.of(cluster)
  local bucket = "hearsay-" .. cluster.name
  cluster.connection:use_bucket(bucket)
  local stream = setmetatable({ cluster = cluster, bucket = bucket, name = "KV_" .. bucket },
    Stream)
  stream.space = spaces.of(stream)
  return stream
end

---@param request string
---@param body? table
---@param seconds? number to wait for the answer
---@return table? answer
---@return string? why
---@return integer? code of JetStream's error
---@return boolean? is_denied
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

--- Returns the stream's settings and state, as `call` does.
---@return table? info
---@return string? why
---@return integer? code
---@return boolean? is_denied
function Stream:info()
  return self:call("STREAM.INFO." .. self.name)
end

--- Whether the stream's index of subjects has a key. NATS 2.9.15 to 2.10.9 scan all keys for it.
---@param key string
---@return boolean?
---@return string? why
function Stream:lists(key)
  local subject = ("$KV.%s.%s"):format(self.bucket, key)
  local info, why = self:call("STREAM.INFO." .. self.name, { subjects_filter = subject })
  return info and (info.state.subjects or {})[subject] ~= nil, why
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

-- Servers need not advertise each other, so only a try shows whether there are three. If the user
-- has named three, we never settle for one replica.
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
function Stream:open()
  local info, why, code = self:info()
  if code == NOT_FOUND then
    info, why = self:create()
  end
  if info then
    self.refused_at = nil
  end
  return info, why
end

--- Explains why the cluster should not start on this stream.
---@param info table
---@return string?
function Stream:defect(info)
  local defect = rules.defect(info.config)
  return defect and ("the bucket %s has %s. Change that in the stream %s, or choose another "
    .. "--cluster"):format(self.bucket, defect, self.name)
end

---@param info table
---@return string[] sentences about the risks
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

--- Explains why the stream has no leader, if so. Servers whose store is full elect none.
---@param info table
---@return string?
function Stream:outage(info)
  if info.cluster and info.cluster.name and not info.cluster.leader then
    return ("the bucket %s has no leader: most of its servers are down, or their store is full "
      .. "(it has %d bytes; see max_file_store)"):format(self.bucket, info.state.bytes)
  end
  return nil
end

--- Writes a key that means nothing.
---@return integer? revision
---@return string? why
---@return boolean? is_full false if we have no permission
function Stream:probe()
  return self.cluster.connection:put("ready", "")
end

--- Explains why the bucket does not work, for `status`. Creates nothing. A user who may only watch
-- the nodes learns nothing about the bucket.
---@return string?
---@return boolean? lacks_jetstream true if our account has none. The hosts may use another account
function Stream:problem()
  local info, why, code, is_denied = self:info()
  if code == NOT_IN_ACCOUNT then
    return nil, true
  elseif code == NOT_FOUND or is_denied then
    return nil
  elseif not info then
    return why
  end
  local revision, reason, is_full = self:probe()
  local problem = self:defect(info) or is_full and reason or self:outage(info)
  if problem then
    return problem
  elseif not revision and is_full == nil then
    return ("a write failed (%s): check the servers, and the subjects of the stream %s")
      :format(reason, self.name)
  elseif (info.config.max_msgs or 0) > 0 and info.state.messages >= info.config.max_msgs then
    return ("the store of the bucket %s is full: raise the stream's max_msgs"):format(self.bucket)
  end
  local limit = self.space:shortage(0, NEARLY_FULL)
  return limit and ("the store of the bucket %s is full, or nearly: raise %s")
    :format(self.bucket, limit.name)
end

return streams
