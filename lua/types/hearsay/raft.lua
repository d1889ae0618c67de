---@meta hearsay.raft
-- Written by `make docs`.

---Raft: a state that all nodes share, and that changes in the same order at each of them.
---
---    local raft = require "hearsay.raft"
---
---    local values = {} -- the state is saved as JSON, so its keys are strings
---    local group = raft.start {
---      apply = function(change) values[change[1]] = change[2] end, -- runs at every node
---      save = function() return values end,
---      load = function(saved) values = saved end,
---    }
---
---    node.on("write", function(msg)
---      local result, err = group:change({ tostring(msg.body.key), msg.body.value })
---      if not result then
---        return nil, err
---      end
---      return { type = "write_ok" }
---    end)
---
---    node.on("read", function(msg)
---      local ok, err = group:read() -- now `values` has every change that was answered before
---      if not ok then
---        return nil, err
---      end
---      return { type = "read_ok", value = values[tostring(msg.body.key)] }
---    end)
---
---Any node takes changes and reads, and forwards them to the leader. They are linearizable: once a
---change is answered, every later read at any node sees it. Changes go through a log, which a
---majority must have first. Reads need no entry in the log.
---
---Each entry carries the group's time. `apply` reads it with `group:time()`, and can have an
---operation applied later with `group:schedule`. This ends a lease that nobody renews:
---
---    local raft = require "hearsay.raft"
---
---    local owners = {} -- by the name of a lock
---    local group -- declared first, since `apply` uses it
---    group = raft.start {
---      apply = function(op)
---        if op.expire then
---          owners[op.expire] = nil
---          return
---        elseif (owners[op.lock] or op.owner) == op.owner then
---          owners[op.lock] = op.owner
---          group:schedule(op.lock, 10, { expire = op.lock }) -- replaces the earlier one
---        end
---        return owners[op.lock]
---      end,
---      save = function() return owners end,
---      load = function(saved) owners = saved end,
---    }
---
---    node.on("lock", { name = "string" }, function(msg)
---      local owner, err = group:change({ lock = msg.body.name, owner = msg.src })
---      return owner and { type = "lock_ok", owner = owner }, err
---    end)
---
---The group's time never goes back, and uses no wall clock. The leader advances it by its
---`node.now()`, and a new leader counts on from when it got its last entry. So a lease never ends
---early because clocks are set differently, or jump. A clock that runs 1% fast shortens it by up to
---1%. A lease can end late, since its end needs a leader. And if a majority restarts at once, the
---time since the last entry may not count. While operations are scheduled, there is an entry at
---least every 10 s.
---
---Cost: with n nodes, 2(n-1) messages for all requests of a `window`; and for each request at a
---follower one message to the leader and at most one back.
---
---Survives loss, duplication, reordering, pauses, wrong clocks, and partitions: a majority that can
---reach each other continues within about two election time-outs. With `durable` it also survives
---crashes of any nodes, and new disks in less than half of them: see "Raft on real machines" in the
---manual of `hearsay live`. Without `durable`, a killed node must not return.
---
---Under overload, the requests that could not finish in time are refused at once. Slow syncs and
---long round trips lengthen `election` and `deadline`, up to 10 s. The log of a node says when it
---leads, lags, catches up or refuses. Role, term, commit and lags are measures (node.measure).
---
---Replicas must not differ. The simulator compares their results and states, and tries `save`,
---`load` and snapshots early; a Lua error in `apply` is a script error, and its client gets error
---13. Real nodes compare their whole states now and then, report a difference, and go on serving. A
---node that runs out of memory in `apply` stops, even if a `pcall` catches that, and tries again
---from its last snapshot.
---
---A durable node replays its log at init. If an entry that it had applied without a Lua error now
---raises one, as after a rollback of the script, the node does not start. So let `apply` raise a
---Lua error for an operation that it does not know.
---
---Their comparison allows for `pairs`, so it ignores the order of keys, items and words (between
---spaces or `,;:|&=`). It misses an extra empty table, except as a map's value; and in a `state` of
---your own, values that are swapped between a list's rows or within a string. It cannot tell these
---from damage: rows that `save` numbers, joins or cuts in that order, and a tag that each part
---repeats. Sort first, or write parts as `{ users = { alice = 100 } }`.
---
---`save` stops the node while its state is encoded. If that takes half of `election`, the state
---is compared only once per snapshot. For more than a few megabytes, give a `state`, such as a
---hearsay.raft.map. Yours needs the same methods `parts`, `clear` and `add`. If it replaces `save`
---and `load`, then `add` gets a snapshot of theirs as one part.
---
---The group has the nodes of init and never changes. `lua/hearsay/raft/server.lua` explains the
---protocol. It is that of D. Ongaro and J. Ousterhout, In Search of an Understandable Consensus
---Algorithm (extended version), 2014.
---@class hearsay.raft
local raft = {}

