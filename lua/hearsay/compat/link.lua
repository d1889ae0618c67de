--- Supports links whose messages a script handles itself, without `link.on`. No `link_ack` arrives
--- for flow control, so each message carries all unconfirmed values that the transport can take,
--- and the link's repair does not run.
-- @module hearsay.compat.link

local flow = require "hearsay.flow"
local json = require "hearsay.json"
local senders = require "hearsay.gossip.link.sender"

local old = {}

--- Sets `from` and `version` of the next message, and returns its values.
---@param sender hearsay.gossip.Sender
---@param body table
---@return any[] values senders.NO_VALUES if there are none
function old.take_unconfirmed(sender, body)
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

return old
