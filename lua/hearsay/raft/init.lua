--- Raft: a state that all nodes share, and that changes in the same order at each of them.
--
--     local raft = require "hearsay.raft"
--
--     local values = {}
--     local group = raft.start {
--       apply = function(change) values[change[1]] = change[2] end, -- runs at every node
--       save = function() return values end,
--       load = function(saved) values = saved end,
--     }
--
--     node.on("write", function(msg)
--       local result, err = group:change({ msg.body.key, msg.body.value })
--       if not result then
--         return nil, err
--       end
--       return { type = "write_ok" }
--     end)
--
--     node.on("read", function(msg)
--       local ok, err = group:read() -- now `values` has every change that was answered before
--       if not ok then
--         return nil, err
--       end
--       return { type = "read_ok", value = values[msg.body.key] }
--     end)
--
-- Any node takes changes and reads, and forwards them to the leader. They are linearizable: once a
-- change is answered, every later read at any node sees it. Changes go through a log, which a
-- majority must have first. Reads need no entry in the log.
--
-- Cost: with n nodes, 2(n-1) messages for all requests of a `window`; and for each request at a
-- follower one message to the leader and at most one back.
--
-- Survives loss, duplication, reordering, pauses, wrong clocks, and partitions: a majority that can
-- reach each other continues within about two election time-outs. With `durable` it also survives
-- crashes of any nodes. Without it, a killed node must not return.
--
-- Sources, whose sections the comments name: D. Ongaro and J. Ousterhout, In Search of an
-- Understandable Consensus Algorithm (extended version), 2014; and for "dissertation", D. Ongaro,
-- Consensus: Bridging Theory and Practice, 2014. The group has the nodes of init and never changes.
--
--     election     who leads
--     replication  the leader's part
--     follower     the followers' part
--     requests     the requests of this server's clients
--     transfer     long snapshots, in parts
--     log          term, vote, entries and snapshot, in memory and on disk
--     machine      applies the log to the state
--     messages     what servers send each other
-- @module hearsay.raft

local election = require "hearsay.raft.election"
local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local follower = require "hearsay.raft.follower"
local json = require "hearsay.json"
local log = require "hearsay.raft.log"
local machine = require "hearsay.raft.machine"
local messages = require "hearsay.raft.messages"
local node = require "hearsay"
local replication = require "hearsay.raft.replication"
local requests = require "hearsay.raft.requests"
local take_options = require "hearsay.take_options"

local SMALL_SNAPSHOT = 65536 -- bytes
local ENTRY_OVERHEAD = 200 -- bytes of memory that an entry takes besides its text, roughly

local Server = {}
Server.__index = Server

local raft = {}

local OPTIONS = {
  apply = { "function", needed = true },
  save = { "function", needed = true },
  load = { "function", needed = true },
  durable = { "boolean", default = false },
  window = { "number", default = 0.03, from = 0, finite = true },
  election = { "number", default = 0.5, above = 0, finite = true },
  retry = { "number", default = 0.25, above = 0, finite = true },
  deadline = { "number", default = 0.9, from = 0, finite = true },
  snapshot = { "number", default = 1000, from = 1, finite = true },
  gather = { "number", default = 0, from = 0, finite = true },
  heartbeat = { "number", above = 0, finite = true },
  limit = { "number", default = 32000, from = 0 },
}

--- Starts this node's server of the group. Call it once, in the script's main part.
-- @tparam table options
-- @tparam fun(operation:any):any,any options.apply makes a change. Returns its result; or nil and
--   an error of hearsay.errors, or raises one. It must depend on the operation and the state only,
--   and must neither wait nor change the operation
-- @tparam fun():any options.save returns the state, which must be JSON
-- @tparam fun(saved:any) options.load replaces the state by a saved one
-- @tparam[opt=false] boolean options.durable keeps the log on this node's disk
-- @tparam[opt=0.03] number options.window seconds from a request to the round in which the leader
--   sends it: a longer window is cheaper and slower
-- @tparam[opt=0.5] number options.election seconds without a leader until there is an election, at
--   least. Should be ten round trips or more.
-- @tparam[opt] number options.heartbeat seconds between a leader's messages when there are no
--   requests; default: a fifth of `election`
-- @tparam[opt=0] number options.gather seconds in which a follower collects requests for one
--   message to the leader: worth it where many clients ask one node
-- @tparam[opt=32000] integer options.limit bytes of entries, or of a snapshot, in one message;
--   `flow.limit()` applies if that is less
-- @tparam[opt=0.25] number options.retry seconds until a request is forwarded again
-- @tparam[opt=0.9] number options.deadline seconds until a request is given up
-- @tparam[opt=1000] integer options.snapshot entries after which a snapshot replaces them. A
--   state of more than 64 KiB also waits until the entries are as large as its last snapshot
-- @treturn server
-- @raise on invalid options
function raft.start(options)
  if type(options) == "table" and options.resend ~= nil then
    options = require("hearsay.compat.raft").options(options)
  end
  local self = setmetatable({
    options = take_options("raft.start", OPTIONS, options),
    leader = nil, -- the id of the leader of this term, if it is known
    commit = 0, -- all entries up to this index are committed, and applied here
    applied_bytes = 0, -- of the entries since the last snapshot, if that is not a small one
    replication = nil, -- of a leader
  }, Server)
  node.on_init(function() self:open() end)
  return self
