-- One seed of a broadcast script in storms of restarts. In the silence after each storm, all
-- running nodes must get every value that one of them has.

local lists = require "hearsay.internal.lists"
local randoms = require "hearsay.random"
local storm = dofile("tests/lua/protocols/silence/restart_storm.lua")
local testing = require "hearsay.testing"

local STORMS = 6
local PATIENCE = 120 -- seconds of silence after which a value counts as stranded
local REST = 40 -- seconds without any message that show that the nodes have stopped sending

---@class silence.RestartSubject
---@field script string
---@field args string[]
---@field has_no_disk? boolean
---@field survives_a_death? boolean whether the other nodes stay connected without any one node
---@field never_rests? boolean whether the nodes also send when nothing is new

-- Says which running node lacks a value, or returns nil. A read wakes nothing.
---@param trial silence.RestartTrial
---@return string?
local function find_lag(trial)
  local running = lists.filter(trial.nodes.ids, function(id) return not trial.is_down[id] end)
  local replies, has = trial.nodes:ask_now(running, function() return { type = "read" } end), {}
  for _, id in ipairs(running) do
    has[id] = {}
    for _, value in ipairs(replies[id].messages) do
      local serial = tonumber(value:match("%d+"))
      has[id][serial], trial.holders[serial][id] = true, true
    end
  end
  for serial, holders in ipairs(trial.holders) do
    local holder = lists.find(running, function(id) return holders[id] end)
    local lacker = lists.find(running, function(id) return not has[id][serial] end)
    if holder and lacker then
      return ("%s lacks value %d, which %s had"):format(lacker, serial, holder)
    end
  end
  return nil
end

---@param trial silence.RestartTrial
---@return string?
local function wait_in_silence(trial)
  local nodes = trial.nodes
  local began_at = nodes:now()
  local lag
  repeat
    nodes:run(2 + (nodes:now() - began_at) / 4)
    lag = find_lag(trial)
  until not lag or nodes:now() - began_at > PATIENCE
  return lag
end

---@param nodes table
---@return string?
local function find_noise(nodes)
  local began_at = nodes:now()
  repeat
    local before = nodes.world:counts().servers.sent
    nodes:run(REST)
    if nodes.world:counts().servers.sent == before then
      return nil
    end
  until nodes:now() - began_at > PATIENCE
  return "the nodes agree, but do not stop sending"
end

-- Raises an error if a value is stranded, or if the nodes never stop sending. Returns the number of
-- acknowledged values.
---@param subject silence.RestartSubject
---@param seed integer
---@return integer
return function(subject, seed)
  local random = randoms.stream(seed, "restarts")
  local function pick(list)
    return list[random:upto(#list)]
  end
  local is_durable = not subject.has_no_disk and pick({ true, false })
  local nodes = testing.start(subject.script, { nodes = pick({ 2, 3, 3, 4, 6 }), seed = seed,
    args = lists.append({ is_durable and "durable=true" or nil }, subject.args), strict = true,
    latency = pick({ 1, 20, 100, 400 }),
    latency_dist = pick({ "constant", "uniform", "exponential" }) })
  local _ <close> = nodes.world
  local trial = { nodes = nodes, random = random, is_durable = is_durable, sent = 0, holders = {},
    writers = {}, is_down = {}, padding = ("x"):rep(pick({ 0, 0, 200, 5000 })) }
  nodes:run(4 * random:unit())
  for number = 1, STORMS do
    local stays_down = subject.survives_a_death and random:upto(3) == 1 and pick(nodes.ids) or nil
    storm(trial, stays_down)
    local problem = wait_in_silence(trial)
    if not problem and not stays_down and not subject.never_rests and random:upto(3) == 1 then
      problem = find_noise(nodes)
    end
    if problem then
      error(("seed %d: after storm %d among %d nodes, with %s down, %s")
        :format(seed, number, #nodes.ids, stays_down or "none", problem), 0)
    end
    nodes.world:journal()
  end
  return trial.sent
end
