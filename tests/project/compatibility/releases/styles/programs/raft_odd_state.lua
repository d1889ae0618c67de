-- The state has a set, nulls, empty lists, floats, large integers and odd keys.
--: nodes 3
--: run 3
--: n0 change {"op":{"":null}}
--: n1 change {"op":[]}
--: n2 change {"op":2.0}
--: n0 change {"op":9007199254740993}
--: n0 change {"op":{"1":"\u00e9\n","type":false}}
--: n0 change {"op":false}
--: restart n0 n1 n2
--: run 3
--: n1 show
local seen = require "hearsay.seen"

local set, last = seen.new(), {}
require("parts.group") {
  apply = function(op)
    last = { op }
    return set:add(op)
  end,
  save = function() return { set = set, last = last } end,
  load = function(saved) set, last = seen.new(saved.set), saved.last end,
}
