-- `apply` refuses by returning and by raising errors, also from a function whose `self` is a key.
--: nodes 3
--: run 3
--: n0 change {"op":{"take":"x"}}
--: n1 change {"op":{"take":"x"}}
--: n2 change {"op":{"give":"y"}}
--: n2 change {"op":{"give":"x"}}
--: n0 change {"op":{"take":"z"}}
--: restart n0 n1 n2
--: run 3
--: n1 show
local errors = require "hearsay.errors"

errors.define(1002, "taken", { definite = true })
local locks, lock = {}, {}
function lock.take(self)
  if locks[self] then error(errors.new("taken", self)) end
  locks[self] = true
end
require("parts.group") {
  apply = function(op)
    if op.take then return lock.take(op.take) end
    if not locks[op.give] then return nil, errors.new("key_does_not_exist", op.give) end
    locks[op.give] = nil
    return false
  end,
  save = function() return locks end,
  load = function(saved) locks = saved end,
}
