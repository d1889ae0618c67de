--- Finds the latencies among the columns or keys of a graph file, and reads them.
---
--- A column holds latencies only if its heading says so. A weight also counts as a latency, but
--- only if it varies, because Gephi and networkx give every link the weight 1 by default.

local failure = require "hearsay.internal.failure"
local layout = require "cli.layout"
local lists = require "hearsay.internal.lists"
local rows = require "hearsay.internal.graph_file.rows"

local MAX_MS = 1000000

--- A column of a file, or a key in the attributes of its links.
---@class sim.graph.Field
---@field kind "column"|"key"
---@field name string the column's heading, or the key
---@field texts table<integer, string> the field's value for each link that has one, by link index

---@class sim.graph.Unit
---@field name string
---@field ms number

local latencies = {}

local function set_of(text)
  local set = {}
  for word in text:gmatch("%S+") do
    set[word] = true
  end
  return set
end

local UNITS = {} ---@type table<string, sim.graph.Unit>
for _, unit in ipairs({
  { name = "seconds", ms = 1000, spellings = "s sec secs second seconds" },
  { name = "milliseconds", ms = 1, spellings = "ms msec msecs millis millisecond milliseconds" },
  { name = "microseconds", ms = 1e-3,
    spellings = "us µs μs usec usecs micros microsecond microseconds" },
  { name = "nanoseconds", ms = 1e-6, spellings = "ns nsec nanos nanosecond nanoseconds" },
}) do
  for spelling in pairs(set_of(unit.spellings)) do
    UNITS[spelling] = unit
  end
end

local ONE_WAY = set_of "latency latencies delay delays lag latenz latence latencia latenza"
local ROUND_TRIP = set_of "rtt ping roundtrip"
-- These words mean a latency only together with a unit of time, as in "time (ms)".
local NEUTRAL = set_of "time duration weight cost in one way link travel propagation dauer zeit"
local SPREAD = set_of "jitter std stddev stdev sd dev deviation var variance variation"
local TYPICAL = set_of "avg average mean median"

-- Splits a heading into lower-case words, so that "latencyMs" and "Latency (ms)" give the same
-- words.
---@param heading string
---@return string[]
local function words_of(heading)
  local text = heading:gsub("(%l)(%u)", "%1 %2"):lower():gsub("round[%s_-]*trip", "roundtrip")
  local words = {}
  for word in text:gmatch("[%a\x80-\xff]+") do
    local stem, unit = word:match("^(.-)([mun]s)$")
    lists.append(words, (ONE_WAY[stem] or ROUND_TRIP[stem]) and { stem, unit } or { word })
  end
  return words
end

---@class sim.graph.Meaning
---@field rank integer decides between several candidate fields; the lowest rank wins
---@field unit? sim.graph.Unit
---@field is_round_trip? boolean
---@field is_weight? boolean

--- Interprets a heading. Returns nil if it does not describe latencies.
---@param heading string
---@return sim.graph.Meaning?
function latencies.meaning(heading)
  local words, unit = words_of(heading), nil
  local function count(set)
    return #lists.filter(words, function(word) return set[word] end)
  end
  for _, word in ipairs(words) do
    unit = UNITS[word] or unit
  end
  local untypical = count(TYPICAL) > 0 and 0 or 1
  if count(SPREAD) > 0 then
    return nil
  elseif count(ROUND_TRIP) > 0 then
    return { rank = 3 + untypical, unit = unit, is_round_trip = true }
  elseif count(ONE_WAY) > 0 then
    return { rank = 1 + untypical, unit = unit }
  elseif unit and count(UNITS) + count(NEUTRAL) + count(TYPICAL) == #words then
    return { rank = 5, unit = unit }
  elseif #words == 1 and (words[1] == "weight" or words[1] == "weights") then
    return { rank = 6, is_weight = true }
  end
  return nil
end

--- Parses a number, which may have a decimal comma and a unit of time.
---@param text string
---@return number? number
---@return sim.graph.Unit? unit
function latencies.number(text)
  local digits, unit = text:gsub("^np%.%w+%((.*)%)$", "%1"):match("^([%d.,eE+-]+)%s*(.*)$")
  if not digits or unit ~= "" and not UNITS[unit:lower()] then
    return nil
  end
  return tonumber((digits:gsub(",", "."))), UNITS[unit:lower()]
end

-- Whether a number's separator could mark either thousands or decimals, as in "1,200".
---@param text string
---@param has_commas boolean whether other numbers of the file have a comma
---@return boolean
local function is_ambiguous(text, has_commas)
  local mark = text:match("^[1-9]%d?%d?([,.])%d%d%d%f[^%deE]")
  return mark == "," or mark == "." and has_commas
end

