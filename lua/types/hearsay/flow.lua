---@meta hearsay.flow
-- Written by `make docs`.

---Flow control: decides how much a peer may be sent.
---
---A node that sends faster than the network carries builds a queue, which delays all its messages.
---A flow prevents that for one numbered sequence of items, such as the values of a set. It sends
---nothing itself. Links (hearsay.gossip.link) and outboxes have one for each peer:
---
---    local peer, items = flow.new(), {}
---
---    local function send(id)
---      while peer.sent < #items and peer:room() > 0 do
---        local item, from = items[peer.sent + 1], peer.sent
---        local stamp = peer:record(from + 1, #item)
---        node.send(id, { type = "item", item = item, from = from, stamp = stamp })
---      end
---    end
---
---    node.on("ack", function(msg)
---      peer:confirm(msg.body.got, msg.body.stamp)
---      send(msg.src)
---    end)
---
---    node.every(1, function()
---      if peer:is_silent() then node.send("n1", { type = "probe", stamp = peer:stamp() }) end
---    end)
---
---Each message has a *stamp*, the time at which it was sent. An *ack* says up to which position the
---peer has all items. If the peer acks at once, it echoes the stamp, which gives a sample of the
---round-trip time (RTT). When `is_silent`, the caller must send a *probe*: a stamp without items.
---If an ack echoes a stamp but lacks items that were sent well before it, `sent` goes back to them.
---
---The *window* bounds the bytes in flight. It follows the *queueing delay*, which is the RTT minus
---the minimum RTT, and aims at half a second. So it also adapts to weights that a script cannot
---see, such as those of `--payload`. A loss halves it. The window is in one of three states:
---
---    slow_start   no sample has shown a queue; the window grows up to eightfold in an RTT
---    congested    the latest sample showed a queue; the window shrinks if that is too long
---    steady       the queue has gone; the window grows with more care than in slow_start
---
---After 30 s without a sample, a flow returns to slow_start with 4 KiB. A route that has become
---slower looks like a queue, so a flow that stays congested *drains*, at most every 10 s: it uses
---the smallest window until its queue is empty, and then measures the minimum RTT again.
---
---Invariants:
---
---1. The bytes in flight are those of the messages that end after `confirmed`, up to `sent`.
---2. `room` is at most `flow.limit()`, and it is 0 while the bytes in flight fill the window.
---3. A timeout never moves `sent` back, since the items may be queued. Only an echoed stamp does.
---4. A late or repeated ack never moves `confirmed` back. A new one can, if the peer lost items.
---5. Delay and loss never shrink the window below 512 bytes. It is at most 32 times `flow.limit()`.
---6. A peer that acks none of the items in flight for 4 s has a window of 4 KiB at most.
---7. Each stamp of a flow is greater than the one before.
---
---Sources: RFC 6298 for the timeout, RFC 8985 for detecting loss by time, FAST TCP for a window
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

---Forgets what is in flight, and goes on from a position. Keeps the window and the RTT.
---@param position integer the peer has all items up to here
function a_flow:rewind(position) end

---The seconds to wait for an ack, by the measured RTT.
---@param min? number the least that it returns; default 1
---@return number
function a_flow:timeout(min) end

---Whether items are in flight, and the peer has acked none for a timeout. Then probe it.
---@param min? number as for `timeout`
---@return boolean
function a_flow:is_silent(min) end

---The bytes of items that the next message may carry; 0 if the sender must wait.
---@return integer
function a_flow:room() end

---Whether the next message should ask for an ack at once: the flow drains, or much is in flight
---and the RTT has not been measured lately.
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

---Takes an ack. Late and repeated ones do no harm.
---@param got integer the peer has all items up to this position
---@param stamp? number of the message that the peer has acked without waiting. Only such an ack shows the RTT and losses
function a_flow:confirm(got, stamp) end

return flow
