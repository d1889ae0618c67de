-- It shares no counts. Total is only code, while `stats` gets data later.
local node = require "hearsay"
local Total = {}
Total.__index = Total
function Total.new() return setmetatable({ sum = 0 }, Total) end
local stats = {}
function stats.note(delta) stats.last = delta end
local total = Total.new()
node.on("add", function(msg)
  total.sum = total.sum + msg.body.delta
  stats.note(msg.body.delta)
  return { type = "add_ok" }
end)
node.on("read", function() return { type = "read_ok", value = total.sum } end)
