--- Compiles what was typed: an expression if it is one, and else statements.

local step = {
  --- The name of all typed code in errors.
  SOURCE = "=console",
  --- The argument of a step's function. Statements that run to their end return it.
  END = {},
}

---@class sim.console.Step
---@field text string its Lua, in which a leading `local` or `return` is left out
---@field is_expression boolean
---@field fn function
---@field results table? packed, if it ran to its end
---@field assertion string? the arguments of an `assert.same` of those, for a spec
---@field why_unasserted string? if it has results, but no assertion
---@field unrepeatable string? what it or an earlier step has used that may not repeat
---@field has_returned boolean? whether a `return` has ended its statements
---@field has_saved boolean? whether it has called `save`
---@field has_raised boolean?
---@field interrupted_after number? the virtual seconds that had passed in it before a ^C
---@field source string|false|nil the text of the script that it ran with; false if that had changed

-- Each step is a chunk of its own, so its locals would end with it.
---@param text string
---@return string
local function without_local(text)
  local assignment = text:gsub("^(local%s+[%w_]+)%s*<const>", "%1")
    :match("^local%s+([%a_][%w_%s,]*=.*)$")
  local names = text:match("^local%s+([%a_][%w_%s,]*)$")
  return text:match("^local%s+(function%s.*)$") or assignment
    or names and load(names .. " = nil") and names .. " = nil" or text
end

---@param typed string
---@param globals table
---@return sim.console.Step? step
---@return string? why it does not compile
---@return boolean? is_incomplete whether more lines could make it compile
function step.compile(typed, globals)
  local text = without_local(typed:match("^%s*(.*%S)") or "")
  local expression = text:gsub("^return%f[^%w_]%s*", ""):gsub("[%s;]*$", "", 1)
  local fn, why_no_expression = load("return " .. expression, step.SOURCE, "t", globals)
  if fn and load("return " .. expression .. "\n, nil") then
    return { text = expression, is_expression = true, fn = fn }
  end
  local why
  fn, why = load(text, step.SOURCE, "t", globals)
  if fn then
    return { text = text, is_expression = false,
      fn = load(text .. "\n;return ...", step.SOURCE, "t", globals) or fn }
  end
  ---@cast why string
  if why_no_expression and why_no_expression:find("<eof>$") then -- how lua(1) tells it, too
    return nil, why_no_expression, true
  end
  return nil, why, why:find("<eof>$") ~= nil
end

return step
