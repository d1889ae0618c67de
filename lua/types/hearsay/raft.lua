---@meta hearsay.raft
-- Written by `make docs`.

---Raft: a state that all nodes share, and that changes in the same order at each of them.
---
---    local nesting = require "hearsay.nesting"
---    local node = require "hearsay"
---    local raft = require "hearsay.raft"
---
---    local values = {} -- the state is saved as JSON, so its keys are strings
---    local group = raft.start {
---      name = "values", -- a node refuses to start on the data of another service
---      apply = function(change) values[change[1]] = change[2] end, -- runs at every node
---      save = function() return values end,
---      load = function(saved) values = saved end,
---    }
---
---    node.on("put", { key = "string", value = "any" }, function(msg)
---      nesting.check(msg.body.value) -- with a full memory, refuses even a small value
---      local ok, err = group:change({ msg.body.key, msg.body.value })
---      return ok and { type = "put_ok" }, err
---    end)
---
---    node.on("get", { key = "string" }, function(msg)
---      local ok, err = group:read() -- now `values` has every change that was answered before
---      return ok and { type = "get_ok", value = values[msg.body.key] }, err
---    end)
---
---The nodes form a group, and elect a leader. Any node accepts changes and reads, and forwards them
---to the leader. Both are linearizable: once a change is answered, every later read at any node
---sees it. Each change becomes an entry in a replicated log, and is applied once a majority of the
---nodes has stored that entry. Reads need no entry. Now and then a node saves its state as a
---snapshot, which replaces the older entries.
---
---**Cost.** The leader sends all requests of one `window` as a batch, which takes 2(n-1) messages
---with n nodes. A request at a follower adds one message to the leader, and at most one back.
---
---**Faults.** The group survives lost, duplicated and reordered messages, pauses, wrong clocks and
---partitions. If a majority of the nodes can reach each other, they resume within about two
---election timeouts. With `durable`, the group also survives crashes of any number of nodes, and
---the loss of less than half of the disks: see `hearsay help clusters`. A node that restarts
---without its log, or with a copy of one, hears from all other nodes before it votes again.
---
---The group consists of the nodes that `init` lists, and cannot change while it runs.
---`lua/hearsay/raft/server.lua` explains the protocol, which follows D. Ongaro and J. Ousterhout,
---In Search of an Understandable Consensus Algorithm (extended version), 2014.
---@class hearsay.raft
local raft = {}

---@class hearsay.raft.start.options
---@field name? string names the service, such as "locks". A durable node stores the name with its data, and then refuses to start with a script that has another name, or none
---@field apply fun(operation:any):any,any applies an operation to the state, and returns the result. To reject the operation, it returns nil and an error of hearsay.errors, or raises that error. It must depend only on the operation, the state and `group:time()`, and must not wait. Read its settings in the main part, so that a deployment notices when they change. The operation is a copy, so `apply` may keep or modify it
---@field save? fun():any returns the state, which must be JSON. Nodes compare it, so leave caches out, and sort rows before you number, sum or join them. The node handles no messages while it encodes the result, so use `state` for more than a few megabytes
---@field load? fun(saved:any) replaces the state by a saved one
---@field state? table in place of `save` and `load`: a state that is saved in parts. Use a hearsay.dict, or an object with its methods `parts`, `clear` and `add`. Do not repeat a label such as `kind = "users"` in each part, but make it a key. `add` gets a snapshot of an earlier script's `save` as a single part
---@field durable? boolean keeps the log on this node's disk; default: `node.has_disk`
---@field version? integer the version of the state's form. Raise it to convert the data in `upgrade`. A script without one has version 0
---@field upgrade? fun(from:integer,to:integer) converts the state when the group's version rises, which may be by more than 1. The rules for `apply` hold for it too. If it raises, the node stops serving until it restarts with a corrected script
---@field window? number (default 0.03) seconds for which the leader collects requests into one batch. A longer window saves messages and adds latency
---@field election? number (default 0.5) the minimum election timeout: seconds that a node waits for a silent leader before it starts an election. Allow ten round trips or more
---@field heartbeat? number seconds between a leader's messages when there are no requests; default: a fifth of `election`, or more if round trips are slow
---@field gather? number (default 0) seconds for which a follower collects requests into one message to the leader. It helps when many clients use the same node
---@field limit? integer (default 32000) the max bytes of entries, or of a snapshot, in one message; `flow.limit()` applies if that is less
---@field retry? number (default 0.25) seconds until a follower first resends an unanswered request to the leader
---@field deadline? number (default 0.9) the minimum request timeout, in seconds
---@field backlog? integer (default 8388608) the max bytes of uncommitted entries, and of the requests that wait at a node. An entry or request counts as its JSON text plus 512 bytes
---@field snapshot? integer (default 1000) a node takes a snapshot after this many entries, or this many KiB of entries. If its last snapshot is over 64 KiB, it also waits until the new entries are as large as that snapshot, or take a sixteenth of `--max-memory`

