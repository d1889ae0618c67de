-- For two nodes. Wrong: the answer to an old heartbeat counts as the confirmation of a write.
local node = require "hearsay"
local value, writer, heard_at

node.every(0.1, function()
  if node.id == "n0" then
    node.send("n1", { type = "beat", value = value })
  end
end)
node.on("beat", function(msg)
  value, heard_at = msg.body.value, node.now()
  node.send(msg.src, { type = "stored" })
end)
node.on("stored", function()
  if writer then
    node.reply(writer, { type = "write_ok" })
    writer = nil
  end
end)
node.on("write", function(msg) value, writer = msg.body.value, msg end)
node.on("read", function()
  return heard_at and value and { type = "read_ok", value = value } or { type = "error", code = 20 }
end)
