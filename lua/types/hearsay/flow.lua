---@meta hearsay.flow
-- Written by `make docs`.

---Flow control: decides how much data a node may send to a peer.
---
---    local flow = require "hearsay.flow"
---    local node = require "hearsay"
---
---    local peer, items, got = flow.new(), {}, {}
---
---    local function send() -- to the first node
---      while peer.sent < #items and peer:room() > 0 do
---        local item, from = items[peer.sent + 1], peer.sent
---        local stamp = peer:record(from + 1, #item)
---        node.send(node.ids[1], { type = "item", item = item, from = from, stamp = stamp })
---      end
---    end
---
---    node.on("push", { item = "string" }, function(msg)
---      table.insert(items, msg.body.item)
---      send()
---      return { type = "push_ok" }
---    end)
---
---    node.on("item", function(msg)
---      local count = got[msg.src] or 0
---      got[msg.src] = msg.body.from == count and count + 1 or count
---      node.send(msg.src, { type = "ack", got = got[msg.src], stamp = msg.body.stamp })
---    end)
---
---    node.on("ack", function(msg)
---      peer:confirm(msg.body.got, msg.body.stamp)
---      send()
---    end)
---
---    node.every(1, function() -- a probe
---      if peer:is_silent() then
---        node.send(node.ids[1], { type = "item", stamp = peer:stamp() })
---      end
---    end)
---
---A node that sends faster than the network can carry builds up a queue, which delays all its
---messages. A flow prevents this for one numbered sequence of items, such as the values of a set.
---The flow only keeps the accounts, and its caller sends the messages. Links (hearsay.gossip.link)
---and outboxes have one flow for each peer.
---
---Each message carries a *stamp*, the time at which it was sent. An *ack* reports the position up
---to which the peer has all items. If the peer acks at once, it echoes the stamp, which gives a
---sample of the round-trip time (RTT). When `is_silent` returns true, the caller must send a
---*probe*: a message with a stamp but no items. If an ack echoes a stamp but does not cover items
---that were sent well before that stamp, those items count as lost. `sent` then moves back, so that
---the caller sends them again.
---@class hearsay.flow
local flow = {}

---Returns the max bytes of items in one message; a larger item is sent alone. The limit is 64 KiB
---(see `flow.set_limit`), or a sixteenth of the transport's longest line if that is less. The
---longest line is `max_payload` with NATS, and `--max-line` in the simulator.
---@return integer
function flow.limit() end

---Replaces the default 64 KiB of `flow.limit` for this node.
---@param bytes integer the new limit, at least 1
function flow.set_limit(bytes) end

---Returns the size in bytes of the largest item that the transport can carry.
---@return integer
function flow.capacity() end

---Returns whether the transport can carry an item. If it cannot, this logs a warning, once for
---each item, and the caller should skip the item.
---@param text string the item as JSON
---@return boolean
function flow.can_carry(text) end

---Creates a flow to one peer, at position 0. Callers may read its fields `sent` and `confirmed`.
---@return hearsay.flow.Flow
function flow.new() end

---@class hearsay.flow.Flow
local a_flow = {}

---Creates another flow to the same peer, at position 0, with a copy of this flow's RTT estimates
---and window.
---@return hearsay.flow.Flow
function a_flow:fork() end

---Forgets the messages in flight, and continues from a position. Keeps the window and the RTT
---estimates.
---@param position integer the peer has all items up to here
function a_flow:rewind(position) end

---Returns how many seconds to wait for an ack, based on the measured RTT.
---@param min? number a lower bound on the result; default 1
---@return number
function a_flow:timeout(min) end

---Returns whether items are in flight and the peer has acked none of them within the timeout. If
---so, the caller should send a probe.
---@param min? number a lower bound on the timeout, in seconds; default 1
---@return boolean
function a_flow:is_silent(min) end

---Returns how many bytes of items the next message may carry, or 0 if the sender must wait.
---@return integer
function a_flow:room() end

---Returns whether the next message should ask for an immediate ack, which measures the round-trip
---time (RTT). The flow needs such an ack while it is draining its queue to measure the minimum
---RTT. It also needs one if more than 4 KiB are in flight and the latest RTT sample is over a
---second old.
---@return boolean
function a_flow:needs_answer() end

---Returns a timestamp for a probe (a message without items that asks for an ack). It is the
---current time, raised if needed to exceed all earlier timestamps of this flow.
---@return number
function a_flow:stamp() end

---Records that the caller is sending a message with the items that follow `sent`.
---@param last integer the position of the message's last item
---@param bytes integer the total size of the message's items
---@return number # stamp the stamp to put in the message
function a_flow:record(last, bytes) end

---Processes an ack from the peer. Late and duplicate acks are harmless.
---@param got integer the peer has all items up to this position
---@param stamp? number the echoed stamp, if the peer acked that message without delay. Only an ack with a stamp can measure the RTT or reveal a loss
function a_flow:confirm(got, stamp) end

return flow
