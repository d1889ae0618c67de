-- A workload that inherits its generator and its checker, and has fields of its own.
--: $ sh parts/judge.sh workload_class.lua
local schema = require "sim.base.schema"

local Base = { neighbors = 2, my_limit = 5 }
function Base.generator() return function() return "plus", Base.neighbors end end
function Base.check(history)
  print("found " .. history[1].result.total .. " " .. history[1].outcome)
  return { ["valid?"] = true }
end
return setmetatable({
  generator = Base.generator,
  check = Base.check,
  operations = { plus = { value = schema.integer, request = function(n) return { value = n } end,
    reply = { total = schema.integer, neighbors = schema.any } } },
}, { __index = Base })
