---@meta hearsay.gossip.gossipsub
-- Written by `make docs`.

---GossipSub: values are flooded over a sparse mesh, and announcements to other neighbours repair
---the gaps.
---
---    local spread = gossip.start { policy = "gossipsub", degree = 6 }
---
---Flooding a dense graph sends each node many copies of every value. So a node chooses `degree` of
---its neighbours as its *mesh*, and sends each new value only to them. At each heartbeat, a mesh
---with fewer than `low` or more than `high` members is resized to `degree`. The node also announces
---the ids of its recent values to `lazy` neighbours outside the mesh, in case they have missed any.
---
---Cost: a node gets about `degree` copies of each value, one from each member of its mesh. It sends
---`lazy` announcements per heartbeat while there are recent values. The first heartbeat builds the
---mesh, so give a run two heartbeats of `--warm-up`.
---
---The policy tolerates message loss, free riders and short partitions. A value is announced for
---only `windows` heartbeats, so a node that is unreachable for longer never gets it. If the mesh
---uses all links of the graph, heartbeats announce nothing, and lost values are not repaired.
---@class hearsay.gossip.gossipsub
local gossipsub = {}

---@class hearsay.gossip.gossipsub.start.options
---@field degree? integer (default 6) the target size of the mesh
---@field low? number (default two thirds of `degree`) a smaller mesh grows to `degree`
---@field high? number (default twice `degree`) a larger mesh is pruned to `degree`
---@field lazy? integer (default 6) how many neighbours get an announcement at each heartbeat
---@field heartbeat? number (default 1) seconds between heartbeats
---@field windows? integer (default 3) for how many heartbeats a value is announced
---@field relay? boolean (default true) false makes the node a free rider, which forwards only the values from its own clients

---Starts GossipSub. `spread.mesh` lists the members of the mesh; a script must not modify it.
---@param options hearsay.gossip.gossipsub.start.options
---@return hearsay.gossip.gossipsub.Mesh
function gossipsub.start(options) end

---@class hearsay.gossip.gossipsub.Mesh
local a_mesh = {}

---Takes a node out of the mesh if it is no longer a neighbour. hearsay.membership calls this.
---@param id string
---@param is_up boolean
function a_mesh:change(id, is_up) end

---Adds a value from a client.
---@param value any JSON
---@return boolean # whether it is new
function a_mesh:add(value) end

return gossipsub
