---@meta hearsay.kafka
-- Written by `make docs`.

---The requests of a kafka-like log. This module checks them; the script answers them.
---
---    local kafka = require "hearsay.kafka"
---    local synced_log = require "hearsay.synced_log"
---
---    local logs = synced_log.new { name = "kafka" }
---    kafka.serve { -- test it with --node-count 1
---      send = function(key, message) return logs:append(key, message) end,
---      poll = function(key, from) return logs:read(key, from, 100) end,
---      commit = function(key, offset) logs:commit(key, offset) end,
---      committed = function(key) return logs:committed(key) end,
---    }
---
---The requests, with any number of keys in all but the first:
---
---    send {key, msg}                  -> send_ok {offset}
---    poll {offsets: {key: from}}      -> poll_ok {msgs: {key: [[offset, msg], ..]}}
---    commit_offsets {offsets}         -> commit_offsets_ok
---    list_committed_offsets {keys}    -> list_committed_offsets_ok {offsets}
---
---If any part of a request is malformed, such as one offset of several, the whole request gets
---error 12 and changes nothing. So does a `send` whose key and message are too long for the reply
---to a poll: see `flow.capacity`.
---@class hearsay.kafka
local kafka = {}

---@class hearsay.kafka.serve.script
---@field send fun(key:string,value:any,msg:hearsay.message):integer?,any stores a message, and returns its offset, or nil and an error. To reply to the request `msg` itself, return nothing
---@field refresh? fun() called once before each poll and each list of committed offsets
---@field poll? fun(key:string,from:integer):table returns an array of {offset, message} that begins at an offset
---@field commit? fun(key:string,offset:integer) stores a committed offset
---@field committed? fun(key:string):integer? returns the committed offset of a key, or nil if there is none
---@field poll_all? fun(offsets:table,keys:string[]):table in place of poll: gets all keys of a request at once, and returns key to array
---@field commit_all? fun(offsets:table,keys:string[]):any,any in place of commit; may return nil and an error
---@field committed_all? fun(keys:string[]):table in place of committed: returns key to offset

---Registers the handlers of the four requests.
---@param script hearsay.kafka.serve.script functions that answer them; like handlers they may wait and raise errors
function kafka.serve(script) end

---Reads the messages for a poll: at most 512 KiB (8 times `flow.limit()`) over all keys, or one
---larger message. If there are more, the keys share the bytes, and the client gets the rest in
---later polls. A busy key cannot starve the others.
---
---    local function poll_all(offsets, keys) return kafka.read(logs, offsets, keys) end
---@param logs any see hearsay.log
---@param offsets table key to the offset to read from
---@param keys string[] those of `offsets`
---@param max? integer messages of a key at most
---@param below? integer only messages with lower offsets than this
---@return table # key to array
function kafka.read(logs, offsets, keys, max, below) end

---Removes the committed messages of a key, except for the last few. Later polls from a lower
---offset begin at the first message that is left.
---@param logs any see hearsay.log
---@param key string
---@param keep number how many committed offsets to keep; math.huge keeps all
---@param below? integer messages from this offset on count as not committed, and stay
function kafka.retain(logs, key, keep, below) end

---Returns the result of a request to a store, and raises its error, which so becomes this node's
---reply.
---
---Raises `err` if the value is nil
---@param value any
---@param err hearsay.errors.err
---@return any # the value
function kafka.need(value, err) end

---Functions that keep committed offsets in a key-value store, each under a key of its own.
---@param store hearsay.kv.Store see hearsay.kv
---@return fun(key:string,offset:integer) # commit, as kafka.serve takes it
---@return fun(key:string):integer? # committed, as kafka.serve takes it
function kafka.commits_in(store) end

return kafka
