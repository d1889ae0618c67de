--- The nemesis: starts and ends faults while the load runs.
--
-- Each fault of --nemesis starts at once, and then toggles after uniformly random gaps of 0 to
-- twice the interval. Those of --faults have their times. Each fault and each of its windows has
-- its own random stream. So adding a fault, or leaving out a window, does not change the others.
-- @module sim.nemesis

local adversary = require "sim.nemesis.adversary"
local ambush = require "sim.nemesis.ambush"
local deployment = require "sim.nemesis.deployment"
local faults = require "sim.nemesis.faults"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local randoms = require "hearsay.random"
local sources = require "sim.nemesis.sources"
local spared = require "sim.nemesis.spared"
local targets = require "sim.nemesis.targets"
local timeline = require "sim.record.timeline"

---@class sim.Absence
---@field node string
---@field from_us integer since its window began
---@field to_us integer?
---@field text string? what has happened to the node, if a story should tell that
---@field is_final boolean? the node never returns

--- One stretch of time in which a fault was on.
---@class sim.Window
---@field number integer
---@field fault string its name
---@field text string
---@field from_us integer since the load began
---@field to_us integer
---@field silenced string[]? the nodes that could not reply
---@field cut sim.Grudge?
---@field struck string[]? the nodes that it affected, if they could still reply
---@field absences sim.Absence[]? of nodes that came and went
---@field is_cut_short true? it ended before it had reached all its nodes
---@field script string? the script that a step of a deployment installs
---@field is_of_rollout true? it is a step of a deployment that --faults does not list
---@field effects integer? see sim.nemesis.effects. What overlapping windows strike counts for each

--- Returns the functions that begin and end a fault of some nodes.
---@alias sim.Switch fun(name: string, nodes: string[], others: string[]?, kind: string?):
---  function, function

-- A random partition of a small cluster may cut nothing. One from --faults is drawn again.
local TRIES = 20

local nemesis = {}

-- The two groups of a fault that begins now. The leader has no link to itself.
local function targets_of(cluster, fault)
  if not cluster.leader then
    return fault.nodes, fault.others
  end
  local nodes, others = cluster.leader:resolve(fault.nodes), cluster.leader:resolve(fault.others)
  if others ~= fault.others then
    nodes = targets.others(nodes, { cluster.leader:now() })
  elseif others and nodes ~= fault.nodes then
    others = targets.others(others, { cluster.leader:now() })
  end
  return nodes, others
end