---@class hearsay.raft.start.options
---@field apply fun(operation:any):any,any makes a change. Returns its result; or nil and an error of hearsay.errors, or raises one. It must depend only on the operation, the state and `group:time()`, and must not wait. It may keep and change its operation, which is a copy
---@field save? fun():any returns the state, which must be JSON
---@field load? fun(saved:any) replaces the state by a saved one
---@field state? table in place of `save` and `load`: a state that is saved in parts
---@field durable? boolean (default false) keeps the log on this node's disk
---@field window? number (default 0.03) seconds from a request to the round in which the leader sends it: a longer window is cheaper and slower
---@field election? number (default 0.5) seconds without a leader until there is an election, at least. Should be ten round trips or more.
---@field heartbeat? number seconds between a leader's messages when there are no requests; default: a fifth of `election`, or more if rounds are slow
---@field gather? number (default 0) seconds in which a follower collects requests for one message to the leader: worth it where many clients ask one node
---@field limit? integer (default 32000) bytes of entries, or of a snapshot, in one message; `flow.limit()` applies if that is less
---@field retry? number (default 0.25) seconds until a request is first forwarded again
---@field deadline? number (default 0.9) seconds until a request is given up, at least
---@field backlog? integer (default 8388608) the max bytes of uncommitted entries, and of the requests that wait at a node. Each counts 512 bytes more than its text
---@field snapshot? integer (default 1000) entries after which a snapshot replaces them, or as many KiB of entries. A state of more than 64 KiB also waits until the entries are as large as its last snapshot

---Starts this node's server of the group. Call it once, in the script's main part.
---
---Raises on invalid options
---@param options hearsay.raft.start.options
---@return hearsay.raft.Server
function raft.start(options) end

---@class hearsay.raft.Server
local a_server = {}

---Makes a change once, and waits for its result. Call it in a handler or another coroutine.
---@param operation any what `apply` gets: any JSON value, but not nil
---@return any|any # what `apply` returned, or true if that was nothing; or nil
---@return hearsay.errors.err|nil # the error of `apply`; temporarily_unavailable if the change will never be made, as under overload; timeout if it may still be made; or malformed_request if no message can carry the operation
function a_server:change(operation) end

---Waits until the state here has every change that any node had answered before the call. Then
---read the state, before the handler waits again.
---@return boolean|nil # true
---@return hearsay.errors.err|nil # temporarily_unavailable
function a_server:read() end

---The leader, as far as this node knows. Use it for hints and chores, and not for safety: a leader
---that is cut off steps down only after an election time-out.
---@return string? # its id; nil if no leader is known
function a_server:leader_id() end

---Whether this node leads, with the same limit as `leader_id`.
---@return boolean
function a_server:is_leader() end

---Calls a function whenever `leader_id` has changed. Each call has its own coroutine, so it may
---wait. The state may still be behind then: after a restart, the last entries need a leader first.
---So call `group:read()` until it succeeds, before you use the state.
---@param fn fun(leader:string?) gets the new leader's id, or nil if none is known
function a_server:on_leader(fn) end

---The time of the entry that `apply` is working on, which is the same at all nodes. Elsewhere it
---is that of the last entry that this node has applied.
---@return number # seconds since the group began. It is no date: put that into the operation
function a_server:time() end

---Has `apply` called with an operation once some seconds of the group's time have passed. Call it
---in `apply`. The schedule is a part of the replicated state: each node applies the operation once,
---at the same entry, also after restarts and snapshots. Its result is dropped.
---
---Operations that are due come before the change of an entry, in the order of their times. Those
---for the same time come in the order of the changes that scheduled them, and within one change in
---the byte order of their names. If more than 1,000 are due at once, the others wait for the next
---entries.
---
---Raises outside `apply`, and on invalid arguments
---@param name string replaces the operation that was scheduled under this name, if there is one
---@param seconds number from `group:time()`
---@param operation any what `apply` gets: any JSON value, but not nil
function a_server:schedule(name, seconds, operation) end

---Removes a scheduled operation. Call it in `apply`.
---
---Raises outside `apply`
---@param name string
---@return boolean # whether there was one
function a_server:cancel(name) end

return raft
