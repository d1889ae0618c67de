---@meta hearsay.crdt.gossip
-- Written by `make docs`.

---Keeps a replicated data type equal on all nodes: once a window each node sends one message.
---
---    local durable = require "hearsay.durable"
---    local node = require "hearsay"
---    local pn_counter = require "hearsay.crdt.pn_counter"
---
---    local total = durable.keep("total", pn_counter.new())
---    require("hearsay.crdt.gossip").start(total, { window = 0.5 })
---
---    node.on("count", { delta = "integer" }, function(msg)
---      total:add(msg.body.delta)
---      return { type = "count_ok" }
---    end)
---
---A change reaches everybody within about 2 log2(n) windows. A g_set sends only its new elements.
---Any other replica sends its state, and above 4 KiB only what the peer has not got before.
---
---Cost: n messages a window while things change, more if the changes do not fit one, and none when
---nothing is new. A replica other than a g_set encodes its whole state once a window.
---
---A map has messages of its own, which hearsay.crdt.map describes.
---
---Survives loss, duplication, reordering, pauses and partitions. A restarted node gets back what
---the others have heard from it. Changes that it had sent to nobody are lost, and so is all data
---if all nodes restart. So a real node with a disk starts only if the script gives the replica to
---hearsay.durable, or passes `durable = false`.
---@class hearsay.crdt.gossip
local gossip = {}

---@class hearsay.crdt.gossip.start.options
---@field window? number (default 1) seconds from one message of a node to the next. For a map the default is 0.1
---@field name? string (default "state") type of the messages; each replica of a script needs its own
---@field durable? boolean whether hearsay.durable must store the replica; default: `node.has_disk`. Pass false if its data may be lost, or if the script stores it in another way

---Starts to share a replica. Call in the script's main part.
---
---Raises on unknown options, an option out of its range, or a map with the option `replica`
---@param replica any an object of hearsay.crdt, or any other with `state()` and `merge(state)` like theirs
---@param options? hearsay.crdt.gossip.start.options
function gossip.start(replica, options) end

return gossip
