--- Finds out whether a run hit a limit of the simulator or of this machine, such as an unsupported
--- system call. The program is not to blame for that, so commands mention the limit before the
--- verdict. If the limit ended the run, the verdict is usually "cannot judge".
---
--- To add a kind of limit, add an entry to KINDS. If an engine ends the run at that limit, the
--- entry needs only a `code` (see world:ending). Otherwise give it a `find` function. A limit is
--- recorded as an incident, so it is stored and shown without further work.

local crashes = require "sim.program.crashes"
local incidents = require "sim.record.incidents"
local lists = require "sim.base.lists"
local shared_files = require "sim.diagnosis.shared_files"
local starvation = require "sim.diagnosis.starvation"

---@class sim.LimitEvidence
---@field node string
---@field text string what happened and what would help. The screen shows it after the node's id
---@field time_us integer? when the limit was hit, by the clock of the world
---@field is_the_end boolean? true if `text` says why the run ended, so the screen need not repeat
---   the reason
---@field excuses sim.Excuses? the failures that the limit may have caused; default: "node"

---@class sim.LimitKind
---@field name string the limit's label on the screen, a few words in lower case
---@field code string? the code with which an engine ends a run at this limit
---@field find? fun(run: sim.Run, suspects: string[]): sim.LimitEvidence? a function that looks for
---   the limit while the world is still open. `suspects` lists the nodes with the failed ones
---   first, and is empty unless the nodes run as processes

-- Returns the system calls of a node that the supervisor refused, newest first. Calls that were
-- refused while the program started are left out if the program survived them.
---@param world table
---@param id string
---@return {text: string, time_us: integer}[]
local function refusals_of(world, id)
  local notes = world:notes(id, "refusal")
  for _, survived in ipairs(world:notes(id, "survived")) do
    for at = #notes, 1, -1 do
      if notes[at].text == survived.text then
        table.remove(notes, at)
        break
      end
    end
  end
  return notes
end

-- Finds a system call that the supervisor refused. If the run has a problem such as a crash, this
-- reports the node's latest refusal, which is the most likely cause. Otherwise it reports the
-- node's first refusal.
---@param run sim.Run
---@param suspects string[]
---@return sim.LimitEvidence?
local function find_refusal(run, suspects)
  for _, id in ipairs(suspects) do
    local notes = refusals_of(run.world, id)
    local note = notes[run.problems[1] and 1 or #notes]
    if note and run.opts.engine.server then
      return { node = id, time_us = note.time_us, excuses = "run",
        text = ("it %s, which is not supported in virtual time"):format(note.text) }
    elseif note then
      return { node = id, time_us = note.time_us, text = ("it %s, which is refused in virtual "
        .. "time. A program that needs this runs with --real-time"):format(note.text) }
    end
  end
end

-- Finds an attempt to reach an address outside the simulated network. Servers often look for
-- updates, so a run that continues after such an attempt is still judged.
---@param run sim.Run
---@param suspects string[]
---@return sim.LimitEvidence?
local function find_unreachable(run, suspects)
  for _, id in ipairs(suspects) do
    local notes = run.world:notes(id, "unreachable")
    if notes[1] then
      return { node = id, time_us = notes[#notes].time_us, text = ("it tried to reach %s, which is "
        .. "outside the simulated network"):format(notes[#notes].text) }
    end
  end
end

---@type sim.LimitKind[]
local KINDS = {
  { name = "blocked call", code = "blocked call" },
  { name = "busy thread", code = "busy thread" },
  { name = "heavy traffic", code = "heavy traffic" },
  { name = "refused call", find = find_refusal },
  { name = "unreachable", find = find_unreachable },
  { name = "shared file", find = shared_files.find },
  { name = "not started", code = "not started" },
  { name = "supervisor", code = "engine" },
  { name = "no memory", code = "no memory" },
  { name = "busy machine", find = starvation.find },
}

local our_limits = {}

---@param run sim.Run
---@return string[]
local function suspects_of(run)
  if not run.opts.engine.is_process then
    return {}
  end
  local troubled = lists.map(run.problems, function(problem)
    return lists.contains(run.opts.nodes, problem.node) and problem.node or nil
  end)
  return lists.append(troubled, run.opts.nodes)
end

---@param run sim.Run
---@param kind sim.LimitKind
---@return sim.LimitEvidence?
local function evidence_of(run, kind)
  if kind.find then
    return kind.find(run, suspects_of(run))
  end
  local culprit, _, ending = run.world:ending()
  if ending.code ~= kind.code then
    return nil
  elseif not culprit then
    return { node = "the simulator", text = ending.reason, time_us = run.world:now_us(),
      is_the_end = true, excuses = "run" }
  end
  local why = kind.code == "not started" and crashes.last_words(run.world:log(culprit))
  return { node = culprit, text = "it " .. ending.reason .. (why and ": " .. why or ""),
    time_us = run.world:now_us(), is_the_end = true }
end

--- Adds an incident for each limit that a run has hit.
---@param run sim.Run a run that has ended, and whose problems are recorded
function our_limits.collect(run)
  for _, kind in ipairs(KINDS) do
    local found = evidence_of(run, kind)
    if found then
      for _, problem in ipairs(found.is_the_end and run.problems or {}) do
        problem["our-limit"] = not problem.rule or nil
      end
      incidents.add(run, { kind = "limit", name = kind.name, node = found.node,
        time = found.time_us and (found.time_us - run.start_us) * 1000,
        text = found.text, excuses = found.excuses or "node" })
    end
  end
end

return our_limits
