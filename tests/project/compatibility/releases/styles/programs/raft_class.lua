-- The state is an object with methods, and `load` gives it back its class.
--: nodes 3
--: run 3
--: n0 change {"op":["push","a"]}
--: n1 change {"op":["push","b"]}
--: n2 change {"op":["pop"]}
--: n0 change {"op":["push","c"]}
--: n0 change {"op":["push","d"]}
--: restart n0 n1 n2
--: run 3
--: n1 change {"op":["pop"]}
--: n2 show
local Queue = {}
Queue.__index = Queue
function Queue:push(item)
  table.insert(self.items, item)
  return #self.items
end
function Queue:pop() return table.remove(self.items, 1) end

local queue = setmetatable({ items = {} }, Queue)
require("parts.group") {
  apply = function(op) return queue[op[1]](queue, op[2]) end,
  save = function() return queue end,
  load = function(saved) queue = setmetatable(saved, Queue) end,
}
