--- Answers questions about a piece of Lua by compiling it. Searching the text would not work, since
--- keywords may also appear in strings and comments.

local syntax = {}

---@param text string
---@return boolean
local function compiles(text)
  return load(text, "=", "t") ~= nil
end

--- Whether the statements end in a `--` comment, which would swallow any code appended to the line.
---@param statements string
---@return boolean
function syntax.ends_in_comment(statements)
  return compiles(statements .. " !")
end

--- Whether statements need `do .. end` around them in a spec: they declare a local or a label, or
--- begin with a parenthesis, which Lua would parse as a call of the preceding expression.
---@param statements string
---@return boolean
function syntax.needs_block(statements)
  return compiles("f " .. statements)
    or not compiles(("goto __end; %s\n;%s\n::__end:: f()"):format(statements, statements))
end

--- Indents each line, unless that would change a string of several lines.
---@param statements string
---@param indent string
---@return string
function syntax.indented(statements, indent)
  local function code_of(text)
    local fn = load(text, "=", "t")
    return fn and string.dump(fn, true)
  end
  local shifted = statements:gsub("\n", "\n" .. indent)
  return indent .. (code_of(shifted) == code_of(statements) and shifted or statements)
end

return syntax
