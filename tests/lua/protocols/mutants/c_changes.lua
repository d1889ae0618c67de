-- Lists the changes of a C file that clang-format has laid out. See lua_changes.lua.

local NEUTRAL = { ["&&"] = "1", ["||"] = "0" }
local OFF_BY_ONE = { ["<"] = "<=", ["<="] = "<", [">"] = ">=", [">="] = ">" }

-- The operands of && and || between two positions, outside of brackets.
local function operands(code, from, to)
  local found, start, at, operator = {}, from, from, nil
  while at <= to do
    local pair = code:sub(at, at + 1)
    if NEUTRAL[pair] then
      table.insert(found, { from = start, to = at - 1,
        text = NEUTRAL[operator == "&&" and operator or pair] })
      start, operator = at + 2, pair
    end
    at = code:match("^%b()()", at) or at + (NEUTRAL[pair] and 2 or 1)
  end
  if operator then
    table.insert(found, { from = start, to = to, text = NEUTRAL[operator] })
  end
  return found
end

return function(source)
  local changes = {}
  local code = source:gsub("/%*.-%*/", function(comment) return (comment:gsub("[^\n]", " ")) end)
  for name, first, last in code:gmatch("([%w_]+)%b()\n()%b{}()") do
    local function add(change)
      change.scope = name
      table.insert(changes, change)
    end
    local body = (" "):rep(first - 1) .. code:sub(first, last - 1)
    for word, from, after in body:gmatch("(%l+) ()%b()()") do
      if word == "if" or word == "while" then
        local parts = operands(code, from + 1, after - 2)
        for _, part in ipairs(parts) do
          add(part)
        end
        for _, value in ipairs(parts[1] and {} or { "0", word == "if" and "1" or nil }) do
          add({ from = from + 1, to = after - 2, text = value })
        end
      end
    end
    for from, after in body:gmatch("\n +()[*%w_][%w_.>%[%]'\\-]* [-+|]?= [^;]*()") do
      add({ from = from, to = after - 1, text = "(void)0" })
    end
    for from, after in body:gmatch("[;{})e]%s*\n +()[%w_.>-]+%b()()%f[;]") do
      add({ from = from, to = after - 1, text = "(void)0" })
    end
    for from, left, operator, right, after in body:gmatch("()(%S+) ([<>]=?)%s+([^%s;]+)()") do
      local other = OFF_BY_ONE[operator]
      add({ from = from, to = after - 1, text = ("%s %s %s"):format(left, other, right),
        label = other })
    end
    for from, left, after in body:gmatch("()(%S+) [-+] 1%f[%W]()") do
      add({ from = from, to = after - 1, text = left, label = "without 1" })
    end
  end
  return changes
end
