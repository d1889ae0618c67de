--- Folds the messages of the library's Raft into what they have achieved. The events of those
--- messages stay in the story, with a mark, so that a reader can ask for them.

local facts = require "sim.diagnosis.facts"
local lists = require "sim.base.lists"

local library = {}

local APPEND = "raft_append"
local KINDS = { APPEND, "raft_appended", "raft_forward", "raft_refused", "raft_survey",
  "raft_surveyed", "raft_vote", "raft_voted" }
local MAX_STEPS = 8 -- the latest are told

---@class sim.LibraryStep
---@field time_us integer
---@field node string
---@field term integer
---@field first integer? of the entries that it has committed; nil: it has become the leader
---@field last integer?

-- A leader's appends show its term, and how far it has committed.
---@param journal sim.Journal
---@param end_us number
---@return sim.LibraryStep[]
local function steps_of(journal, end_us)
  local steps, has_leader, commit = {}, {}, 0
  for _, message in ipairs(journal.messages) do
    local term, last = message.body.term, message.body.commit
    if message.body.type == APPEND and message.sent_us <= end_us
      and math.type(term) == "integer" and math.type(last) == "integer" then
      if not has_leader[term] then
        has_leader[term] = true
        table.insert(steps, { time_us = message.sent_us, node = message.src, term = term })
      end
      if last > commit then
        table.insert(steps, { time_us = message.sent_us, node = message.src, term = term,
          first = commit + 1, last = last })
        commit = last
      end
    end
  end
  return steps
end

---@param step sim.LibraryStep
---@return string
local function describe(step)
  if not step.first then
    return ("%s becomes leader, in term %d"):format(step.node, step.term)
  elseif step.first == step.last then
    return ("%s has committed entry %d"):format(step.node, step.last)
  end
  return ("%s has committed the entries %d to %d"):format(step.node, step.first, step.last)
end

---@param event sim.Event
---@return boolean
local function is_librarys(event)
  return (event.kind == "message" or event.kind == "difference") and event.arrows ~= nil
    and lists.contains(KINDS, event.arrows[1].kind)
end

--- Whether the library's events are folded. If one of its own rules is broken, they are the story.
---@param run sim.Run
---@return boolean
function library.is_folded(run)
  local broken = run.broken.first
  return not (broken and broken.kind ~= "replica" and facts.is_librarys(broken))
end

--- Marks the events of the library's messages, and tells its steps.
---@param run sim.Run
---@param events sim.Event[]
---@param journal sim.Journal
---@param end_us number
---@param add sim.Add
function library.fold(run, events, journal, end_us, add)
  local folded = library.is_folded(run) and lists.filter(events, is_librarys) or {}
  for _, event in ipairs(folded) do
    event["is-folded"] = true
  end
  local steps = folded[1] and steps_of(journal, end_us) or {}
  for at = math.max(1, #steps - MAX_STEPS + 1), #steps do
    add(steps[at].time_us, "claim", describe(steps[at]), steps[at].node)
  end
end

return library
