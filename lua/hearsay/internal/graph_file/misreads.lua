--- Checks the node names of a parsed graph for signs that the file was misread. A name such as
--- "n1,n2" shows that the file has a format that we do not know, so the graph is not what the user
--- meant.

local failure = require "hearsay.internal.failure"
local latencies = require "hearsay.internal.graph_file.latencies"
local lists = require "hearsay.internal.lists"
local rows_of = require "hearsay.internal.graph_file.rows"

-- Placeholders that people and tools write in a cell to mean "no neighbour", in lower case.
local NO_NODE = { "none", "(none)", "no neighbors", "no neighbours", "null", "nil", "nan", "n/a",
  "#n/a", "-", "--", "–", "—" }

local misreads = {}

-- Returns the reason why a name does not look like a single node, or nil if it does.
---@param name string
---@param is_node fun(word: string): boolean
---@return string?
local function why_no_name(name, is_node)
  local words = lists.matches(name, "[^%s,;|%[%]()'\"]+")
  -- Only ids count here, since a name such as "1-2" may be one node, a child of the node "1".
  local joins_ids = name:gsub("–", "-"):find("^n%d+[-/.]+n%d+")
  local weighted = name:match("^(.-)%([%d.]+%a*%)$") or name:match("^(.-)=[%d.]+%a*$")
  if joins_ids or words[2] and #lists.filter(words, is_node) == #words then
    return 'seems to be several nodes; write one link on each line, or neighbours as "a: b c d"'
  elseif weighted and is_node(weighted) then
    return 'seems to be a node with a latency; write one link on each line, as in "a b 20"'
  elseif words[1] and not words[2] and is_node(words[1]) and name:gsub("%b()", ""):find("[()]") then
    return 'has half a pair of brackets; write one link on each line, as in "a b"'
  end
  return nil
end

-- Returns a warning about a placeholder such as "none" in place of a neighbour. It may also be a
-- real name, as Nan is, so it is still read as a node.
---@param edges sim.graph.Edge[]
---@param has_line table<string, true> the names that begin a link or a row; these are real nodes,
---   even if they look like placeholders
---@return string? warning
local function check_placeholders(edges, has_line)
  for _, edge in ipairs(edges) do
    if not has_line[edge.to] and (edge.to == "NA" or lists.contains(NO_NODE, edge.to:lower())) then
      return ('line %d: "%s" is read as a node. If it means that there is no neighbour, delete it')
        :format(edge.line, edge.to)
    end
  end
  return nil
end

-- Detects a link with a latency, such as "A-B 5", that was misread as the two nodes "A-B" and "5".
-- Real names such as us-east have dashes too, so this only returns a warning. If a name appears
-- with two different numbers, there is no warning: a link has only one latency, so that name must
-- be a node.
---@param edges sim.graph.Edge[]
---@param is_source table<string, true>
---@param is_target table<string, true>
---@return string? warning
local function check_dashes(edges, is_source, is_target)
  local first, number_of = nil, {}
  for _, edge in ipairs(edges) do
    local has_dash = edge.from:gsub("–", "-"):find("^[^-]+%-+[^-]+$")
    local may_be_link = has_dash and latencies.number(edge.to) and not edge.latency
    local is_used_as_node = is_target[edge.from] or is_source[edge.to]
    if may_be_link and not is_used_as_node then
      number_of[edge.from] = number_of[edge.from] or edge.to
      if number_of[edge.from] ~= edge.to then
        return nil
      end
      first = first or edge
    end
  end
  return first and ('line %d: is "%s" one node, or a link with a latency? Write a link as "a b 20"')
    :format(first.line, rows_of.shown(first.from))
end

--- Raises a failure for the first node name which shows that the file was misread, such as "n1,n2".
--- A name made of plain words may be intended, so it only gets a warning. One example is "db
--- backup" when db and backup are also nodes. Another is "Paris, TX" at the start of a link, where
--- a list of neighbours would make no sense.
---@param file sim.graph.File
---@return string? warning
function misreads.check(file)
  local edges, warning = file.edges, nil
  local is_source, is_target, is_checked = {}, {}, {}
  for _, edge in ipairs(edges) do
    is_source[edge.from], is_target[edge.to] = true, true
  end
  for name in pairs(is_source) do
    -- If a name with spaces, such as "north east", appears as both a source and a target, it is a
    -- real node and needs no check.
    is_checked[name] = is_target[name] and name:find("^%w+ [%w ]+$") ~= nil
  end
  local function is_node(word)
    return is_source[word] or is_target[word] or word:find("^n%d+$") ~= nil
  end
  for _, edge in ipairs(edges) do
    for _, name in ipairs({ edge.from, edge.to }) do
      local why = not is_checked[name] and name:find("[^%w_]") and why_no_name(name, is_node)
      local is_plain = name:find("^%w+ [%w ]+$") or is_source[name] and name:find("^[%w ,]+$")
      if why and is_plain and not name:find("%f[%w]n%d+%f[%W]") then
        warning = warning or ('line %d: "%s" is read as one node'):format(edge.line, name)
      elseif why then
        failure.raise(('line %d: "%s" %s'):format(edge.line, rows_of.shown(name), why))
      end
      is_checked[name] = true
    end
  end
  local has_line = setmetatable({}, { __index = is_source })
  for _, node in ipairs(file.nodes) do
    has_line[node.name] = true
  end
  local of_placeholders = check_placeholders(edges, has_line)
  local of_dashes = not file.names_ends and check_dashes(edges, is_source, is_target)
  return of_dashes or of_placeholders or warning
end

return misreads
