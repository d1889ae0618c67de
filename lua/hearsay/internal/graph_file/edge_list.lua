--- Reads an edge list, in which each line has two nodes and, optionally, attributes of their link.
---
---     n0 n1 20          source;target;latency          0 1 {'latency': 2.5}
---     n1 n2             n0;n1;12,5                     1 2 {}

local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"
local sorted = require "hearsay.sorted"

local THIRD = { title = "the third column" }
local HEADER = 'a header that names the columns "source" and "target"'
local WHICH_END = 'does a link %s at "%s" or at "%s"? Name the columns with its ends "source" and '
  .. '"target", and delete the others'

local edge_list = {}

--- Examines a first row that names no known columns. It is a header if it has words above numbers,
--- and its first two cells are not nodes. Raises a failure if it could be a link or something else.
---@param rows hearsay.graph_file.Row[]
---@param mentions table<string, true> the first two cells of the later rows
---@return hearsay.graph_file.Header?
function edge_list.bare_header(rows, mentions)
  local first = rows[1]
  if rows[2] and not rows[2][2] and latencies.number(first[3] or "") then
    return nil -- this is a link, and the next line has another separator
  end
  local has_ids = table.concat(first, " "):find("^n%d+ n%d+")
  local is_apart = not (has_ids or mentions[first[1]] or mentions[first[2]])
  for column = 3, is_apart and rows[2] and first[1] ~= "" and #first or 0 do
    if not latencies.number(first[column]) and latencies.number(rows[2][column] or "") then
      return { row = first, from = 1, to = 2 }
    end
  end
  local counts = #first == 2 and tonumber(first[2]) == #rows - 1 -- of the nodes and of the links
    and (tonumber(first[1]) or 0) >= #sorted.keys(mentions)
  local joins_ends = not lists.find(rows, function(row) -- "a-b 5" may be a link with its latency
    return not (#row == 2 and row[1]:find("^[^-]+%-+[^-]+$") and latencies.number(row[2]))
  end)
  if not first.attributes and (rows[2] and (is_apart or counts) or joins_ends) then
    refuse(first.line, 'is "%s" a link between two nodes? If so, put %s above it. If it is a '
      .. "header, use those names. Put # before a title or a count", table.concat(first, " "),
      HEADER)
  end
  return nil
end

---@param text string a Python dictionary
---@return table<string, string>
local function attributes_of(text)
  local found, flat = {}, text:sub(2, -2):gsub("%b{}", "?"):gsub("%b[]", "?")
  for name, value in flat:gsub("np%.%w+%((.-)%)", "%1"):gmatch("['\"]([^'\",]+)['\"]: *([^,]*)") do
    found[name] = value ~= "None" and value:match("^['\"]?(.-)['\"]?$") or nil
  end
  return found
end

---@param rows hearsay.graph_file.Row[]
---@param header hearsay.graph_file.Header?
---@param graph hearsay.graph_file.Links
function edge_list.read(rows, header, graph)
  local from, to, width = 1, 2, 3
  local column, field = 3, THIRD ---@type integer?, hearsay.graph_file.Field?
  if header and header.other_from then
    refuse(header.row.line, WHICH_END, "begin", header.row[header.from],
      header.row[header.other_from])
  elseif header and header.other_to then
    refuse(header.row.line, WHICH_END, "end", header.row[header.to], header.row[header.other_to])
  elseif header then
    from, to = header.from, assert(header.to)
  end
  if header and header.row[3] then
    local others = table.move(header.row, 1, #header.row, 1, {})
    width, others[from], others[to] = #header.row, nil, nil
    column, field = graph.latencies:choose(others, "column")
  end
  for i = header and 2 or 1, #rows do
    local row = rows[i]
    if (row[from] or "") == "" or (row[to] or "") == ""
      or #row > (row.attributes and not header and 2 or width) then
      refuse(row.line, 'expected two nodes and %s, got "%s". Use one separator, and quote names '
        .. "that contain it" .. (not header and row[4] and ". More columns need " .. HEADER or "")
        .. (i == 1 and ". Put # before a title or a count" or ""),
        header and "the header's columns" or "perhaps a latency", table.concat(row, '", "'))
    elseif row.attributes and not row[column] then
      graph:link_with(row[from], row[to], row.line, attributes_of(row.attributes))
    else
      graph:link(row[from], row[to], row.line, row[column], field)
    end
  end
end

return edge_list
