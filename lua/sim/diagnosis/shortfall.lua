--- Warns when a run did less than its options asked for: a fault had no effect, or the clients fell
--- short of --rate. Such a run may have passed only because it was too gentle.

local effects = require "sim.nemesis.effects"
local faults = require "sim.nemesis.faults"
local format = require "sim.base.format"
local limits = require "sim.options.limits"
local idle_times = require "sim.options.idle"
local lists = require "sim.base.lists"
local sources = require "sim.nemesis.sources"
local timeline = require "sim.record.timeline"
local warnings = require "sim.base.warnings"

-- When the rate is checked, the clients must have begun at least SHARE of the planned operations,
-- or the run gets the warning "lower rate". A run that plans fewer than PLANNED operations is not
-- checked, since it could fall that short by chance.
local SHARE, PLANNED = 0.8, 1000

local shortfall = {}

---@param run sim.Run
---@param of sim.Effects the effects of a fault that never took effect
---@return string
local function why_idle(run, of)
  local fault, opts = faults.get(of.fault), run.opts
  local is_of_messages = fault.needs_traffic or fault.strikes == "links"
  if of.windows == 0 and of.fault == "rollback" then
    return "no node had the new script then, or Raft had converted its data"
  elseif of.windows == 0 and #opts.nodes == 1 then
    return "there is only one node"
  elseif is_of_messages and run.counts.servers.sent == 0 then
    return "the nodes sent messages only to clients"
  elseif of.windows == 0 then
    return "it never started: the run was too short, or no node was a possible target"
  elseif fault.strikes == "disks" and opts.engine.is_script
    and not run.world:files(opts.nodes[1])[1] then
    return "the nodes have no disk"
  end
  return fault.effect and fault.effect.idle or "the fault itself reported none"
end

-- Adds a single warning that names all faults which had no effect.
---@param run sim.Run
local function check_faults(run)
  local all = effects.of(sources.names(run.opts, { in_time = true }), run.faults)
  local idle = lists.filter(all, function(of)
    local has_no_traffic = faults.get(of.fault).needs_traffic and run.counts.servers.sent == 0
    return has_no_traffic or not effects.has_any(of)
  end)
  if idle[1] then
    local others = lists.map({ table.unpack(idle, 2) }, function(of) return of.fault end)
    local more = others[1] and ". Also without effect: " .. table.concat(others, ", ") or ""
    local stop = effects.stop_only(idle[1])
    local text = stop and "it " .. stop or "no effect, since " .. why_idle(run, idle[1])
    local mistake = warnings.find(run.warnings, "fault mistakes")
    if idle[1].windows == 0 and mistake and mistake.node == idle[1].fault then
      text = "not counted, since its begin returned no function that ends it"
    end
    warnings.add(run.warnings, "idle faults", idle[1].fault, nil, text .. more, #idle)
  end
end

local function check_rate(run)
  local opts = run.opts
  local seconds = idle_times.busy_seconds(opts)
  local planned = math.min(opts.rate * seconds, opts.operations or math.huge)
  if planned < PLANNED or opts.load then
    return
  end
  local count = #lists.filter(run.history, function(op) return not op.final end)
  if count < SHARE * planned then
    local has_time_outs = lists.find(run.history, function(op)
      return op.error and op.error.name == "timeout"
    end)
    warnings.add(run.warnings, "lower rate", "the clients", nil, ("%s operations/s, not %s; each "
      .. "client waits for its reply%s"):format(format.milliseconds(count / seconds),
      format.milliseconds(opts.rate), has_time_outs and "" or ", so raise --concurrency"))
  end
end

--- Adds warnings about faults that had no effect or come too late, and about a low rate. Does
--- nothing if the run had a problem, was interrupted, or has explicit --fault-windows.
---@param run table the run (sim.run.runner)
function shortfall.collect(run)
  if run.problems[1] or run.interrupted or run.opts.fault_windows then
    return
  end
  local late = limits.late_fault(run.opts)
  if late then
    warnings.add(run.warnings, "late faults", "--faults", nil, late)
  end
  if run.opts.engine.is_simulated then
    check_faults(run)
  end
  if not timeline.effective(run)[1] then -- a low rate is expected once a fault has taken effect
    check_rate(run)
  end
end

return shortfall
