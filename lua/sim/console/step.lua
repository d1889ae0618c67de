--- Compiles typed input into a step: as an expression if possible, and otherwise as statements.

local step = {
  --- The chunk name of typed code, which appears in its error messages.
  SOURCE = "=console",
  --- This sentinel is passed to a step's function, which returns it if no `return` statement ran.
  END = {},
}

---@class sim.console.Step
---@field text string the Lua source, without a leading `local` or `return`
---@field is_expression boolean
---@field fn function
---@field results table? the packed return values; nil after an error or an interrupt
---@field assertion string? the arguments of the `assert.same` that checks the results in a spec
---@field why_unasserted string? why the results cannot be asserted
---@field unrepeatable string? a source of varying results that this or an earlier step has used
---@field has_returned boolean? whether a `return` has ended its statements
---@field has_saved boolean? whether it has called `save`
---@field has_raised boolean?
---@field interrupted_after number? the virtual seconds that the step had run when Ctrl-C stopped it
---@field source string|false|nil the script's text when the step ran; false if the file had changed
---   since the cluster started

-- Removes a leading `local`. Each step is a separate chunk, so later steps would not see its
-- locals.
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
---@return string? why # the syntax error
---@return boolean? is_incomplete # whether more lines could make the text compile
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
  -- An error at <eof> means that the input is incomplete. lua(1) uses the same test.
  if why_no_expression and why_no_expression:find("<eof>$") then
    return nil, why_no_expression, true
  end
  return nil, why, why:find("<eof>$") ~= nil
end

return step
