-- Drives two clusters from its own coroutines, with a script given as text.
--: $ ./node --lua spec_coroutines.lua
local testing = require "hearsay.testing"

local SOURCE = [[
local node = require "hearsay"
local settings = node.parameters({ neighbors = 1, step = 1 }, ...)
local n = 0
node.on("tick", function()
  n = n + settings.step * settings.neighbors
  node.log("at %d", n)
  return { type = "tick_ok", n = n }
end)]]

local function ticks(args)
  return coroutine.wrap(function()
    local nodes = testing.start(SOURCE, { args = args, strict = true })
    while true do
      coroutine.yield(nodes:ask("n0", { type = "tick" }).n, nodes:log("n0"):match("at %d+\n$"))
    end
  end)
end
local slow, fast = ticks({ step = 2 }), ticks({ "neighbors=5" })
for _ = 1, 2 do
  io.write(slow())
  io.write(fast())
end
