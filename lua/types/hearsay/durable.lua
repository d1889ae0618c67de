---@meta hearsay.durable
-- Written by `make docs`.

---Keeps objects on disk, so that they survive a kill or a power failure of all nodes.
---
---    local values = durable.keep("values", seen.new())
---
---    node.on("add", { element = "any" }, function(msg)
---      values:add(msg.body.element)
---      return { type = "add_ok" } -- leaves once the value is on disk
---    end)
---
---All objects of a node share the file hearsay.store. The changes that a handler makes between two
---waits are one commit: after a crash, all of them are there or none, also if they are changes of
---several objects. An error undoes nothing, so check a request before its first change.
---
---No message leaves the node before the script's changes are on disk (see the output gate of
---hearsay.log). The node writes what the library's gossip brings in the background, because its
---origin has already stored that, and a restarted node fetches the changes that it lacks.
---
---A node refuses to start if it has stored an object that the script does not keep. But you can
---roll back to one that has kept objects there before. Those that were added since stay on disk.
---@class hearsay.durable
local durable = {}

---Keeps an object on disk, if `node.has_disk`, and returns the object. Without a disk it does
---nothing. Call this in the script's main part. The object is loaded at `init`, before any
---function of `node.on_init` runs, so the main part cannot read it. Keep nothing that Raft's
---`apply` changes, since Raft applies its log again after a restart.
---
---The library's objects write only their changes. An object of your own class needs the methods
---`state()`, which returns JSON, and `merge(state)`. The node encodes its state before messages
---leave, and writes that state if it has changed, so it should be small.
---
---What the main part puts into a dict counts only at the node's first start. The other objects
---merge such contents with the stored data. The callbacks of `on_change` also hear of the data
---that is loaded, at each start, so they must not change another kept object.
---@generic T
---@param name string letters, digits, '_', '.' and '-'
---@param object T a set of hearsay.seen, a hearsay.dict, an object of hearsay.crdt, a hearsay.registers, or an object of your own
---@param options? { was: string? } `was` is the name under which an earlier script has kept it
---@return T # object
function durable.keep(name, object, options) end

---Deletes an object that an earlier script has kept, unless this script keeps one of that name.
---Call it in the script's main part.
---@param name string
function durable.drop(name) end

---Like `keep`, for a set whose values go through a function of your own. It stores the set
---whatever `node.has_disk` says, and loads it in its turn among the functions of `node.on_init`.
---@param name string
---@param values hearsay.seen.seen
---@param insert? fun(value: any): boolean adds a value to the set, in place of `values:add`. It must not wait. All values of clients must then go through `store:add`
---@param on_load? fun(before: integer) if given, values loaded from the disk bypass `insert`. `on_load` is called after each batch of loaded values, with the set's version before that batch
---@return hearsay.durable.Set
function durable.set(name, values, insert, on_load) end

---Like `keep`, for a replica that the script wants to wait for. It stores the replica whatever
---`node.has_disk` says, and loads it in its turn among the functions of `node.on_init`.
---@param name string
---@param replica table
---@param options? { gate: boolean? } with `gate = false`, replies do not wait, and the script must call `save` before it acknowledges a change. Use that for a large class of your own, since other commits then leave it out
---@return hearsay.durable.Replica
function durable.replica(name, replica, options) end

---Refuses to start the node if its folder has this file of hearsay.log. Call it in the main part
---of a script that opens the file only if `node.has_disk`. With `durable=false`, that script would
---serve an empty state beside the stored one.
---@param file string
function durable.refuse_stored(file) end

---@class hearsay.durable.Set
local a_set = {}

---Adds a value, and waits until it is on disk. Raises an error if the disk fails.
---@param value any any JSON value
---@return boolean # whether the value is new to the set
function a_set:add(value) end

---@class hearsay.durable.Replica
local a_replica = {}

---Waits until the replica's current state is on disk. Raises an error if the disk fails. A handler
---needs this only with `gate = false`, since otherwise its reply waits for the disk in any case.
function a_replica:save() end

return durable
