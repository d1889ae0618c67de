---@meta hearsay.durable
-- Written by `make docs`.

---Keeps objects on disk, so that they survive a kill or a power failure of all nodes.
---
---    local durable = require "hearsay.durable"
---    local node = require "hearsay"
---    local seen = require "hearsay.seen"
---
---    local values = durable.keep("values", seen.new())
---
---    node.on("remember", { element = "any" }, function(msg)
---      values:add(msg.body.element)
---      return { type = "remember_ok" } -- leaves once the value is on disk
---    end)
---
---All objects share the file hearsay.store. `hearsay help nodes#persist-data-on-disk` explains
---commits, failures, and how to rename or delete an object.
---@class hearsay.durable
local durable = {}

---Keeps an object on disk if `node.has_disk`, and returns it. Call it in the script's main part.
---The object is loaded before `node.on_init`, so a read in the main part raises, even without a
---disk. What the main part puts into a dict or a log counts only at the first start; other objects
---merge it with the stored data.
---
---Callbacks of `on_change` also hear of loaded data. If they then change a kept object of the
---library, that is undone and reported as an error, so nothing counts twice. In Raft's `apply`,
---which also runs again after a restart, such a change raises. The node cannot see either mistake
---in an object of your own.
---@generic T
---@param name string letters, digits, '_', '.' and '-'
---@param object T a hearsay.seen, a hearsay.dict, a hearsay.crdt, hearsay.registers or logs from `log.new`. Or your own object with `state()`, which returns JSON, and `merge(state)`. It should be small, since the node encodes its state before messages leave. If that fails, the requests under way get error 13, and the object goes back to its stored state
---@param options? { was: string? } `was` is the name under which an earlier script has kept it
---@return T # object
function durable.keep(name, object, options) end

---Deletes a stored object, unless this script keeps one of that name. Call it in the main part.
---@param name string
function durable.drop(name) end

---Refuses to start if the node has this file of hearsay.log. Call it in the main part of a script
---that opens the file only if `node.has_disk`, so that `durable=false` cannot hide its data.
---@param file string
function durable.refuse_stored(file) end

return durable
