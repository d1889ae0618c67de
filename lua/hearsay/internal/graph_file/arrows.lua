--- Reads lines in which an arrow or a colon leads from a node to its neighbours.
---
---     a -> b, c        a -- b 20        a <-> b <-> c        n0-n1        a: b c

local cells = require "hearsay.internal.graph_file.cells"
local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"

local ARROWS = { "<?[-=]+>", "<%-+", "%s%-%-+%s", "→", "←", "↔" }
local WORD = "[^%s,;%[%]]+"
local LATENCY = { title = "the ends of the lines" }

---@class hearsay.graph_file.Listing
---@field [integer] string the neighbours
---@field node string
---@field line integer
---@field has_colon boolean
---@field has_comma boolean
---@field is_bare boolean whether the line has neither commas nor quotes

local arrows = {}

-- Replaces each arrow with a line feed. Names can contain dashes too, so a dash is an arrow only
-- between spaces, between numbered nodes, or in a line with two words and nothing else.
---@param line string
---@return string
local function mark_arrows(line)
  local dashed = line:gsub("–", "-"):gsub("—", "-")
  local chain, rest = dashed:match("^%s*(n?%d+%-[-n%d]*%d)(.*)$")
  if chain and (rest:find("^;?$") or rest:find("^[%s,;:]+[%d.]+ ?m?s?$")) then
    return chain:gsub("%-+", "\n") .. rest:gsub("^[%s,;:]+", " ")
  elseif dashed:find("^%s*[%w_]+%-+[%w_]+$") then
    return (dashed:gsub("%-+", "\n"))
  end
  line = line:find("[,|\t]") and line or dashed:gsub(" %- ", "\n")
  for _, arrow in ipairs(ARROWS) do
    line = line:gsub(arrow, "\n")
  end
  return line
end

-- Splits the list after a colon. If it has commas, a name may contain spaces. A number at the end
-- of a name may be a latency, so it stays a word of its own for check_numbers.
---@param list string
---@return string[]
local function items_in(list)
  if not list:find(",%s*[^%s,;%]]") then
    return lists.matches((list:gsub("%sand%s", " ")), WORD)
  end
  local items = {}
  for item in list:gsub("%sand%s([^,]*)$", ",%1"):gmatch("[^,;%[%]]+") do
    local words = lists.matches(item, WORD)
    local name = table.concat(words, " ")
    local has_number = latencies.number(name:match(".* (%d.*)") or "")
    local is_one = words[2] and not has_number and not name:find("\1")
    lists.append(items, is_one and { name } or words)
  end
  return items
end

