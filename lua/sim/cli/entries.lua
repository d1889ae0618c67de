--- Finds the entries of the API reference for a name such as `node.rpc`, `dict:get` or `node.id`.

local lists = require "sim.base.lists"
local sections = require "sim.cli.sections"

---@class sim.ReferenceEntry
---@field name string such as "dict:get"
---@field text string its Markdown
---@field page sim.Page

local entries = {}

local NAME = "[%w_]+[.:][%w_]+"

-- Returns all entries. A function has a section of its own, and a field of a module is an item of a
-- list at the top of the module's page.
---@return sim.ReferenceEntry[]
local function all()
  local found = {}
  for _, section in ipairs(sections.of_reference()) do
    local name = section.level > 1 and section.title:match("^" .. NAME)
    if name then
      table.insert(found, { name = name, text = section.text, page = section.page })
    elseif section.level == 1 then
      local top = section.text:gsub("\n## .*", "") .. "\n"
      for start, field in top:gmatch("\n()%- `(" .. NAME .. ")`") do
        local item = top:sub(start --[[@as integer]]):gsub("\n[^ ].*", "")
        table.insert(found, { name = field, text = item, page = section.page })
      end
    end
  end
  return found
end

--- Returns the entries of a name; two modules may have the same one. A method may also be named as
--- the examples of its page call it, so `group:change` finds `server:change`.
---@param name string
---@return sim.ReferenceEntry[]
function entries.named(name)
  local object, method = name:match("^([%w_.]+)([.:][%w_]+)$")
  if not object then
    return {}
  end
  local known = all()
  local exact = lists.filter(known, function(entry) return entry.name == name end)
  if exact[1] then
    return exact
  end
  return lists.filter(known, function(entry)
    return entry.name:match(":.*") == method
      and assert(sections.at(entry.page.topic)).text:find(object .. ":", 1, true) ~= nil
  end)
end

return entries
