--- Measures how values really spread in a run: how long they took to reach every node, and how many
--- messages that cost. The figures are the key `spread` of results.json:
--
--   half-ms, p99-ms, all-ms  the time from when a node got a value from its client until half, 99%
--                            and all of the nodes had it
--   mean-ms                  the mean time until each other node had a value
--   hops                     the most hops that a value took to a node
--   redundancy               the copies that nodes received, divided by those that they needed. The
--                            RMR of the Plumtree paper is this figure minus 1
--   redundancy-by-value      the same for single values
--   reached-fraction         the share of the nodes that got a value
--   incomplete-count         the number of values that missed some node
--   shown-fraction           the share of the values that a final read shows, on average
--   value-count              the number of values that reached a first node
--   messages-per-value       the messages that nodes sent to nodes and services, for each value
--   bytes-per-value          the bytes of those messages: their JSON lines, plus --payload
--   node-messages            the messages sent plus received at the `busiest` node, whose id is in
--                            `node`, and at the `median` node
--   node-bytes               the same in bytes
--   round-trip-ms            twice the mean time that a message between nodes was in the network
--   time-breakdown           where the `typical` value and the `slowest` one spent their time; see
--                            delays.lua
--   message-types            what each type of message brought; see message_types.lua
--   untraced                 why the values could not be traced; see arrivals.lua. The times, the
--                            hops, the redundancy and `time-breakdown` are then absent
--   graph                    the `name` of the graph that the run used, and its number of `links`.
--                            `is-given` says that the messages followed --topology, and
--                            `leaves-chosen` that many of them left the script's own graph
--   chosen-graph             the name or file of the graph that the script chose, or "own graph"
--                            for a table or a function
--   policy                   the gossip policy in force; see sim.graph.Policy in
--                            ../graph/declared.lua
--
-- `half-ms`, `p99-ms`, `all-ms`, `hops` and `redundancy-by-value` are quantiles over the values,
-- with the keys of Maelstrom's `stable-latencies`. A quantile is left out if its value never got
-- that far. A node does not count for a value if it was down at some time before the value reached
-- it.
-- @module sim.spread

local arrivals = require "sim.spread.arrivals"
local delays = require "sim.spread.delays"
local groups = require "sim.spread.groups"
local histories = require "sim.record.history"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local message_types = require "sim.spread.message_types"
local reads = require "sim.base.reads"
local shape = require "sim.spread.shape"
local stats = require "sim.base.stats"

local spread = {}

-- Each of these figures is the time until the given fraction of the nodes had a value.
local SHARES = { ["half-ms"] = 0.5, ["p99-ms"] = 0.99, ["all-ms"] = 1 }
local CURVE_POINTS = 100
local MISSED_US = 1 << 46 -- a value that misses a node is slower than any that does not
local KEPT_LINKS = 200000

---@class sim.spread.Reach how far and how fast one value got
---@field path sim.spread.Path
---@field count integer the number of nodes that should get the value
---@field times integer[] the microseconds until each of those nodes got it, sorted; a node that
---   never got it has no entry

--- Whether the node with index `place` stayed up between two times. Only such a node is expected to
--- get a value that was spreading then.
---@alias sim.spread.Counts fun(place: integer, from_us: integer, to_us: number): boolean

-- Returns, by node index, the times at which the node was alternately killed and restarted.
---@param changes integer[][]
---@return table<integer, integer[]>
local function outages_of(changes)
  local outages = {}
  for _, change in ipairs(changes) do
    lists.add(outages, change[1], change[2])
  end
  return outages
end

---@param outage integer[]
---@param from_us integer
---@param to_us number
---@return boolean
local function was_down(outage, from_us, to_us)
  for i = 1, #outage, 2 do
    if outage[i] < to_us and from_us < (outage[i + 1] or math.huge) then
      return true
    end
  end
  return false
end

