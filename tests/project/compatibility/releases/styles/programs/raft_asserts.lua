-- `apply` checks its operation with assert, and the group goes on after a bad one.
--: nodes 3
--: run 3
--: n0 change {"op":5}
--: n1 change {"op":-9}
--: n2 change {"op":1}
--: restart n0 n1 n2
--: run 3
--: n1 show
local stock = 0
require("parts.group") {
  snapshot = 1000,
  apply = function(delta)
    assert(stock + delta >= 0, "out of stock")
    stock = stock + delta
    return stock
  end,
  save = function() return stock end,
  load = function(saved) stock = saved end,
}
