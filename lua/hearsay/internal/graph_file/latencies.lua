--- Finds the field that holds a file's latencies, and collects them. A field holds latencies only
--- if its name says so: a weight or a cost may just as well be a strength.

local lists = require "hearsay.internal.lists"
local refuse = require "hearsay.internal.graph_file.refuse"
local sorted = require "hearsay.sorted"

local MAX_MS, POINT = 1000000, ("."):byte()
local UNITS, KINDS = {}, {} -- the milliseconds in each unit, and what each word of a name means
for kind, words in pairs({
  [1000] = "s sec secs second seconds", [1] = "ms msec msecs millis millisecond milliseconds",
  [1e-3] = "us µs μs usec usecs micros microsecond microseconds",
  [1e-6] = "ns nsec nanos nanosecond nanoseconds",
  one_way = "latency latencies delay delays lag latenz latence latencia latenza",
  round_trip = "rtt ping roundtrip", typical = "avg average mean median",
  spread = "jitter std stddev stdev mdev sd dev deviation var variance variation loss",
  neutral = "time duration weight cost in one way link travel propagation dauer zeit",
}) do
  for word in words:gmatch("%S+") do
    UNITS[word], KINDS[word] = tonumber(kind), tonumber(kind) and "unit" or kind
  end
end

---@class sim.graph.Edge
---@field from string
---@field to string
---@field latency number milliseconds

---@class hearsay.graph_file.Field
---@field title string such as "the third column"
---@field unit? number the milliseconds in the field's unit; 1 by default
---@field is_round_trip? boolean
---@field rank? number of several fields with latencies, the one with the lowest rank is used

---@class hearsay.graph_file.Latencies
---@field edges sim.graph.Edge[] the links that have a latency
---@field by_ends table<string, table<string, sim.graph.Edge>> the same links, by `from` and `to`
---@field repeated? sim.graph.Edge the first link that has several latencies
---@field loops any[][] the arguments of `add` for each link from a node to itself
---@field ignored table<string, true> the names of the other fields
---@field field? hearsay.graph_file.Field
---@field gap? hearsay.graph_file.Place the first link without a latency
---@field dotted? hearsay.graph_file.Place the first latency such as 1.200
---@field summary? hearsay.graph_file.Summary set by the first call of `note`
---@field has_commas? boolean whether a latency has a decimal comma
local Latencies = {}
Latencies.__index = Latencies

---@return hearsay.graph_file.Latencies
function Latencies.new()
  return setmetatable({ edges = {}, by_ends = {}, loops = {}, ignored = {} }, Latencies)
end

--- Interprets a name such as "latencyMs" or "avg RTT (s)". Returns nil if it names no latency.
---@param name string
---@param title string
---@return hearsay.graph_file.Field?
function Latencies.field_of(name, title)
  local has, unit = {}, nil
  local words = name:gsub("(%l)(%u)", "%1 %2"):lower():gsub("round[%s_-]*trip", "roundtrip")
  for word in words:gmatch("[%a\x80-\xff]+") do
    local stem, suffix = word:match("^(.+)([mun]s)$")
    if KINDS[stem] and not KINDS[word] then
      word, unit = stem, UNITS[suffix]
    end
    has[KINDS[word] or "other"], unit = true, UNITS[word] or unit
  end
  local rank = has.round_trip and 4 or has.one_way and 2 or unit and not has.other and 6
  rank = rank and has.other and rank + 3 or rank -- so that "latency" comes before "max latency"
  rank = rank and words:find("latenc") and rank - 0.5 or rank -- and also before "delay"
  return rank and not has.spread and { title = title, unit = unit, is_round_trip = has.round_trip,
    rank = has.typical and rank - 1 or rank } or nil
end

-- Whether a name says no more than that it is a latency or a round trip, unlike "max latency".
---@param name string
---@return boolean
local function is_plain_latency(name)
  local field = Latencies.field_of(name, "")
  return field ~= nil and field.rank <= 4
end

--- Returns a link's attributes together with the file's defaults. A default latency gives way to
--- the link's own, even if that has another name, such as `rtt`.
---@param own table<string, string>
---@param defaults table<string, string>
---@return table<string, string>
function Latencies.with_defaults(own, defaults)
  local all, has_own = {}, false
  for name, value in pairs(own) do
    all[name] = value
    has_own = has_own or next(defaults) and value ~= "" and is_plain_latency(name) or false
  end
  for name, value in pairs(defaults) do
    if not (all[name] or has_own and Latencies.field_of(name, "")) then
      all[name] = value
    end
  end
  return all
end

