--- Collects the values that a program records with `node.measure`, for the host's status.
-- @module live.measures

local json = require "hearsay.json"
local machine = require "hearsay.machine"

local MOST_NAMES, NAME_BYTES = 200, 100 -- limits that keep a status within one message

---@class live.Measure
---@field last number
---@field count integer
---@field sum number
---@field at number when the last value was recorded

---@class live.Measures
---@field by_name table<string, live.Measure>
---@field names string[]
---@field log live.Log
---@field has_warned? boolean whether the log has said that some names are left out
local Measures = {}
Measures.__index = Measures

local measures = {}

---@param log live.Log
---@return live.Measures
function measures.new(log)
  return setmetatable({ by_name = {}, names = {}, log = log }, Measures)
end

---@param name string
---@return live.Measure?
function Measures:add_name(name)
  if #self.names < MOST_NAMES and #name <= NAME_BYTES and utf8.len(name) then
    self.by_name[name] = { last = 0, count = 0, sum = 0.0, at = 0 }
    table.insert(self.names, name)
  elseif not self.has_warned then
    self.has_warned = true
    self.log:say(("its status leaves out measures: it keeps %d names of up to %d bytes of UTF-8")
      :format(MOST_NAMES, NAME_BYTES))
  end
  return self.by_name[name]
end

--- Records a value of a measure. Infinities and NaN are ignored.
---@param name string
---@param text string the value, as the program printed it
---@return boolean is_number false if the text is not a number, so the caller should log the line
function Measures:take(name, text)
  local value = tonumber(text)
  if not value or math.abs(value) == math.huge then
    return text == "inf" or text == "nan"
  end
  local measure = self.by_name[name] or self:add_name(name)
  if measure then
    measure.last, measure.count, measure.at = value, measure.count + 1, machine.now()
    if math.abs(measure.sum + value) < math.huge then
      measure.sum = measure.sum + value
    end
  end
  return true
end

---@return table[] measures sorted by name; each has name, last, count, sum and age_seconds
function Measures:list()
  local list = json.array()
  table.sort(self.names)
  for i, name in ipairs(self.names) do
    local measure = self.by_name[name]
    list[i] = { name = name, last = math.tointeger(measure.last) or measure.last,
      count = measure.count, sum = measure.sum,
      age_seconds = math.floor(machine.now() - measure.at) }
  end
  return list
end

return measures
