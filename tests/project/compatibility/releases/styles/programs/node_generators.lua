-- Its own coroutines: a generator, one that raises, and one that is closed.
--: nodes 1
--: n0 take {"n":4}
--: n0 take {"n":2}
--: n0 fail
--: n0 inspect
--: process
local errors = require "hearsay.errors"
local node = require "hearsay"

local fibonacci = coroutine.wrap(function()
  local a, b = 0, 1
  while true do
    coroutine.yield(a)
    a, b = b, a + b
  end
end)
node.on("take", function(msg)
  local list = {}
  for i = 1, msg.body.n do list[i] = fibonacci() end
  return { type = "take_ok", list = list }
end)
node.on("fail", function()
  coroutine.wrap(function(self) error(errors.new("txn_conflict", self)) end)("inside")
end)
node.on("inspect", function()
  local closed = false
  local co = coroutine.create(function()
    local _ <close> = setmetatable({}, { __close = function() closed = true end })
    coroutine.yield(pcall(node.sleep, 1))
  end)
  local _, could_sleep = coroutine.resume(co)
  coroutine.close(co)
  return { type = "inspect_ok", closed = closed, could_sleep = could_sleep }
end)
