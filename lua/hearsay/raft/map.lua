--- Another name of hearsay.dict, which suits a large `state` of hearsay.raft.
--
--     local values = dict.new()
--     local group = raft.start {
--       apply = function(change) values:set(change[1], change[2]) end,
--       state = values,
--     }
-- @module hearsay.raft.map

local new_dict = require("hearsay.dict").new

local map = {}

--- The same as `dict.new`.
-- @treturn table an empty hearsay.dict
function map.new()
  return new_dict()
end

return map
