--- A child process of a host: the node's program, or the services. After the child has ended, the
-- host can restart it with exponential backoff.
-- @module live.child

local live = require "live.core"
local machine = require "hearsay.machine"

local FIRST_DELAY, LONGEST_DELAY = 1, 30 -- seconds

---@class live.Child
---@field command string[]
---@field variables table<string, string> the environment variables that only this child gets
---@field process? table see live.core; nil while the child is not running
---@field started_at? number
---@field start_at? number when the next start is due; nil if none is planned
---@field delay number the seconds to wait before the next restart
---@field starts integer how many times we have tried to start the child
local Child = {}
Child.__index = Child

local children = {}

--- Creates a child whose first start is due at once.
---@param command string[]
---@param variables table<string, string>
---@return live.Child
function children.new(command, variables)
  return setmetatable({ command = command, variables = variables, delay = FIRST_DELAY, starts = 0,
    start_at = 0 }, Child)
end

---@return boolean? ok
---@return string? why
function Child:start()
  local given = {}
  for name, value in pairs(self.variables) do
    given[name] = os.getenv(name)
    machine.setenv(name, value)
  end
  local process, why = live.start(self.command)
  for name in pairs(self.variables) do
    machine.setenv(name, given[name])
  end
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

--- Kills the child, and schedules its restart. The delay doubles each time, up to LONGEST_DELAY. It
--- starts over if the child ran for longer than that.
---@return number seconds the delay until the restart
function Child:start_later()
  self:kill()
  local delay = machine.now() - self.started_at > LONGEST_DELAY and FIRST_DELAY or self.delay
  self.start_at, self.delay = machine.now() + delay, math.min(2 * delay, LONGEST_DELAY)
  return delay
end

--- Makes the next start due at once, after a `kill`.
function Child:start_soon()
  self.start_at, self.delay = 0, FIRST_DELAY
end

---@param now number
---@return boolean
function Child:is_due(now)
  return self.start_at ~= nil and now >= self.start_at
end

return children
