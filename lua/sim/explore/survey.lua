--- Learns about a program from short runs without faults, before the search begins.

local clocks = require "sim.explore.clock"
local description = require "sim.options.description"
local disk = require "sim.explore.disk"
local failure = require "sim.base.failure"
local finding = require "sim.verdict.finding"
local headline = require "sim.show.verdict.headline"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local own_topology = require "sim.run.own_topology"
local runner = require "sim.run.runner"
local sorted = require "hearsay.sorted"
local sources = require "sim.nemesis.sources"
local system = require "sim.base.system"
local verdicts = require "sim.show.verdict"

---@class sim.Choice
---@field name string of a parameter
---@field values string[] that the script finds worth trying
---@field changes_disk table<string, boolean> the values with which it differs in having a disk

---@class sim.Survey
---@field has_disk boolean the nodes write files
---@field serves boolean a search may expect each kind of operation to succeed after faults
---@field why_not_serving string if it may not
---@field doubt string? says that most requests fail even without faults
---@field needs_converge boolean only --converge would compare the data of its nodes
---@field may_refuse boolean some nodes refuse operations by design, like followers that do not
---  forward
---@field clock sim.Clock
---@field load_styles string[] those of its workload
---@field reads_back boolean its workload takes --read-back
---@field faults string[] those that its workload needs, beyond the usual ones
---@field needs_outages boolean its workload wants long faults, see sim.explore.outages
---@field unused_topology string? the warning if its values do not follow an explicit --topology
---@field choices sim.Choice[]
---@field sometimes string[] the situations that the source code names

local survey = {}

local PLAIN = sources.none({ load = false, operations = false, converge = false,
  availability = false, strict = false, latency = false, seed = 1, rate = 40, ["time-limit"] = 2,
  recovery = 10 })
local OUT_OF_TIME = "the time ended during the first run without faults"
local TICK = 0.05 -- simulated seconds between two calls of `tick`

-- Returns a run without faults, with some more options and arguments. The caller closes its
-- world. Also returns how many messages each node has sent to the others.
local function run_plain(opts, changes, args, tick)
  local sent = {}
  local all = { args = lists.append(lists.append({}, opts.args), args) } ---@type sim.Changes
  for _, from in ipairs({ PLAIN, changes }) do
    for name, value in pairs(from) do
      all[name] = value
    end
  end
  local function watch(world)
    local function step()
      tick()
      world:after(TICK, step)
    end
    local function count()
      for _, message in ipairs(world:tapped()) do
        if message.src ~= message.dest and lists.contains(opts.nodes, message.dest) then
          sent[message.src] = (sent[message.src] or 0) + 1
        end
      end
      world:tap(count)
    end
    step()
    count()
  end
  return failure.need(runner.run(description.vary(opts, all), watch,
    not opts.given.topology)), sent
end

