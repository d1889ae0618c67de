--- Provides the globals for the code typed at the console. It records which names the code uses,
--- because `save` needs them to write a spec that passes when repeated.

local interrupts = require "sim.base.interrupts"
local steps = require "sim.console.step"

local INSTRUCTIONS = 100003 -- Lua instructions between two checks for Ctrl-C

-- Code that uses these globals may give different results in each run, so a saved spec cannot
-- assert them. environment.new treats math.random and third-party modules in the same way.
local UNREPEATABLE = { os = true, io = true, collectgarbage = true, pairs = true, next = true,
  -- Through these, code could reach the globals above without the console noticing.
  _G = true, package = true, debug = true, load = true, loadfile = true, dofile = true }

---@class sim.console.Environment
---@field globals table
---@field variables table<string, true> the names that the code has set
---@field shadowed table<string, true> the globals of Lua or of the console that the code has set
---@field used table<string, true> the console's own globals that the code has read
---@field unrepeatable string? the first thing the code used whose results may differ between runs

local environment = {}

-- This hook raises an error in the typed code after Ctrl-C. It does not raise inside the library,
-- since the simulation stops at Ctrl-C by itself. After Ctrl-C it runs at every instruction, so a
-- pcall cannot swallow the interrupt.
local function stop_if_interrupted()
  local is_interrupted = interrupts.is_pending()
  debug.sethook(stop_if_interrupted, "", is_interrupted and 1 or INSTRUCTIONS)
  if is_interrupted and debug.getinfo(2, "S").source == steps.SOURCE then
    error("interrupted", 0)
  end
end

--- Lets ^C stop the typed code in the running coroutine, until `debug.sethook()`.
function environment.watch_interrupts()
  debug.sethook(stop_if_interrupted, "", INSTRUCTIONS)
end

---@param library table
---@param changes table
---@return table
local function changed(library, changes)
  for name, value in pairs(library) do
    changes[name] = changes[name] or value
  end
  return changes
end

-- Wraps a coroutine constructor so that each new coroutine gets the debug hook that lets Ctrl-C
-- stop it. The wrapper also checks for Ctrl-C itself, because a loop that only starts coroutines
-- runs too few instructions to trigger the hook soon.
---@param make function coroutine.create or coroutine.wrap
---@return function
local function with_interrupts(make)
  return function(fn)
    if interrupts.is_pending() then
      debug.sethook(stop_if_interrupted, "", 1)
    end
    return make(type(fn) == "function" and function(...)
      environment.watch_interrupts()
      return fn(...)
    end or fn)
  end
end

---@param own table the console's own functions and values, by name
---@return sim.console.Environment
function environment.new(own)
  local self = { variables = {}, shadowed = {}, used = {} }
  local libraries = {
    coroutine = changed(coroutine,
      { create = with_interrupts(coroutine.create), wrap = with_interrupts(coroutine.wrap) }),
    math = changed(math, { random = function(...)
      self.unrepeatable = self.unrepeatable or "math.random"
      return math.random(...)
    end }),
    require = function(name)
      if not tostring(name):find("^hearsay%.") then
        self.unrepeatable = self.unrepeatable or ("the module " .. tostring(name):gsub("%c", " "))
      end
      return require(name)
    end,
  }
  local function read(_, name)
    if own[name] then
      self.used[name] = true
    elseif UNREPEATABLE[name] then
      self.unrepeatable = self.unrepeatable or name
    end
    return own[name] or libraries[name] or _G[name]
  end
  local function write(globals, name, value)
    if own[name] ~= nil or _G[name] ~= nil then
      self.shadowed[name] = true
    elseif name ~= "nodes" then
      self.variables[name] = true
    end
    rawset(globals, name, value)
  end
  self.globals = setmetatable({}, { __index = read, __newindex = write })
  return self
end

return environment
