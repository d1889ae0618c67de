-- Wrong: it gives up after a few tries. With an argument, the first time-out ends the task.
local node = require "hearsay"
local values = require("hearsay.seen").new()

local function share(peer, value)
  for _ = 1, 8 do
    local reply, err = node.rpc(peer, { type = "add", element = value })
    if reply then
      return
    end
    assert(not arg[1], err)
  end
end

node.on("add", function(msg)
  for _, peer in ipairs(values:add(msg.body.element) and node.peers or {}) do
    node.spawn(share, peer, msg.body.element)
  end
  return { type = "add_ok" }
end)
node.on("read", function() return { type = "read_ok", value = values } end)
