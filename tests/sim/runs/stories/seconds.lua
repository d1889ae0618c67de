-- Wrong: its ids repeat if the clock goes back.
local node = require "hearsay"

node.on("generate", function()
  return { type = "generate_ok", id = node.wall_time() // 1 }
end)
