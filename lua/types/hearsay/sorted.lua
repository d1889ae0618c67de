---@meta hearsay.sorted
-- Written by `make docs`.

---The keys of a table in a fixed order.
---
---    local node = require "hearsay"
---    local sorted = require "hearsay.sorted"
---
---    local stock = { pears = 3, apples = 5 }
---
---    node.on("list", function() return { type = "list_ok", items = sorted.keys(stock) } end)
---
---`pairs()` has no fixed order. Use this where the order shows, as in messages, so that the same
---seed gives the same run.
---@class hearsay.sorted
local sorted = {}

---Returns the keys in ascending order, strings in byte order. O(n log n).
---
---Raises if two keys cannot be compared, such as a string and a number
---@param map table
---@param precedes? fun(a:any,b:any):boolean whether a key comes before another
---@return table # array
function sorted.keys(map, precedes) end

return sorted
