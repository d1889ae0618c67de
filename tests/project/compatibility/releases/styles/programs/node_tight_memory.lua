-- A cache under a limit of 1 MiB, which catches its own overflow.
--: n0 fill {"n":2000}
--: n0 overflow
--: n0 fill {"n":2000}
--: process --max-memory 1048576
local node = require "hearsay"
local seen = require "hearsay.seen"

local values, cache = seen.new(), setmetatable({}, { __mode = "v" })
node.on("fill", function(msg)
  for i = 1, msg.body.n do
    values:add(#values + 1)
    cache[i] = { ("x"):rep(100) .. i }
  end
  return { type = "fill_ok", count = #values }
end)
node.on("overflow", function()
  return { type = "overflow_ok", fits = (pcall(string.rep, "x", 2000000)) }
end)
