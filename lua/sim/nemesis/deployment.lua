--- The deployment of a run with --from. Its steps are the faults `deploy` and `rollback`: some
--- nodes stop cleanly when the window begins (sim.nemesis.drain), and start with the new or the
--- old script when it ends. A step leaves out the nodes that have its script already.
---
--- A *rollout* takes the steps that --faults does not list, one node after another, as an operator
--- would. It begins during the load if --faults has no `deploy`. In any case it completes the
--- deployment or the rollback after the load, so the final checks always see a cluster with a
--- single script. A node may therefore refuse clients while the others have another script, but a
--- cluster that does not serve afterwards is stuck.
---
--- After a crash, Raft may hold entries that only the other script can apply, and its status then
--- tells the operator to run that script on one node. The rollout does so, once. When Raft has
--- converted its data, the manual allows no rollback, so such steps are left out, and the rollout
--- goes forward.

local drain = require "sim.nemesis.drain"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local overlap = require "sim.nemesis.overlap"

---@alias sim.StepName "deploy"|"rollback"

--- The two scripts of a run, by the step that installs each.
---@alias sim.Releases table<sim.StepName, {name: string, command: string[]}>

---@class sim.Deployment
---@field goal sim.StepName the direction of the latest step
---@field was_blocked boolean? no node served until the rollout had run the other script once more
---@field private cluster table
---@field private releases sim.Releases
---@field private step_of table<string, sim.StepName> the latest step of each node
---@field private switch sim.Switch
---@field package is_rolling boolean whether the rollout is under way
---@field private is_over boolean
---@field private close fun()? ends the rollout's current window
---@field package on_down fun()? called when the nodes of the next step have ended
---@field private detour sim.StepName? the script that the next step installs in place of its own
---@field private on_done fun()? called when the rollout has ended
local Deployment = {}
Deployment.__index = Deployment

local deployment = {
  --- The most seconds that a node needs to stop.
  STOPPING = drain.LIMIT + drain.LAST_SECONDS + 0.1,
}

local START_SHARE = 0.2 -- the part of the load that comes before the rollout
local GAP = 2 -- seconds from the start of one node until the rollout stops the next
local SETTLING = 10 -- seconds in which Raft serves again, or says why it cannot
local MAX_STEPS = 10 -- a rollout of more nodes takes several at a time

-- Whether a node has the script that a step installs, or will have it at its next start.
---@package
---@param id string
---@param name sim.StepName
---@return boolean
function Deployment:has(id, name)
  return (self.step_of[id] or "rollback") == name
end

-- Whether each script that has run can read the data.
---@private
---@return boolean
function Deployment:can_roll_back()
  local world = self.cluster.world
  return not lists.find(world:declarations("converted data"), function(data)
    return lists.find(world:declarations("script version"), function(script)
      return script.version < data.version
    end)
  end)
end

--- Call this before a node starts again. If the data has been converted, it gets the new script,
--- since the old one would refuse to start.
---@param id string
function Deployment:before_restart(id)
  if not self:can_roll_back() then
    self.step_of[id], self.cluster.commands[id] = "deploy", self.releases.deploy.command
  end
end

-- Stops a node, and returns the function that starts it with the script of a step. If another fault
-- holds the node down, it gets that script when the last of them ends.
---@private
---@param id string
---@param name sim.StepName
---@param on_down fun()
---@return fun()
function Deployment:replace(id, name, on_down)
  local cluster = self.cluster
  local release = overlap.hold(cluster, "kill " .. id, true)
  self.step_of[id], cluster.commands[id] = name, self.releases[name].command
  local stopping = cluster.world:is_running(id) and drain.begin(cluster, id, on_down)
  if not stopping then
    cluster.world:after(0, on_down)
  end
  return function()
    if stopping then
      stopping:finish()
    end
    if not release() and not cluster.world:is_running(id) then
      cluster:restart(id)
    end
  end
end

