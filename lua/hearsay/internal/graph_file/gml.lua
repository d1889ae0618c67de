--- Reads GML, in which each key is followed by a number, a string, or more keys in brackets.
---
---     graph [ node [ id 0 label "Oslo" ] node [ id 1 ] edge [ source 0 target 1 latency 5 ] ]

local declared = require "hearsay.internal.graph_file.declared"
local latencies = require "hearsay.internal.graph_file.latencies"
local refuse = require "hearsay.internal.graph_file.refuse"
local unescape = require "hearsay.internal.graph_file.entities"
local user_text = require "hearsay.internal.user_text"

local IDS = { id = true, source = true, target = true }

-- Returns the position of the next token, after any white space and comments.
---@param text string
---@param at integer
---@return integer?
local function next_token(text, at)
  local start = text:find("%S", at)
  while start and text:find("^#", start) do
    start = text:find("%S", text:match("^[^\n]*()", start))
  end
  return start
end

-- Reads a string or a number. An id that is a number gets one spelling, so that 1 equals +01.
---@param text string
---@param at integer
---@param key string
---@return string? value
---@return integer? after
local function value_at(text, at, key)
  local value, after = text:match('^"([^"]*)"()', at)
  if value then
    return unescape(value), after
  end
  value, after = text:match('^([^%s%[%]"#]+)()', at)
  local number = value and IDS[key] and value:find("^[+-]?[%d.]+$") and tonumber(value)
  return number and tostring(math.tointeger(number) or value) or value, after
end

---@param text string
---@param graph hearsay.graph_file.Links
return function(text, graph)
  local line_of, items = user_text.line_counter(text), { node = {}, edge = {} }
  local open, has_graph = { { fields = {} } }, false -- the file, and each open bracket
  local at = next_token(text, 1)
  while at do
    local top, key, after = open[#open], text:match("^([%a_][%w_.-]*)()", at)
    local start = key and next_token(text, after) or #text + 1
    local value, after_value = value_at(text, start, key)
    if value then
      -- A key that occurs twice makes a list, which cannot be an id or a latency.
      if top.place and top.fields[key] and (IDS[key] or latencies.field_of(key, "")) then
        refuse(line_of(at), 'the %s has a second "%s"; delete one', top.key, key)
      end
      top.fields[key], after = value, after_value
    elseif text:find("^%[", start) then
      local list = { key = key, fields = {} }
      if key == "graph" and #open == 1 then
        if has_graph then
          refuse(line_of(at), "the file has a second graph; save each graph in a file of its own")
        end
        has_graph = true
      elseif items[key] and #open == 2 and top.key == "graph" then
        list.place = line_of(at)
        table.insert(items[key], list)
      end
      open[#open + 1], after = list, start + 1
    elseif text:find("^%]", at) and open[2] then
      open[#open], after = nil, at + 1
    else
      refuse(line_of(at), 'expected a key and its value, as in "source 0", got "%s"',
        text:match("^[^\n]*", at))
    end
    at = next_token(text, after)
  end
  if open[2] then
    refuse(line_of(#text), "a bracket is not closed; save the whole graph")
  end
  declared.build(items.node, items.edge, graph)
end