-- Returns functions that begin and end a window of a fault; `stream` names its random numbers.
-- Windows are numbered in the order in which they begin. A window has no effect if --fault-windows
-- leaves it out, or if the fault finds no node to strike in so many `tries` (default 1). The
-- windows of a rollout always take effect, even after the other faults have ended.
local function switch(self, cluster, opts, stream, fault, tries)
  local world, name = cluster.world, fault.name
  local count, window, finish, more = fault.turn and fault.turn - 1 or 0, nil, nil, nil

  local function open()
    self.count, count = self.count + 1, count + 1
    window = { number = self.count, fault = name, from_us = world:now_us() - self.start_us,
      is_of_rollout = fault.is_of_rollout }
    local nodes, others = targets_of(cluster, fault)
    local has_target = not (nodes and not nodes[1] or others and not others[1])
    if fault.is_of_rollout or has_target and not self.is_over
      and (not opts.fault_windows or opts.fault_windows[self.count]) then
      local random = randoms.stream(opts.seed, ("%s %d"):format(stream, count))
      local calls = faults.get(name).calls
      local drawn_call = calls and targets.pick(random, calls) -- also if unused, for the same nodes
      local kind = fault.kind or drawn_call
      self.origins[self.count] = { others = others, kind = kind,
        nodes = nodes and spared.without(opts, faults.get(name), nodes),
        turn = stream == "nemesis " .. name and count or nil }
      local begin = spared.begin(opts, faults.get(name))
      for _ = 1, tries or 1 do
        local warning
        window.text, finish, window.silenced, window.cut, more, warning =
          begin(cluster, random, nodes, others, kind)
        window.struck, window.absences = more and more.struck, more and more.absences
        window.script = faults.get(name).is_step and more and more.script
        self.mistakes[name] = warning or self.mistakes[name]
        if finish then
          break
        end
      end
      for _, unheard in pairs(window.cut or {}) do
        json.array(unheard) -- so an empty list is encoded as []
      end
      self.windows[#self.windows + 1] = finish and window
    end
  end

  local function close()
    if finish then
      local caught, origin = finish(), self.origins[window.number]
      window.to_us = world:now_us() - self.start_us
      window.effects = more and more.effects and math.tointeger(more.effects())
      window.is_cut_short = more and more.is_cut_short
      window.text = (more and more.text or window.text) .. (more and more.ending or "")
      if not timeline.took_effect(window) then
        window.text = more.idle_text or window.text .. " (no effect)"
      end
      if faults.get(name).takes_kind then
        origin.caught, origin.is_idle = caught, not caught
      end
      if self.on_heal and not self.is_over then
        self.on_heal(window)
      end
    end
    finish = nil
  end

  return open, close
end

-- Toggles a fault at random times. Returns the function that ends it.
local function disturb(self, cluster, opts, name)
  local stream, is_open = "nemesis " .. name, false
  local pace = randoms.stream(opts.seed, stream)
  local open, close = switch(self, cluster, opts, stream, { name = name })
  local function toggle()
    (is_open and close or open)()
    is_open = not is_open
    if not faults.get(name).is_lasting then
      cluster.world:after(pace:unit() * 2 * opts.nemesis_interval, toggle)
    end
  end
  cluster.world:after(0, toggle)
  return close
end

--- The names of all faults of a run.
function nemesis.names(opts)
  return sources.names(opts)
end

--- Whether the record of some fault of a run passes a test.
function nemesis.has(opts, test)
  return lists.filter(nemesis.names(opts), function(name) return test(faults.get(name)) end)[1]
    ~= nil
end

--- Starts to disturb a cluster.
-- @tparam cluster cluster
-- @tparam table opts nemesis (list of faults), nemesis_interval (seconds), faults (see
--   sim.nemesis.schedule), ambush and adversary (lists of faults), seed,
--   fault_windows (set of the numbers to keep; nil: all)
-- @tparam[opt] table scheduled in place of opts.faults, see sim.nemesis.groups
-- @treturn table `stop()`, which ends all faults for good; and `windows`, a list of {number, fault,
--   text, from_us, to_us, silenced, cut}, with times since now. silenced: the nodes that cannot
--   reply, or nil; cut: a node to the nodes that it does not hear, or nil. `origins` has, by
--   number, what --faults needs to repeat a window: {nodes, others, kind, turn}. If it waits for
--   one message, also `caught`, its id, or else is_idle. The caller may set `on_heal(window)`.
--   `mistakes` has a warning for each user's fault that returned doubtful results, by its path.
--   With --from it has the `deployment`, which the caller must complete and stop
function nemesis.start(cluster, opts, scheduled)
  local self = { windows = {}, origins = {}, mistakes = {}, count = 0, is_over = false,
    start_us = cluster.world:now_us() }
  local closes = {}
  for i, name in ipairs(opts.nemesis) do
    closes[i] = disturb(self, cluster, opts, name)
  end
  for i, fault in ipairs(scheduled or opts.faults) do
    local stream = fault.turn and "nemesis " .. fault.name or "fault " .. i
    local open, close = switch(self, cluster, opts, stream, fault,
      not fault.nodes and TRIES or nil)
    if fault.from < (opts.time_limit or math.huge) then
      cluster.world:after(fault.from, open)
      cluster.world:after(fault.to, close)
    end
    closes[#closes + 1] = close
  end
  local function aimed(name, nodes, others, kind)
    local open, close = switch(self, cluster, opts, "ambush",
      { name = name, nodes = nodes, others = others, kind = kind })
    closes[#closes + 1] = close
    return open, close
  end
  if opts.ambush and opts.ambush[1] then
    ambush.start(cluster, opts, aimed)
  end
  if opts.adversary and opts.adversary[1] then
    adversary.start(cluster, opts, aimed)
  end
  self.deployment = opts.from and deployment.start(cluster, opts, function(name, nodes)
    return switch(self, cluster, opts, "rollout",
      { name = name, nodes = nodes, is_of_rollout = true })
  end)
  function self.stop()
    self.is_over = true
    for _, close in ipairs(closes) do
      close()
    end
  end
  return self
end

return nemesis
