--- Looks for a much smaller failing run by generating new faults.
---
--- A protocol's counters and back-offs depend on all earlier events, so a failure may vanish
--- whenever an early operation is removed. But the run's options suit the bug, and its last few
--- operations are of the kinds that show it. So this module tries some of those operations alone,
--- on other nodes and with other seeds. It also tries a few writes, followed by reads on every
--- node.

local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local scenario = require "sim.shrink.scenario"

local redraw = {}

local SIZES = { 3, 3, 4, 4, 5, 6, 8 } -- the numbers of operations to try
local LATEST = 10 -- operations are picked from this many at the end of the load
local START_US = 100000
local MAX_CHANGES, READ_GAP_US = 4, 50000
local MAX_ATTEMPTS = 5000

-- Returns a short load: a random choice of the last requests, which always includes the very last.
-- The requests are moved to the start of the run, and often to other nodes.
---@param random hearsay.random.random
---@param load sim.Request[]
---@param size integer
---@param opts sim.Description
---@return sim.Request[]
local function draw_load(random, load, size, opts)
  local picked = table.move(load, math.max(1, #load - LATEST + 1), #load, 1, {})
  while #picked > size do
    local a, b = random:upto(#picked - 1), random:upto(#picked - 1)
    table.remove(picked, math.min(a, b)) -- early ones are less likely to matter
  end
  local nodes, keeps_gaps, keeps_nodes = #opts.client_nodes, random:unit() < 0.4,
    random:unit() < 0.3
  local time_us, drawn = START_US, {}
  for i, request in ipairs(picked) do
    local node = keeps_nodes and request.worker % nodes or random:upto(nodes) - 1
    if i > 1 then
      time_us = time_us + (keeps_gaps and request.time_us - picked[i - 1].time_us
        or math.floor(1e6 / opts.rate))
    end
    drawn[i] = scenario.with(request,
      { time_us = time_us, worker = (node + i * nodes) % opts.concurrency })
  end
  return drawn
end

-- Returns a short load: the last few writes in quick succession, then a pause, and then a read of
-- each write on every node.
---@param random hearsay.random.random
---@param changes sim.Request[]
---@param opts sim.Description
---@param read_back fun(request: sim.Request): string?, any the workload's function that returns the
---   name and value of the read for a write
---@return sim.Request[]
local function draw_read_back(random, changes, opts, read_back)
  local nodes, time_us, drawn = #opts.client_nodes, START_US, {}
  local function add(request, node)
    drawn[#drawn + 1] = scenario.with(request,
      { time_us = time_us, worker = (node + #drawn * nodes) % opts.concurrency })
  end
  local count = math.min(#changes, 1 + random:upto(MAX_CHANGES - 1))
  local node, gap_us = random:upto(nodes), random:unit() * 2e6 / opts.rate
  for at = #changes - count + 1, #changes do
    node = random:unit() < 0.8 and node + 1 or node
    add(changes[at], node % nodes)
    time_us = time_us + math.floor(random:unit() * gap_us)
  end
  time_us = time_us + math.floor(random:upto(3) * 1e6 * opts.fault_scale)
  for at = 1, count do
    local f, value = read_back(drawn[at])
    for reader = 1, nodes do
      add({ f = f, value = value }, (node + reader) % nodes)
      time_us = time_us + READ_GAP_US
    end
  end
  return drawn
end

--- Tries short runs, and returns whether one fails. That run then becomes the best scenario; the
--- caller still has to make its faults explicit.
---@param trials sim.Trials
---@param first sim.Description the original run, whose options generate the faults
---@param share number the fraction of the budget at which to stop
---@return boolean
function redraw.try(trials, first, share)
  local load, read_back = scenario.written_load_of(trials.run), trials.run.rules.read_back
  local sizes = lists.filter(SIZES, function(size) return size < #load end)
  local changes = lists.filter(first.read_back and load or {}, read_back)
  local random, attempt = randoms.stream(trials.runs, "redraw"), 0
  local base = scenario.with_options({ opts = first }, { recovery = trials.best.opts.recovery
    or false, ["may-refuse"] = trials.best.opts.may_refuse, faults = false })
  while (sizes[1] or changes[2]) and attempt < MAX_ATTEMPTS and trials:has_budget(share) do
    attempt = attempt + 1
    local drawn = changes[2] and (attempt % 2 == 0 or not sizes[1])
      and draw_read_back(random, changes, first, read_back)
      or draw_load(random, load, sizes[random:upto(#sizes)], first)
    local candidate = scenario.with_options(base,
      { seed = random:upto(9999), ["time-limit"] = drawn[#drawn].time_us // 1000000 + 1 })
    if trials:try(scenario.with(candidate, { load = drawn })) then
      return true
    end
  end
  return false
end

return redraw
