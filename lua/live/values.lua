--- Reads and writes single keys of a cluster's bucket. Each key has a revision, which is the
-- sequence number of its last message, and a write can require that the revision has not changed.
--
-- We send JetStream's requests ourselves, since the functions of libnats block until the answer has
-- come, and the services need requests that overlap (live.overlap).
-- @module live.values

local json = require "hearsay.json"
local live = require "live.core"

local TIMEOUT = 2 -- seconds to wait for an answer
local ACCOUNT_IS_FULL, SERVER_IS_FULL, NO_MESSAGE, STORE_FAILED = 10002, 10023, 10037, 10077

-- The errors which say that another write came first. NATS 2.11 adds the last two, for an earlier
-- write that is still being replicated.
local CONFLICTS = { [10071] = true, [10158] = true, [10164] = true }

---@class live.Values
---@field bucket string the name of the bucket
---@field channel table sends the requests: the connection, or a live.Channel
local Values = {}
Values.__index = Values

local values = {}

---@param connection table see live.connection
---@param bucket string the name of the bucket
---@return live.Values
function values.of(connection, bucket)
  return setmetatable({ channel = connection, bucket = bucket }, Values)
end

---@param key string letters, digits and -_=. only
---@return string
function Values:subject(key)
  return ("$KV.%s.%s"):format(self.bucket, key)
end

---@param subject string
---@param text string
---@param headers? table<string, string>
---@return table? answer it may be an error of JetStream
---@return string? why there is no answer, or the text of its error
---@return boolean? is_denied true if this user has no permission for the request
function Values:ask(subject, text, headers)
  local reply, why, _, is_denied = self.channel:ask(subject, text, TIMEOUT, headers)
  local answer = reply and json.decode(reply, false, true)
  if is_denied then
    return nil, why, true
  elseif type(answer) ~= "table" then
    return nil, ("%s: %s"):format(self.bucket, why or "the answer is not JetStream's")
  end
  return answer, answer.error and ("%s: %s"):format(self.bucket, answer.error.description)
end

--- Reads a key from the leader. A deposed leader may return a stale value. To be sure, write the
--- value again at its revision.
---@param key string
---@return string? text
---@return integer|string|nil revision the key's revision, or why the read failed; nil if the key is
---   missing
function Values:get(key)
  local answer, why = self:ask("$JS.API.STREAM.MSG.GET.KV_" .. self.bucket,
    json.encode({ last_by_subj = self:subject(key) }))
  if answer and answer.error and answer.error.err_code == NO_MESSAGE then
    return nil
  elseif not answer or why then
    return nil, why
  end
  local text = answer.message and live.from_base64(answer.message.data or "")
  if not text then
    return nil, self.bucket .. ": the answer has no value"
  end
  return text, answer.message.seq
end

--- Returns whether the stream's index of subjects lists a key. This is slow in NATS 2.9.15 to
--- 2.10.9, which scan all keys to answer it.
---@param key string
---@return boolean?
---@return string? why
function Values:lists(key)
  local subject = self:subject(key)
  local info, why = self:ask("$JS.API.STREAM.INFO.KV_" .. self.bucket,
    json.encode({ subjects_filter = subject }))
  if not info or why then
    return nil, why
  end
  return (info.state.subjects or {})[subject] ~= nil
end

-- Returns the name of the limit at which a write has failed. A stream's limits have no error codes
-- of their own, so we match the error's text.
---@param err table an error of JetStream
---@return string?
local function reached_limit(err)
  if err.err_code == SERVER_IS_FULL then
    return "the server's max_file_store or max_memory_store"
  elseif err.err_code == ACCOUNT_IS_FULL then
    return "the account's storage limit"
  elseif err.err_code ~= STORE_FAILED then
    return nil
  elseif err.description:find("maximum bytes exceeded") then
    return "the stream's max_bytes"
  end
  return err.description:find("maximum messages exceeded") and "the stream's max_msgs" or nil
end

--- Writes a key.
---
--- Before NATS 2.10, replicated servers check the revision before consensus, so two writes at the
--- same revision could both succeed. But those servers drop a second message with the same message
--- id, so we send an id that contains the revision. Later servers must get no id, since they
--- remember the id of a failed write, and would then refuse every write at that revision.
---@param key string
---@param text string
---@param revision? integer the revision that the key must have; 0 if it must not exist
---@param needs_id? boolean whether a server may be older than 2.10
---@return integer|false|nil revision the new revision; false if the key has another revision
---@return string? why an error, after which the outcome is unknown
---@return boolean? is_full true if the store is full; false if we have no permission to write
---@return boolean? may_be_erased true if NATS may have erased the key
function Values:put(key, text, revision, needs_id)
  local headers = revision and { ["Nats-Expected-Last-Subject-Sequence"] = tostring(revision),
    ["Nats-Msg-Id"] = needs_id and revision > 0 and key .. ":" .. revision or nil }
  local answer, why, is_denied = self:ask(self:subject(key), text, headers)
  if is_denied then
    return nil, why, false
  elseif not answer then
    return nil, why
  elseif answer.duplicate or answer.error and CONFLICTS[answer.error.err_code] then
    return false
  elseif not answer.error then
    return answer.seq
  end
  local limit = reached_limit(answer.error)
  if limit then
    return nil, ("the store of the bucket %s is full: raise %s"):format(self.bucket, limit), true,
      answer.error.err_code == ACCOUNT_IS_FULL
  end
  return nil, why
end

return values
