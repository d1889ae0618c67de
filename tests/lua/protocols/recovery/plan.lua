-- Draws what a seed does: the subject, its cluster, its load and its disturbances.

local disturbances = dofile("tests/lua/protocols/recovery/disturbances.lua")
local lists = require "hearsay.internal.lists"
local randoms = require "hearsay.random"

local plan = {}

local HEADROOM = 4 -- the load needs at most this part of a link
local MESSAGE_BYTES = 300 -- beside its values
local IDLE_BYTES = 10000 -- a second, for timers that run without a load
-- These two bound the CPU time of a seed: bytes and values a second, times the pairs of nodes.
local MAX_BYTES, MAX_VALUES = 700000, 400
local NODES = { 2, 3, 3, 3, 4, 5, 9 }
local LOADS = { { 20, 5 }, { 20, 40 }, { 300, 20 }, { 2000, 4 }, { 2000, 30 }, { 10000, 10 },
  { 100000, 1 } } -- bytes of a value, and values a second

local function draw_step(self, pick, wanted)
  local names = lists.filter(disturbances.names, function(name)
    local needs = disturbances[name].needs
    return not needs or self.subject.survives[needs]
  end)
  local name = lists.contains(names, wanted) and wanted or pick(names)
  return { name = name, victim = "n" .. pick({ 0, pick(self.places) }),
    seconds = pick({ 3, 10, 30 }) }
end

-- One disturbance, or a second one of the network or the load beside it.
local function draw_steps(self, pick, wanted)
  local first, second = draw_step(self, pick, wanted), draw_step(self, pick)
  if pick({ true, false }) and disturbances[second.name].can_overlap
    and disturbances[second.name].touches ~= disturbances[first.name].touches then
    second.seconds = first.seconds
    return { first, second }
  end
  return { first }
end

--- The plan of a seed for a subject. `latency` is that of the start, and `last_latency` that after
-- the disturbances; both in ms. `rounds` are lists of disturbances that happen together.
-- `first` may name the first disturbance.
function plan.draw(seed, subject, first)
  assert(not first or disturbances[first], "no disturbance has that name")
  local random = randoms.stream(seed, "endure")
  local function pick(list) return list[random:upto(#list)] end
  local self = { seed = seed, subject = subject, nodes = pick(subject.nodes or NODES),
    topology = subject.topologies and pick(subject.topologies), places = {}, rounds = {},
    latency = pick({ 1, 10, 50 }), latency_dist = pick({ "constant", "constant", "exponential" }) }
  for place = 1, self.nodes do
    self.places[place] = place - 1
  end
  local ways = self.nodes * (self.nodes - 1)
  self.bytes, self.rate = table.unpack(pick(lists.filter(LOADS, function(load)
    return load[1] * load[2] * ways <= MAX_BYTES and load[2] * ways <= MAX_VALUES
      and load[1] <= (subject.max_bytes or math.huge)
  end)))
  self.bandwidth = HEADROOM * (subject.copies or 1) * (self.nodes - 1)
    * (self.rate * (self.bytes + MESSAGE_BYTES) + IDLE_BYTES)
  self.last_latency = self.latency
  for i = 1, random:upto(3) do
    self.rounds[i] = draw_steps(self, pick, i == 1 and first)
    for _, step in ipairs(self.rounds[i]) do
      local prepare = disturbances[step.name].prepare
      if prepare then
        prepare(self, step)
      end
    end
  end
  return self
end

--- The plan in one line.
function plan.describe(self)
  local rounds = lists.map(self.rounds, function(steps)
    return table.concat(lists.map(steps, function(step)
      return ("%s (%s, %d s)"):format(step.name, step.victim, step.seconds)
    end), " with ")
  end)
  return ("%s%s, %d nodes, %d ms %s, %d/s of %d B: %s"):format(self.subject.name,
    self.topology and " on " .. self.topology or "", self.nodes, self.latency, self.latency_dist,
    self.rate, self.bytes, table.concat(rounds, ", "))
end

return plan
