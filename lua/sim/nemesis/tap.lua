--- Lets several listeners see the messages that nodes send, although world:tap accepts only one
--- callback.

local lists = require "sim.base.lists"

--- A callback that gets the messages that nodes have just sent. It returns true to keep listening.
---@alias sim.TapListener fun(messages: table[]): boolean

local tap = {}

-- Whether a message comes from the program. TCP acknowledgements and probes come from a server's
-- kernel, and say nothing about the program.
---@param message table
---@return boolean
local function is_programs(message)
  return message.kind ~= "tcp_ack" and message.kind ~= "tcp_probe"
end

---@param cluster table see sim.run.cluster
---@param listener sim.TapListener
function tap.listen(cluster, listener)
  local world = cluster.world
  local function notify()
    local messages = world:tapped()
    if cluster.servers then
      messages = lists.filter(messages, is_programs)
    end
    cluster.listeners = lists.filter(cluster.listeners, function(each) return each(messages) end)
    world:tap(cluster.listeners[1] and notify)
  end
  cluster.listeners = lists.append(cluster.listeners or {}, { listener })
  if not cluster.listeners[2] then
    world:tap(notify)
  end
end

return tap
