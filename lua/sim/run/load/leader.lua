--- Adds two operations to a generated load for each fault that stops the `leader` or its disk. The
--- first is in progress when the fault begins. The second is sent to the old leader just before the
--- fault ends, and reads what the other nodes have changed meanwhile.

local faults = require "sim.nemesis.faults"
local leader = require "sim.nemesis.leader"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local targets = require "sim.nemesis.targets"

local leader_load = {}

local HOPS = 3 -- from a client's node to the leader, to the others, and back
-- the read at the old leader starts at most this many seconds before the fault ends
local LAST_MOMENT = 0.3
-- the probabilities that the operation just before a fault is a read, and that it goes to the
-- leader
local READ_SHARE, AT_LEADER_SHARE = 0.8, 0.2
local QUIET_SHARE = 0.7 -- the share of faults during which the load avoids the old leader
-- If a model does not say which operations are reads, the old leader gets this many random ones.
local BLIND_TRIES = 4

-- Returns an operation that reads back the latest successful write. If the workload has no
-- `read_back`, it returns the latest read that takes no argument.
---@param run sim.Driver
---@return string? f
---@return any value
local function read_of(run)
  for i = #run.history, 1, -1 do
    local op = run.history[i]
    if run.rules.read_back and op.outcome == "ok" and run.rules.read_back(op) then
      return run.rules.read_back(op)
    elseif not run.rules.read_back and run.rules.operations[op.f].is_read and op.value == nil then
      return op.f
    end
  end
end

---@param run sim.Driver
---@param node string?
---@param prefers_read boolean
local function invoke_at(run, node, prefers_read)
  local worker = lists.find(run.workers, function(one) return one.node == node and not one.busy end)
  if not worker then
    return
  end
  local f, value
  if prefers_read then
    f, value = read_of(run)
  end
  if not f then
    f, value = run.generate(worker, run:time_us())
  end
  if f then
    run:invoke(worker, f, value)
  end
end

--- Schedules one operation just before each fault of the leader, and one just before the fault
--- ends.
---@param run sim.Driver a run whose load is about to start
---@param may_begin fun(): boolean returns whether a new operation may begin now
---@return fun(): string? # a function that returns the node that the load should avoid now, if any
function leader_load.start(run, may_begin)
  local world, random, avoided = run.world, randoms.stream(run.opts.seed, "leader"), nil
  local function schedule_around(fault)
    local lead = random:unit() * HOPS * math.max(run.layout.max_latency, 0.2) / 1000
    local old_leader
    world:after(math.max(0, fault.from - lead), function()
      local id = run.cluster.leader:now()
      local others = targets.others(run.opts.client_nodes, { id })
      local node = others[1] and random:unit() >= AT_LEADER_SHARE and targets.pick(random, others)
      if may_begin() then
        invoke_at(run, node or id, random:unit() < READ_SHARE)
      end
    end)
    world:after(fault.from, function()
      old_leader = run.cluster.leader:now()
      avoided = run.opts.client_nodes[2] and random:unit() < QUIET_SHARE and old_leader or nil
    end)
    world:after(math.max(fault.from, fault.to - random:unit() * LAST_MOMENT), function()
      avoided = nil
      for _ = 1, run.rules.has_model and not read_of(run) and BLIND_TRIES or 1 do
        if may_begin() then
          invoke_at(run, old_leader, true)
        end
      end
    end)
  end
  for _, fault in ipairs(run.layout.faults) do
    local strikes = faults.get(fault.name).strikes
    if leader.is_in(run.opts, fault.nodes) and (strikes == "nodes" or strikes == "disks") then
      schedule_around(fault)
    end
  end
  return function() return avoided end
end

return leader_load
