-- Lists the changes of a Lua file, with the parser of luacheck.
--
-- - It removes each assignment in a function, and each call that is a statement.
-- - It removes each operand of `and` and `or` in the condition of a branch or a loop, and replaces
--   any other condition by false, and by true.
-- - It swaps < with <=, and > with >=. It removes each + 1 and - 1, and each argument of math.min
--   and math.max.
--
-- Constants and other arithmetic are not changed.

local folder = assert(os.getenv("LUACHECK"), "LUACHECK must name the folder of luacheck's modules")
package.path = ("%s;%s/?.lua"):format(package.path, folder)

local decoder = require "luacheck.decoder"
local lists = require "hearsay.internal.lists"
local parser = require "luacheck.parser"

local NEUTRAL = { ["and"] = "true", ["or"] = "false" }
local OFF_BY_ONE = { lt = "<=", le = "<", gt = ">=", ge = ">" }
local ENDS_IN_BLOCK = { Function = true, While = true, Fornum = true, Forin = true }

-- The lists of statements that are directly in a node.
local function blocks_of(node)
  if node.tag == "Do" then
    return { node }
  elseif node.tag == "Repeat" then
    return { node[1] }
  elseif node.tag == "If" then
    return lists.filter(node, function(child) return not child.tag end)
  end
  return ENDS_IN_BLOCK[node.tag] and { node[#node] } or {}
end

-- Returns a list of {from, to, text, scope, label}: the bytes to replace, by what, in which
-- function, and optionally what the mutant's name shows in place of the text.
-- With `has_results`, it also removes operands in a `return`, and in a local named `is_..`.
return function(source, has_results)
  local changes = {}

  local function range(node) -- the parser counts characters
    return utf8.offset(source, node.offset), utf8.offset(source, node.end_offset + 1) - 1
  end

  local function code(node) return source:sub(range(node)) end

  local function add(node, text, scope, label)
    local from, to = range(node)
    if source:sub(from, to) ~= text then
      table.insert(changes, { from = from, to = to, text = text, scope = scope, label = label })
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

  local function add_calls(node, scope)
    for _, block in ipairs(blocks_of(node)) do
      for _, statement in ipairs(block) do
        if statement.tag == "Call" or statement.tag == "Invoke" then
          add(statement, "do end", scope)
        end
      end
    end
  end

  local function add_bounds(node, scope)
    local operator, callee = node.tag == "Op" and node[1], node.tag == "Call" and code(node[1])
    if OFF_BY_ONE[operator] then
      local other = OFF_BY_ONE[operator]
      add(node, ("%s %s %s"):format(code(node[2]), other, code(node[3])), scope, other)
    elseif (operator == "add" or operator == "sub") and code(node[3]) == "1" then
      add(node, code(node[2]), scope, "without 1")
    elseif (callee == "math.min" or callee == "math.max") and node[3] then
      for i = 1, #node - 1 do
        local arguments = lists.map({ table.unpack(node, 2) }, code)
        local label = "without " .. table.remove(arguments, i)
        add(node, ("%s(%s)"):format(callee, table.concat(arguments, ", ")), scope, label)
      end
    end
  end

  local function visit(node, scope)
    local is_definition = (node.tag == "Set" or node.tag == "Localrec")
      and node[2][1].tag == "Function"
    if is_definition and scope == "main" then
      scope = code(node[1][1])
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
    if scope ~= "main" then
      add_calls(node, scope)
      add_bounds(node, scope)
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
