-- One seed of a subject: a small cluster goes through storms, and each storm is followed by silence
-- on a perfect network. In that silence all nodes must get all acknowledged adds.

local randoms = require "hearsay.random"
local storm = dofile("tests/lua/protocols/silence/storm.lua")
local testing = require "hearsay.testing"

local STORMS = 20
local PATIENCE = 60 -- seconds of silence after which a value counts as stranded

-- Says why the nodes are not yet up to date, or returns nil. Asking for the state wakes nothing.
local function find_lag(trial)
  local nodes = trial.nodes
  local states = nodes:ask_now(nodes.ids, function() return { type = "state" } end)
  for _, id in ipairs(nodes.ids) do
    if not (states[id] and states.n0) then -- a reply waits for a sync that is under way
      return "a node does not answer at once"
    end
    local count = states[id].count
    if count and (count < trial.acknowledged or count > trial.sent) then
      return ("%s has %d adds, but %d were sent and %d acknowledged")
        :format(id, count, trial.sent, trial.acknowledged)
    elseif count ~= states.n0.count or states[id].content ~= states.n0.content then
      return id .. " differs from n0"
    end
  end
  return nil
end

local function wait_in_silence(trial)
  local nodes = trial.nodes
  local began_at = nodes:now()
  local lag
  repeat
    nodes:run(3 + (nodes:now() - began_at) / 4)
    lag = find_lag(trial)
  until not lag or nodes:now() - began_at > PATIENCE
  return lag
end

-- Keeps the messages of a storm that has failed. Returns the path of the file.
local function save_messages(journal)
  local path = os.tmpname()
  local file <close> = assert(io.open(path, "w"))
  file:write(journal)
  return path
end

-- Raises an error if a value is stranded. Returns the number of acknowledged adds.
return function(subject, seed)
  local random = randoms.stream(seed, "silence")
  local trial = { subject = subject, random = random, sent = 0, acknowledged = 0,
    latency = random:upto(2) == 1 and 0.001 or 0.1, has_large_values = random:upto(2) == 1 }
  local size = ({ 2, 2, 3, 3, 3, 4 })[random:upto(6)]
  trial.nodes = testing.start(subject.script, { nodes = size, args = subject.args, seed = seed,
    strict = true })
  local _ <close> = trial.nodes.world
  for number = 1, STORMS do
    storm(trial)
    local lag = wait_in_silence(trial)
    local journal = trial.nodes.world:journal()
    if lag then
      error(("seed %d: after storm %d among %d nodes, %s. The storm's messages are in %s")
        :format(seed, number, size, lag, save_messages(journal)), 0)
    end
  end
  return trial.acknowledged
end
