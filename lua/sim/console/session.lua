--- A console session holds a hearsay.testing cluster, the user's variables, and the steps typed so
--- far.

local copy_of = require "sim.base.copy"
local effects = require "sim.console.effects"
local environments = require "sim.console.environment"
local format = require "sim.base.format"
local interrupts = require "sim.base.interrupts"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local spec = require "sim.console.spec"
local steps = require "sim.console.step"
local system = require "sim.base.system"
local terminal = require "cli.terminal"
local testing = require "hearsay.testing"
local values = require "sim.console.values"

local WIDTH = 80 -- if the output is no terminal
local OWN_PLACES = { "^console:1: ", "[^%s(]*hearsay/testing%.lua:%d+: ",
  "[^%s(]*sim/[%w_/]+%.lua:%d+: " }
local ENDED = "The cluster has ended. save() still works, and nodes = start() begins a new one."

---@class sim.console.Session
---@field script string
---@field options table the options for testing.start
---@field has_mistakes boolean? true if a node has made a mistake that would fail a spec
---@field style table the terminal's colours, from cli.terminal
---@field globals table the globals of the typed code
---@field environment sim.console.Environment
---@field has_saved boolean? whether the running step has called `save`
---@field steps sim.console.Step[] the steps that a saved spec must repeat
---@field nodes table the latest cluster
---@field effects sim.console.Effects
---@field source string|false the script's text at that cluster's start; false once it has changed
---@field save_to string[] the paths that the running step has passed to `save`
---@field saved table<string, true> the paths that this session has saved to, and may overwrite
local Session = {}
Session.__index = Session

local session = {}

-- Returns the script's text, or "" for a script built into the executable, which cannot change.
---@private
---@return string
function Session:read_source()
  return system.read(self.script) or ""
end

---@package
---@return table
function Session:start()
  self.nodes = testing.start(self.script, self.options)
  local is_first = true
  function self.nodes.on_mistake(text) -- the user may want to look at the nodes after a mistake
    if is_first then
      io.stderr:write("hearsay: warning: ", text, "; a saved spec gets strict = false\n")
    end
    is_first, self.has_mistakes = false, true
  end
  self.source = self:read_source()
  self.effects = effects.watch(self.nodes)
  return self.nodes
end

---@package
---@return table # the console's own globals, such as `start` and `save`
function Session:own_globals()
  local globals = { json = json }
  function globals.start(...)
    if select("#", ...) > 0 then
      error("start: expected no arguments; it uses the options of the command line", 2)
    end
    return self:start()
  end
  function globals.save(path)
    self.has_saved = true
    if type(path) ~= "string" or not path:find("_spec%.lua$") then
      error('save: expected a path that ends with _spec.lua, such as "my_spec.lua"', 2)
    elseif system.exists(path) and not self.saved[path] then
      error(("save: %s exists; remove it, or choose another name"):format(path), 2)
    end
    table.insert(self.save_to, path)
  end
  function globals.print(...) -- writes through io.stdout, like all our output
    local words = table.pack(...)
    for i = 1, words.n do
      local is_plain_table = type(words[i]) == "table" and not (debug.getmetatable(words[i])
        or {}).__tostring
      words[i] = is_plain_table and self:text_of(words[i]) or tostring(words[i])
    end
    io.stdout:write(table.concat(words, "\t"), "\n")
  end
  return globals
end

--- Starts the cluster. Raises if the script does not load.
---@param script string
---@param options table the options for testing.start
---@param style table the terminal's colours, from cli.terminal
---@return sim.console.Session
function session.new(script, options, style)
  local self = setmetatable({ script = script, options = options, style = style, steps = {},
    save_to = {}, saved = {} }, Session)
  self.environment = environments.new(self:own_globals())
  self.globals = self.environment.globals
  self.globals.nodes = self:start()
  return self
end

--- Prints the messages and log lines since the last call.
function Session:show_effects()
  local messages, log = self.effects:take(terminal.columns(1) or WIDTH)
  for _, line in ipairs(messages) do
    io.stdout:write(terminal.paint(self.style, "dim", line), "\n")
  end
  for _, line in ipairs(log) do
    io.stdout:write(terminal.paint(self.style, "yellow", line), "\n")
  end
end

