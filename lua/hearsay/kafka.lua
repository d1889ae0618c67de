--- The requests of a kafka-like log. This module checks them; the script answers them.
--
--     local kafka = require "hearsay.kafka"
--     local synced_log = require "hearsay.synced_log"
--
--     local logs = synced_log.new { name = "kafka" }
--     kafka.serve { -- test it with --node-count 1
--       send = function(key, message) return logs:append(key, message) end,
--       poll = function(key, from) return logs:read(key, from, 100) end,
--       commit = function(key, offset) logs:commit(key, offset) end,
--       committed = function(key) return logs:committed(key) end,
--     }
--
-- The requests, with any number of keys in all but the first:
--
--     send {key, msg}                  -> send_ok {offset}
--     poll {offsets: {key: from}}      -> poll_ok {msgs: {key: [[offset, msg], ..]}}
--     commit_offsets {offsets}         -> commit_offsets_ok
--     list_committed_offsets {keys}    -> list_committed_offsets_ok {offsets}
--
-- If any part of a request is malformed, such as one offset of several, the whole request gets
-- error 12 and changes nothing. So does a `send` whose key and message are too long for the reply
-- to a poll: see `flow.capacity`.
-- @module hearsay.kafka

local brief = require "hearsay.brief"
local errors = require "hearsay.errors"
local expect = require "hearsay.internal.expect"
local flow = require "hearsay.flow"
local intake = require "hearsay.internal.intake"
local json = require "hearsay.json"
local node = require "hearsay"
local take_options = require "hearsay.take_options"

local LAST_OFFSET = math.maxinteger - 1 -- so that each offset has a next one

-- A reply may be as large as this many messages between nodes. Maelstrom's final poll reads all
-- logs from the start, and counts the age of any message that the reply leaves out as lag.
local POLL_MESSAGES = 8

local FUNCTIONS = {
  send = { "function" }, refresh = { "function" },
  poll = { "function" }, poll_all = { "function" },
  commit = { "function" }, commit_all = { "function" },
  committed = { "function" }, committed_all = { "function" },
}

-- Every reply has room for a number under a key of this many bytes.
local SHORT_KEY <const> = 32

local check_memory, math_type = intake.check_memory, math.type

local kafka = {}

local function refuse(body, expected, got)
  error(errors.new("malformed_request", ("%s: expected %s, got %s"):format(body.type, expected,
    brief(got))), 0)
end

