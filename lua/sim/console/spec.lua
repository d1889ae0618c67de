--- Writes the steps of a console as a busted spec. What they showed becomes its assertions.

local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local values = require "sim.console.values"

local INDENT, WIDTH = "    ", 80
local MAX_LOCALS = 150 -- Lua allows a function 200; later variables stay global
local SAVE = "%f[%w_]save%f[^%w_]"

-- Code that may give other values in another run.
local UNREPEATABLE = { "%f[%w_]os%.", "%f[%w_]io%.", "math%.random", "collectgarbage",
  "%f[%w_]pairs%f[^%w_]", "%f[%w_]next%f[^%w_]" }

local spec = {}

-- The text of a step, so that more code can follow it.
---@param step sim.console.Step
---@return string
local function closed(step)
  return step.text .. (step.text:find("--", 1, true) and "\n" or "")
end

-- Whether a `return` of the step itself, and not of a function in it, would end the spec early.
---@param step sim.console.Step
---@return boolean
local function returns(step)
  return not step.is_expression and step.text:find("%f[%w_]return%f[^%w_]") ~= nil
    and (step.results.n > 0 or not step.text:find("%f[%w_]function%f[^%w_]")
      or not load(step.text .. "\n_ = nil"))
end

---@param step sim.console.Step
---@return string
local function statement(step)
  if step.is_expression and not load(step.text) then
    return "do local _ = " .. closed(step) .. " end"
  elseif returns(step) then
    return "do (function() " .. closed(step) .. " end)() end"
  elseif step.text:find("^%(") or step.text:find("%f[%w_]local%s") or step.text:find("::") then
    return "do " .. closed(step) .. " end"
  end
  return step.text
end

--- An assertion of a step's results; nil if they cannot be written, or are a text for people.
---@param step sim.console.Step
---@return string?
function spec.assertion(step)
  local results = step.results
  if not step.is_expression or not results or results.n == 0
    or type(results[1]) == "string" and (results[1]:find("\n") or results[1]:find(": 0x")) then
    return nil
  end
  local is_one = results.n == 1
  local value = results[1]
  if not is_one then
    value = table.move(results, 1, results.n, 1, {})
  end
  local expected, is_exact = values.write(value, WIDTH)
  if not is_exact then
    return nil
  end
  local actual = is_one and closed(step) or "{ " .. closed(step) .. " }"
  local is_short = #expected + #actual <= WIDTH or expected:find("\n")
  return ("assert.same(%s,%s%s)"):format(expected, is_short and " " or "\n  ", actual)
end

---@param steps sim.console.Step[]
---@param source string the script's present text
---@return string[] statements
---@return integer assertions
local function statements_of(steps, source)
  local statements, count, repeats = {}, 0, true
  for i, step in ipairs(steps) do
    repeats = repeats and not step.interrupted_after and not lists.find(UNREPEATABLE,
      function(pattern) return step.text:find(pattern) end)
    local is_outdated = step.source ~= source
    local is_checked = repeats and not is_outdated and not step.text:find(SAVE)
    local asserted = is_checked and step.assertion
    if step.interrupted_after then
      statements[i] = ("nodes:run(%s) -- in place of a step that was interrupted"):format(
        step.interrupted_after)
    elseif step.has_raised or is_outdated then
      statements[i] = ("%s(function() %s end)"):format(is_checked and "assert.has_error" or "pcall",
        (step.is_expression and "return " or "") .. closed(step))
    else
      statements[i] = asserted or statement(step)
    end
    count = count + ((asserted or step.has_raised and is_checked) and 1 or 0)
  end
  return statements, count
end

-- A long string must keep its lines as they are.
---@param text string
---@param indent string
---@return string
local function indented(text, indent)
  local has_long_string = text:find("%[=*%[") or text:find("\\\n")
  return indent .. (has_long_string and text or text:gsub("\n", "\n" .. indent))
end

---@param script string its path
---@param source string its present text
---@param options table of testing.start
---@param steps sim.console.Step[]
---@param variables table<string, true> the names that the steps have set
---@return string text
---@return integer assertions how many it has
function spec.write(script, source, options, steps, variables)
  local statements, count = statements_of(steps, source)
  local body = table.concat(lists.map(statements, function(text)
    return indented(text, INDENT) .. "\n"
  end))
  local path = values.write(script, WIDTH)
  local start = ("testing.start(%s,\n  %s)"):format(path, (values.write(options, math.maxinteger)))
  local head = body:find("%f[%w_:.]start%f[^%w_]")
    and { "local function start()", "  return " .. start, "end", "local nodes = start()" }
    or { "local nodes = " .. start }
  if body:find(SAVE) then
    table.insert(head, "local function save() end")
  end
  local names = sorted.keys(variables)
  for i = 1, math.min(#names, MAX_LOCALS) do
    table.insert(head, "local " .. names[i])
  end
  return (body:find("%f[%w_]json%f[^%w_]") and 'local json = require "hearsay.json"\n' or "")
    .. 'local testing = require "hearsay.testing"\n\n'
    .. ("describe(%s, function()\n"):format(path)
    .. '  it("does what it did in the console", function()\n'
    .. indented(table.concat(head, "\n"), INDENT) .. "\n" .. body .. "  end)\nend)\n", count
end

return spec
