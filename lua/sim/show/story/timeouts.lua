--- The time-outs in a story after which a node does something else than repeat its message.

local fields = require "sim.show.story.fields"
local format = require "sim.base.format"
local library = require "sim.show.story.library"
local lists = require "sim.base.lists"
local timeouts_of = require "sim.diagnosis.timeouts"

local timeouts = {}

local MAX_TIMEOUTS, MAX_RETRIES = 3, 3
local BRIEF_US = 500000 -- a node that replies sooner may have slept, and never waited for an answer

---@param teller sim.MessageTeller
---@param found sim.TimedOut
local function tell(teller, found)
  local request, ignored = found.request, found.ignored
  local time_us = ignored and ignored.time_us or found.next.sent_us
  local is_retry = found.next.kind == request.kind and found.next.dest == request.dest
  local text = ignored
    and "%s has probably timed out: %s's answer to its %s comes after %s, and it does not react"
    or "%s times out: it has no answer from %s to its %s after %s, and "
      .. (is_retry and "tries again" or "goes on without one")
  if not ignored and found.next.request and time_us - request.sent_us < BRIEF_US then
    text = "%s has no answer from %s to its %s after %s, and replies without one"
  end
  teller.add(time_us, "message", text:format(request.src, request.dest, teller:words(request),
    format.seconds((time_us - request.sent_us) * 1000)), request.src)
end

--- Tells the time-outs of some operations.
---@param teller sim.MessageTeller
---@param ops sim.Operation[] the most important first
---@param run sim.Run
---@return sim.Message[] related the requests and their retries, which the story must also have
function timeouts.tell(teller, ops, run)
  local related, is_explained, left = {}, {}, MAX_TIMEOUTS
  local function is_folded(message)
    return library.folds(run, message)
  end
  for _, op in ipairs(ops) do
    for _, found in ipairs(timeouts_of.during(teller.journal, op, run, is_folded)) do
      local request, after = found.request, found.next
      local is_repeated = not found.ignored and after.dest == request.dest
        and fields.substance(after) == fields.substance(request)
      if left > 0 and not (is_repeated or is_explained[after]) then
        left, is_explained[after] = left - 1, true
        tell(teller, found)
        lists.append(related, { request, not after.is_clients and after or nil })
        lists.append(related, { table.unpack(found.retries, 1, MAX_RETRIES) })
      end
    end
  end
  return lists.filter(related, function(message) return message.received_us ~= nil end)
end

return timeouts
