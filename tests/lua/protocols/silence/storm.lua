-- A storm is a few adds at one or two nodes, and faults that outlast those adds by a moment.
--
-- It advances in short steps. In each step, every direction of every link is fast, slow, cut, or
-- later than the protocols' retry timers. Nodes pause and restart, and messages are lost and
-- duplicated. A storm has few adds, since each add may wake a link that has stopped by mistake.
-- Some storms are instead a quick burst of adds on a fast network, which fills a flow's window.

local lists = require "hearsay.internal.lists"

-- Each number is an upper bound: of the adds, of the seconds from the first add to the last, and of
-- the seconds of a step. A link's delay is bounded by one of `delays`, in seconds.
-- Before a burst the cluster is idle for so long that its flows return to their smallest window.
local ROUGH = { idle = 0, adds = 6, span = 4, step = 0.3, delays = { 0, 0, 1, 3 },
  losses = { 0.15, 0.3, 0.45 } }
local BURST = { idle = 31, adds = 12, span = 0.5, step = 0.05, delays = { 0 },
  losses = { 0, 0, 0.3 } }

local MAX_TAIL = 1.5 -- seconds for which the faults go on after the last add
local RECOVERY = 0.2 -- the chance that a paused or killed node comes back in a step
local PADDINGS = { 0, 300, 3000, 6000 } -- bytes; a flow's first window has 4,096

local Storm = {}
Storm.__index = Storm

function Storm:pick(list)
  return list[self.random:upto(#list)]
end

function Storm:happens(chance)
  return self.random:unit() < chance
end

-- Returns the times of the adds, in seconds from the start of the storm.
function Storm:draw_times()
  local times = { 0 }
  for i = 2, 1 + self.random:upto(self.kind.adds - 1) do
    times[i] = self.kind.span * self.random:unit()
  end
  table.sort(times)
  return times
end

function Storm:may_kill(id)
  local restarts = self.trial.subject.restarts
  return restarts == "any" or restarts == "readers" and not lists.contains(self.writers, id)
end

function Storm:bring_back(id)
  if self.away[id] == "paused" then
    self.nodes:resume(id)
  elseif self.away[id] == "killed" then
    self.nodes:start(id)
  end
  self.away[id] = nil
end

function Storm:disturb_node(id)
  if self.away[id] then
    if self:happens(RECOVERY) then
      self:bring_back(id)
    end
  elseif self:happens(self.pauses) then
    self.away[id] = "paused"
    self.nodes:pause(id)
  elseif self:happens(self.kills) and self:may_kill(id) then
    self.away[id] = "killed"
    self.nodes:kill(id)
  end
end

function Storm:each_link(visit)
  for _, from in ipairs(self.nodes.ids) do
    for _, to in ipairs(self.nodes.ids) do
      if from ~= to then
        visit(from, to)
      end
    end
  end
end

function Storm:disturb()
  local world = self.nodes.world
  world:heal()
  for _, id in ipairs(self.nodes.ids) do
    self:disturb_node(id)
  end
  self:each_link(function(from, to)
    local delay = self:pick(self.kind.delays) * self.random:unit()
    world:link_latency(from, to, self.trial.latency + delay)
    if self:happens(self.cuts) then
      self.nodes:cut_one_way(from, to)
    end
  end)
end

-- Sends an add, and does not wait for its reply.
function Storm:add(id)
  local trial, client = self.trial, self.nodes.cluster:client()
  trial.sent = trial.sent + 1
  local text = trial.sent .. ("x"):rep(trial.has_large_values and self:pick(PADDINGS) or 0)
  client:request(id, { type = "add", serial = trial.sent, text = text }, 5, function(reply)
    trial.acknowledged = trial.acknowledged + (reply and 1 or 0)
    client:close()
  end)
end

function Storm:finish()
  local world = self.nodes.world
  world:heal()
  world:fault("peer-loss", 0)
  world:fault("duplicate", 0)
  self:each_link(function(from, to) world:link_latency(from, to, self.trial.latency) end)
  for _, id in ipairs(self.nodes.ids) do
    self:bring_back(id)
  end
end

-- Runs one storm on the cluster of a trial, and counts its adds there.
return function(trial)
  local nodes, random = trial.nodes, trial.random
  local self = setmetatable({ trial = trial, nodes = nodes, random = random, away = {} }, Storm)
  self.writers = { self:pick(nodes.ids), self:happens(1 / 3) and self:pick(nodes.ids) or nil }
  self.cuts, self.pauses = self:pick({ 0, 0, 0.3 }), self:pick({ 0, 0, 0.03 })
  self.kills = self:pick({ 0, 0, 0.05 })
  self.kind = self:happens(1 / 6) and BURST or ROUGH
  nodes:run(self.kind.idle + random:unit()) -- so that the storm meets the timers in any phase
  nodes.world:fault("peer-loss", self:pick(self.kind.losses))
  nodes.world:fault("duplicate", self:pick({ 0, 0.3 }))

  local times, began_at = self:draw_times(), nodes:now()
  local seconds = times[#times] + MAX_TAIL * random:unit()
  while times[1] or nodes:now() - began_at < seconds do
    self:disturb()
    local writer = self:pick(self.writers)
    if times[1] and times[1] <= nodes:now() - began_at and not self.away[writer] then
      table.remove(times, 1)
      self:add(writer)
    end
    nodes:run(self.kind.step * random:unit())
  end
  self:finish()
end
