--- Replaces the messages of the library's protocols with summaries, such as "n1 becomes leader".
--- Their events stay in the story, flagged `is-folded`, so that --all-messages can show them.

local facts = require "sim.diagnosis.facts"
local lists = require "sim.base.lists"
local protocols_of = require "sim.show.story.achievements"

local library = {}

local MAX_STEPS = 8 -- only the last few summaries of each protocol are shown

-- Whether an event shows a message of the given protocol. The event's arrow is not enough to tell,
-- because a `link_ack` has the same `kind` as the message that it acknowledges. So this looks up
-- the message's type in the journal.
---@param event sim.Event
---@param protocol sim.Protocol
---@param journal sim.Journal
---@return boolean
local function is_part_of(event, protocol, journal)
  local arrows = (event.kind == "message" or event.kind == "difference") and event.arrows
  if not arrows or protocol.keeps_losses
    and lists.find(arrows, function(arrow) return arrow.drop end) then
    return false
  end
  local first = arrows[1]
  local matching = lists.filter(journal.messages, function(message)
    return message.sent_us * 1000 == first.sent and message.src == first.src
      and message.dest == first.dest and message.kind == first.kind
  end)
  return matching[1] ~= nil and not lists.find(matching, function(message)
    return not lists.contains(protocol.types, message.body.type)
  end)
end

--- Whether the story hides the library's messages and claims. It shows them if one of the library's
--- own invariants is broken, because they then explain the failure.
---@param run sim.Run
---@return boolean
function library.is_folded(run)
  local broken = run.broken.first
  return not (broken and broken.kind ~= "replica" and facts.is_librarys(broken))
end

--- Marks the messages of the library's protocols as `is_folded`, and gives some a summary.
---@param run sim.Run
---@param journal sim.Journal
function library.mark(run, journal)
  for _, protocol in ipairs(library.is_folded(run) and protocols_of(journal.messages) or {}) do
    for _, message in ipairs(journal.messages) do
      if lists.contains(protocol.types, message.body.type) then
        message.is_folded, message.summary = true, (protocol.summaries or {})[message.body.type]
      end
    end
  end
end

--- Flags the events of the library's messages as folded, and adds each protocol's summaries.
---@param run sim.Run
---@param events sim.Event[]
---@param journal sim.Journal
---@param end_us number
---@param add sim.Add
function library.fold(run, events, journal, end_us, add)
  for _, protocol in ipairs(library.is_folded(run) and protocols_of(journal.messages) or {}) do
    local folded = lists.filter(events, function(event)
      return is_part_of(event, protocol, journal)
    end)
    for _, event in ipairs(folded) do
      event["is-folded"] = true
    end
    local steps = folded[1] and protocol.read(lists.filter(journal.messages, function(message)
      return message.sent_us <= end_us and lists.contains(protocol.types, message.body.type)
    end)) or {}
    for at = math.max(1, #steps - MAX_STEPS + 1), #steps do
      add(steps[at].time_us, "claim", steps[at].text, steps[at].node)
    end
  end
end

return library
