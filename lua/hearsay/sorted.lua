--- The keys of a table in a fixed order.
--
--     local node = require "hearsay"
--     local sorted = require "hearsay.sorted"
--
--     local stock = { pears = 3, apples = 5 }
--
--     node.on("list", function() return { type = "list_ok", items = sorted.keys(stock) } end)
--
-- `pairs()` has no fixed order. Use this where the order shows, as in messages, so that the same
-- seed gives the same run.
-- @module hearsay.sorted

local sorted = {}

--- Returns the keys in ascending order, strings in byte order. O(n log n).
-- @tparam table map
-- @tparam[opt] fun(a:any,b:any):boolean precedes whether a key comes before another
-- @treturn table array
-- @raise if two keys cannot be compared, such as a string and a number
function sorted.keys(map, precedes)
  local keys = {}
  for key in pairs(map) do
    keys[#keys + 1] = key
  end
  table.sort(keys, precedes)
  return keys
end

return sorted