-- Returns the keys of the offsets in a body, sorted, so that a run can be repeated.
local function check_offsets(body)
  local keys = {}
  for key, offset in pairs(body.offsets) do
    if math.type(offset) ~= "integer" or offset < 0 or offset > LAST_OFFSET then
      refuse(body, "each of the offsets to be a whole number from 0 to 2^63 - 2", offset)
    end
    keys[#keys + 1] = key
  end
  table.sort(keys)
  return keys
end

local function check_keys(body)
  for _, key in ipairs(body.keys) do
    if type(key) ~= "string" then
      refuse(body, "each of the keys to be a string", key)
    end
  end
end

-- Refuses a message that no reply to a poll could carry, since it would block its key for good. It
-- may have fitted into its request, since a reply has more fields and may spell out numbers.
local function check_message(body)
  local capacity = flow.capacity()
  if intake.check_depth(body.msg) + intake.check_depth(body.key) > capacity then
    local bytes = #json.encode(body.msg) + #json.encode(body.key)
    if bytes > capacity then
      error(errors.new("malformed_request", ("send: the key and the message have %d bytes, and the "
        .. "reply to a poll has room for %d"):format(bytes, capacity)), 0)
    end
  end
end

--- Registers the handlers of the four requests.
-- @tparam table script functions that answer them; like handlers they may wait and raise errors
-- @tparam fun(key:string,value:any,msg:message):integer?,any script.send stores a message, and
--   returns its offset, or nil and an error. To reply to the request `msg` itself, return nothing
-- @tparam[opt] fun() script.refresh called once before each poll and each list of committed
--   offsets
-- @tparam[opt] fun(key:string,from:integer):table script.poll returns an array of {offset, message}
--   that begins at an offset
-- @tparam[opt] fun(key:string,offset:integer) script.commit stores a committed offset
-- @tparam[opt] fun(key:string):integer? script.committed returns the committed offset of a key, or
--   nil if there is none
-- @tparam[opt] fun(offsets:table,keys:{string,...}):table script.poll_all in place of poll: gets
--   all keys of a request at once, and returns key to array
-- @tparam[opt] fun(offsets:table,keys:{string,...}):any,any script.commit_all in place of commit;
--   may return nil and an error
-- @tparam[opt] fun(keys:{string,...}):table script.committed_all in place of committed: returns key
--   to offset
function kafka.serve(script)
  expect.that("kafka.serve", type(script) == "table" and rawget(script, 1) == nil,
    "a table of functions", script)
  take_options("kafka.serve", FUNCTIONS, script)
  local function given(name)
    return script[name] or error(("kafka.serve: the script has no function %s; it has %s"):format(
      name, table.concat(require("hearsay.sorted").keys(script), ", ")), 0)
  end
  local refresh = script.refresh or function() end
  local poll_all = script.poll_all or function(offsets, keys)
    local msgs = {}
    for _, key in ipairs(keys) do
      msgs[key] = given("poll")(key, offsets[key])
    end
    return msgs
  end
  local commit_all = script.commit_all or function(offsets, keys)
    for _, key in ipairs(keys) do
      given("commit")(key, offsets[key])
    end
  end
  local committed_all = script.committed_all or function(keys)
    local offsets = {}
    for _, key in ipairs(keys) do
      offsets[key] = given("committed")(key)
    end
    return offsets
  end

  node.on("send", { key = "string", msg = "any" }, function(msg)
    local key, value = msg.body.key, msg.body.msg
    if not math_type(value) or #key > SHORT_KEY then
      check_message(msg.body)
    end
    check_memory()
    local offset, err = (script.send or given("send"))(key, value, msg)
    if offset and node.is_checked then
      node.claim("the message at offset", offset, "of key", key, value)
    end
    return offset and { type = "send_ok", offset = offset }, err
  end)

  node.on("poll", { offsets = "object" }, function(msg)
    local keys = check_offsets(msg.body)
    refresh()
    local msgs = poll_all(msg.body.offsets, keys)
    for _, key in ipairs(keys) do
      if msgs[key] and #msgs[key] == 0 then
        msgs[key] = nil -- Maelstrom's checker crashes on keys without messages
      end
    end
    return { type = "poll_ok", msgs = msgs }
  end)

  node.on("commit_offsets", { offsets = "object" }, function(msg)
    local _, err = commit_all(msg.body.offsets, check_offsets(msg.body))
    return not err and { type = "commit_offsets_ok" } or nil, err
  end)

  node.on("list_committed_offsets", { keys = "array" }, function(msg)
    check_keys(msg.body)
    refresh()
    return { type = "list_committed_offsets_ok", offsets = committed_all(msg.body.keys) }
  end)
end

-- Divides the bytes of a reply among keys that have messages. It begins at a random key: a fixed
-- rotation could skip the same key for a client each time, if several clients poll in turn.
local function read_shares(read, keys, room)
  local msgs, first = {}, node.random(#keys)
  for i = 1, #keys do
    local key = keys[(first + i) % #keys + 1]
    local entries, bytes = read(key, room // (#keys - i + 1))
    if bytes <= room or i == 1 then
      msgs[key], room = entries, room - bytes
    end
    if room <= 0 then
      break
    end
  end
  return msgs
end

--- Reads the messages for a poll: at most 512 KiB (8 times `flow.limit()`) over all keys, or one
-- larger message. If there are more, the keys share the bytes, and the client gets the rest in
-- later polls. A busy key cannot starve the others.
--
--     local function poll_all(offsets, keys) return kafka.read(logs, offsets, keys) end
-- @param logs see hearsay.log
-- @tparam table offsets key to the offset to read from
-- @tparam {string,...} keys those of `offsets`
-- @tparam[opt] integer max messages of a key at most
-- @tparam[opt] integer below only messages with lower offsets than this
-- @treturn table key to array
function kafka.read(logs, offsets, keys, max, below)
  local function read(key, room)
    local frame = #json.encode(key) + #":[],"
    local entries, count, _, bytes = logs:read(key, offsets[key], max, below,
      math.max(room - frame, 0))
    return count > 0 and entries, frame + bytes
  end
  local msgs, busy, total, limit = {}, {}, 0, POLL_MESSAGES * flow.limit()
  for _, key in ipairs(keys) do
    local entries, bytes = read(key, total <= limit and limit or 0)
    if entries then
      table.insert(busy, key)
      total = total + bytes
      if total <= limit then
        msgs[key] = entries
      end
    end
  end
  return total <= limit and msgs or read_shares(read, busy, limit)
end

--- Removes the committed messages of a key, except for the last few. Later polls from a lower
-- offset begin at the first message that is left.
-- @param logs see hearsay.log
-- @tparam string key
-- @tparam number keep how many committed offsets to keep; math.huge keeps all
-- @tparam[opt] integer below messages from this offset on count as not committed, and stay
function kafka.retain(logs, key, keep, below)
  local after = math.min(logs:committed(key) or -1, logs:last(key) or -1) + 1
  local from = math.min(after, below or after) - keep
  if from > 0 then
    logs:retain(key, from)
  end
end

--- Returns the result of a request to a store, and raises its error, which so becomes this node's
-- reply.
-- @param value
-- @tparam err err
-- @return the value
-- @raise `err` if the value is nil
function kafka.need(value, err)
  if value == nil then
    error(err, 0)
  end
  return value
end

--- Functions that keep committed offsets in a key-value store, each under a key of its own.
-- @tparam store store see hearsay.kv
-- @treturn fun(key:string,offset:integer) commit, as kafka.serve takes it
-- @treturn fun(key:string):integer? committed, as kafka.serve takes it
function kafka.commits_in(store)
  local function commit(key, offset)
    kafka.need(store:update("committed " .. key, function(now)
      return offset > now and offset or nil
    end, -1))
  end
  return commit, function(key)
    local offset = kafka.need(store:read("committed " .. key, -1))
    return offset >= 0 and offset or nil
  end
end

return kafka