-- Returns text to append to the note about latencies, which names the first line without a latency.
-- Returns "" if every link has a latency.
---@param edges sim.graph.Edge[]
---@return string
local function gaps(edges)
  local lines = lists.map(edges, function(edge) return not edge.latency and edge.line or nil end)
  if not lines[1] then
    return ""
  end
  return ("; line %d%s none, so --latency applies there (default: 0 ms)"):format(lines[1],
    lines[2] and (" and %s more have"):format(layout.whole(#lines - 1)) or " has")
end

--- Parses the texts as latencies, and stores them in the edges. Raises a failure that names the
--- line of an invalid latency.
---@param edges sim.graph.Edge[]
---@param texts table<integer, string> the latency of each link that has one, by link index
---@param source string where the texts come from, such as "the third column"
---@param meaning? sim.graph.Meaning
---@return string? note a summary for the user; nil if there are no texts
function latencies.take(edges, texts, source, meaning)
  local unit, has_commas = meaning and meaning.unit or UNITS.ms, false
  local is_halved = meaning and meaning.is_round_trip
  local low, high = math.huge, 0
  for _, text in pairs(texts) do
    has_commas = has_commas or text:find(",") ~= nil
  end
  for i, edge in ipairs(edges) do
    local text = texts[i]
    if text then
      local number, own_unit = latencies.number(text)
      local ms = number and number * (own_unit or unit).ms / (is_halved and 2 or 1)
      local hint
      if is_ambiguous(text, has_commas) then
        hint = "it could have thousands or decimals; write it as 1200 or as 1.2"
      elseif not (ms and ms >= 0 and ms <= MAX_MS) then
        hint = ("expected %s from 0 to %s"):format(unit.name, layout.whole(MAX_MS / unit.ms))
      end
      if hint and not text:find("^[%d.+-]") then
        hint = hint .. '. Write a link as "a b" or "a b 20", and neighbours as "a: b c d"'
      end
      if hint then
        failure.raise(("line %d: the latency %s: %s"):format(edge.line, rows.shown(text), hint))
      end
      edge.latency, low, high = ms, math.min(low, ms), math.max(high, ms)
    end
  end
  if not next(texts) then
    return nil
  end
  return ("latencies from %s%s%s: %s ms%s"):format(source,
    unit.ms ~= 1 and ", in " .. unit.name or "", is_halved and ", halved for one way" or "",
    low == high and ("%g"):format(low) or ("%g to %g"):format(low, high), gaps(edges))
end

-- Returns the weight that all links share, or nil if it varies or has a unit of time. A missing
-- weight counts as 1.
---@param field sim.graph.Field
---@param count integer the number of links
---@return (number|string)?
local function common_weight(field, count)
  local common
  for i = 1, count do
    local text = field.texts[i] or "1"
    local weight, unit = latencies.number(text)
    if unit or common and (weight or text) ~= common then
      return nil
    end
    common = weight or text
  end
  return common
end

---@param field sim.graph.Field
---@return boolean
local function has_numbers(field)
  local is_numeric = false
  for _, text in pairs(field.texts) do
    is_numeric = is_numeric or text:find("^%-?%.?%d") ~= nil or latencies.number(text) ~= nil
  end
  return is_numeric and not field.name:lower():find("^id$") and field.name ~= ""
end

--- Picks the field that most likely holds the latencies, if any, and stores its values in the
--- edges.
---@param edges sim.graph.Edge[]
---@param fields sim.graph.Field[]
---@return string[] notes for the user: which field was used, and which numeric fields were ignored
function latencies.choose(edges, fields)
  local best, best_meaning, names = nil, nil, {}
  for _, field in ipairs(fields) do
    local meaning = next(field.texts) and latencies.meaning(field.name)
    local weight = meaning and meaning.is_weight and common_weight(field, #edges)
    names[field] = ('the %s "%s"'):format(field.kind, rows.shown(field.name))
    if weight then
      names[field] = ("%s (%s for every link)"):format(names[field],
        type(weight) == "number" and ("%g"):format(weight) or rows.shown(tostring(weight)))
    elseif meaning and (not best_meaning or meaning.rank < best_meaning.rank) then
      best, best_meaning = field, meaning
    end
  end
  local notes = { best and latencies.take(edges, best.texts, names[best], best_meaning) }
  local ignored = lists.map(fields, function(field)
    return field ~= best and has_numbers(field) and names[field] or nil
  end)
  if ignored[1] then
    notes[#notes + 1] = ("%signored %s%s"):format(best and "" or "no latencies: ",
      table.concat(ignored, ", ", 1, math.min(#ignored, 5)) .. (ignored[6] and ", .." or ""),
      best and "" or '; name it "latency" if it is one')
  end
  return notes
end

--- Returns a field for each key in the attributes that networkx writes, such as {'weight': 2.5}.
--- Removes the attributes from the edges.
---@param edges sim.graph.Edge[]
---@return sim.graph.Field[]
function latencies.keys(edges)
  local fields, by_name = {}, {}
  for i, edge in ipairs(edges) do
    local flat = (edge.attributes or "{}"):sub(2, -2):gsub("%b{}", "?"):gsub("%b[]", "?")
    for name, text in flat:gmatch("['\"]([^'\",]+)['\"]+%s*:%s*([^,]*)") do
      if not by_name[name] then
        by_name[name] = { kind = "key", name = name, texts = {} }
        fields[#fields + 1] = by_name[name]
      end
      text = text:match("^['\"]*(.-)['\"]*%s*$")
      by_name[name].texts[i] = text ~= "None" and text or nil
    end
    edge.attributes = nil
  end
  return fields
end

return latencies
