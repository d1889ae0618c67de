--- The reference: lua/README.md lists the modules in the order in which a script meets them, and
-- each has a page in lua/api with what its doc comments say.
-- @module docs.page

local types = require "docs.types"

local page = {}

-- The prefix of a function or method: node, lamport, store.
local function subject(module, class)
  if class then
    return types.snake(class)
  end
  return module.name == "hearsay" and "node" or module.name:match("[^.]+$")
end

-- "(key[, default])"
local function arguments(item)
  local text, open = "", 0
  for i, param in ipairs(item.params) do
    local comma = i > 1 and ", " or ""
    if param.is_optional then
      text, open = text .. "[" .. comma .. param.name, open + 1
    else
      text = text .. ("]"):rep(open) .. comma .. param.name
      open = 0
    end
  end
  return "(" .. text .. ("]"):rep(open) .. ")"
end

local function indent(text)
  return (text:gsub("\n([^\n])", "\n  %1"))
end

-- "name (type, default 1): text"
local function described(name, kind, text)
  return indent(("- `%s` %s%s"):format(name, kind, text ~= "" and ": " .. text or ""))
end

local function write_params(params, out, prefix)
  for _, param in ipairs(params) do
    local kind = types.plain(param.type)
    if kind == "any" then
      kind = "any value"
    end
    if param.default then
      kind = kind .. ", default `" .. param.default .. "`"
    elseif param.is_optional then
      kind = kind .. ", optional"
    end
    out[#out + 1] = (described(prefix .. param.name, kind, param.text))
    if param.fields[1] then
      local fields = {}
      write_params(param.fields, fields, ".")
      out[#out + 1] = ("  " .. table.concat(fields, "\n"):gsub("\n", "\n  "))
    end
  end
end

-- A line for each way to return.
local function write_returns(item, out)
  local ways = {}
  for _, result in ipairs(item.returns) do
    local way = ways[result.way] or {}
    ways[result.way] = way
    local kind = types.plain(result.type)
    if kind == "any" then
      way[#way + 1] = result.text
    else
      way[#way + 1] = kind .. (result.text ~= "" and " (" .. result.text .. ")" or "")
    end
  end
  for i, way in ipairs(ways) do
    out[#out + 1] = indent((i == 1 and "- returns " or "- or ") .. table.concat(way, ", "))
  end
end

local function write_item(module, item, out)
  if item.kind == "table" then
    out[#out + 1] = ("## %s\n\n%s\n"):format(item.name, item.text)
    for _, field in ipairs(item.fields) do
      out[#out + 1] = described(field.name,
        types.plain(field.type) .. (field.is_optional and ", optional" or ""), field.text)
    end
  elseif item.kind == "fields" then
    out[#out + 1] = ("%s\n"):format(item.text)
    for _, field in ipairs(item.fields) do
      out[#out + 1] = described(subject(module) .. "." .. field.name, types.plain(field.type),
        field.text)
    end
  else
    local is_called = item.kind == "function" or item.params[1]
    out[#out + 1] = ("## %s%s%s%s\n\n%s\n"):format(subject(module, item.class),
      item.class and ":" or ".", item.name, is_called and arguments(item) or "", item.text)
    write_params(item.params, out, "")
    write_returns(item, out)
    if item.raise then
      out[#out + 1] = indent("- raises " .. item.raise)
    end
  end
  if out[#out]:find("^%-") then
    out[#out] = out[#out] .. "\n"
  end
end

-- The first sentence of a module's text, on one line.
local function summary(module)
  local text = module.text:gsub("\n\n.*", ""):gsub("\n", " ")
  return text:match("^(.-[^.])%. ") or text:match("^(.-)[.:]?$")
end

local GENERATED = "<!-- Generated from doc comments by `make docs`. -->"
local BACK = "[All modules](../README.md)\n"

local INTRODUCTION = "# API reference\n\n" .. GENERATED .. "\n\n" .. [[
Require only the modules that you need. The examples assume `local node = require "hearsay"`, and
each other module under the last part of its name. Times are in seconds unless stated otherwise. A
wrong argument raises an error at the line of the call. A failure of the network or the disk returns
`nil` and an error. Arguments in brackets are optional.
`hearsay help MODULE` prints the page of a module.

Your editor can show this reference while you type. The
[Lua language server](https://luals.github.io) reads it from [types](types), and `.luarc.json` at
the top of a clone points there. In any other folder, `hearsay new` writes a `.luarc.json` and
the types beside the script.
]]

-- Turns module names into links, except in code.
local function linked(text, anchors)
  local function link(prose)
    return (prose:gsub("%f[%w_.](hearsay%.[%l_.]+)(%w?)", function(name, more)
      local module, rest = name:match("^(.-)(%.*)$")
      return more == "" and anchors[module]
        and ("[%s](%s)%s"):format(module, anchors[module], rest) or nil
    end))
  end
  local is_code = false
  return (text:gsub("([^\n]*)(\n?)", function(line, feed)
    if not line:find("^    ") and not line:find("^#") then
      line = line:gsub("([^`]*)(`?)", function(part, tick)
        part = is_code and part or link(part)
        is_code = is_code ~= (tick ~= "")
        return part .. tick
      end)
      is_code = false
    end
    return line .. feed
  end))
end

-- Turns indented examples into blocks of code, which a site can colour.
local function fenced(text)
  return ((text .. "\n\n"):gsub("\n\n(    .-)\n\n%f[^ \n]", function(block)
    local code = ("\n" .. block):gsub("\n    ", "\n"):sub(2)
    local is_lua = load(code) or code:find("%f[%w]local ") or code:find("%f[%w]end%)")
    return ("\n\n```%s\n%s\n```\n\n"):format(is_lua and "lua" or "text", code)
  end))
end

local function joined(out)
  return (table.concat(out, "\n"):gsub("\n\n\n+", "\n\n"):gsub("%s+$", "\n"))
end

local function module_page(module, links)
  local out = { ("# %s\n\n%s\n\n%s\n"):format(module.name, GENERATED, module.text) }
  for _, item in ipairs(module.items) do
    write_item(module, item, out)
  end
  for i = 1, #out do
    out[i] = linked(out[i], links)
  end
  return joined({ fenced(joined(out) .. "\n" .. BACK) })
end

--- The pages.
-- @tparam {table,...} groups of {title, modules}, each module {name, text, items}
-- @treturn {table,...} {path, text}
function page.texts(groups)
  local index, links, texts = { INTRODUCTION }, {}, {}
  for _, group in ipairs(groups) do
    index[#index + 1] = ("## %s\n"):format(group.title)
    for _, module in ipairs(group.modules) do
      index[#index + 1] = ("- [%s](api/%s.md): %s"):format(module.name, module.name,
        summary(module))
      links[module.name] = module.name ~= "hearsay" and module.name .. ".md" or nil
    end
    index[#index + 1] = ""
  end
  for _, group in ipairs(groups) do
    for _, module in ipairs(group.modules) do
      local own = links[module.name]
      links[module.name] = nil
      texts[#texts + 1] = { path = "lua/api/" .. module.name .. ".md",
        text = module_page(module, links) }
      links[module.name] = own
    end
  end
  table.insert(texts, 1, { path = "lua/README.md", text = joined(index) })
  return texts
end

return page
