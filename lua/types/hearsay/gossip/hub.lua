---@meta hearsay.gossip.hub
-- Written by `make docs`.

---Hub rounds: one node, the hub, collects all values and sends them to everybody once a window.
---
---    local spread = gossip.start { policy = "hub", window = 0.5 }
---
---Every node must get every value, with few messages and little delay. So the other nodes, the
---*leaves*, send their values only to the hub, in an *up* (`hub_up`). At each *tick* of its timer,
---the hub sends each leaf the values that the leaf lacks, in a *down* (`hub_down`). The *window* is
---the time between two ticks. A leaf times its up to arrive just before a tick, so that a value
---waits for one timer instead of two.
---
---Cost: at most 2(n-1) messages a window, however many values there are; `hurry` times as many
---while nodes are late or messages get lost. Retries and probes come on top. After 15 s or ten
---windows without a value, whichever is longer, each leaf checks on the hub, which takes three to
---five messages. If all nodes have all values by then, no further message follows.
---
---A value reaches every node within the window and two hops, plus any delay on its way. Under
---steady load, a lost message adds a window and a round trip. If no message follows it, the probe
---comes after `retry` seconds at the earliest, and after four windows if the leaf may be lazy.
---
---Survives loss, partitions, pauses, restarts, and nodes that stay down. If the hub dies in an idle
---cluster, the next value takes twice the timeout and a few windows longer. If a node cannot hear
---any earlier node while later nodes can, it gets their values only when the links heal.
---@class hearsay.gossip.hub
local hub = {}

---@class hearsay.gossip.hub.start.options
---@field window? number (default 0.3) seconds from one round to the next
---@field margin? number (default 0.02) seconds before a tick at which an up should arrive
---@field hurry? number (default 3) divides the window while nodes are late or messages get lost; 1 turns this off
---@field timeout? number (default 1) seconds without a confirmation, besides a round trip, after which a leaf turns to the next node; three windows at least
---@field retry? number (default 1) seconds until a node that has not confirmed its values is probed, and from one probe to the next; a lazy leaf gets more time

---Starts hub rounds.
---@param options hearsay.gossip.hub.start.options
---@return hearsay.gossip.spread
function hub.start(options) end

---Checks the options of hub.start.
---@param options table
---@return number # the window
---@return number # the retry
function hub.times(options) end

---Starts hearsay.gossip.batch, with the window divided by the hops across the graph.
---hearsay.gossip calls this in place of `start` on a graph that is not known to be a star. If it
---turns out to be one, hub rounds take over.
---@param options table as for hub.start; without a star only `window` and `retry` count
---@return hearsay.gossip.spread
function hub.start_without_star(options) end

---@class hearsay.gossip.hub.Hub
local a_hub = {}

---Adds a value from a client.
---@param value any any JSON value
---@return boolean # whether it is new
function a_hub:add(value) end

return hub
