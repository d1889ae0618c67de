--- Recognizes a header that names the ends of each link, or a node and its neighbours.

local latencies = require "hearsay.internal.graph_file.latencies"
local add_to = require("hearsay.internal.lists").add

---@class hearsay.graph_file.Header
---@field row hearsay.graph_file.Row
---@field from integer the column with the first end of each link, or with the node
---@field to? integer the column with the second end
---@field lists? table<integer, true> the columns with neighbours
---@field other_from? integer a later column that could as well be the first end
---@field other_to? integer a later column that could as well be the second end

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

---@param heading string
---@return string? # such as "source" for "Source Region" or "sourceRegion"
local function first_word(heading)
  return heading:gsub("(%l)(%u)", "%1 %2"):lower():match("^%a%a+%f[%W]")
end

-- Returns a second column that could be one end of each link. It lies between the two ends, or it
-- continues the first column, as "to_zone" after "to_region" does. Any other column, such as
-- "start" in "src,dst,start", is an attribute of the link.
---@param row hearsay.graph_file.Row
---@param columns integer[] the candidates for this end
---@param other_end integer
---@return integer?
local function second_candidate(row, columns, other_end)
  local first, second = columns[1], columns[2]
  if not second then
    return nil
  end
  local is_between = second < other_end
  local continues = second == first + 1 and first_word(row[first]) == first_word(row[second])
  return (is_between or continues) and second or nil
end

--- Returns nil if the row is no such header.
---@param row hearsay.graph_file.Row
---@return hearsay.graph_file.Header?
function headers.find(row)
  local exact, loose, lists, has_latency = {}, {}, {}, false
  for column, heading in ipairs(row) do
    local word = heading:lower():gsub("%W", "")
    local role = ROLES[word] or ROLES[word:gsub("%d+$", "#")]
    local of_first_word = ROLES[first_word(heading)]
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
    local header = { row = row, from = from[1], to = to[1] }
    if pair ~= "source target" and pair ~= "from to" then
      header.other_from = to[2] and from[2] or second_candidate(row, from, to[1])
      header.other_to = to ~= list and second_candidate(row, to, from[1]) or nil
    end
    return header
  end
  from = from or exact.name
  return list and from and { row = row, from = from[1], lists = lists }
end

return headers
