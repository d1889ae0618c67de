-- `self` is a number, a string or nothing, in functions that raise on purpose.
--: nodes 1
--: n0 number
--: n0 string
--: n0 nothing
--: n0 caught
--: n0 table
--: process
local errors = require "hearsay.errors"
local node = require "hearsay"

local rank = {}
function rank.refuse(self, other)
  error(errors.new("abort", ("%s is behind %s"):format(self, other)))
end
function rank.complain(self) error("bad rank " .. self, 0) end
function rank.throw(self) error({ rank = self }) end

node.on("number", function() rank.refuse(1, 2) end)
node.on("string", function() rank.refuse("n0", "n1") end)
node.on("nothing", function() rank.refuse() end)
node.on("caught", function()
  return { type = "caught_ok", text = select(2, pcall(rank.complain, 3)) }
end)
node.on("table", function()
  return { type = "table_ok", thrown = select(2, xpcall(rank.throw, function(e) return e end, 4)) }
end)
