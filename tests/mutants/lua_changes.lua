-- Lists the changes of a Lua file, with the parser of luacheck.

local folder = assert(os.getenv("LUACHECK"), "LUACHECK must name the folder of luacheck's modules")
package.path = ("%s;%s/?.lua"):format(package.path, folder)

local decoder = require "luacheck.decoder"
local parser = require "luacheck.parser"

local NEUTRAL = { ["and"] = "true", ["or"] = "false" }

-- Returns a list of {from, to, text, scope}: the bytes to replace, by what, and in which function.
-- With `has_results`, it also removes operands in a `return`, and in a local named `is_..`.
return function(source, has_results)
  local changes = {}

  local function range(node) -- the parser counts characters
    return utf8.offset(source, node.offset), utf8.offset(source, node.end_offset + 1) - 1
  end

  local function add(node, text, scope)
    local from, to = range(node)
    if source:sub(from, to) ~= text then
      table.insert(changes, { from = from, to = to, text = text, scope = scope })
    end
  end

  local function add_operands(node, scope, neutral)
    local inner = node.tag == "Paren" and node[1] or node
    if inner.tag == "Op" and NEUTRAL[inner[1]] then
      add_operands(inner[2], scope, NEUTRAL[inner[1]])
      add_operands(inner[3], scope, NEUTRAL[inner[1]])
    elseif neutral then
      add(node, neutral, scope)
    end
  end

  local function add_condition(node, scope, values)
    local count = #changes
    add_operands(node, scope)
    for _, value in ipairs(#changes == count and node.tag ~= "True" and values or {}) do
      add(node, value, scope)
    end
  end

  local function visit(node, scope)
    local is_definition = (node.tag == "Set" or node.tag == "Localrec")
      and node[2][1].tag == "Function"
    if is_definition and scope == "main" then
      scope = source:sub(range(node[1][1]))
    elseif node.tag == "Set" and not is_definition and scope ~= "main" then
      add(node, "do end", scope)
    elseif has_results and node.tag == "Return" and node[1] and scope ~= "main" then
      add_operands(node[1], scope)
    elseif has_results and node.tag == "Local" and node[2] and node[1][1][1]:find("^is_") then
      add_operands(node[2][1], scope)
    elseif node.tag == "If" then
      for i = 1, #node - 1, 2 do
        add_condition(node[i], scope, { "false", "true" })
      end
    elseif node.tag == "While" then
      add_condition(node[1], scope, { "false" })
    elseif node.tag == "Repeat" then
      add_condition(node[2], scope, { "true" })
    elseif node.tag == "Function" and scope == "main" then
      scope = "function"
    end
    for _, child in ipairs(node) do
      if type(child) == "table" then
        visit(child, scope)
      end
    end
  end

  visit(parser.parse(decoder.decode(source)), "main")
  return changes
end
