--- Recognizes a header that names the ends of each link, or a node and its neighbours.

local latencies = require "hearsay.internal.graph_file.latencies"
local add_to = require("hearsay.internal.lists").add

---@class hearsay.graph_file.Header
---@field row hearsay.graph_file.Row
---@field from integer the column with the first end of each link, or with the node
---@field to? integer the column with the second end
---@field lists? table<integer, true> the columns with neighbours
---@field other_from? integer a later column that could be the first end, in another pair

local ROLES = {}
for role, words in pairs({
  from = "source src from start origin sender u node nodes node1 nodea head left vertex",
  to = "target dest dst destination to end receiver v node2 nodeb tail right peer "
    .. "neighbor neighbour",
  list = "neighbors neighbours peers links targets connections connectedto linkedto "
    .. "adjacent children",
  numbered = "neighbor# neighbour# peer# link# target# child#", name = "id nodeid name",
}) do
  for word in words:gmatch("%S+") do
    ROLES[word] = role
  end
end

local headers = {}

--- Returns nil if the row is no such header.
---@param row hearsay.graph_file.Row
---@return hearsay.graph_file.Header?
function headers.find(row)
  local exact, loose, lists, has_latency = {}, {}, {}, false
  for column, heading in ipairs(row) do
    local word = heading:lower():gsub("%W", "")
    local role = ROLES[word] or ROLES[word:gsub("%d+$", "#")]
    local of_first_word = ROLES[heading:gsub("(%l)(%u)", "%1 %2"):lower():match("^%a%a+%f[%W]")]
    if tonumber(heading) then
      return nil
    elseif role then
      add_to(exact, role, column)
      lists[column] = role == "list" or role == "numbered" or nil
    elseif latencies.field_of(heading, "") then
      has_latency = true
    elseif of_first_word then -- as in "Source Region"
      add_to(loose, of_first_word, column)
    end
  end
  local from, list = exact.from or loose.from, exact.list or exact.numbered
  local to = exact.to or loose.to or has_latency and list
  if from and to then
    local pair = (row[from[1]] .. " " .. row[to[1]]):lower()
    local is_clear = pair == "source target" or pair == "from to" or not to[2]
    return { row = row, from = from[1], to = to[1],
      other_from = not is_clear and from[2] or nil }
  end
  from = from or exact.name
  return list and from and { row = row, from = from[1], lists = lists }
end

return headers
