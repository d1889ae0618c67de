-- The counter never counts. Its messages have a list that is too long for a story.
local node = require "hearsay"
local entries = {
  { op = { key = 12, type = "write", value = 30 }, term = 1 },
  { op = { key = 13, type = "write", value = 32 }, term = 1 },
}
node.on("add", function()
  node.send(node.id, { type = "append", entries = entries })
  return { type = "add_ok" }
end)
node.on("append", function() end)
node.on("read", function() return { type = "read_ok", value = 0 } end)
