---@meta hearsay.swim
-- Written by `make docs`.

---SWIM: a failure detector whose load on a node does not depend on the size of the cluster.
---
---    local node = require "hearsay"
---    local swim = require "hearsay.swim"
---
---    local detector = swim.start { period = 1, suspicion = 5 }
---    detector:on_change(function(id, state) node.log("%s is %s", id, state) end)
---
---    node.on("alive", function() return { type = "alive_ok", ids = detector:all("alive") } end)
---
---If every node sent heartbeats to every other node, its load would grow with the cluster. In SWIM,
---a node pings just one peer per period, and goes through its peers in a random order. If no ack
---arrives within `timeout`, it asks a few other nodes, the `helpers`, to ping that peer for it. If
---the period ends without an ack, the peer becomes *suspect*, and after `suspicion` seconds it is
---declared *dead*. These state changes, called *news* here, are piggybacked on pings and acks. A
---node that hears that it is suspected refutes this by raising its *incarnation* number.
---
---A node that calls `detector:leave()` notifies all other nodes, which mark it as *left*. A node
---that misses this message may mark it suspect or dead until the news arrives from another node.
---That can happen if a node leaves just after a partition.
---
---Each node can publish a little *metadata*, such as its zone or version, along with its state:
---
---    local detector = swim.start()
---    detector:set_metadata({ zone = "east" })
---    node.on("zone", { id = "string" }, function(msg)
---      local metadata = detector:metadata(msg.body.id)
---      return { type = "zone_ok", zone = metadata and metadata.zone }
---    end)
---    node.on("leave", function()
---      local ok, err = detector:leave()
---      return ok and { type = "leave_ok" }, err
---    end)
---
---Cost: a node sends two messages per period on average, a ping and an ack. A failed ping costs up
---to four more messages for each helper. A failed node is first suspected after about two periods,
---and the news reaches all nodes in O(log n) periods.
---
---The protocol tolerates message loss, crashes, restarts and partitions.
---@class hearsay.swim
local swim = {}

---@class hearsay.swim.start.options
---@field period? number (default 1) seconds between pings; must exceed three round trips
---@field timeout? number (default 0.3) seconds until helpers are asked; must be less than `period`
---@field helpers? integer (default 3) how many nodes are asked to ping a peer that has not acked
---@field suspicion? number (default 5) seconds that a suspect has to refute the suspicion
---@field repeats? number (default 3) a node forwards each state change `repeats` * log2(n) times

---Starts the detector. Call once, in the script's main part. `detector.sent` counts its messages.
---@param options? hearsay.swim.start.options
---@return hearsay.swim.Detector
function swim.start(options) end

---@class hearsay.swim.Detector
local a_detector = {}

---Returns the state of a node, as far as this node knows.
---@param id string
---@return string # "alive", "suspect", "dead" or "left"
function a_detector:state(id) end

---Returns the ids of the nodes that are in a given state, sorted.
---@param state string "alive", "suspect", "dead" or "left"
---@return string[]
function a_detector:all(state) end

---Registers a function that is called when the state of a node has changed.
---@param fn fun(id: string, state: string) the listener, which must not wait. Its errors are logged
function a_detector:on_change(fn) end

---Sets the metadata of this node. The other nodes learn it within a few periods. It is not stored
---on disk, so set it at each start.
---@param metadata any a value of up to 256 bytes of JSON, or nil
function a_detector:set_metadata(metadata) end

---Returns the latest known metadata of a node, even if that node is dead or has left.
---@param id string
---@return any # a copy of the metadata, or nil if none is known
function a_detector:metadata(id) end

---Registers a function that is called when the metadata of a node has changed.
---@param fn fun(id: string, metadata: any) the listener, which must not wait. Its errors are logged
function a_detector:on_metadata(fn) end

---Leaves the cluster until this node restarts. The node stops probing, and waits until `helpers`
---other nodes have confirmed that it is leaving. It then notifies each live node directly, after
---which the process can exit.
---@param timeout? number (default 5) seconds to wait for the confirmations
---@return true? # ok true if at least one node confirmed, or if all others are dead or have left
---@return any # err a `timeout` error. The node has still left, and says so to nodes that ping it
function a_detector:leave(timeout) end

return swim
