--- The loop that sends under hearsay.flow. Links, outboxes and transfers share it, and
--- hearsay.internal.arrivals is its receiving side.

local node = require "hearsay"

local MIN_PROBE = 0.25 -- seconds until a source that waits for room probes

--- A numbered sequence for one peer.
---@class hearsay.internal.channel.Source
---@field flow hearsay.flow.Flow
---@field has_more fun(self: hearsay.internal.channel.Source): boolean whether an item is unsent
---@field send_next fun(self: hearsay.internal.channel.Source) sends one message, and
---   records it in the flow
---@field probe? fun(self: hearsay.internal.channel.Source) sends a stamp without items; nil if
---   its owner has a timer for that
---@field is_persistent? boolean whether it probes until all is confirmed. Otherwise it probes once,
---   and only if it waits for room
---@field timer? table the channel's own

local channel = {}

--- Cancels the probes.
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

--- Whether the latest RTT sample showed a queue.
---@param flow hearsay.flow.Flow
---@return boolean
function channel.is_congested(flow)
  return flow.window.state == "congested"
end

return channel
