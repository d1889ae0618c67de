-- SWIM, whose metadata a client can write.
local node = require "hearsay"
local swim = require "hearsay.swim"

local detector = swim.start { period = 0.3, timeout = 0.1, suspicion = 1 }

node.on("write", function(msg)
  detector:set_metadata(msg.body.value)
  return { type = "write_ok" }
end)

node.on("read", function()
  local members = {}
  for _, id in ipairs(node.ids) do
    members[id] = { state = detector:state(id), value = detector:metadata(id) }
  end
  return { type = "read_ok", members = members }
end)