---@package
---@param value any
---@return string
function Session:text_of(value)
  if rawequal(value, self.nodes) then
    return ("<%s at %.3f s>"):format(format.count(#value.ids, "node"), value:now())
  elseif type(value) == "string" and value:find("\n") then
    return (value:gsub("\n$", ""))
  end
  return (values.write(value, terminal.columns(1) or WIDTH))
end

--- Returns an error's text without file positions inside Hearsay or the prompt.
---@param err any
---@return string
function session.text_of_error(err)
  local ok, text = pcall(tostring, err)
  text = ok and text or "an error without a message"
  for _, place in ipairs(OWN_PLACES) do
    text = text:gsub(place, "")
  end
  return text
end

---@private
---@param path string
---@return boolean
function Session:save(path)
  local source = self:read_source()
  local options = copy_of(self.options)
  if self.has_mistakes then
    options.strict = false
  end
  local text, count, unasserted = spec.write(self.script, source, options, self.steps,
    self.environment)
  local ok, why = system.write(path, text)
  self.saved[path] = true
  if not ok then
    io.stderr:write("error: ", why, "\n")
    return false
  end
  io.stdout:write(("%s has %s and %s\n"):format(path, format.count(#self.steps, "step"),
    format.count(count, "assertion")))
  if lists.find(self.steps, function(step) return step.source ~= source end) then
    io.stdout:write("The steps that ran before the script changed have no assertions.\n")
  elseif unasserted > 0 then
    io.stdout:write(("Its comments explain why there is no assertion for %s.\n"):format(
      format.count(unasserted, "step")))
  end
  return true
end

-- Runs a step, and records its outcome in the step. Returns its error, and whether the error came
-- from a Lua function that the step called, which may have had side effects.
---@private
---@param step sim.console.Step
---@return any err
---@return boolean is_from_call
function Session:call(step)
  local nodes, began, is_from_call = self.nodes, self.nodes:now(), false
  self.has_saved = nil
  environments.watch_interrupts()
  local outcome = table.pack(xpcall(step.fn, function(err)
    local level = 2
    while debug.getinfo(level, "S").what == "C" do
      level = level + 1
    end
    is_from_call = debug.getinfo(level, "f").func ~= step.fn
    return machine.explain(err)
  end, steps.END))
  debug.sethook()
  if interrupts.is_pending() then -- also if the step has caught the error
    step.interrupted_after = nodes:now() - began
    outcome[2] = outcome[1] and "interrupted" or outcome[2]
  elseif outcome[1] and rawequal(outcome[2], steps.END) then
    step.results = { n = 0 }
  elseif outcome[1] then
    step.has_returned = not step.is_expression
    -- Drop trailing nils, such as the nil error that follows a successful reply.
    while outcome.n > 2 and outcome[outcome.n] == nil do
      outcome.n = outcome.n - 1
    end
    step.results = table.pack(table.unpack(outcome, 2, outcome.n))
  else
    step.has_raised = true
  end
  self.source = self.source == self:read_source() and self.source
  step.source, step.has_saved = self.source, self.has_saved
  step.unrepeatable = self.environment.unrepeatable
  if not step.results then
    self.save_to = {}
  end
  return outcome[2], is_from_call
end

--- Runs a step, and prints what it caused and returned.
---@param step sim.console.Step
---@return boolean # false after an error
function Session:run(step)
  local nodes, began = self.nodes, self.nodes:now()
  local err, is_from_call = self:call(step)
  local has_taken_time = nodes:now() ~= began
  if step.interrupted_after then
    if not machine.forget_interrupt() then
      return false
    end
    self.nodes.world:forget_interrupt()
  end
  self:show_effects()
  for i = 1, step.results and step.results.n or 0 do
    io.stdout:write(self:text_of(step.results[i]), "\n")
  end
  local is_idle = step.is_expression and (step.has_saved and not has_taken_time
    or not step.results and not is_from_call and not has_taken_time)
  if not is_idle then
    -- Build the assertion now, since a table in the results may change later.
    step.assertion, step.why_unasserted = spec.assertion(step)
    table.insert(self.steps, step)
  end
  if not step.results then
    io.stdout:flush()
    io.stderr:write("error: ", session.text_of_error(err), "\n",
      select(3, self.nodes.world:ending()).code and ENDED .. "\n" or "")
  end
  local ok = step.results ~= nil
  while self.save_to[1] do
    ok = self:save(table.remove(self.save_to, 1)) and ok
  end
  return ok
end

return session
