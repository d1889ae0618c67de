--- Reads GraphML (graphml.graphdrawing.org): its nodes, its edges, and their data.

local declared = require "hearsay.internal.graph_file.declared"
local refuse = require "hearsay.internal.graph_file.refuse"
local user_text = require "hearsay.internal.user_text"

---@param tag string
---@return table<string, string>
local function attributes_of(tag)
  local found = {}
  for name, _, value in tag:gmatch("([%w_.:-]+)%s*=%s*([\"'])(.-)%2") do
    found[name] = declared.unescape(value)
  end
  return found
end

---@param text string
---@param graph hearsay.graph_file.Links
return function(text, graph)
  text = text:gsub("<!%-%-.-%-%->", function(comment) return (comment:gsub("[^\n]+", "")) end)
    :gsub("<!%[CDATA%[(.-)%]%]>", function(data)
      return (data:gsub("[&<]", { ["&"] = "&amp;", ["<"] = "&lt;" }))
    end)
  local line_of, items = user_text.line_counter(text), { node = {}, edge = {} }
  if not text:find("</graphml%s*>") then
    refuse(line_of(#text), "expected </graphml>; save the whole graph as GraphML")
  end
  local names, defaults, key, open = {}, {}, {}, nil -- `open` is the current node or edge
  for at, element, tag, content in text:gmatch("()<([%w:/]+)([^>]*)>([^<]*)") do
    local line = line_of(at --[[@as integer]])
    if element == "key" then
      key = attributes_of(tag)
      names[key.id or ""] = key["attr.name"] or key.id
    elseif element == "default" and key["for"] ~= "node" and key["for"] ~= "graph" then
      defaults[names[key.id] or ""] = content:match("^%s*(.*%S)")
    elseif items[element] then
      local fields = attributes_of(tag)
      for name, value in pairs(element == "edge" and defaults or {}) do
        fields[name] = fields[name] or value
      end
      table.insert(items[element], { place = line, fields = fields })
      open = not tag:find("/$") and items[element][#items[element]]
    elseif element == "data" and open then
      local id = attributes_of(tag).key or ""
      local name = names[id] or id
      if name ~= "id" and name ~= "source" and name ~= "target" then
        open.fields[name] = declared.unescape(content:match("^%s*(.*%S)") or "")
      end
    elseif element == "/node" or element == "/edge" then
      open = nil
    elseif element == "hyperedge" then
      refuse(line, "a hyperedge is not a link; replace it with edges")
    end
  end
  declared.build(items.node, items.edge, graph)
end
