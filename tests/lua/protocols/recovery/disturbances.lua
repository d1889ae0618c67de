-- What happens to a cluster. Each disturbance has these fields:
--
--   begin(cluster, step)  starts it, and may return a function that ends it after `step.seconds`
--   needs                 what the subject must survive: see subjects/init.lua
--   touches, can_overlap  a second disturbance runs beside the first if it can, and touches
--                         something else
--   prepare(plan, step)   notes a lasting change in the plan, so that the control has it too

local earlier_incarnation = require "sim.nemesis.earlier_incarnation"
local sorted = require "hearsay.sorted"

local disturbances = { names = {} }

local FAR = 300 -- ms

local function add(name, disturbance)
  table.insert(disturbances.names, name)
  disturbances[name] = disturbance
end

-- The load ----------------------------------------------------------------------------------------

local function more_load(factor, max_seconds)
  return {
    touches = "load", can_overlap = true,
    begin = function(cluster, step)
      cluster.load_factor = factor
      cluster.world:after(math.min(step.seconds, max_seconds), function()
        cluster.load_factor = 1
      end)
    end,
  }
end

add("burst", more_load(30, 1))
add("overload", more_load(6, math.huge))

-- The network -------------------------------------------------------------------------------------

local function far(plan)
  return plan.subject.far or FAR
end

local function route(prepare)
  return { touches = "latency", can_overlap = true, prepare = prepare,
    begin = function(cluster, step) cluster:set_latency(step.latency) end }
end

add("slower route", route(function(plan, step)
  step.latency, plan.last_latency = far(plan), far(plan)
end))

add("faster route", route(function(plan, step)
  plan.latency, step.latency, plan.last_latency = far(plan), 1, 1
end))

add("detour", { touches = "latency", can_overlap = true,
  begin = function(cluster)
    local before = cluster.latency
    cluster:set_latency(2000)
    return function() cluster:set_latency(before) end
  end })

local function thin(ids_of)
  return { touches = "bandwidth", can_overlap = true,
    begin = function(cluster, step)
      cluster:set_bandwidth(ids_of(cluster, step), cluster.plan.bandwidth / 40)
      return function() cluster:set_bandwidth(cluster.ids, cluster.plan.bandwidth) end
    end }
end

add("thin link", thin(function(_, step) return { step.victim } end))
add("thin links", thin(function(cluster) return cluster.ids end))

local function message_faults(needs, amounts)
  local function set(cluster, share)
    for _, amount in ipairs(amounts) do
      cluster.world:fault(amount[1], share * amount[2])
    end
  end
  return { needs = needs, touches = "messages", can_overlap = true,
    begin = function(cluster)
      set(cluster, 1)
      return function() set(cluster, 0) end
    end }
end

add("lossy links", message_faults("loss", { { "loss", 0.25 } }))
add("disorder", message_faults(nil, { { "duplicate", 0.2 }, { "reorder", 0.3 } }))

local function cut(begin)
  return { needs = "loss", touches = "cuts", can_overlap = true,
    begin = function(cluster, step)
      begin(cluster.nodes, step, cluster)
      return function() cluster.nodes:heal() end
    end }
end

add("cut off", cut(function(nodes, step) nodes:isolate(step.victim) end))
add("deaf", cut(function(nodes, step, cluster)
  nodes:cut_one_way(cluster:others(step.victim), step.victim)
end))
add("split", cut(function(nodes)
  local half = #nodes.ids // 2
  nodes:cut({ table.unpack(nodes.ids, 1, half) }, { table.unpack(nodes.ids, half + 1) })
end))
add("flapping", cut(function(nodes, step)
  for second = 0, step.seconds - 2, 3 do
    nodes.world:after(second, function() nodes:isolate(step.victim) end)
    nodes.world:after(second + 1.5, function() nodes:heal() end)
  end
end))

-- Machines ----------------------------------------------------------------------------------------

add("pause", {
  begin = function(cluster, step)
    cluster.nodes:pause(step.victim)
    return function() cluster.nodes:resume(step.victim) end
  end })

add("wrong clock", { touches = "clock", can_overlap = true,
  begin = function(cluster, step)
    cluster.world:skew(step.victim, step.seconds > 3 and 3600 or -3600)
    return function() cluster.world:skew(step.victim, 0) end
  end })

add("restart", { needs = "restart",
  begin = function(cluster, step)
    cluster:kill(step.victim)
    return function() cluster.nodes:start(step.victim) end
  end })

-- The clock shows a date before 2024 or far in the future, until it is set.
add("start with a wrong clock", { needs = "restart", touches = "clock",
  begin = function(cluster, step)
    cluster:kill(step.victim)
    cluster.world:skew(step.victim, cluster.random:upto(2) == 1 and -1e9 or 1e9)
    cluster.nodes:start(step.victim)
    return function() cluster.world:skew(step.victim, 0) end
  end })

add("crash loop", { needs = "restart",
  begin = function(cluster, step)
    for _ = 1, 4 do
      cluster:kill(step.victim)
      cluster.nodes:start(step.victim)
      cluster.nodes:run(1.7)
    end
  end })

add("rolling restart", { needs = "restart",
  begin = function(cluster)
    for _, id in ipairs(cluster.ids) do
      cluster:kill(id)
      cluster.nodes:start(id)
      cluster.nodes:run(3)
    end
  end })

add("power failure", { needs = "disk",
  begin = function(cluster)
    for _, id in ipairs(cluster.ids) do
      cluster:kill(id)
    end
    return function() cluster.nodes:start(cluster.ids) end
  end })

add("slow disk", { needs = "disk", touches = "disk", can_overlap = true,
  begin = function(cluster, step)
    cluster.world:sync_time(step.victim, 2)
    return function() cluster.world:sync_time(step.victim) end
  end })

add("new disk", { needs = "new_disk",
  begin = function(cluster, step)
    cluster:kill(step.victim, true)
    return function() cluster.nodes:start(step.victim) end
  end })

add("old disk", { needs = "old_disk",
  begin = function(cluster, step)
    local copy = cluster:back_up(step.victim)
    return function()
      cluster:kill(step.victim, true)
      for _, name in ipairs(sorted.keys(copy)) do
        cluster.nodes:file(step.victim, name, copy[name])
      end
      cluster.nodes:start(step.victim)
    end
  end })

-- Its disk is replaced a few times, and messages of each life reach the next.
add("new disks", { needs = "late_messages",
  begin = function(cluster, step)
    local members = cluster.nodes.cluster
    local lives = earlier_incarnation.start(members, step.victim, cluster.random, function()
      cluster:kill(step.victim, true)
      cluster.nodes.cluster:restart(step.victim)
    end)
    return function() lives:stop() end
  end })

-- The node must recover without a restart. Its errors count only once it has memory again.
add("low memory", { needs = "low_memory",
  begin = function(cluster, step)
    local nodes, id = cluster.nodes, step.victim
    cluster.world:low_memory(id, math.floor(30 * 100 ^ cluster.random:unit()))
    nodes.is_strict = false
    return function()
      cluster.world:low_memory(id, 0)
      nodes.is_strict, nodes.checked_bytes[id] = true, #cluster.world:log(id)
    end
  end })

return disturbances
