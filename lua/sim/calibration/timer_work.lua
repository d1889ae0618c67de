--- Measures how long a script keeps working after a slow timer fires, so that a search can send
--- requests during that work.

local facts = require "sim.diagnosis.facts"

local STEP = 0.5 -- seconds between two samples of the nodes' timers
local BEFORE = 3 -- the nodes' usual waits are recorded for this many seconds before a timer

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

--- Advances an idle world past a slow timer, and returns how long the work lasts that the timer
--- starts. A node is taken to be working while it sleeps at a source line where no node slept just
--- before the timer. Periodic timers are ignored.
---@param run sim.Run a run whose world is still open
---@param timer number seconds
---@param limit number the most seconds of work to measure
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
