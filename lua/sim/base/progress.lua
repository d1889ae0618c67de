--- Shows the progress of a long command on standard error. A terminal gets one line that is redrawn
-- and finally erased. A log gets a line every thirty seconds. So does a terminal if standard output
-- is a pipe, since its reader may print into the redrawn line at any time.
-- @module sim.base.progress

local format = require "sim.base.format"
local machine = require "hearsay.machine"
local terminal = require "cli.terminal"

local EVERY = 30 -- seconds between lines in a log
local SURE = 3 -- seconds after which it estimates how long the rest takes
local ROOM = 3 -- columns that stay free: a ^C that is typed must not begin a new line
local BAR, SHORTEST_BAR = 30, 10 -- columns

local Progress = {}
Progress.__index = Progress

local progress = {}

--- Starts a progress display.
-- @tparam string noun what is counted, such as "seeds"
-- @tparam[opt] number all how many there are, when that is known
-- @tparam[opt] table world for tests: `columns` (nil in a log), `write(text)`, `now()` in seconds
-- @treturn progress
function progress.new(noun, all, world)
  local can_redraw = terminal.is_live(2) and not terminal.is_pipe(1)
  world = world or {
    columns = can_redraw and (terminal.columns(2) or 80) or nil, now = machine.now,
    write = function(text) io.stderr:write(text) end,
  }
  return setmetatable({ noun = noun, all = all, world = world, start = world.now(),
    last = world.now(), gap = EVERY, deadline = math.huge }, Progress)
end

--- Starts a display whose first line in a log comes after a second. The gaps then double.
-- @tparam string noun
-- @tparam[opt] number all
-- @tparam[opt] number deadline by machine.now: when the work ends at the latest
-- @treturn progress
function progress.eager(noun, all, deadline)
  local self = progress.new(noun, all)
  self.gap, self.deadline = 1, deadline or math.huge
  return self
end

--- Shows how much is done.
-- @tparam number done
-- @tparam[opt] string rest extra text, such as "2 invalid"
function Progress:step(done, rest)
  local world, all, count = self.world, self.all, format.whole(done)
  local text = all and ("%s of %s %s"):format(count, format.whole(all), self.noun)
    or self.noun .. " " .. count
  text = text .. (rest and ", " .. rest or "")
  local elapsed = world.now() - self.start
  if all and done > 0 and done < all and elapsed >= SURE then
    local left = math.min(elapsed * (all - done) / done, self.deadline - world.now())
    left = math.ceil(math.max(left, 0))
    if left <= (self.left or left) then -- an estimate that has grown is not worth showing
      self.left, text = left, ("%s, %.0f s left"):format(text, left)
    end
  end
  if world.columns then
    local width = math.min(BAR, world.columns - ROOM - #text - 3)
    if all and width >= SHORTEST_BAR then
      local filled = math.min(width, done * width // all)
      text = "[" .. ("#"):rep(filled) .. ("."):rep(width - filled) .. "] " .. text
    end
    world.write("\r" .. format.cut(text, world.columns - ROOM) .. "\27[K")
    self.is_shown = true
  elseif world.now() - self.last >= self.gap then
    self.last, self.gap = world.now(), math.min(2 * self.gap, EVERY)
    world.write(text .. "\n")
  end
end

--- Erases the line. Call it before printing anything else.
function Progress:clear()
  if self.is_shown then
    self.world.write("\r\27[K")
    self.is_shown = false
  end
end
Progress.__close = Progress.clear

return progress
