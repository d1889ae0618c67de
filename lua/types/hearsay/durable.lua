---@meta hearsay.durable
-- Written by `make docs`.

---Keeps a set or a replicated data type in a log on disk, so that it survives a kill or a power
---failure of all nodes. Our solutions use it if the node has a disk.
---
---    local store = durable.set("values.log", values)
---
---    node.on("add", function(msg)
---      store:add(msg.body.element)     -- returns once the value is on disk
---      return { type = "add_ok" }
---    end)
---
---No message leaves the node before its own changes are on disk, so a handler may change the set or
---the replica and simply reply (see the output gate of hearsay.log). The node writes what gossip
---brings from other nodes in the background, because their origin has already stored that, and a
---restarted node fetches the changes that it lacks.
---With `hearsay node`, --data sets the folder of the log.
---@class hearsay.durable
local durable = {}

---Keeps a set on disk. The set is filled from its log before the node replies to init. Call this
---in the script's main part.
---@param file string the name of the log file
---@param values hearsay.seen.seen
---@param insert? fun(value: any): boolean adds a value to the set, in place of `values:add`. It must not wait. All values of clients must then go through `store:add`
---@param on_load? fun(before: integer) if given, values loaded from the disk bypass `insert`. `on_load` is called after each batch of loaded values, with the set's version before that batch
---@return hearsay.durable.Set
function durable.set(file, values, insert, on_load) end

---Keeps a replica of hearsay.crdt on disk, and merges the stored state into it at init. Each
---change writes the whole state, which suits counters and registers; a map writes only its
---changes. hearsay.crdt.gossip then sends only states that are on disk. Call this in the script's
---main part.
---@param file string the name of the log file
---@param replica table
---@param options? { gate: boolean? } with `gate = false`, messages do not wait, and the script must call `save` before it acknowledges a change. Use that for a large class of your own, since the gate encodes its state before each message to see whether it has changed
---@return hearsay.durable.Replica
function durable.replica(file, replica, options) end

---Refuses to start the node if it has a disk with this file. Call it in the main part of a script
---that keeps its data in memory, as with `durable=false`. That script would serve an empty state
---beside the stored one.
---@param file string the name of the log file that the script uses when it is durable
function durable.refuse_stored(file) end

---@class hearsay.durable.Set
local a_set = {}

---Writes a value to disk, waits for the sync, and then adds the value to the set. Readers
---therefore never see a value that a power failure could lose. Raises an error if the disk fails.
---@param value any any JSON value
---@return boolean # whether the value is new to the set
function a_set:add(value) end

---@class hearsay.durable.Replica
local a_replica = {}

---Waits until the replica's current state is on disk. Raises an error if the disk fails. A handler
---needs this only to handle that failure itself, since its reply waits for the disk in any case.
function a_replica:save() end

return durable
