--- Compares the messages of a failing run with those of a passing run. A message differs if the
--- passing run has no message with the same sender, receiver and fields. Times and ids are ignored.

local fields = require "sim.show.story.fields"
local lists = require "sim.base.lists"

---@class sim.Difference
---@field messages sim.Message[] the messages that differ, without repeats, in the order of sending
---@field differs table<sim.Message, true> the set of the messages that differ, including repeats
---@field twin_of fun(message: sim.Message): sim.Message? finds the passing run's message that has
---   the same sender, receiver and kind, and is closest in time

local difference = {}

-- Identifies a message's sender and receiver. It leaves out the ids of clients, which change after
-- a time-out.
---@param message sim.Message
---@return string
local function ends_of(message)
  if message.is_clients then
    return message.request and message.src .. " answers " .. fields.substance(message.request)
      or message.dest .. " is asked"
  end
  return message.src .. " " .. message.dest
end

-- Returns a function that computes the comparison key of each message of one run. A repeated write
-- to a service gets a different key, since it may undo what happened in between.
---@return fun(message: sim.Message): string
local function keys()
  local is_written = {}
  return function(message)
    local key = ends_of(message) .. " " .. fields.substance(message)
    local is_again = is_written[key]
    is_written[key] = message.kind == "write" and message.is_to_service
    return is_again and key .. " again" or key
  end
end

---@param message sim.Message
---@return string
local function link_of(message)
  return ends_of(message) .. " " .. (message.request and message.request.kind or message.kind)
end

---@param failing sim.Journal
---@param passing sim.Journal
---@return sim.Difference
function difference.find(failing, passing)
  local is_there, by_link, key_of = {}, {}, keys()
  for _, message in ipairs(passing.messages) do
    is_there[key_of(message)] = true
    lists.add(by_link, link_of(message), message)
  end
  local found, is_listed = { messages = {}, differs = {} }, {}
  key_of = keys()
  for _, message in ipairs(failing.messages) do
    local key = key_of(message)
    if not is_there[key] and not (message.is_clients and not message.request) then
      found.differs[message] = true
      found.messages[#found.messages + 1] = not is_listed[key] and message or nil
      is_listed[key] = true
    end
  end
  function found.twin_of(message)
    local closest
    for _, other in ipairs(by_link[link_of(message)] or {}) do
      local gap_us = math.abs(other.sent_us - message.sent_us)
      if not closest or gap_us < math.abs(closest.sent_us - message.sent_us) then
        closest = other
      end
    end
    return closest
  end
  return found
end

return difference
