--- A program that a host runs: starts it, and starts it again after a delay that grows.
-- @module live.child

local live = require "live.core"
local machine = require "hearsay.machine"

local FIRST_DELAY, LONGEST_DELAY = 1, 30 -- seconds

---@class live.Child
---@field command string[]
---@field variable {name: string, value: string} of its environment, and of no other program's
---@field process? table see live.core; nil while it does not run
---@field started_at? number
---@field start_at? number when it is due to start
---@field delay number
---@field starts integer
local Child = {}
Child.__index = Child

local children = {}

--- Makes a child that is due to start.
---@param command string[]
---@param variable {name: string, value: string}
---@return live.Child
function children.new(command, variable)
  return setmetatable({ command = command, variable = variable, delay = FIRST_DELAY, starts = 0,
    start_at = 0 }, Child)
end

---@return boolean? ok
---@return string? why
function Child:start()
  local given = os.getenv(self.variable.name)
  machine.setenv(self.variable.name, self.variable.value)
  local process, why = live.start(self.command)
  machine.setenv(self.variable.name, given)
  self.process, self.started_at, self.start_at = process, machine.now(), nil
  self.starts = self.starts + 1
  return process and true, why
end

function Child:kill()
  if self.process then
    self.process:kill()
  end
  self.process, self.start_at = nil, nil
end

--- Kills it, and plans its next start.
---@return number seconds until then
function Child:start_later()
  self:kill()
  local delay = machine.now() - self.started_at > LONGEST_DELAY and FIRST_DELAY or self.delay
  self.start_at, self.delay = machine.now() + delay, math.min(2 * delay, LONGEST_DELAY)
  return delay
end

---@param now number
---@return boolean
function Child:is_due(now)
  return self.start_at ~= nil and now >= self.start_at
end

return children
