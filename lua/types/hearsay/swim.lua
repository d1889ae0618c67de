---@meta hearsay.swim
-- Written by `make docs`.

---SWIM: a failure detector whose load on a node does not depend on the size of the cluster.
---
---    local detector = swim.start { period = 1, suspicion = 5 }
---    detector:on_change(function(id, state) node.log("%s is %s", id, state) end)
---
---Once a period a node pings the next of the others, which it visits in a random order. Without an
---answer within `timeout` it asks some `helpers` to ping that node too. If the period ends without
---an answer, the node is *suspect*, and after `suspicion` seconds it is *dead*. Such news rides on
---pings and answers. A node that hears it of itself refutes it with a higher *incarnation* number.
---
---A node that calls `detector:leave()` tells all others, and is then *left* for them. Only a node
---that misses this message can hold it suspect or dead, until it hears the news from another.
---That can happen if a node leaves just after a partition.
---
---Each node can have a little *metadata*, such as its zone or version, which travels with its news:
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
---Cost: a node sends two messages a period, a ping and an answer; a ping that fails costs up to
---four more for each helper. Some node suspects a failed one after about two periods, and the news
---reaches all in a number of periods that grows with log(n).
---
---Survives loss, crashes, restarts and partitions.
---
---Source: Das, Gupta, Motivala, SWIM, 2002, with its suspicion, piggybacking and round-robin. The
---members are those of `init`; one that has left is back once it restarts. Leaving and metadata
---follow memberlist. It departs from the paper so that a cluster heals:
---
---- A node pings one of its dead now and then, which can refute that too. These pings, and the
---  first one after a start, exchange all that both nodes know, like memberlist's push/pull.
---- News of a death only makes a node suspect, as when memberlist merges states. A node that was
---  cut off holds all others dead, and they must not believe that when it returns.
---- A node pings a suspect itself before it declares it dead. As in Lifeguard (Dadgar, Phillips,
---  Currey, 2018), a ping tells a suspect of the suspicion, so the answer refutes it.
---@class hearsay.swim
local swim = {}

---@class hearsay.swim.start.options
---@field period? number (default 1) seconds between pings; must exceed three round trips
---@field timeout? number (default 0.3) seconds until helpers are asked; less than `period`
---@field helpers? integer (default 3) nodes that are asked to ping
---@field suspicion? number (default 5) seconds that a suspect has to refute
---@field repeats? number (default 3) a node passes news on this many times log2(n)

---Starts the detector. Call once, in the script's main part. `detector.sent` counts its messages.
---@param options? hearsay.swim.start.options
---@return hearsay.swim.Detector
function swim.start(options) end

---@class hearsay.swim.Detector
local a_detector = {}

---What this node believes of another.
---@param id string
---@return string # "alive", "suspect", "dead" or "left"
function a_detector:state(id) end

---The nodes in a state, in the order of their ids.
---@param state string "alive", "suspect", "dead" or "left"
---@return string[]
function a_detector:all(state) end

---Registers a function that is called when the state of a node has changed.
---@param fn fun(id: string, state: string) must not wait. An error in it is logged
function a_detector:on_change(fn) end

---Sets the metadata of this node. The others learn it within a few periods. It is not stored, so
---set it at each start.
---@param metadata any a value of up to 256 bytes of JSON, or nil
function a_detector:set_metadata(metadata) end

---The latest metadata that this node has heard of a node, also of one that is dead or has left.
---@param id string
---@return any # a copy; nil if it knows none
function a_detector:metadata(id) end

---Registers a function that is called when the metadata of a node has changed.
---@param fn fun(id: string, metadata: any) must not wait. An error in it is logged
function a_detector:on_metadata(fn) end

---Leaves the group until this node restarts. It stops pinging, and waits until `helpers` other
---nodes have confirmed that. Then it sends each node one message, and the process can end.
---@param timeout? number (default 5) seconds
---@return true? # ok at least one node has confirmed it, or all others are dead or have left
---@return any # err `timeout`. The node has left all the same, and tells those that ping it
function a_detector:leave(timeout) end

return swim
