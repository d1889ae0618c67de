-- Writes results.edn and jepsen.log in Maelstrom's format, for users' scripts that read those
-- files. sim.store.jepsen_history writes the history.

local edn = require "sim.store.edn"
local escape = require "sim.base.escape"
local lists = require "sim.base.lists"
local program = require "cli.program"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"
local with = require "sim.base.copy"

local keyword, literal = edn.keyword, edn.literal

-- The last line of Maelstrom's log, by verdict.
local VERDICTS = {
  [true] = "Everything looks good! ヽ(‘ー`)ノ",
  [false] = "Analysis invalid! (ﾉಥ益ಥ）ﾉ ┻━┻",
  unknown = "Errors occurred during analysis, but no anomalies found. ಠ~ಠ",
}

local function set_of(text)
  local set = {}
  for place, word in ipairs(lists.matches(text, "%S+")) do
    set[word] = place
  end
  return set
end

-- The keys that Maelstrom prints first, in this order. The order matters, because users' scripts
-- use `grep -A` to read the lines after a key.
local ORDER = set_of [[perf timeline exceptions stats availability net workload all clients servers
  send-count recv-count msg-count msgs-per-op count ok-count fail-count info-count by-f]]
-- The sets below list the keys whose values `convert` treats specially.
--
-- Under KEYWORDS, a string becomes a keyword. Under SETS a list is written as #{..}, and under
-- SEQUENCES as (..). Under NIL_IF_EMPTY, an empty table becomes nil.
--
-- Under QUANTILES a map's keys become numbers, and under KEYED they are decoded from JSON. Values
-- under DATA came from a client or a node, and stay unchanged.
local KEYWORDS = set_of [[valid? f type anomaly-types error-types bad-error-types info-txn-causes
  consistency-models not also-not]]
local SETS = set_of "not also-not"
local SEQUENCES = set_of [[errors lost never-read stale worst-stale final-reads acceptable
  anomaly-types error-types bad-error-types info-txn-causes]]
local NIL_IF_EMPTY = set_of "errors anomalies anomaly-types"
local QUANTILES = set_of "stable-latencies lost-latencies realtime-lag"
local KEYED = set_of "results duplicated"
local DATA = set_of "messages shown value element expected received range key"

local jepsen = {}

local function place_of(key)
  return ORDER[key] or key == "valid?" and math.huge or 1000
end

local function quantiles(points, is_whole)
  local entries = lists.map(sorted.keys(points), function(point)
    return { tonumber(point) or point, is_whole and math.floor(points[point]) or points[point] }
  end)
  return edn.map(entries)
end

-- Returns the sorted entries of a map whose keys are JSON texts, with those keys decoded.
local function decoded_keys(map)
  local entries = lists.map(sorted.keys(map), function(text)
    return { type(text) == "string" and value.decode(text) or text, map[text] }
  end)
  table.sort(entries, function(a, b) return value.before(a[1], b[1]) end)
  return entries
end

-- Converts a value of the results to Maelstrom's EDN form. `name` is the key that holds the value.
local function convert(v, name)
  if type(v) == "string" and KEYWORDS[name] then
    return keyword(v)
  elseif type(v) ~= "table" or DATA[name] or value.is_wide(v) or edn.is_made(v) then
    return v
  elseif NIL_IF_EMPTY[name] and next(v) == nil then
    return literal("nil")
  elseif value.is_array(v) then
    local list = lists.map(v, function(item)
      return convert(item, type(item) == "string" and name or nil)
    end)
    return SETS[name] and edn.set(list) or SEQUENCES[name] and edn.sequence(list) or list
  elseif KEYED[name] then
    return edn.map(lists.map(decoded_keys(v), function(entry)
      return { entry[1], convert(entry[2]) }
    end))
  elseif QUANTILES[name] then
    return quantiles(v, name ~= "realtime-lag")
  end
  local keys = sorted.keys(v)
  table.sort(keys, function(a, b)
    if place_of(a) ~= place_of(b) then
      return place_of(a) < place_of(b)
    end
    return tostring(a) < tostring(b)
  end)
  return edn.map(lists.map(keys, function(key)
    return { type(key) == "string" and keyword(key) or key, convert(v[key], key) }
  end))
end

-- For each workload, the changes that make our checker's results look like Maelstrom's.
local CHANGES = {
  echo = function(found)
    return { errors = found.errors and not found.errors[1] and edn.sequence({}) or nil }
  end,
  ["lin-kv"] = function(found)
    local by_key = {}
    for key, one in pairs(found.results or {}) do
      by_key[key] = with(one, { linearizable = { ["valid?"] = one["valid?"] },
        timeline = { ["valid?"] = true } })
    end
    return { results = by_key }
  end,
}

--- Returns the text of results.edn. It adds the entries that Maelstrom always writes, such as
--- :timeline.
---@param results table see sim.run.results
---@param workload string
---@return string
function jepsen.results(results, workload)
  local valid, changes = { ["valid?"] = true }, CHANGES[workload]
  local all = with(results, {
    timeline = valid,
    perf = with(results.perf, { ["latency-graph"] = valid, ["rate-graph"] = valid }),
    -- Users' scripts take the second :msgs-per-op in the file to be the figure for the servers. So
    -- we omit that key for the clients.
    net = with(results.net, { clients = with(results.net.clients, { ["msgs-per-op"] = false }) }),
    workload = changes and with(results.workload, changes(results.workload)),
  })
  return edn.encode(convert(all), 0) .. "\n"
end

--- Returns the text of jepsen.log. Like Maelstrom's, it ends with the results and the verdict.
---@param run table a finished run, whose field `store` is its folder
---@param screen string the summary that was printed for the run
---@param results string the text of results.edn
---@param has_history boolean whether history.edn is written
---@return string
function jepsen.log(run, screen, results, has_history)
  local missing = has_history and "" or ("This history is large. To write history.edn and "
    .. "history.txt: %s report --edn %s\n"):format(program.sim, escape.command({ run.store }))
  return ("%s\nreport.html has the plots, the timeline and the messages.\n%s\n%s\n\n%s\n"):format(
    screen, missing, results, VERDICTS[run.results["valid?"]])
end

return jepsen
