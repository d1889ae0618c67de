--- Looks at the names in a graph that has been read. A name such as "n1,n2" shows that the file has
--- a form that we do not know, and that the result is another graph than the user meant.

local failure = require "hearsay.internal.failure"
local lists = require "hearsay.internal.lists"
local rows_of = require "hearsay.internal.graph_file.rows"

local misreads = {}

-- Says why a name is not that of one node.
---@param name string
---@param is_node fun(word: string): boolean
---@return string?
local function why_no_name(name, is_node)
  local words = lists.matches(name, "[^%s,;|%[%]()'\"]+")
  local joins_ids = name:gsub("–", "-"):find("^n%d+[-/.]+n%d+") -- "1-2" may be a child of "1"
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

--- Raises a failure that names the first line with such a name. A name of plain words, such as
--- "db backup" beside the nodes db and backup, may be meant, so it only gets a warning.
---@param edges sim.graph.Edge[]
---@return string? warning
function misreads.check(edges)
  local warning
  local is_source, is_target, is_checked = {}, {}, {}
  for _, edge in ipairs(edges) do
    is_source[edge.from], is_target[edge.to] = true, true
  end
  for name in pairs(is_source) do
    -- Words that stand together at both ends of links are one name, as "north east" is.
    is_checked[name] = is_target[name] and name:find("^%w+ [%w ]+$") ~= nil
  end
  local function is_node(word)
    return is_source[word] or is_target[word] or word:find("^n%d+$") ~= nil
  end
  for _, edge in ipairs(edges) do
    for _, name in ipairs({ edge.from, edge.to }) do
      local why = not is_checked[name] and name:find("[^%w_]") and why_no_name(name, is_node)
      if why and name:find("^%w+ [%w ]+$") and not name:find("%f[%w]n%d+%f[%W]") then
        warning = warning or ('line %d: "%s" is read as one node'):format(edge.line, name)
      elseif why then
        failure.raise(('line %d: "%s" %s'):format(edge.line, rows_of.shown(name), why))
      end
      is_checked[name] = true
    end
  end
  return warning
end

return misreads
