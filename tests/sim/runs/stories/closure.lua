-- Wrong: its ids repeat.
local node = require "hearsay"
local wheel = require "wheel"
local turn

node.on_init(function()
  turn = wheel(2)
end)
node.on("generate", function()
  return { type = "generate_ok", id = turn() }
end)