---Makes this node a member of the group. Call it once, at the top level of the script. If disk
---syncs or round trips are slow, the node raises `election` and `deadline` by itself, up to 10 s.
---It publishes its role, term, commit index and its followers' lag as metrics.
---
---Raises on invalid options
---@param options hearsay.raft.start.options needs `apply`, and either `state` or both `save` and `load`
---@return hearsay.raft.Server
function raft.start(options) end

---The group's version. In `apply` and `upgrade` it is that of the current entry, and so the same
---at all nodes. In `load` it is that of the snapshot. Elsewhere it is that of this node's state,
---which is up to date after `group:read()`.
---
---A new group upgrades from version 0 at its first entry. See
---`hearsay help operations#convert-the-data-of-raft`.
---@return integer # at most the script's `version`; 0 before the first entry
function raft.version() end

---@class hearsay.raft.Server
local a_server = {}

---Submits an operation, and waits for its result. The group applies it at most once, even if
---messages are resent. Call it in a handler or another coroutine.
---
---A node at once refuses a request that could not finish within `deadline`. Above `--max-memory`,
---it also refuses operations of more than about 250 bytes of JSON. It still takes smaller ones, so
---that clients can remove data. If those can fill your memory, call `nesting.check` before the
---ones that add data. A Lua error in `apply` is a script error, and the client gets error 13.
---@param operation any what `apply` gets: any JSON value, but not nil
---@return any|any # a copy of what `apply` returned, or true if that was nothing; or nil
---@return hearsay.errors.err|nil # the error of `apply`; temporarily_unavailable if the change will never be made, as under overload or with a full memory; timeout if it may still be made; or malformed_request if no message can carry the operation
function a_server:change(operation) end

---Waits until this node's state has every change that any node had answered before the call. Read
---the state right afterwards, before the handler waits for anything else.
---@return boolean|nil # true
---@return hearsay.errors.err|nil # temporarily_unavailable
function a_server:read() end

---The leader, as far as this node knows. Use it for hints or background jobs, never for
---correctness: a leader that is cut off steps down only after an election timeout.
---@return string? # its id; nil if no leader is known
function a_server:leader_id() end

---Whether this node is the leader. As with `leader_id`, the answer may be out of date.
---@return boolean
function a_server:is_leader() end

---Calls a function whenever `leader_id` has changed. Each call has its own coroutine, so it may
---wait. This node's state may still lack recent changes at that moment, for example after a
---restart. So call `group:read()` until it succeeds, before you use the state.
---@param fn fun(leader:string?) gets the new leader's id, or nil if none is known
function a_server:on_leader(fn) end

---The group's time. In `apply` it is the timestamp of the current entry, and so the same at all
---nodes. Elsewhere it is the timestamp of the last entry that this node has applied.
---
---It never goes back, and uses no wall clock, so a lease never ends early because clocks are set
---differently, or jump. A clock that runs 1% fast shortens a lease by up to 1%. A lease can end
---late, since only a leader can end it, and by up to 10 s more if a majority restarts at once.
---@return number # seconds since the group began. If `apply` needs a date, put one into the operation
function a_server:time() end

---Schedules an operation, which `apply` receives after a delay in the group's time. Call it in
---`apply`. The schedule is part of the replicated state: each node applies the operation once, at
---the same entry, also after restarts and snapshots. Its result is discarded. This script releases
---a lock unless its owner renews it within 10 s:
---
---    local node = require "hearsay"
---    local raft = require "hearsay.raft"
---
---    local owners = {} -- by the name of a lock
---    local group -- declared first, since `apply` uses it
---    group = raft.start {
---      name = "locks",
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
---    node.on("lock", { name = "string", owner = "string" }, function(msg)
---      local owner, err = group:change({ lock = msg.body.name, owner = msg.body.owner })
---      return owner and { type = "lock_ok", owner = owner }, err
---    end)
---
---A client names itself in the body, since on real machines `msg.src` changes with each request.
---
---At each entry, a node first applies the operations that are due, earliest first, and then the
---entry's own change. Operations with the same due time run in the order of the changes that
---scheduled them. If one change scheduled several, they run in the byte order of their names. At
---most 1,000 run at one entry, and the rest wait for the next entries.
---
---Raises outside `apply`, and on invalid arguments
---@param name string replaces the operation that was scheduled under this name, if there is one
---@param seconds number the delay, counted from `group:time()`
---@param operation any what `apply` gets: any JSON value, but not nil
function a_server:schedule(name, seconds, operation) end

---Removes a scheduled operation. Call it in `apply`.
---
---Raises outside `apply`
---@param name string
---@return boolean # whether there was one
function a_server:cancel(name) end

return raft
