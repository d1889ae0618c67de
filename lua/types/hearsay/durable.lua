---@meta hearsay.durable
-- Written by `make docs`.

---Keeps a set or a replicated data type in a log on disk, so that it survives a kill or a power
---failure of all nodes. `durable=true` in the challenges uses it.
---
---    local store = durable.set("values.log", values)
---
---    node.on("add", function(msg)
---      store:add(msg.body.element)     -- returns once the value is on disk
---      return { type = "add_ok" }
---    end)
---
---A node stores a client's change before it answers. It stores the changes of other nodes in the
---background: those are safe where they came from, and after a restart it fetches what it lacks.
---For `hearsay node`, --data names the folder.
---@class hearsay.durable
local durable = {}

---Stores a set, and fills it from the disk before the node answers init. Call it in the script's
---main part.
---@param file string the name of its log
---@param values hearsay.seen.seen
---@param insert? fun(value: any): boolean adds a value to the set, in place of `values:add`. It must not wait
---@param on_load? fun(before: integer) with it, values from the disk do not go through `insert`. It is called when some are in the set, with the version before them
---@return hearsay.durable.Set
function durable.set(file, values, insert, on_load) end

---Stores a replica of hearsay.crdt, and merges the stored state at init. Each change writes the
---whole state, which suits counters and registers; a map writes only its changes.
---hearsay.crdt.gossip then sends only states that are on disk. Call it in the script's main part.
---@param file string the name of its log
---@param replica table
---@return hearsay.durable.Replica
function durable.replica(file, replica) end

---@class hearsay.durable.Set
local a_set = {}

---Waits until a value is on disk, and then adds it. So no reader sees a value that a power failure
---could take back. Raises the disk's error.
---@param value any any JSON value
---@return boolean # whether it is new
function a_set:add(value) end

---@class hearsay.durable.Replica
local a_replica = {}

---Waits until the present state is on disk. Raises the disk's error.
function a_replica:save() end

return durable
