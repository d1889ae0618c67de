--- Measures how long a script works after a slow timer, so that a search can aim its load there.

local facts = require "sim.diagnosis.facts"

local STEP = 0.5 -- seconds between two looks
local BEFORE = 3 -- seconds before a timer that show what the nodes do anyway

---@param world table
---@param ids string[]
---@param take fun(place: string, wait: table)
local function each(world, ids, take)
  for _, id in ipairs(ids) do
    for _, wait in ipairs((select(3, world:timers(id)))) do
      take(facts.place(wait) or "", wait)
    end
  end
end

--- Lets an idle world pass a slow timer, and measures the work that this starts. The work lasts
--- while a node waits at a line where none has waited before.
---@param run sim.Run whose world is open
---@param timer number seconds
---@param limit number seconds of work at most
---@return integer seconds
return function(run, timer, limit)
  local world, is_usual, worked = run.world, {}, 0
  local function now()
    return world:now_us() / 1e6
  end
  local is_running = world:run(math.max(0, timer - BEFORE - now()))
  repeat
    each(world, run.opts.nodes, function(place) is_usual[place] = true end)
    is_running = is_running and world:run(STEP)
  until not is_running or now() >= timer
  local latest = timer + run.start_us / 1e6 + BEFORE -- the first request may have set the timer
  while is_running and worked < limit and now() < latest + worked do
    local is_working = false
    each(world, run.opts.nodes, function(place, wait)
      is_working = is_working or not (is_usual[place] or wait.period_us)
    end)
    worked = worked + (is_working and STEP or 0)
    is_running = world:run(STEP)
  end
  return math.floor(worked)
end