-- Measures how many nodes a value reached, and when. It ignores any node that was down at some time
-- while the value was on its way there.
---@param run table
---@param path sim.spread.Path
---@param outages table<integer, integer[]>
---@return sim.spread.Reach
local function reach_of(run, path, outages)
  if not next(outages) then
    return { path = path, count = #run.opts.nodes, times = path.took }
  end
  local times, count, born_us = {}, 0, path.born_us
  for place, time_us in ipairs(assert(run.world:trace(path.value, path.mask, true)).times) do
    local outage = outages[place]
    if not (outage and was_down(outage, born_us, time_us or math.huge)) then
      count = count + 1
      if time_us then
        times[#times + 1] = time_us - born_us
      end
    end
  end
  table.sort(times)
  return { path = path, count = count, times = times }
end

-- Milliseconds until a share of the nodes had a value; infinite if they never did.
---@param reach sim.spread.Reach
---@param share number
---@return number
local function time_until(reach, share)
  return (reach.times[math.max(1, math.ceil(reach.count * share - 1e-9))] or math.huge) / 1000
end

-- The quantiles of a list, without those that are infinite. Nil if none is left.
---@param list number[]
---@return table<string, number>?
local function finite_quantiles(list)
  local quantiles = stats.distribution(list) or {}
  for point, ms in pairs(quantiles) do
    quantiles[point] = ms < math.huge and ms or nil
  end
  return next(quantiles) and quantiles or nil
end

---@param figures table
---@param reaches sim.spread.Reach[]
local function add_times(figures, reaches)
  for key, share in pairs(SHARES) do
    figures[key] = finite_quantiles(lists.map(reaches, function(r) return time_until(r, share) end))
  end
  local copies, needed, reached, wanted, incomplete, ratios = 0, 0, 0, 0, 0, {}
  local total_us = 0.0
  for _, reach in ipairs(reaches) do
    local times = reach.times
    for i = 1, #times do
      total_us = total_us + times[i]
    end
    local own = #reach.path.took - 1 -- the origin needs no copy
    copies, needed = copies + reach.path.copies, needed + own
    if own > 0 then
      ratios[#ratios + 1] = reach.path.copies / own
    end
    reached, wanted = reached + #reach.times, wanted + reach.count
    incomplete = incomplete + (#reach.times < reach.count and 1 or 0)
  end
  figures.hops = stats.distribution(lists.map(reaches, function(r) return r.path.hops end))
  figures.redundancy = needed > 0 and copies / needed or nil
  figures["mean-ms"] = reached > #reaches and total_us / (reached - #reaches) / 1000 or nil
  figures["redundancy-by-value"] = stats.distribution(ratios)
  figures["reached-fraction"], figures["incomplete-count"] = reached / wanted, incomplete
end

-- Returns the average fraction of the values that a final read shows. This works without a trace.
---@param run table
---@param value_count integer
---@return number?
local function shown_fraction(run, value_count)
  local shown, wanted = 0, 0
  for _, op in ipairs(histories.for_checker(run.history)) do
    local count = op.final and op.outcome == "ok" and reads.count(op)
    if count then
      shown, wanted = shown + math.min(count, value_count), wanted + value_count
    end
  end
  return wanted > 0 and shown / wanted or nil
end

-- Adds up the sent and received traffic of each node, and returns the busiest node's total and the
-- median total. `column` is 1 for messages and 3 for bytes.
---@param loads integer[][]
---@param column integer
---@param ids string[]
---@return { busiest: integer, node: string, median: integer }
local function load_of(loads, column, ids)
  local sums, best = {}, 1
  for place, load in ipairs(loads) do
    sums[place] = load[column] + load[column + 1]
    best = sums[place] > sums[best] and place or best
  end
  return { busiest = sums[best], node = ids[best], median = stats.distribution(sums)["0.5"] }
end

-- Returns the links that carried values if the values were traced, and otherwise all used links.
---@param links integer[][] rows of {node, node, messages that arrived, those with values}
---@param is_known boolean
---@return integer[][] # rows of {node index, node index, messages}
local function used_links(links, is_known)
  local used = lists.map(links, function(link)
    local count = link[is_known and 4 or 3]
    return count > 0 and { link[1], link[2], count } or nil
  end)
  table.sort(used, function(a, b) return a[1] < b[1] or a[1] == b[1] and a[2] < b[2] end)
  return used
end

-- Returns twice the mean time that a message between nodes was in the network, if any arrived.
---@param traffic table see world:traffic
---@return number?
local function round_trip_ms(traffic)
  local count = 0
  for _, link in ipairs(traffic.links) do
    count = count + link[3]
  end
  return count > 0 and 2 * traffic.network_us // count / 1000 or nil
end

-- Returns a curve for the report: the milliseconds until each percent of the nodes had a value.
---@param name string
---@param reach sim.spread.Reach
---@return table
local function curve_of(name, reach)
  local points, steps = json.array(), math.min(CURVE_POINTS, reach.count)
  for step = 1, steps do
    local ms = time_until(reach, step / steps)
    points[step] = ms < math.huge and ms or nil
  end
  return { name = name, value = reach.path.value, steps = steps, points = points }
end

-- The fastest value, the median one and the slowest one, by the time to reach every node.
---@param reaches sim.spread.Reach[]
---@return { fastest: sim.spread.Reach, median: sim.spread.Reach, slowest: sim.spread.Reach }
local function examples_of(reaches)
  local by_rank = {}
  local ranks = stats.distribution(lists.map(reaches, function(reach)
    local rank = (reach.count - #reach.times) * MISSED_US + reach.times[#reach.times]
    by_rank[rank] = by_rank[rank] or reach
    return rank
  end)) or {}
  return { fastest = by_rank[ranks["0"]], median = by_rank[ranks["0.5"]],
    slowest = by_rank[ranks["1"]] }
end

-- Adds details about single values. `figures` gets where the median and the slowest value spent
-- their time. `picture`, for the report, gets the routes of those two values, and the curves of the
-- fastest, median and slowest value.
---@param figures table
---@param picture table
---@param reaches sim.spread.Reach[]
---@param run table
---@param counts sim.spread.Counts
local function add_examples(figures, picture, reaches, run, counts)
  local examples = examples_of(reaches)
  picture.curves = lists.map({ "fastest", "median", "slowest" }, function(name)
    return curve_of(name, examples[name])
  end)
  local typical, typical_waits = delays.follow(run, examples.median.path, counts)
  local slowest, slowest_waits = delays.follow(run, examples.slowest.path, counts)
  picture.way = { value = typical.value, origin = typical.origin, senders = typical.senders,
    times = typical.times }
  picture.journeys = { typical = typical, slowest = slowest }
  figures["time-breakdown"] = { typical = delays.sum(typical, typical_waits, run.opts.nodes),
    slowest = delays.sum(slowest, slowest_waits, run.opts.nodes) }
end

--- Measures a run that has ended.
---@param run table the finished run
---@param chosen sim.spread.Chosen? the graph that its nodes say they use
---@return table figures # the figures for results.json
---@return table picture # the data that the report and the `topology` command draw: each node's
---   traffic, the links used, and how a few sample values spread
---@return table<sim.Group, table>? by_group # the figures of each group in a mixed cluster
function spread.measure(run, chosen)
  local opts, traffic = run.opts, run.world:traffic()
  local outages, sent, bytes = outages_of(traffic.changes), 0, 0
  for _, load in ipairs(traffic.loads) do
    sent, bytes = sent + load[1], bytes + load[3]
  end
  local figures = {
    ["value-count"] = #traffic.values,
    ["bytes-per-value"] = traffic.values[1] and bytes / #traffic.values or nil,
    ["messages-per-value"] = traffic.values[1] and sent / #traffic.values or nil,
    ["shown-fraction"] = shown_fraction(run, #traffic.values),
    ["node-messages"] = load_of(traffic.loads, 1, opts.nodes),
    ["node-bytes"] = load_of(traffic.loads, 3, opts.nodes),
    ["round-trip-ms"] = round_trip_ms(traffic),
  }
  ---@type sim.spread.Counts
  local function counts(place, from_us, to_us)
    return not (outages[place] and was_down(outages[place], from_us, to_us))
  end
  local picture = { loads = traffic.loads }
  local paths, untraced = arrivals.find(run, traffic, outages)
  figures["message-types"] = message_types.count(run.world, paths)
  if untraced == "values-not-found" and message_types.only_with_services(figures["message-types"])
  then
    untraced = "through-services"
  end
  figures.untraced = untraced
  if paths then
    local reaches = lists.map(paths, function(path) return reach_of(run, path, outages) end)
    add_times(figures, reaches)
    add_examples(figures, picture, reaches, run, counts)
  end
  local links = used_links(traffic.links, figures.redundancy ~= nil)
  if links[1] then
    local built = run.layout.graph
    local given = run.rules.has_topology and built and built.neighbours or nil
    local name, is_given = shape.name(links, opts.nodes, opts.topology, given, chosen)
    figures.graph = { name = name, links = #links, ["is-given"] = is_given,
      ["leaves-chosen"] = chosen and shape.leaves(links, opts.nodes, chosen) or nil }
  end
  if #links <= KEPT_LINKS then
    picture.links = json.array()
    for i, link in ipairs(links) do
      picture.links[2 * i - 1], picture.links[2 * i] = link[1], link[2]
    end
  end
  local by_group = paths and run.layout.groups and groups.measure(run, paths, counts)
  return figures, picture, by_group
end

return spread
