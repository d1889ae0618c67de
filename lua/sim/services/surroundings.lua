--- Gives the function of a declared service the run's time and seeded random numbers, through Lua's
--- own `os` and `math`.
---
--- A user's file may keep `os.time` in a local before any service runs. So this module replaces
--- those functions once, when it is loaded. Outside a service they call the originals. Each thread
--- of a search has its own Lua state, and so its own copy of this module.

local randoms = require "hearsay.random"

--- What a service sees of its run, while it handles one request.
---@class sim.Surroundings
---@field time_us integer on the clock of the history
---@field wall_us integer since 1970, as on a node whose clock is right
---@field random table the service's stream, see hearsay.random

local surroundings = {}

local current = nil ---@type sim.Surroundings?

-- Returns the results of a protected call of a replaced function. An error is raised again as Lua's
-- own function would raise it: with that function's name, and at the line of its caller.
---@param name string
---@param is_done boolean
---@param ... any
---@return any ...
local function results_of(name, is_done, ...)
  if is_done then
    return ...
  end
  local message = tostring((...)):gsub("^[^\n]-surroundings%.lua:%d+: ", "")
  error(message:gsub("^(bad argument #%d+ to )'[^']*'", "%1'" .. name .. "'"), 2)
end

-- Replaces a function of Lua's library. While a service runs, `in_service` takes the call.
---@param library table
---@param name string
---@param in_service fun(seen: sim.Surroundings, original: function, ...: any): ...
local function replace(library, name, in_service)
  local original = library[name]
  library[name] = original and function(...)
    if current then
      return results_of(name, pcall(in_service, current, original, ...))
    end
    return results_of(name, pcall(original, ...))
  end
end

replace(os, "clock", function(seen) return seen.time_us / 1e6 end)

local real_date = os.date

-- A service's time zone is UTC, so that a seed gives the same run on every machine.
replace(os, "time", function(seen, time, fields)
  if fields == nil then
    return seen.wall_us // 1000000
  end
  local as_local = time(fields)
  local in_utc = real_date("!*t", as_local)
  in_utc.isdst = real_date("*t", as_local).isdst
  return as_local + (as_local - time(in_utc))
end)

replace(os, "date", function(seen, date, form, at)
  return date((tostring(form or "%c"):gsub("^!?", "!")), at or seen.wall_us // 1000000)
end)

-- Draws an integer from `low` to `high`, even if their difference overflows.
---@param random table
---@param low integer
---@param high integer
---@return integer
local function between(random, low, high)
  if high - low + 1 > 0 then
    return low - 1 + random:upto(high - low + 1)
  end
  local drawn
  repeat
    drawn = random:upto(1 << 32) << 32 | random:upto(1 << 32) - 1
  until low <= drawn and drawn <= high
  return drawn
end

replace(math, "random", function(seen, random, ...)
  random(...) -- raises Lua's own errors for wrong arguments
  local first, second = ...
  if not first then
    return seen.random:unit()
  elseif second then
    return between(seen.random, first | 0, second | 0)
  elseif first == 0 then
    return between(seen.random, math.mininteger, math.maxinteger)
  end
  return seen.random:upto(first)
end)

---@param seen sim.Surroundings
---@param seed any
local function seed_service(seen, _, seed)
  if seed then
    seen.random = randoms.stream(0, "randomseed " .. seed)
  end
end

replace(math, "randomseed", seed_service)

--- Restores Lua's own math.randomseed outside services. The host forbids it, since --seed decides a
--- run. Specs are ordinary Lua programs, and busted itself calls it.
function surroundings.allow_seeding()
  rawset(math, "randomseed", debug.getregistry()["math.randomseed"] or math.randomseed)
  replace(math, "randomseed", seed_service)
end

local LEAVE = setmetatable({}, { __close = function() current = nil end })

--- Makes `os` and `math` answer from `seen`, until the result is closed.
---@param seen sim.Surroundings
---@return table
function surroundings.enter(seen)
  current = seen
  return LEAVE
end

return surroundings
