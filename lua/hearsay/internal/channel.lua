--- The send loop on top of hearsay.flow: it sends while the window has room, and probes a peer that
--- does not ack. Links, outboxes and transfers share it. The receiving side is
--- hearsay.internal.arrivals.

local node = require "hearsay"

local MIN_PROBE = 0.25 -- min seconds from a send to the first probe

--- The sender of a numbered sequence of items to one peer.
---@class hearsay.internal.channel.Source
---@field flow hearsay.flow.Flow
---@field has_more fun(self: hearsay.internal.channel.Source): boolean whether an item is unsent
---@field send_next fun(self: hearsay.internal.channel.Source) sends one message, and
---   records it in the flow
---@field probe? fun(self: hearsay.internal.channel.Source) sends a message without items that asks
---   for an ack; nil if the source's owner sends such probes from its own timer
---@field is_persistent? boolean whether to keep probing until all items are confirmed. Otherwise
---   the channel probes once, and only if unsent items are waiting for room in the window
---@field timer? table the probe timer, which only this module sets

local channel = {}

--- Cancels the probe timer of a source.
---@param source hearsay.internal.channel.Source
function channel.stop(source)
  if source.timer then
    source.timer:cancel()
    source.timer = nil
  end
end

---@param source hearsay.internal.channel.Source
---@param seconds number
local function probe_after(source, seconds)
  source.timer = node.after(seconds, function()
    source.timer = nil
    if source.flow.confirmed < source.flow.sent then
      if source.is_persistent then
        probe_after(source, source.flow:timeout())
      end
      source:probe()
    end
  end)
end

--- Sends as much as the window allows. Call it again after each acknowledgement.
---@param source hearsay.internal.channel.Source
---@return boolean # whether it has sent anything
function channel.fill(source)
  local has_sent = false
  while source:has_more() and source.flow:room() > 0 do
    source:send_next()
    has_sent = true
  end
  if has_sent and source.probe then
    channel.stop(source)
    if source.is_persistent or source:has_more() then
      probe_after(source, source.flow:timeout(MIN_PROBE))
    end
  end
  return has_sent
end

--- Whether nothing is in flight.
---@param flow hearsay.flow.Flow
---@return boolean
function channel.is_idle(flow)
  return flow["hearsay.in_flight"] == 0
end

--- Whether the flow's latest round-trip time was long enough to indicate a queue in the network.
---@param flow hearsay.flow.Flow
---@return boolean
function channel.is_congested(flow)
  return flow.window.state == "congested"
end

return channel
