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
---Replicas must not differ. The simulator compares their results and states, and tries `save` and
---`load` early; a Lua error in `apply` is a script error, and its client gets error 13. Real nodes
---compare checksums: other results cause a warning, and a node with another state stops serving. A
---node that runs out of memory in `apply` stops too, and tries again from its last snapshot.
---
---`save` stops the node while its state is encoded. For more than a few megabytes, give a `state`,
---such as a hearsay.raft.map. Yours needs the same methods `parts`, `clear` and `add`. If it
---replaces `save` and `load`, then `add` gets a snapshot of theirs as one part.
---
---Sources, whose sections the comments name: D. Ongaro and J. Ousterhout, In Search of an
---Understandable Consensus Algorithm (extended version), 2014; and for "dissertation", D. Ongaro,
---Consensus: Bridging Theory and Practice, 2014. The group has the nodes of init and never changes.
---
---    election     who leads
---    replication  the leader's part, with intake for requests and peer for each follower
---    follower     the followers' part
---    requests     the requests of this server's clients, with admission and send_window as bounds
---    rejoin       a server with an empty disk
---    log          term, vote and entries, in memory and on disk, with snapshots for their pieces
---    machine      applies the log to the state, with sessions against duplicates
---    state        the script's state as text, with snapshot_text for its way to and from the log
---    checksums    compares what replicas have applied, with state_checks for whole states
---    facts        the invariants for the simulator, with agreement for results and states
---    timing       the time-outs
---    status       the node's log and measures
---    messages     what servers send each other
---@class hearsay.raft
local raft = {}

---@class hearsay.raft.start.options
---@field apply fun(operation:any):any,any makes a change. Returns its result; or nil and an error of hearsay.errors, or raises one. It must depend on the operation and the state only, and must not wait. It gets a copy of the operation, which it may keep and change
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

return raft