--- Returns the nodes of a line, each but the last of which is linked to the next; then the
--- neighbours of the last node, and the latency. Returns nil if the line has another form.
---@param line string
---@return string[]? chain
---@return string[]? neighbours
---@return string? latency
function arrows.parse(line)
  local quoted = {} -- a quoted name is set aside, and \1 with its index stands for it
  line = line:gsub('"([^"]*)"', function(name) return "\1" .. #lists.append(quoted, { name }) end)
  local function unquote(word)
    return quoted[tonumber(word:match("^\1(%d+)$"))] or word:match("^'(.+)'$") or word
  end
  local function names_in(text)
    return lists.map(lists.matches(text, WORD), unquote)
  end
  local node, list = line:match("^%s*([^%s:,;]+)%s*:(.*)$")
  if node and not list:find("[:(){}=>]") and not list:find("^%S*%s%-%-%s") then
    return names_in(node), lists.map(items_in(list), unquote)
  end
  local before, last = mark_arrows(line):match("^(.*\n)([^\n{[]*)$")
  local chain = names_in(before or "")
  if not before or #chain ~= select(2, before:gsub("\n", "")) then
    return nil
  end
  local name, latency = last:match("^%s*([^%s,]-):?%s+(%d[^;]*);?$")
  if name and name ~= "" and latencies.number(latency) then
    return chain, names_in(name), latency
  end
  return not last:find("[^%s,;]%s+[^%s,;]") and chain or nil, names_in(last)
end

--- Whether a line has an arrow between words, even if its names lack the quotes that they need.
---@param line string
---@return boolean
function arrows.joins_words(line)
  return line:gsub('%b""', "q"):find("^[^,;|\t{]*%a <?[-=]+>? %a[^,;|\t{]*$") ~= nil
end

-- Refuses a neighbour that could be a latency, as in "a: b 20", "0: 1 5ms" or "a-b: 5". A number
-- that begins a line is a node.
---@param row hearsay.graph_file.Listing
---@param has_lists boolean whether any line has several neighbours
---@param graph hearsay.graph_file.Links
local function check_numbers(row, has_lists, graph)
  for i, name in ipairs(row) do
    local is_doubtful = not name:find("^%d+%.?0*$") or i > 1 and not tonumber(row[i - 1])
      or not has_lists and row.node:find(".%-.") and row.has_colon
    if latencies.number(name) and is_doubtful and not graph.by_spelling[name].is_listed then
      refuse(row.line, 'is %s a neighbour or a latency? Write a latency as in "a -- b 20", and a '
        .. 'name with spaces in quotes. If it is a node, add the line "%s:"', name, name)
    end
  end
end

-- Refuses two words that may be one name, as in "Boston: New York". Neither begins a line, and one
-- only occurs with the other. That is also true of the leaves in "hub: ann bob", so the words
-- must be capitalized, or be repeated on another line.
---@param rows hearsay.graph_file.Listing[]
---@param graph hearsay.graph_file.Links
local function check_pairs(rows, graph)
  local counts, found = {}, {}
  local function may_be_part(word)
    return word and word:find("^[%a\x80-\xff][%a.'\x80-\xff-]+$")
      and not graph.by_spelling[word].is_listed
  end
  for _, row in ipairs(rows) do
    for i, word in ipairs(row) do
      counts[word] = (counts[word] or 0) + 1
      if row.is_bare and may_be_part(word) and may_be_part(row[i + 1]) then
        local name = word .. " " .. row[i + 1]
        counts[name] = (counts[name] or 0) + 1
        table.insert(found, { word, row[i + 1], name = name, line = row.line })
      end
    end
  end
  for _, pair in ipairs(found) do
    local count = counts[pair.name]
    local is_inseparable = count == counts[pair[1]] or count == counts[pair[2]]
    if is_inseparable and (count > 1 or pair[1]:find("^%u%l")) then
      refuse(pair.line, 'is "%s" one node? If so, put it in quotes. Otherwise put commas in the '
        .. "list", pair.name)
    end
  end
end

-- Refuses lists of neighbours that are ambiguous beside the rest of the file.
---@param rows hearsay.graph_file.Listing[]
---@param graph hearsay.graph_file.Links
local function check_lists(rows, graph)
  local has_lists = lists.find(rows, function(row) return row[2] end) ~= nil
  for _, row in ipairs(rows) do
    check_numbers(row, has_lists, graph)
    local joined = table.concat(row, " ")
    if row[2] and not row.has_comma and graph.by_spelling[joined] then
      refuse(row.line, 'is "%s" one node? If so, put it in quotes. Otherwise put commas in the '
        .. "list", joined)
    end
  end
end

---@param text string
---@param graph hearsay.graph_file.Links
function arrows.read(text, graph)
  local rows = {}
  graph.form = "each link counts in both directions"
  for line, number in cells.lines(text) do
    local chain, neighbours, latency = arrows.parse(line)
    if not (chain and chain[1] and neighbours) then
      refuse(number, 'expected a line such as "a: b c", "a -> b, c" or "a -- b 20", got '
        .. '"%s". Put names with spaces in quotes%s', line,
        arrows.joins_words(line) and "" or ", and # before a title")
    elseif latency and line:find("^%s*%d+%D+%d+%s+%d+$") then
      refuse(number, 'is the last number a neighbour or a latency? Write "0 -> 1, 2" or '
        .. '"0 -> 1 2ms"')
    end
    ---@cast chain string[]
    ---@cast neighbours string[]
    for i = 2, #chain do
      graph:link(chain[i - 1], chain[i], number, latency, LATENCY)
    end
    graph:node(chain[#chain], number).is_listed = true
    for _, neighbour in ipairs(neighbours) do
      graph:link(chain[#chain], neighbour, number, latency, LATENCY)
    end
    rows[#rows + 1] = lists.append({ node = chain[#chain], line = number,
      has_colon = line:find(":") ~= nil, has_comma = line:find(",") ~= nil,
      is_bare = not line:find('[,;"]') }, neighbours)
  end
  check_lists(rows, graph)
  check_pairs(rows, graph)
end

return arrows
