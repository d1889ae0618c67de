--- Supports links whose messages a script handles itself, without `link.on`. The peer then sends no
--- `link_ack`, which flow control and repair both need. So each message simply carries all
--- unconfirmed values, up to the size limit of the transport.

local flow = require "hearsay.flow"
local json = require "hearsay.json"
local senders = require "hearsay.gossip.link.sender"

local unpaced = {}

--- Returns the values for the next message, and writes the range of set versions that they cover to
--- `body.from` and `body.version`.
---@param sender hearsay.gossip.Sender
---@param body table
---@return any[] values senders.NO_VALUES if there are none
function unpaced.take_unconfirmed(sender, body)
  local confirmed, capacity = sender.flow.confirmed, flow.capacity()
  body.from = confirmed
  while sender.confirmed < #sender.set do
    local values, last, bytes = sender.backlog:take(confirmed, capacity)
    if bytes <= capacity or flow.can_carry(json.encode(values[1])) then
      sender.flow:rewind(confirmed)
      sender.flow.sent, sender.sent = last, sender.backlog:next(last)
      body.version, sender.goal = last, last
      return values
    end
    sender:drop(last - 1, last)
  end
  body.version, sender.goal = confirmed, confirmed
  return senders.NO_VALUES
end

return unpaced
