---@meta hearsay.ids
-- Written by `make docs`.

---Unique ids, without messages between nodes.
---
---    local node = require "hearsay"
---    local ids = require "hearsay.ids"
---
---    node.on("generate", function()
---      return { type = "generate_ok", id = ids.flake() }
---    end)
---
---Each id contains the node's id or its place in the cluster. So the functions raise before init,
---and in a cluster of more than 4,096 nodes. core/store/ids.h describes the layouts, and how likely
---two equal ids are.
---@class hearsay.ids
local ids = {}

---The next id as a string: the node's id, a random part that each start of the node draws, and
---a counter. It does not depend on a clock.
---@return string # such as "n1-3f9k2m0q-17"
function ids.counter() end

---The next id as a positive 64-bit integer: milliseconds since 2024, the node's place, a random
---part that each start of the node draws, and a counter. Ids grow, even if the clock goes back.
---While the clock shows a date before 2024, a random time in that year takes its place.
---
---Raises if the clock shows a date from September 2093 on
---@return integer
function ids.flake() end

---The next id as a version 7 UUID (RFC 9562), which grows with time.
---
---Raises if the date of the clock does not fit
---@return string # 36 characters
function ids.uuid7() end

return ids
