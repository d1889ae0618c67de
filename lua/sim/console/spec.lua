--- Writes the steps of a console session as a busted spec, which asserts the values they returned.

local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local syntax = require "sim.console.syntax"
local values = require "sim.console.values"

local INDENT, WIDTH = "    ", 80
local MAX_LOCALS = 150 -- Lua allows a function 200; later variables stay global

local spec = {}

-- Returns a step's text, with a newline if it ends in a comment, so that more code can follow.
---@param step sim.console.Step
---@return string
local function closed(step)
  local statements = (step.is_expression and "return " or "") .. step.text
  return step.text .. (syntax.ends_in_comment(statements) and "\n" or "")
end

---@param step sim.console.Step
---@return string
local function statement(step)
  if step.is_expression and not load(step.text) then
    return "do local _ = " .. closed(step) .. " end"
  elseif step.has_returned then -- a bare `return` would end the test
    return "do (function() " .. closed(step) .. " end)() end"
  elseif syntax.needs_block(step.text) then
    return "do " .. closed(step) .. " end"
  end
  return step.text
end

--- Builds the assertion that checks a step's results in a saved spec.
---@param step sim.console.Step
---@return string? assertion # the arguments of `assert.same`, as Lua source
---@return string? why # the reason, if the step has results that cannot be asserted
function spec.assertion(step)
  local results = step.results
  if not results or results.n == 0 then
    return nil
  elseif not step.is_expression then
    return nil, "only the value of an expression is asserted"
  elseif type(results[1]) == "string" and results[1]:find("\n") then
    return nil, "its value is a string of several lines, whose wording may change"
  elseif type(results[1]) == "string" and results[1]:find("%a: 0x%x+") then
    return nil, "its value contains a memory address"
  end
  local is_one = results.n == 1
  local value = results[1]
  if not is_one then
    value = table.move(results, 1, results.n, 1, {})
  end
  local expected, is_exact = values.write(value, WIDTH)
  if not is_exact then
    return nil, "its value is too large, or cannot be written as Lua"
  end
  local actual = is_one and closed(step) or "{ " .. closed(step) .. " }"
  local is_short = #expected + #actual <= WIDTH or expected:find("\n")
  return ("%s,%s%s"):format(expected, is_short and " " or "\n  ", actual)
end

-- Returns why the spec cannot assert a step's outcome, whatever its results are; nil if it can.
---@param step sim.console.Step
---@param source string the script's present text
---@param was_interrupted boolean? whether an earlier step was interrupted
---@return string?
local function why_unchecked(step, source, was_interrupted)
  if step.source ~= source then
    return "it ran with an earlier version of the script"
  elseif was_interrupted then
    return "an earlier step was interrupted"
  elseif step.unrepeatable then
    return ("the steps used %s, whose results may differ between runs"):format(step.unrepeatable)
  end
  return step.has_saved and "it calls save" or nil
end

---@param steps sim.console.Step[]
---@param source string the script's present text
---@param shadowed table<string, true> the predefined globals that the steps have overwritten
---@return string[] statements
---@return integer assertions # the number of assertions
---@return integer unasserted # the number of steps that gave a value or an error, but have no
---   assertion
local function statements_of(steps, source, shadowed)
  local assert_name = shadowed.assert and 'require("luassert")' or "assert"
  local pcall_name = shadowed.pcall and "_G.pcall" or "pcall"
  local statements, count, unasserted, was_interrupted = {}, 0, 0, false
  for i, step in ipairs(steps) do
    local why = why_unchecked(step, source, was_interrupted)
    local has_outcome = step.has_raised or step.assertion or step.why_unasserted
    if step.interrupted_after then
      was_interrupted = true
      statements[i] = ("nodes:run(%s) -- in place of a step that was interrupted"):format(
        step.interrupted_after)
    elseif step.has_raised or step.source ~= source then
      statements[i] = ("%s(function() %s end)"):format(
        why and pcall_name or assert_name .. ".has_error",
        (step.is_expression and "return " or "") .. closed(step))
    elseif step.assertion and not why then
      statements[i] = ("%s.same(%s)"):format(assert_name, step.assertion)
    else
      statements[i] = statement(step)
    end
    why = why or step.why_unasserted
    if has_outcome and why then
      statements[i] = ("-- No assertion: %s.\n%s"):format(why, statements[i])
      unasserted = unasserted + 1
    elseif has_outcome then
      count = count + 1
    end
  end
  return statements, count, unasserted
end

---@param script string the script's path
---@param source string the script's current text
---@param options table the options for testing.start
---@param steps sim.console.Step[]
---@param environment sim.console.Environment the environment in which the steps ran
---@return string text
---@return integer assertions # the number of assertions in the spec
---@return integer unasserted # the number of steps with a comment instead of an assertion
function spec.write(script, source, options, steps, environment)
  local statements, count, unasserted = statements_of(steps, source, environment.shadowed)
  local body = table.concat(lists.map(statements, function(text)
    return syntax.indented(text, INDENT) .. "\n"
  end))
  local path = values.write(script, WIDTH)
  local start = ("testing.start(%s,\n  %s)"):format(path, (values.write(options, math.maxinteger)))
  local head = environment.used.start
    and { "local function start()", "  return " .. start, "end", "local nodes = start()" }
    or { "local nodes = " .. start }
  if lists.find(steps, function(step) return step.has_saved end) then
    table.insert(head, "local function save() end")
  end
  -- Declare overwritten globals as locals, so that the library still sees the originals.
  for _, name in ipairs(sorted.keys(environment.shadowed)) do
    table.insert(head, ("local %s = %s"):format(name, name))
  end
  local names = sorted.keys(environment.variables)
  for i = 1, math.min(#names, MAX_LOCALS) do
    table.insert(head, "local " .. names[i])
  end
  return 'local json = require "hearsay.json"\nlocal testing = require "hearsay.testing"\n\n'
    .. ("describe(%s, function()\n"):format(path)
    .. '  it("does what it did in the console", function()\n'
    .. syntax.indented(table.concat(head, "\n"), INDENT) .. "\n" .. body .. "  end)\nend)\n",
    count, unasserted
end

return spec
