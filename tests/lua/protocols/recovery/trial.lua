-- Runs a plan twice, with its disturbances and without them, and compares the two runs.
--
-- - In the end, every node must have every acknowledged write. A write may be lost only if its one
--   copy was on a node that lost its memory or its disk.
-- - Within RECOVERY, each node's share of successes and its lag must be near the control's again,
--   and stay there for NORMAL_WATCHES.
-- - Memory, disk and bytes sent must stay within MULTIPLE times the control's, for the same number
--   of writes. A node that has lost its data may be sent the whole state too.

local clusters = dofile("tests/lua/protocols/recovery/cluster.lua")
local disturbances = dofile("tests/lua/protocols/recovery/disturbances.lua")

local trial = {}

local WARM_UP, GAP, WATCH, SETTLE = 8, 5, 12, 60 -- seconds
local PATIENCE = 5 -- seconds within which a success must come
local RECOVERY = 30 -- seconds, plus half a second for each second of load that may be made up
local NORMAL_WATCHES = 2 -- in a row, since a cluster may fall behind slowly
local LAG_FACTOR, LAG_SLACK = 2, 5 -- of the control's lag, and seconds
local SUCCESS_SLACK = 0.1 -- of a node's requests
local MULTIPLE, SLACK_BYTES = 3, 2 << 20 -- of the need for memory, disk and traffic

local function note_usage(cluster, result)
  local memory, disk = cluster:usage()
  result.memory, result.disk = math.max(result.memory, memory), math.max(result.disk, disk)
end

local function disturb(cluster, steps, result)
  local endings = {}
  for _, step in ipairs(steps) do
    endings[#endings + 1] = disturbances[step.name].begin(cluster, step)
  end
  cluster.nodes:run(steps[1].seconds)
  note_usage(cluster, result)
  for _, ending in ipairs(endings) do
    ending()
  end
end

-- The share of successes among a node's requests of the last watch that had time for a reply.
local function successes_of(cluster, id)
  local last, sent, ok = cluster.nodes:now() - PATIENCE, 0, 0
  for _, write in ipairs(cluster.writes) do
    if write.node == id and write.sent_at <= last and write.sent_at > last - WATCH then
      local is_ok = write.reply and write.reply.type ~= "error"
        and write.replied_at - write.sent_at <= PATIENCE
      sent, ok = sent + 1, ok + (is_ok and 1 or 0)
    end
  end
  return sent > 0 and ok / sent or 1
end

-- Lets time pass, and notes the worst node's lag and successes. The lag is the age of the oldest
-- acknowledged write that a node does not show.
local function watch(cluster, result)
  cluster.nodes:run(WATCH)
  result.lag, result.successes = 0, 1
  for _, id in ipairs(cluster.ids) do
    local asked_at = cluster.nodes:now()
    result.successes = math.min(result.successes, successes_of(cluster, id))
    for _, write in ipairs(cluster:lacks(id)) do
      result.lag = math.max(result.lag, asked_at - write.replied_at)
    end
  end
end

local function is_normal(result, control)
  return result.successes >= control.successes - SUCCESS_SLACK
    and result.lag <= LAG_FACTOR * control.lag + LAG_SLACK
end

-- Ends the load, and waits until all nodes have all writes.
local function settle(cluster, result)
  local deadline, pause = cluster.nodes:now() + SETTLE, 4
  cluster.load_factor = 0
  repeat
    cluster.nodes:run(pause)
    result.lost, pause = 0, 2 * pause
    for _, id in ipairs(cluster.ids) do
      result.lost = math.max(result.lost, #cluster:lacks(id))
    end
    result.wrong = cluster.plan.subject.check and cluster.plan.subject.check(cluster)
  until result.lost == 0 and not result.wrong or cluster.nodes:now() > deadline
end

local function run(plan, latency, under_load)
  local cluster, result = clusters.start(plan, latency), { memory = 0, disk = 0 }
  cluster.nodes:run(WARM_UP)
  under_load(cluster, result)
  note_usage(cluster, result)
  settle(cluster, result)
  result.writes, result.refills = #cluster.writes, cluster.refills
  result.traffic, result.fingerprint = cluster:bytes_sent(), cluster.nodes.world:fingerprint()
  return result
end

-- Nothing changes in the control, so a short run shows the figures for each write.
local function run_control(plan)
  return run(plan, plan.latency, function(cluster, result)
    if plan.last_latency ~= plan.latency then
      cluster:set_latency(plan.last_latency)
    end
    watch(cluster, result)
  end)
end

local function run_disturbed(plan, control)
  return run(plan, plan.latency, function(cluster, result)
    for _, steps in ipairs(plan.rounds) do
      disturb(cluster, steps, result)
      cluster.nodes:run(GAP)
    end
    local calm_at, normal = cluster.nodes:now(), 0
    result.bound = RECOVERY + #cluster.writes / plan.rate / 2
    repeat
      watch(cluster, result)
      normal = is_normal(result, control) and normal + 1 or 0
    until normal == NORMAL_WATCHES or normal == 0 and cluster.nodes:now() > calm_at + result.bound
  end)
end

local function compare(plan, result, control)
  local problems = {}
  local function unless(holds, format, ...)
    if not holds then
      table.insert(problems, format:format(...))
    end
  end
  local function within(what, need)
    unless(result[what] <= MULTIPLE * need + SLACK_BYTES, "%s is %.1f MB, for a need of %.1f MB",
      what, result[what] / 1e6, need / 1e6)
  end
  unless(control.lost == 0, "in the control, a node lacks %d acknowledged writes", control.lost)
  unless(not control.wrong, "in the control, %s", control.wrong)
  unless(control.successes > 0.5 and control.lag < WATCH,
    "the control does not keep up with its load")
  unless(result.lost == 0, "a node lacks %d acknowledged writes for good", result.lost)
  unless(not result.wrong, "%s", result.wrong)
  unless(is_normal(result, control), "not back to normal after %.0f s", result.bound)
  local more = result.writes / control.writes
  local growth = plan.subject.grows and more or 1
  local state = plan.subject.grows and result.writes * plan.bytes or control.memory
  within("memory", growth * control.memory)
  within("disk", growth * control.disk)
  within("traffic", more * control.traffic + result.refills * state)
  return problems
end

--- Returns the list of what is wrong, and then the results of the run and of its control.
function trial.judge(plan)
  local has_control, control = pcall(run_control, plan)
  if not has_control then
    return { "in the control, " .. tostring(control) }
  end
  local has_run, result = pcall(run_disturbed, plan, control)
  if not has_run then
    return { tostring(result) }
  end
  return compare(plan, result, control), result, control
end

return trial
