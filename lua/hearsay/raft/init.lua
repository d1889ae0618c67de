--- Raft: a state that all nodes share, and that changes in the same order at each of them.
--
--     local raft = require "hearsay.raft"
--
--     local values = {} -- the state is saved as JSON, so its keys are strings
--     local group = raft.start {
--       apply = function(change) values[change[1]] = change[2] end, -- runs at every node
--       save = function() return values end,
--       load = function(saved) values = saved end,
--     }
--
--     node.on("write", function(msg)
--       local result, err = group:change({ tostring(msg.body.key), msg.body.value })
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
--       return { type = "read_ok", value = values[tostring(msg.body.key)] }
--     end)
--
-- Any node takes changes and reads, and forwards them to the leader. They are linearizable: once a
-- change is answered, every later read at any node sees it. Changes go through a log, which a
-- majority must have first. Reads need no entry in the log.
--
-- Each entry carries the group's time. `apply` reads it with `group:time()`, and can have an
-- operation applied later with `group:schedule`. This ends a lease that nobody renews:
--
--     local raft = require "hearsay.raft"
--
--     local owners = {} -- by the name of a lock
--     local group -- declared first, since `apply` uses it
--     group = raft.start {
--       apply = function(op)
--         if op.expire then
--           owners[op.expire] = nil
--           return
--         elseif (owners[op.lock] or op.owner) == op.owner then
--           owners[op.lock] = op.owner
--           group:schedule(op.lock, 10, { expire = op.lock }) -- replaces the earlier one
--         end
--         return owners[op.lock]
--       end,
--       save = function() return owners end,
--       load = function(saved) owners = saved end,
--     }
--
--     node.on("lock", { name = "string" }, function(msg)
--       local owner, err = group:change({ lock = msg.body.name, owner = msg.src })
--       return owner and { type = "lock_ok", owner = owner }, err
--     end)
--
-- The group's time never goes back, and uses no wall clock. The leader advances it by its
-- `node.now()`, and a new leader counts on from when it got its last entry. So a lease never ends
-- early because clocks are set differently, or jump. A clock that runs 1% fast shortens it by up to
-- 1%. A lease can end late, since its end needs a leader. And if a majority restarts at once, the
-- time since the last entry may not count. While operations are scheduled, there is an entry at
-- least every 10 s.
--
-- Cost: with n nodes, 2(n-1) messages for all requests of a `window`; and for each request at a
-- follower one message to the leader and at most one back.
--
-- Survives loss, duplication, reordering, pauses, wrong clocks, and partitions: a majority that can
-- reach each other continues within about two election time-outs. With `durable` it also survives
-- crashes of any nodes, and new disks in less than half of them: see "Raft on real machines" in the
-- manual of `hearsay live`. Without `durable`, a killed node must not return.
--
-- Under overload, the requests that could not finish in time are refused at once. Slow syncs and
-- long round trips lengthen `election` and `deadline`, up to 10 s. The log of a node says when it
-- leads, lags, catches up or refuses. Role, term, commit and lags are measures (node.measure).
--
-- Replicas must not differ. The simulator compares their results and states, and tries `save`,
-- `load` and snapshots early; a Lua error in `apply` is a script error, and its client gets error
-- 13. Real nodes compare their whole states now and then, report a difference, and go on serving. A
-- node that runs out of memory in `apply` stops, even if a `pcall` catches that, and tries again
-- from its last snapshot.
--
-- A durable node replays its log at init. If an entry that it had applied without a Lua error now
-- raises one, as after a rollback of the script, the node does not start. So let `apply` raise a
-- Lua error for an operation that it does not know.
--
-- Their comparison allows for `pairs`, so it ignores the order of keys, items and words (between
-- spaces or `,;:|&=`). It misses an extra empty table, except as a map's value; and in a `state` of
-- your own, values that are swapped between a list's rows or within a string. It cannot tell these
-- from damage: rows that `save` numbers, joins or cuts in that order, and a tag that each part
-- repeats. Sort first, or write parts as `{ users = { alice = 100 } }`.
--
-- `save` stops the node while its state is encoded. If that takes half of `election`, the state
-- is compared only once per snapshot. For more than a few megabytes, give a `state`, such as a
-- hearsay.raft.map. Yours needs the same methods `parts`, `clear` and `add`. If it replaces `save`
-- and `load`, then `add` gets a snapshot of theirs as one part.
--
-- The group has the nodes of init and never changes. `lua/hearsay/raft/server.lua` explains the
-- protocol. It is that of D. Ongaro and J. Ousterhout, In Search of an Understandable Consensus
-- Algorithm (extended version), 2014.
-- @module hearsay.raft

