--- Ends the run of a program that resends a message without a pause, while no answer comes. Such a
--- loop hardly advances virtual time, so simulating the whole run would take minutes or hours.
---
--- A loop that waits for each answer is not a flood, however quick it is: see sim.services.retries.

local format = require "sim.base.format"
local lists = require "sim.base.lists"
local value = require "sim.base.value"

local floods = {}

local MIN_COPIES = 3 -- a flood has at least this many copies of one message among the samples
local MIN_RATE = 2000 -- copies a second; a loop with a pause of a millisecond sends half as many
-- The run ends once a continuous flood has sent this many messages. A shorter flood is ignored.
local MAX_MESSAGES = 50000

---@class sim.Resent
---@field src string
---@field dest string
---@field type any
---@field line string the JSON text of one copy of the message
---@field copies integer how often the message occurs in the sample of recent messages

-- Returns the message that is repeated most often in `lines`, among those whose receiver has sent
-- nothing back. Returns nil if no such message has MIN_COPIES copies.
---@param lines string[] a sample of the nodes' recent messages, as JSON
---@param nodes string[]
---@return sim.Resent?
local function most_resent(lines, nodes)
  local all, by_text, is_used = {}, {}, {}
  for _, line in ipairs(lines) do
    local message = value.decode(line) -- the samples truncate long lines, which then do not decode
    if type(message) == "table" and type(message.body) == "table" then
      local src, dest = tostring(message.src), tostring(message.dest)
      message.id, message.body.msg_id, is_used[src .. " " .. dest] = nil, nil, true
      local text = value.text(message)
      if not by_text[text] then
        by_text[text] = { src = src, dest = dest, type = message.body.type, line = line,
          copies = 0 }
        table.insert(all, by_text[text])
      end
      by_text[text].copies = by_text[text].copies + 1
    end
  end
  local most = nil
  for _, resent in ipairs(all) do
    local is_unanswered = not is_used[resent.dest .. " " .. resent.src]
      and lists.contains(nodes, resent.dest) -- the answers of a service are not sampled
    if is_unanswered and resent.copies > (most and most.copies or MIN_COPIES - 1) then
      most = resent
    end
  end
  return most
end

--- Returns a function that ends the run if a node floods a peer. Call it regularly with the number
--- of messages that the nodes sent in an interval, and that interval's length. It inspects a sample
--- of the last few thousand messages, so pass 0 if the interval had fewer than that.
---@param world table
---@param nodes string[]
---@return fun(sent: integer, seconds: number)
function floods.watch(world, nodes)
  local flooded = 0
  return function(sent, seconds)
    local lines = sent > 0 and world:samples() or {}
    local resent = most_resent(lines, nodes)
    local is_flood = resent and sent * resent.copies / #lines >= MIN_RATE * seconds
    flooded = is_flood and flooded + sent or 0
    if resent and flooded >= MAX_MESSAGES then
      world:end_in_storm(format.clean(("%s resends %s to %s without a pause, and gets no answer")
        :format(resent.src, format.short(resent.type), resent.dest)), resent.line)
    end
  end
end

return floods
