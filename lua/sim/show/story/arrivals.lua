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

---@param writer sim.MessageWriter
---@param message sim.Message
---@return string
local function text_of(writer, message)
  return ("%s gets %s from %s"):format(message.dest, writer:words(message), message.src)
end

--- Prepares for the lines of a fault that has caught a single message. If a service sent that
--- message, this adds the arrival of its request, which must come before the fault's line. Returns
--- the request whose arrival needs no further line.
---@param writer sim.MessageWriter
---@param caught sim.Message
---@param run sim.Run
---@return sim.Message?
function arrivals.before_fault(writer, caught, run)
  local services, request = run.services or {}, caught.request
  if services[caught.src] and request and request.received_us then
    writer.add(request.received_us, "fault", text_of(writer, request), caught.src)
    return request
  end
  return services[caught.dest] and caught or nil
end

-- Returns a line for each request that reached a service. Equal requests in a row share a line.
---@param writer sim.MessageWriter
---@param name string
---@param is_told table<sim.Message, true>
---@return sim.ArrivalLine[]
local function lines_of(writer, name, is_told)
  local lines, last = {}, nil
  for _, arrival in ipairs(writer.journal.arrivals[name] or {}) do
    local text = text_of(writer, arrival.message)
    if is_told[arrival.message] then
      last = nil
    elseif last and last.text == text then
      last.count, last.last_us = last.count + 1, arrival.time_us
    else
      last = { text = text, time_us = arrival.time_us, count = 1, last_us = arrival.time_us }
      table.insert(lines, last)
    end
  end
  return lines
end

--- Adds the requests that a service received.
---@param writer sim.MessageWriter
---@param name string the service
---@param is_told table<sim.Message, true> the requests whose arrival the story has already
function arrivals.add_events(writer, name, is_told)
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
