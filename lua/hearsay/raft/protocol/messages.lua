--- The messages between servers, and what each must have.
--
-- A server handles them only when another server sent them: a client that sends one gets error 12.
-- @module hearsay.raft.protocol.messages

local brief = require "hearsay.brief"
local cluster = require "hearsay.internal.cluster"
local codec = require "hearsay.raft.protocol.codec"
local host = require "hearsay.host"
local errors = require "hearsay.errors"
local malformed = require "hearsay.malformed"
local node = require "hearsay"
local own = require "hearsay.internal.own"
local text_parts = require "hearsay.internal.text_parts"

local NONE = {}

local messages = {}

local fields = {
  -- RequestVote. `is_trial` asks for a pre-vote. The reply has `term` and `is_granted`, and
  -- `time_us` if the voter has the candidate's last entry.
  raft_vote = {
    term = "natural", is_trial = "boolean", last_index = "natural", last_term = "natural",
  },
  -- AppendEntries, and InstallSnapshot where it has a `part`. For `prev_time_us` see Log:has.
  -- hearsay.raft.protocol.peer explains the reply.
  --   reads     each [session, number], may be answered once `commit` is applied
  --   stamp     the leader's time
  --   echo      the stamp of the newest append whose answer it has
  --   round_ms  see hearsay.raft.protocol.timing
  --   stored    the last entry that the follower has confirmed
  --   time_us   the group's time: see hearsay.raft.protocol.clock
  --   waits     the leader serves no clients: see hearsay.raft.guards.deployment
  --   offer     a waiting follower may ask for a snapshot that reaches this index
  raft_append = {
    term = "natural", prev_index = "natural", prev_term = "natural", entries = "array",
    commit = "natural", reads = "array?", part = "object?", stamp = "number?",
    echo = "number?", round_ms = "natural?", stored = "natural?", time_us = "natural?",
    prev_time_us = "natural?", waits = "boolean?", offer = "natural?",
  },
  -- Requests of clients, on their way to the leader of `term`. A change is [number, expires_ms,
  -- operation], and a read has no operation. The sender waits for it until `expires_ms` on the
  -- leader's clock, and for no request with a number below `floor`. `fingerprint` is that of its
  -- script.
  raft_forward = {
    term = "natural", session = "natural", floor = "natural", requests = "array",
    fingerprint = "string?",
  },
  -- The leader of `term` will never append these requests.
  raft_refused = { term = "natural", session = "natural", numbers = "array" },
  -- The leader of `term` asks a follower to stand for election: see hearsay.raft.protocol.handover.
  raft_take_over = { term = "natural" },
  -- The question of a server with an empty disk: see hearsay.raft.protocol.rejoin. A server that
  -- cannot apply its log asks it too.
  raft_survey = {},
  -- Begins a comparison of states, or has the sender's hash: see hearsay.raft.guards.comparison.
  raft_compare = {
    term = "natural", number = "natural", index = "natural", ids = "array", hash = "integer?",
    is_vote = "boolean?", vote = "integer?", script = "string?", standing = "string?",
  },
}

-- The lists in each message: the field, what each item must be, and a test for that.
local lists = {
  raft_append = {
    { name = "entries", expected = "[term, command, time]", is_right = codec.is_entry },
    { name = "reads", expected = "[session, number]", is_right = codec.is_read },
  },
  raft_forward = {
    { name = "requests", expected = "[number, expires_ms, operation]",
      is_right = codec.is_request },
  },
  raft_compare = { { name = "ids", expected = "a server", is_right = cluster.place_of } },
}

-- Checks the inside of a message. A malformed entry would stay in the log, and stop the server at
-- every attempt to apply it.
local function check(kind, body)
  local own_lists = lists[kind] or NONE
  for i = 1, #own_lists do
    local list = own_lists[i]
    local items, is_right = body[list.name] or NONE, list.is_right
    for j = 1, #items do
      if not is_right(items[j]) then
        local expected = ("each of the %s to be %s"):format(list.name, list.expected)
        return malformed(kind, expected, items[j])
      end
    end
  end
  local part = fields[kind].part and body.part
  if part and not text_parts.is_part(part) then
    return malformed(kind, '"part" to be {offset, total, text}', part)
  end
  return true
end

--- Registers the handler of a message type.
-- @tparam string name
-- @tparam fun(id:string,body:table):table? fn called with the sender and the body, returns the
--   reply
function messages.on(name, fn)
  own.on(name, fields[name], function(msg)
    host.will_retry()
    if msg.src == node.id or not cluster.place_of(msg.src) then
      return nil, errors.new("malformed_request", ("%s: expected a server of the group, got %s")
        :format(name, brief(msg.src)))
    end
    local ok, err = check(name, msg.body)
    if not ok then
      return nil, err
    end
    return fn(msg.src, msg.body)
  end)
end

return messages