local Server = require "hearsay.raft.server" -- this file adds the methods that scripts call
local brief = require "hearsay.brief"
local dispatch = require "hearsay.dispatch"
local errors = require "hearsay.errors"
local flow = require "hearsay.flow"
local json = require "hearsay.json"
local node = require "hearsay"
local take_options = require "hearsay.take_options"
local watchers = require "hearsay.raft.watchers"

local MAX_DELAY = 1e10 -- seconds, so that times in microseconds stay exact
local SHALLOW_BYTES = 256 -- so short a text cannot exceed the 128 levels of a message

local raft = {}

local OPTIONS = {
  apply = { "function", needed = true },
  save = { "function" },
  load = { "function" },
  state = { "table" },
  durable = { "boolean", default = false },
  window = { "number", default = 0.03, from = 0, finite = true },
  election = { "number", default = 0.5, above = 0, finite = true },
  retry = { "number", default = 0.25, above = 0, finite = true },
  deadline = { "number", default = 0.9, from = 0, finite = true },
  snapshot = { "number", default = 1000, from = 1, finite = true },
  gather = { "number", default = 0, from = 0, finite = true },
  heartbeat = { "number", above = 0, finite = true },
  limit = { "number", default = 32000, from = 0 },
  backlog = { "number", default = 8 << 20, from = 0 },
}

-- Raises unless the options give the state in exactly one way.
local function check_state(options)
  local state = options.state
  if state and (options.save or options.load) then
    error("raft.start: give either state, or save and load", 3)
  end
  for _, name in ipairs(state and { "parts", "clear", "add" } or { "load", "save" }) do
    local value = (state or options)[name]
    if type(value) ~= "function" then
      error(("raft.start: %s%s must be a function, got %s")
        :format(state and "state." or "", name, type(value)), 3)
    end
  end
end

--- Starts this node's server of the group. Call it once, in the script's main part.
-- @tparam table options
-- @tparam fun(operation:any):any,any options.apply makes a change. Returns its result; or nil and
--   an error of hearsay.errors, or raises one. It must depend only on the operation, the state and
--   `group:time()`, and must not wait. It may keep and change its operation, which is a copy
-- @tparam[opt] fun():any options.save returns the state, which must be JSON
-- @tparam[opt] fun(saved:any) options.load replaces the state by a saved one
-- @tparam[opt] table options.state in place of `save` and `load`: a state that is saved in parts
-- @tparam[opt=false] boolean options.durable keeps the log on this node's disk
-- @tparam[opt=0.03] number options.window seconds from a request to the round in which the leader
--   sends it: a longer window is cheaper and slower
-- @tparam[opt=0.5] number options.election seconds without a leader until there is an election, at
--   least. Should be ten round trips or more.
-- @tparam[opt] number options.heartbeat seconds between a leader's messages when there are no
--   requests; default: a fifth of `election`, or more if rounds are slow
-- @tparam[opt=0] number options.gather seconds in which a follower collects requests for one
--   message to the leader: worth it where many clients ask one node
-- @tparam[opt=32000] integer options.limit bytes of entries, or of a snapshot, in one message;
--   `flow.limit()` applies if that is less
-- @tparam[opt=0.25] number options.retry seconds until a request is first forwarded again
-- @tparam[opt=0.9] number options.deadline seconds until a request is given up, at least
-- @tparam[opt=8388608] integer options.backlog the max bytes of uncommitted entries, and of the
--   requests that wait at a node. Each counts 512 bytes more than its text
-- @tparam[opt=1000] integer options.snapshot entries after which a snapshot replaces them, or as
--   many KiB of entries. A state of more than 64 KiB also waits until the entries are as large as
--   its last snapshot
-- @treturn server
-- @raise on invalid options
function raft.start(options)
  if type(options) == "table" and options.resend ~= nil then
    options = require("hearsay.compat.raft").options(options)
  end
  options = take_options("raft.start", OPTIONS, options)
  local self = setmetatable({ options = options, commit = 0 }, Server)
  check_state(self.options)
  local finish, is_last
  node.on_init(function()
    finish = self:open()
    return is_last and finish and finish() -- the script's `load` has waited
  end)
  if options.durable then -- `apply` may need what the script's own on_init sets up
    dispatch.last_on_init = function()
      is_last = true
      return finish and finish()
    end
  end
  return self
end

-- An operation as the other servers will get it, four levels deep in an append, and its bytes; or
-- nil and why that cannot be. An entry that cannot be sent would stop the group for good.
local function as_sent(operation)
  local ok, text = pcall(json.encode, operation)
  if not ok then
    return nil, text
  end
  local bytes = #text + #"[[[[]]]]"
  if bytes > flow.capacity() then
    return nil, ("the operation has %d bytes, and a message has room for %d"):format(bytes,
      flow.capacity())
  elseif bytes <= SHALLOW_BYTES then
    local value, why = json.decode(text)
    return value, why or bytes
  end
  local value, why = json.decode("[[[[" .. text .. "]]]]")
  return value and value[1][1][1][1], why or bytes
