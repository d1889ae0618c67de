--- Writes the table from which the simulator checks for surplus arguments. The format is in
--- core/sim/bind/signatures.h.

local page = require "docs.page"

local signatures = {}

-- Whether a function takes any number of arguments.
---@param item table see docs.comments
---@return boolean
local function is_variadic(item)
  local last = item.params[#item.params]
  return last ~= nil and last.name == "..." or item.args ~= nil and item.args[#item.args] == "..."
end

-- Returns the name under which `require` loads the code of a function. hearsay.core has those
-- functions of the module hearsay that are written in C.
---@param module table
---@param item table
---@return string
local function loaded_as(module, item)
  return module.name == "hearsay" and not item.declared_as and "hearsay.core" or module.name
end

-- Returns the userdata type of a method in C, such as "hearsay.seen" or "hearsay.timer".
---@param module table
---@param class string
---@return string
local function type_of(module, class)
  return module.name:match("[^.]+$") == class and module.name or module.name .. "." .. class
end

---@param text string?
---@return string
local function in_c(text)
  return text and '"' .. text .. '"' or "nullptr"
end

-- Returns the initializer of a struct signature.
---@param module table
---@param item table
---@return string
local function signature(module, item)
  local class = not item.declared_as and item.class
  return ("  {%s, %d, %s, %s},"):format(in_c(page.name_of(module, item)), #item.params,
    in_c(item.declared_as or item.name), in_c(class and type_of(module, class) or nil))
end

--- Returns the path and the text of the C file.
---@param modules table[] the modules that scripts require
---@param is_public fun(module: table, item: table): any whether users may call a function
---@return { path: string, text: string }
function signatures.file(modules, is_public)
  local names, by_name = {}, {}
  for _, module in ipairs(modules) do
    for _, item in ipairs(module.items) do
      if item.kind == "function" and is_public(module, item) and not is_variadic(item) then
        local name = loaded_as(module, item)
        if not by_name[name] then
          by_name[name] = { file = item.declared_as and item.path }
          table.insert(names, name)
        end
        table.insert(by_name[name], signature(module, item))
      end
    end
  end
  local lists, index = {}, {}
  for i, name in ipairs(names) do
    local list = name:gsub("%.", "_")
    lists[i] = ("static const struct signature %s[] = {\n%s\n  {}};\n"):format(list,
      table.concat(by_name[name], "\n"))
    index[i] = ("  {%s, %s, %s},"):format(in_c(name), in_c(by_name[name].file), list)
  end
  return {
    path = "core/sim/bind/signatures.c",
    text = table.concat({
      '/* Written by `make docs`. */\n#include "sim/bind/signatures.h"\n\n// clang-format off',
      table.concat(lists, "\n"),
      "const struct module_signatures signatures[] = {",
      table.concat(index, "\n"),
      "  {}};\n",
    }, "\n"),
  }
end

return signatures
