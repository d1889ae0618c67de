-- Keeps a table of its operation in the state, and changes that table in later operations.
--: nodes 3
--: run 3
--: n0 change {"op":{"key":"a","list":[1]}}
--: n1 change {"op":{"key":"a","item":2}}
--: n2 change {"op":{"key":"a","item":3}}
--: n0 show
--: restart n0 n1 n2
--: run 3
--: n0 show
--: n1 show
--: n2 show
local lists = {}
require("parts.group") {
  snapshot = 1000,
  apply = function(op)
    if op.list then lists[op.key] = op.list else table.insert(lists[op.key], op.item) end
  end,
  save = function() return lists end,
  load = function(saved) lists = saved end,
}
