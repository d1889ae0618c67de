---@meta hearsay.flow
-- Written by `make docs`.

---Flow control: decides how much a peer may be sent.
---
---A flow is the sender's side of a numbered sequence, such as the values of a set. It sends nothing
---itself. Links (hearsay.gossip.link) and outboxes have one for each peer:
---
---    local peer = flow.new()
---
---    local function send(id, items)
---      while peer.sent < #items and peer:room() > 0 do
---        local item, from = items[peer.sent + 1], peer.sent
---        local stamp = peer:record(from + 1, #item)
---        node.send(id, { type = "item", item = item, from = from, stamp = stamp })
---      end
---    end
---
---    node.on("ack", function(msg)
---      peer:confirm(msg.body.got, msg.body.stamp)
---      send(msg.src, items)
---    end)
---
---A time-out repeats nothing, since the data may be queued on a slow link. The sender only probes:
---it sends a stamp without items. If the answer to a stamp does not confirm what was sent before,
---that is lost, and `sent` goes back to `confirmed`.
---
---The congestion window bounds the bytes in flight. It grows while acknowledgements come quickly,
---and shrinks when they are delayed or data is lost. So it also adapts to weights that a script
---cannot see, such as those of `--payload`.
---
---The delay counts from the least round trip, and a route may get slower. So a flow that stays
---delayed measures that again, every 10 s. It first lets its queue drain, or it would take its own
---queue for the route. The node's other flows with long round trips join in, since they may share
---that queue. After 30 s without a measurement a flow starts over.
---
---Sources: RFC 6298 for the time-out, RFC 8985 for detecting loss by time, FAST TCP for a window
---that follows the queueing delay, and BBR for draining the queue.
---@class hearsay.flow
local flow = {}

---The bytes of items that one message may carry; a larger single item travels alone. It is 64 KiB,
---or a sixteenth of the transport's longest line if that is less: `max_payload` of NATS, or
---`--max-line` of the simulator.
---@return integer
function flow.limit() end

---Replaces the 64 KiB of `flow.limit` for this node.
---@param bytes integer from 1
function flow.set_limit(bytes) end

---The bytes of the largest item that the transport can carry.
---@return integer
function flow.capacity() end

---Whether the transport can carry an item. If not, a warning in the node's log names the item,
---once, and the caller should skip it.
---@param text string the item as JSON
---@return boolean
function flow.can_carry(text) end

---Makes the flow to one peer, at position 0. Callers read its fields `sent` and `confirmed`.
---@return hearsay.flow.Flow
function flow.new() end

---@class hearsay.flow.Flow
local a_flow = {}

---Makes another flow to the same peer, at position 0. It starts with the estimates of this one.
---@return hearsay.flow.Flow
function a_flow:fork() end

---Forgets what is in flight, and goes on from a position. Keeps the window and the round trip.
---@param position integer the peer has all items up to here
function a_flow:rewind(position) end

---The seconds to wait for an answer, by the measured round trips.
---@param min? number the least that it returns; default 1
---@return number
function a_flow:timeout(min) end

---Whether items are in flight, and the peer has confirmed none for a time-out. Then probe it.
---@param min? number as for `timeout`
---@return boolean
function a_flow:is_silent(min) end

---The bytes of items that the next message may carry; 0 if the sender must wait. A silent peer has
---a window of 4 KiB at most.
---@return integer
function a_flow:room() end

---Whether the next message should ask for an answer at once, since much is in flight and the round
---trip has not been measured lately.
---@return boolean
function a_flow:needs_answer() end

---A stamp for a probe: the time, and greater than all earlier stamps.
---@return number
function a_flow:stamp() end

---Notes a message with the items after `sent`.
---@param last integer the position of its last item
---@param bytes integer the size of its items
---@return number # stamp for the message
function a_flow:record(last, bytes) end

---Takes an acknowledgement. Late and repeated ones do no harm.
---@param got integer the peer has all items up to this position
---@param stamp? number of the message that the peer has answered without waiting. Only such an answer shows the round trip and losses
function a_flow:confirm(got, stamp) end

return flow