end

function Server:open()
  self.id, self.ids, self.quorum = node.id, node.ids, #node.ids // 2 + 1
  self.log = log.open(self.options.durable)
  self.term, self.vote = self.log.term, self.log.vote
  self.machine = machine.new(self.options)
  if self.log.snapshot.text then
    self.machine:load(self.log.snapshot.text)
    self.commit = self.log.snapshot.index
  end
  self.requests = requests.new(self)
  self.election = election.start(self)
  follower.start(self)
  messages.on("raft_forward", function(id, body)
    if self.replication and body.term == self.term then
      self.replication:take(id, body)
    end
  end)
  messages.on("raft_forwards", function(id, body)
    for _, request in ipairs(self.replication and body.term == self.term and body.requests or {}) do
      self.replication:take(id, { session = body.session, number = request[1], floor = body.floor,
        operation = request[2] })
    end
  end)
end

-- The bytes of entries, of requests or of a snapshot that a message may carry.
function Server:limit()
  return math.min(self.options.limit, flow.limit())
end

-- Begins a term. Callers must sync the log before they tell others.
function Server:set_term(term, vote)
  self.log:set_term(term, vote)
  self.term, self.vote = term, vote
end

-- A newer term in any message ends the one here (section 5.1).
function Server:see_term(term)
  if term > self.term then
    self:set_term(term, false)
    self:follow(nil)
  end
end

-- Follows a leader, or nobody until one is heard.
function Server:follow(leader)
  if self.replication then
    self.replication:stop()
    self.replication = nil
  end
  self:set_leader(leader)
end

function Server:lead()
  self.election:hear() -- the next candidacy may be due before the first round
  self.replication = replication.new(self)
  self.replication:start()
  self:set_leader(self.id)
end

function Server:set_leader(leader)
  local is_new = leader and leader ~= self.leader
  self.leader = leader
  if is_new then
    node.claim("the leader of term", self.term, leader)
    self.requests:restart()
  end
end

function Server:apply(command)
  local is_new, result, err = self.machine:apply(self.log:term_at(self.commit), command)
  node.claim("the request applied at entry", self.commit, is_new and command[2])
  if is_new then
    node.claim("the entry that applies request", command[2], "of", command[1], command[5] or 0,
      self.commit)
  end
  self.requests:applied(command, is_new, result, err)
end

-- Applies the entries up to an index, which are committed (section 5.3).
--
-- A snapshot costs as much as the state is large. So a large one waits until the log has grown by
-- its size, which makes the cost of a write constant (dissertation, section 5.1).
function Server:commit_to(index)
  local snapshot_bytes = #(self.log.snapshot.text or "")
  local is_small = snapshot_bytes <= SMALL_SNAPSHOT
  while self.commit < index do
    self.commit = self.commit + 1
    local command = self.log:command_at(self.commit)
    node.claim("the term of committed entry", self.commit, self.log:term_at(self.commit))
    if not is_small then
      self.applied_bytes = self.applied_bytes + self.log:size_at(self.commit) + ENTRY_OVERHEAD
    end
    if command then
      self:apply(command)
    end
  end
  self.requests:answer_reads()
  if self.commit - self.log.snapshot.index >= self.options.snapshot
    and (is_small or self.applied_bytes >= snapshot_bytes) then
    self.log:compact(self.commit, self.log:term_at(self.commit), self.machine:save())
    self.applied_bytes = 0
  end
end

-- Replaces the state by a newer snapshot of the leader (section 7).
function Server:restore(index, term, text)
  node.sometimes(true, "raft: a follower installs a snapshot")
  node.always(index >= self.commit, "raft: the commit index never goes back", self.commit, index)
  self.machine:load(text)
  self.log:compact(index, term, text)
  self.commit, self.applied_bytes = index, 0
end

-- An operation as the other servers will get it, four levels deep in an append; or nil and why that
-- cannot be. An entry that cannot be sent would stop the group for good.
local function as_sent(operation)
  local ok, text = pcall(json.encode, { { { { operation } } } })
  if not ok then
    return nil, text
  elseif #text > flow.capacity() then
    return nil, ("the operation has %d bytes, and a message has room for %d"):format(#text,
      flow.capacity())
  end
  local value, why = json.decode(text)
  return value and value[1][1][1][1], why
end

--- Makes a change once, and waits for its result. Call it in a handler or another coroutine.
-- @param operation what `apply` gets: any JSON value, but not nil
-- @return what `apply` returned, or true if that was nothing
-- @return[2] nil
-- @treturn[2] err the error of `apply`; temporarily_unavailable if the change will never be made;
--   timeout if it may still be made; or malformed_request if no message can carry the operation
function Server:change(operation, ...)
  if operation == nil then
    error("group:change: expected an operation, got nil", 2)
  elseif type((...)) == "function" then
    return require("hearsay.compat.raft").change(self, operation, ...)
  end
  local copy, why = as_sent(operation)
  if copy == nil then
    return nil, errors.new("malformed_request", "group:change: " .. why)
  end
  return self.requests:ask(copy)
end

--- Waits until the state here has every change that any node had answered before the call. Then
-- read the state, before the handler waits again.
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] err temporarily_unavailable
function Server:read(...)
  if type((...)) == "function" then
    return require("hearsay.compat.raft").read(self, ...)
  end
  return self.requests:ask(nil)
end

return raft