-- Begins a step, and returns what the `begin` of a fault returns.
---@package
---@param name sim.StepName
---@param ids string[]
---@return string?, function?, string[]?, nil, table?
function Deployment:begin_step(name, ids)
  local installed = self.detour or name
  ids = lists.filter(ids, function(id) return not self:has(id, installed) end)
  if not ids[1] or installed == "rollback" and not self:can_roll_back() then
    return nil
  end
  local running, on_down = #ids, self.on_down
  self.goal, self.on_down, self.detour = name, nil, nil
  local starts = lists.map(ids, function(id)
    return self:replace(id, installed, function()
      running = running - 1
      if running == 0 and on_down then
        on_down()
      end
    end)
  end)
  local function finish()
    on_down = nil
    for _, start in ipairs(starts) do
      start()
    end
  end
  local script = self.releases[installed].name
  return ("%s %s %s"):format(format.nodes(ids), ids[2] and "get" or "gets", script), finish, ids,
    nil, { effects = function() return #ids end, script = script }
end

-- Restarts some nodes as soon as they have stopped, and calls `after` some seconds later.
---@private
---@param ids string[]
---@param seconds number
---@param after fun()
function Deployment:take_step(ids, seconds, after)
  local open, close = self.switch(self.goal, ids)
  self.close = close
  function self.on_down()
    close()
    self.cluster.world:after(seconds, after)
  end
  open()
end

-- Takes the next step of the rollout, or ends the rollout if all nodes have the same script.
---@package
function Deployment:roll()
  local nodes = self.cluster.nodes
  if not self:can_roll_back() then
    self.goal = "deploy"
  end
  local left = lists.filter(nodes, function(id) return not self:has(id, self.goal) end)
  self.is_rolling = left[1] ~= nil and not self.is_over
  if not self.is_rolling then
    return self.on_done and self.on_done()
  end
  self:take_step(table.move(left, 1, math.ceil(#nodes / MAX_STEPS), 1, {}), GAP,
    function() self:roll() end)
end

-- Returns the running nodes that wait for another `apply`, and have declared `kind` for that.
---@private
---@param kind "wait"|"outage"
---@return string[]
function Deployment:blocked_nodes(kind)
  local world = self.cluster.world
  local function has_declared(id, declared, part, field)
    return lists.find(world:declarations(declared), function(fact)
      return fact.node == id and fact.part == part and fact[field]
    end)
  end
  return lists.filter(self.cluster.nodes, function(id)
    return world:is_running(id) and has_declared(id, "wait", "raft deployment", "ids")
      and (kind == "wait" or has_declared(id, "outage", "raft", "why"))
  end)
end

-- Waits until the rollout has ended. `begin` starts it, unless it is under way.
---@private
---@param run sim.Driver
---@param begin fun()
function Deployment:await(run, begin)
  run:await((MAX_STEPS + 2) * (deployment.STOPPING + GAP) + SETTLING, function(done)
    self.on_done = done
    if not self.is_rolling then
      begin()
    end
  end)
end

--- Gives the script of the latest step to all nodes that lack it. Raises a failure if the run ends
--- meanwhile.
---@param run sim.Driver a run whose load and faults have ended
function Deployment:complete(run)
  local function roll()
    self:roll()
  end
  -- The end of the faults may have started nodes just now.
  self:await(run, function() self.cluster.world:after(GAP, roll) end)
  if self:blocked_nodes("wait")[1] then
    run:wait(SETTLING)
  end
  local id = self:blocked_nodes("outage")[1]
  if id and self:can_roll_back() then
    self.was_blocked = true
    self.detour = self.goal == "deploy" and "rollback" or "deploy"
    self:await(run, function() self:take_step({ id }, SETTLING, roll) end)
  end
end

--- Ends the rollout, even if it is not complete.
function Deployment:stop()
  self.is_over, self.on_done = true, nil
  if self.close then
    self.close()
  end
end

--- Returns the record of the fault `deploy` or `rollback`.
---@param name sim.StepName
---@return sim.Fault
function deployment.fault(name)
  return {
    strikes = "nodes", takes_nodes = true, engines = { "lua" }, is_step = true,
    erases_memory = true, repeats_setup = true,
    effect = { verb = "restarted", noun = "node" },
    begin = function(cluster, _, nodes)
      return cluster.deployment:begin_step(name, nodes or cluster.nodes)
    end,
    shrink = { simpler = false, nodes_of = function(window) return window.silenced end },
  }
end

--- Whether a list of faults has a step that deploys the new script.
---@param list {name: string}[]
---@return boolean
function deployment.is_listed(list)
  return lists.find(list, function(fault) return fault.name == "deploy" end) ~= nil
end

--- Leaves out the operations that a real client would have sent to another node. Those are the ones
--- that failed while their node was being replaced, and those that got error 11 during the
--- deployment, as from a node that waits for the others.
---@param history sim.Operation[]
---@param windows sim.Window[] the faults of the run
---@return sim.Operation[]
function deployment.without_redirected(history, windows)
  local steps = lists.filter(windows, function(window)
    return window.fault == "deploy" or window.fault == "rollback"
  end)
  local function overlaps(op, first, last)
    return first.from_us <= (op.complete_us or math.huge)
      and op.invoke_us <= (last.to_us or math.huge) + GAP * 1e6
  end
  return lists.filter(history, function(op)
    if op.outcome == "ok" or not steps[1] then
      return true
    elseif op.error and op.error.name == "temporarily_unavailable" then
      return not overlaps(op, steps[1], steps[#steps])
    end
    return not lists.find(steps, function(step)
      return lists.contains(step.silenced, op.node) and overlaps(op, step, step)
    end)
  end)
end

--- Prepares the deployment of a cluster, whose load begins now.
---@param cluster table see sim.run.cluster; its options have the `releases`
---@param opts sim.Description
---@param switch sim.Switch
---@return sim.Deployment
function deployment.start(cluster, opts, switch)
  local self = setmetatable({ cluster = cluster, releases = cluster.opts.releases, switch = switch,
    goal = "deploy", step_of = {}, is_over = false,
    is_rolling = not deployment.is_listed(opts.faults) }, Deployment)
  cluster.deployment = self
  if self.is_rolling then
    cluster.world:after(START_SHARE * opts.time_limit, function() self:roll() end)
  end
  return self
end

return deployment
