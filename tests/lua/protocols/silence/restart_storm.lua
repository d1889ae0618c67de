-- A storm of restarts. Any node may restart, also one that has just taken a value. Messages of its
-- earlier life arrive late, and cuts last long enough for a failover.

local MAX_STEPS = 10
local GAPS = { 0.02, 0.2, 0.6, 2, 8 } -- mean seconds between two steps

---@class silence.RestartTrial
---@field nodes table
---@field random table
---@field padding string follows the serial number in each value
---@field is_durable boolean
---@field sent integer
---@field holders table<integer, table<string, true?>> by serial number: the nodes that are known to
---   have the value
---@field writers string[] by serial number: the node that took the value from a client
---@field is_down table<string, true?>

---@class silence.RestartStorm
---@field trial silence.RestartTrial
---@field nodes table
---@field holds table[] the rules that keep messages back until the storm is over
local Storm = {}
Storm.__index = Storm

---@generic T
---@param list T[]
---@return T
function Storm:pick(list)
  return list[self.trial.random:upto(#list)]
end

---@param id string
function Storm:add(id)
  local trial = self.trial
  if not trial.is_down[id] then
    trial.sent = trial.sent + 1
    assert(self.nodes:ask(id, { type = "broadcast", message = trial.sent .. trial.padding }))
    trial.holders[trial.sent] = { [id] = true }
    trial.writers[trial.sent] = id
  end
end

---@param id string
function Storm:burst(id)
  for _ = 1, self.trial.random:upto(12) do
    self:add(id)
  end
end

---@param id string
function Storm:kill(id)
  local trial = self.trial
  if not trial.is_down[id] then
    self.nodes:kill(id)
    trial.is_down[id] = true
    for serial, holders in pairs(trial.holders) do
      holders[id] = trial.is_durable and trial.writers[serial] == id or nil
    end
  end
end

---@param id string
function Storm:start(id)
  if self.trial.is_down[id] then
    self.nodes:start(id)
    self.trial.is_down[id] = nil
  end
end

---@param id string
function Storm:restart(id)
  self:kill(id)
  self:start(id)
end

---@param id string
function Storm:isolate(id)
  self.nodes:isolate(id)
end

---@param from string
---@param to string
function Storm:cut(from, to)
  self.nodes:cut_one_way(from, to)
end

function Storm:heal()
  self.nodes:heal()
end

---@param from string
---@param to string
function Storm:hold(from, to)
  table.insert(self.holds, self.nodes:hold(from, to))
end

---@param from string
---@param to string
function Storm:hold_copy(from, to)
  table.insert(self.holds, self.nodes:hold_copy(from, to))
end

local STEPS = { Storm.add, Storm.add, Storm.add, Storm.burst, Storm.restart, Storm.restart,
  Storm.kill, Storm.start, Storm.isolate, Storm.cut, Storm.heal, Storm.hold, Storm.hold_copy }

function Storm:step()
  local ids, random = self.nodes.ids, self.trial.random
  local place = random:upto(#ids)
  local other = (place + random:upto(#ids - 1) - 1) % #ids + 1
  self:pick(STEPS)(self, ids[place], ids[other])
end

---@param stays_down? string
function Storm:finish(stays_down)
  local nodes, random = self.nodes, self.trial.random
  for _, id in ipairs(nodes.ids) do
    if id == stays_down then
      self:kill(id)
    else
      self:start(id)
    end
  end
  nodes:run(2 * random:unit())
  nodes:heal()
  for _, fault in ipairs({ "peer-loss", "duplicate", "reorder" }) do
    nodes.world:fault(fault, 0)
  end
  for _, hold in ipairs(self.holds) do
    nodes:run(3 * random:unit())
    nodes.world:release(hold) -- unlike nodes:release, this accepts a hold that has caught nothing
  end
end

-- Runs one storm. Afterwards the network is perfect, and all nodes run except for `stays_down`.
---@param trial silence.RestartTrial
---@param stays_down? string
return function(trial, stays_down)
  local nodes, random = trial.nodes, trial.random
  local self = setmetatable({ trial = trial, nodes = nodes, holds = {} }, Storm)
  nodes.world:fault("peer-loss", self:pick({ 0, 0, 0.2, 0.5 }))
  nodes.world:fault("duplicate", self:pick({ 0, 0.3 }))
  nodes.world:fault("reorder", self:pick({ 0, 0.3 }))
  local gap = self:pick(GAPS)
  for _ = 0, random:upto(MAX_STEPS - 1) do
    self:step()
    nodes:run(2 * gap * random:unit())
  end
  self:finish(stays_down)
end
