--- Reads GML, in which each key is followed by a number, a string, or more keys in brackets.
---
---     graph [ node [ id 0 label "Oslo" ] node [ id 1 ] edge [ source 0 target 1 latency 5 ] ]

local declared = require "hearsay.internal.graph_file.declared"
local refuse = require "hearsay.internal.graph_file.refuse"
local user_text = require "hearsay.internal.user_text"

---@param text string
---@param graph hearsay.graph_file.Links
return function(text, graph)
  text = ("\n" .. text):gsub("\n[ \t]*#[^\n]*", "\n"):sub(2)
  local line_of, items = user_text.line_counter(text), { node = {}, edge = {} }
  local open, at = { {} }, text:find("%S") -- the fields of the file, and of each open bracket
  while at do
    local key, start = text:match("^([%a_][%w_.-]*)%s*()", at)
    local value, after = text:match('^"([^"]*)"()', start or at)
    if not value then
      value, after = text:match("^([^%s%[%]\"]+)()", start or at)
    end
    if key and value then
      open[#open][key] = declared.unescape(value)
    elseif key and text:find("^%[", start) then
      open[#open + 1], after = {}, start + 1
      if items[key] and #open == 3 then
        table.insert(items[key], { place = line_of(at), fields = open[3] })
      end
    elseif text:find("^%]", at) and open[2] then
      open[#open], after = nil, at + 1
    else
      refuse(line_of(at), 'expected a key and its value, as in "source 0", got "%s"',
        text:match("^[^\n]*", at))
    end
    at = text:find("%S", after)
  end
  if open[2] then
    refuse(line_of(#text), "a bracket is not closed; save the whole graph")
  end
  declared.build(items.node, items.edge, graph)
end