end

--- Makes a change once, and waits for its result. Call it in a handler or another coroutine.
-- @param operation what `apply` gets: any JSON value, but not nil
-- @return what `apply` returned, or true if that was nothing
-- @return[2] nil
-- @treturn[2] err the error of `apply`; temporarily_unavailable if the change will never be made,
--   as under overload; timeout if it may still be made; or malformed_request if no message can
--   carry the operation
function Server:change(operation, ...)
  if operation == nil then
    error("group:change: expected an operation, got nil", 2)
  elseif type((...)) == "function" then
    return require("hearsay.compat.raft").change(self, operation, ...)
  end
  local shortages = dispatch.shortages()
  local copy, bytes_or_why = as_sent(operation)
  if copy == nil then
    return nil, errors.new(dispatch.shortages() > shortages and "temporarily_unavailable"
      or "malformed_request", "group:change: " .. bytes_or_why)
  end
  return self.requests:ask(copy, bytes_or_why)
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
  return self.requests:ask(nil, 0)
end

--- The leader, as far as this node knows. Use it for hints and chores, and not for safety: a leader
-- that is cut off steps down only after an election time-out.
-- @treturn ?string its id; nil if no leader is known
function Server:leader_id()
  return self.leader
end

--- Whether this node leads, with the same limit as `leader_id`.
-- @treturn boolean
function Server:is_leader()
  return self.leader ~= nil and self.leader == self.id
end

--- Calls a function whenever `leader_id` has changed. Each call has its own coroutine, so it may
-- wait. The state may still be behind then: after a restart, the last entries need a leader first.
-- So call `group:read()` until it succeeds, before you use the state.
-- @tparam fun(leader:string?) fn gets the new leader's id, or nil if none is known
function Server:on_leader(fn)
  if type(fn) ~= "function" then
    error("group:on_leader: expected a function, got " .. type(fn), 2)
  end
  watchers.add(fn, self.leader)
end

--- The time of the entry that `apply` is working on, which is the same at all nodes. Elsewhere it
-- is that of the last entry that this node has applied.
-- @treturn number seconds since the group began. It is no date: put that into the operation
function Server:time()
  return self.machine and self.machine.time_us / 1e6 or 0.0
end

-- Raises at the script's line, unless it may change the schedule under this name.
local function check_scheduling(self, where, name)
  if not (self.machine and self.machine.is_in_apply) then
    error(where .. ": only `apply` may call this, so that all nodes have the same schedule", 3)
  elseif type(name) ~= "string" or not utf8.len(name) then
    error(("%s: expected a name, a string of UTF-8, got %s"):format(where, brief(name)), 3)
  end
end

--- Has `apply` called with an operation once some seconds of the group's time have passed. Call it
-- in `apply`. The schedule is a part of the replicated state: each node applies the operation once,
-- at the same entry, also after restarts and snapshots. Its result is dropped.
--
-- Operations that are due come before the change of an entry, in the order of their times. Those
-- for the same time come in the order of the changes that scheduled them, and within one change in
-- the byte order of their names. If more than 1,000 are due at once, the others wait for the next
-- entries.
-- @tparam string name replaces the operation that was scheduled under this name, if there is one
-- @tparam number seconds from `group:time()`
-- @param operation what `apply` gets: any JSON value, but not nil
-- @raise outside `apply`, and on invalid arguments
function Server:schedule(name, seconds, operation)
  check_scheduling(self, "group:schedule", name)
  local is_in_range = type(seconds) == "number" and seconds >= 0 and seconds <= MAX_DELAY
  if not is_in_range then
    error(("group:schedule: expected seconds from 0 to %g, got %s"):format(MAX_DELAY,
      brief(seconds)), 2)
  elseif operation == nil then
    error("group:schedule: expected an operation, got nil", 2)
  end
  local ok, text = pcall(json.encode, operation, true)
  if not ok or json.decode(text) == nil then
    error("group:schedule: " .. (ok and "the operation is not JSON" or tostring(text)), 2)
  end
  local delay_us = math.max(1, math.ceil(seconds * 1e6)) -- never at the same entry
  self.machine.schedule:set(name, self.machine.time_us + delay_us, text)
end

--- Removes a scheduled operation. Call it in `apply`.
-- @tparam string name
-- @treturn boolean whether there was one
-- @raise outside `apply`
function Server:cancel(name)
  check_scheduling(self, "group:cancel", name)
  return self.machine.schedule:cancel(name)
end

return raft