-- Finds the calls of node.sometimes with a literal name, so that the summary also lists those that
-- never run.
local function declared_in(paths)
  local names = json.array()
  for _, path in ipairs(paths) do
    local source = (system.read(path) or ""):gsub("%-%-%[(=*)%[.-%]%1%]", "")
    for call in ("\n" .. source):gsub("\n%s*%-%-[^\n]*", ""):gmatch("%.sometimes(%b())") do
      names[#names + 1] = call:match(',%s*"([^"\\]*)"%s*%)$') or call:match(",%s*'([^'\\]*)'%s*%)$")
    end
  end
  return names
end

local function is_given(opts, name)
  return lists.filter(opts.args, function(arg) return arg:sub(1, #name + 1) == name .. "=" end)[1]
end

local function choices_of(opts, run, tick)
  local choices, stated = json.array(), run.world:facts("try")
  table.sort(stated, function(a, b) return a.subject < b.subject end)
  for _, statement in ipairs(stated) do
    local choice = { name = statement.subject, changes_disk = {},
      values = lists.matches(statement.value, "%s*([^,]+)") }
    local group = run.layout.group_of and run.layout.group_of[statement.node]
    local is_of_script = not group or group.opts.program.words[1] == opts.program.words[1]
    choices[#choices + 1] = is_of_script and not is_given(opts, choice.name) and choice or nil
  end
  for _, choice in ipairs(opts.engine.is_script and choices or {}) do
    for _, value in ipairs(choice.values) do
      local other = run_plain(opts, { ["time-limit"] = 0.2, recovery = false },
        { choice.name .. "=" .. value }, tick)
      local _ <close> = other.world
      choice.changes_disk[value] = disk.is_shown(other) ~= disk.is_shown(run) or nil
    end
  end
  return choices
end

-- What a run without faults shows; its world is closed afterwards. The last result is that of
-- disk.probe.
local function observe(opts, changes, tick)
  local run, sent = run_plain(opts, changes, {}, tick)
  local _ <close> = run.world
  local paths = opts.engine.is_script
    and lists.append({ opts.program.words[1] }, run.world:sources()) or {}
  local wishes, problem = run.rules.explore or {}, finding.fatal(run.findings)
  local failing = finding.first(run.findings, "mostly fails")
  return {
    doubt = failing and headline.phrase(failing, run),
    faults = lists.append(json.array(), wishes.faults or {}),
    needs_outages = wishes.needs_outages or false,
    has_disk = disk.is_shown(run), choices = choices_of(opts, run, tick),
    unused_topology = own_topology.warning(run),
    serves = not run.interrupted and (not problem or run.has_hung == true),
    why_not_serving = problem and "a run without faults fails: " .. verdicts.of(run).headline
      or OUT_OF_TIME,
    needs_converge = run.rules.contents ~= nil and not (run.rules.final or run.rules.read_back),
    sometimes = declared_in(paths), may_refuse = changes["may-refuse"] or false,
    load_styles = json.array(sorted.keys(run.rules.styles or {})),
    reads_back = run.rules.read_back ~= nil, clock = clocks.usual(),
  }, run, sent, disk.probe(run)
end

-- Calls `keep` with each better survey, since the time may end at any step.
local function learn(opts, tick, keep)
  local function calm(changes)
    local run, sent = run_plain(opts, changes, {}, tick)
    local _ <close> = run.world
    return run, sent
  end
  local found, run, sent, probe = observe(opts, {}, tick)
  keep(found)
  local clock, changes = clocks.start(run, calm), {}
  if clock.warm_up > 0 then
    changes = { ["warm-up"] = opts.warm_up + clock.warm_up,
      recovery = PLAIN.recovery * clock.scale }
    found, run, sent, probe = observe(opts, changes, tick)
  end
  if finding.first(run.findings, "stuck") and not run.has_hung then
    changes["may-refuse"] = true
    found, run, sent, probe = observe(opts, changes, tick)
  end
  found.clock = clock
  keep(found)
  if probe then
    probe["warm-up"], probe["may-refuse"] = changes["warm-up"], changes["may-refuse"]
    local restarted = run_plain(opts, probe, {}, tick)
    local _ <close> = restarted.world
    found.has_disk = disk.is_shown(restarted)
  end
  if opts.engine.is_simulated and not finding.fatal(run.findings) and not run.interrupted then
    clocks.add_failover(clock, run, sent, calm)
  end
end

--- The survey of a program of which nothing is known.
---@return sim.Survey
function survey.blank()
  return { has_disk = false, serves = false, why_not_serving = OUT_OF_TIME, may_refuse = false,
    reads_back = false, needs_converge = false,
    choices = json.array(), sometimes = json.array(), load_styles = json.array(),
    faults = json.array(), needs_outages = false, clock = clocks.usual() }
end

--- Surveys a program. Raises a failure if it cannot run.
---@param opts sim.Description
---@param deadline number? by machine.now
---@param tick fun() called now and then, to show progress
---@return sim.Survey
function survey.run(opts, deadline, tick)
  machine.deadline(deadline)
  local found = survey.blank()
  local _, why, status = failure.catch(learn, opts, tick, function(better) found = better end)
  local is_interrupted = not machine.wait(0)
  machine.deadline()
  failure.need(not why or is_interrupted, why, status)
  return found
end

return survey
