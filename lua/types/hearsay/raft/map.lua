---@meta hearsay.raft.map
-- Written by `make docs`.

---Another name of hearsay.dict, which suits a large `state` of hearsay.raft.
---
---    local values = dict.new()
---    local group = raft.start {
---      apply = function(change) values:set(change[1], change[2]) end,
---      state = values,
---    }
---@class hearsay.raft.map
local map = {}

---The same as `dict.new`.
---@return table # an empty hearsay.dict
function map.new() end

return map