--- Parses a number, which may have a decimal comma and a unit of time.
---@param text string
---@return number? number
---@return number? unit the milliseconds in the unit
function Latencies.number(text)
  local digits, unit = text:match("^([%d.,eE+-]+) ?(.*)$")
  if digits and (unit == "" or UNITS[unit:lower()]) then
    return tonumber((digits:gsub(",", "."))), UNITS[unit:lower()]
  end
  return nil
end

--- Chooses the field with the latencies, and remembers the others for the note.
---@param names table<integer, string>
---@param kind "column"|"attribute"
---@return integer? index
---@return hearsay.graph_file.Field?
function Latencies:choose(names, kind)
  local index, best
  for _, i in ipairs(sorted.keys(names)) do
    local field = not self.ignored[names[i]]
      and Latencies.field_of(names[i], ('the %s "%s"'):format(kind, names[i]))
    if not field then
      self.ignored[names[i]] = names[i] ~= "" or nil
    elseif not best or field.rank < best.rank then
      index, best = i, field
    end
  end
  return index, best
end

--- Records a link's latency, or that it has none. Raises a failure if the latency is invalid.
---@param from string
---@param to string
---@param place hearsay.graph_file.Place
---@param text string?
---@param field hearsay.graph_file.Field?
function Latencies:add(from, to, place, text, field)
  if not (text and field) or text == "" then
    self.gap = self.gap or place
    return
  end
  local number, unit = tonumber(text), nil
  if not number or text:byte(-4) == POINT then -- most numbers skip the patterns, for speed
    if not number then
      number, unit = Latencies.number(text)
    end
    self.has_commas = self.has_commas or text:find(",") ~= nil
    self.dotted = self.dotted or text:find("^[1-9]%d?%d?[,.]%d%d%d%f[^%deE]") and place
  end
  local ms = (number or -1) * (unit or field.unit or 1.0) / (field.is_round_trip and 2 or 1)
  if ms < 0 or ms > MAX_MS then
    refuse(place, 'expected a latency from 0 to 1,000,000 ms in %s, got "%s"', field.title, text)
  elseif self.dotted and self.has_commas then
    refuse(self.dotted, "a latency could have thousands or decimals; write 1200 or 1.2")
  end
  self.field, self.by_ends[from] = field, self.by_ends[from] or {}
  local edge = self.by_ends[from][to]
  if not edge then
    edge = { from = from, to = to, latency = ms }
    self.by_ends[from][to], self.edges[#self.edges + 1] = edge, edge
  elseif edge.latency ~= ms then -- of two links between the same nodes, messages take the quicker
    edge.latency, self.repeated = math.min(edge.latency, ms), self.repeated or edge
  end
end

--- Returns the latencies from a node to itself, such as the diagonal of a matrix. They mean nothing
--- in a graph, so only a network reads and checks them.
---@return sim.graph.Edge[]
function Latencies:of_loops()
  local own = Latencies.new()
  for _, loop in ipairs(self.loops) do
    own:add(table.unpack(loop, 1, 5))
  end
  return own.edges
end

--- Whether the links have weights, but no latencies. networkx and Gephi store any number under that
--- name by default.
---@return boolean
function Latencies:has_only_weights()
  return not self.field and lists.find(sorted.keys(self.ignored), function(name)
    return name:lower():find("^weights?$")
  end) ~= nil
end

---@class (exact) hearsay.graph_file.Summary the range of the latencies that apply
---@field low number
---@field high number

---@param edges sim.graph.Edge[]
---@return hearsay.graph_file.Summary
local function summary_of(edges)
  local summary = { low = math.huge, high = 0 }
  for _, edge in ipairs(edges) do
    summary.low = math.min(summary.low, edge.latency)
    summary.high = math.max(summary.high, edge.latency)
  end
  return summary
end

--- Tells the user where the latencies come from, or which fields were not taken for them.
---@return string?
function Latencies:note()
  local field = self.field
  if not field then
    local names = lists.map(sorted.keys(self.ignored), function(name) return name end, 5)
    return names[1] and ('no latencies: ignored "%s"; name a field "latency" if it is one')
      :format(table.concat(names, '", "'))
  end
  self.summary = self.summary or summary_of(self.edges) -- each run of a search asks for the note
  local low, high, twice = self.summary.low, self.summary.high, self.repeated
  return ("latencies from %s%s: %s ms%s%s"):format(field.title,
    field.is_round_trip and ", halved for one way" or "",
    (low == high and "%g" or "%g to %g"):format(low, high),
    self.gap and ("; %s has none, so --latency applies there (default: 0 ms)")
      :format(math.type(self.gap) and "line " .. self.gap or self.gap) or "",
    twice and ("; a repeated link has its lowest latency, such as %g ms from %s to %s")
      :format(twice.latency, twice.from, twice.to) or "")
end

return Latencies
