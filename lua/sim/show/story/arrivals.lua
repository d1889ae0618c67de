--- Adds the arrivals at a workload's declared services to a story. The checker reads the state of
--- these services, and that state depends on which requests arrived, and in which order.

local format = require "sim.base.format"
local lists = require "sim.base.lists"

local arrivals = {}

local MAX_LINES = 16 -- for each service; the story keeps the last lines

---@class sim.ArrivalLine
---@field text string
---@field time_us integer
---@field count integer how many equal requests arrived in a row
---@field last_us integer when the last of those requests arrived

-- Returns a line for each request that reached a service. Equal requests in a row share a line.
---@param writer sim.MessageWriter
---@param name string
---@param is_told table<integer, true> the times for which the story has an arrival already
---@return sim.ArrivalLine[]
local function lines_of(writer, name, is_told)
  local lines = {}
  for _, arrival in ipairs(writer.journal.arrivals[name] or {}) do
    local message, last = arrival.message, lines[#lines]
    local text = ("%s gets %s from %s"):format(name, writer:words(message), message.src)
    if last and last.text == text then
      last.count, last.last_us = last.count + 1, arrival.time_us
    elseif not is_told[arrival.time_us] then
      table.insert(lines, { text = text, time_us = arrival.time_us, count = 1,
        last_us = arrival.time_us })
    end
  end
  return lines
end

--- Adds the requests that a service received.
---@param writer sim.MessageWriter
---@param name string the service
---@param events sim.Event[] the story so far, in which a fault may have told of a late arrival
function arrivals.add_events(writer, name, events)
  local is_told = {}
  for _, event in ipairs(events) do
    if event.kind == "fault" and event.node == name and not event.arrows then
      is_told[event.time // 1000] = true
    end
  end
  local lines = lines_of(writer, name, is_told)
  if lines[MAX_LINES + 1] then
    writer.add(lines[1].time_us, "message", ("%s gets earlier requests, which are not shown")
      :format(name), name)
  end
  for _, line in ipairs(lists.last(lines, MAX_LINES)) do
    local more = line.count > 1 and (" (%s more like it until %s)"):format(
      format.whole(line.count - 1), format.seconds(line.last_us * 1000)) or ""
    writer.add(line.time_us, "message", line.text .. more, name)
  end
end

return arrivals
