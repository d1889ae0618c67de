-- Wrong: ^ gives a float, which has no room for the count.
local node = require "hearsay"
local count = 0

node.on("generate", function()
  count = (count + 1) % 100
  local id = math.floor(node.wall_time() // 0.01 * 2 ^ 24 + count)
  return { type = "generate_ok", id = id }
end)
