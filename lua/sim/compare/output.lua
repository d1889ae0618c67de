--- Converts a row of compare to and from the form that `--json` writes and `--merge` reads.
---
--- `figures` has each figure under its name in --limits. `--merge` reads the older keys beside it,
--- such as `msgs_per_op`, which every release has written. Under faults, a key has the prefix
--- `fault_`.
---
--- The other keys are the fields of sim.compare.Row and sim.compare.Side (rows.lua), with these
--- differences. `topology` is the graph that the values travelled along, and `given_topology` is
--- the option. `cost` names the figure that ranks the rows, and `asked` has the options that
--- judge them. `by_seed` has `seeds`, and for each figure a list in their order.
--- In `figures`, `reached` is the lower of `reached-fraction` and
--- `shown-fraction`, but under `stats` and `spread` it is `reached-fraction` alone.

local challenges = require "sim.options.challenges"
local failure = require "sim.base.failure"
local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local json = require "hearsay.json"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local paired = require "sim.compare.paired"
local parts = require "sim.store.parts"
local results = require "sim.run.results"
local rows_of = require "sim.compare.rows"
local schema = require "sim.base.schema"
local statistics = require "sim.compare.statistics"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

local output = {}

-- A row has two sets of runs ("sides"), without and with faults. Each has a prefix for its keys.
---@type {side: string, prefix: string}[]
local SIDES = { { side = "plain", prefix = "" }, { side = "faulty", prefix = "fault_" } }

-- These fields keep their names in JSON, except that the runs under faults add the prefix `fault_`.
local UNCHANGED = { "valid", "defect", "is_empty", "stats", "tried", verdicts.KEY }

---@param from table
---@return table
local function copy(from)
  local to = {}
  for key, v in pairs(from) do
    to[key] = v
  end
  return to
end

--- Converts a row to its JSON object.
---@param row sim.compare.Row
---@param goal sim.compare.Goal
---@return table
function output.encode(row, goal)
  local data = copy(row)
  local listed = lists.append(limits.named_figures(goal), figures.kept)
  data.topology, data.given_topology = rows_of.used_graph(row), row.topology
  data.cost, data.asked = goal.cost.name, goal.asked
  for _, one in ipairs(SIDES) do
    local side = row[one.side] --[[@as sim.compare.Side]]
    local spread = side.graph and { graph = side.graph }
    data[one.side], data[one.prefix .. "spread"] = nil, spread
    data[one.prefix .. "by_seed"] = side.by_seed and paired.encode(side.by_seed)
    data[one.prefix .. "standing"] = side.standing
    data[one.prefix .. "missed"] = side.missed and json.array(side.missed)
    data[one.prefix .. "figures"] = {}
    for _, figure in ipairs(listed) do
      data[one.prefix .. "figures"][figure.name] = limits.deciding_value(side, figure, goal)
    end
    for _, key in ipairs(UNCHANGED) do
      data[one.prefix .. key] = side[key]
    end
    for _, figure in ipairs(figures.kept) do
      if not figure.is_true then
        data[one.prefix .. figure.output_key] = side.worst[figure.name]
      elseif spread then
        spread[figure.output_key] = side.worst[figure.name]
      end
    end
  end
  return data
end

--- Converts a JSON object in today's format back to a row.
---@param data table
---@return sim.compare.Row
function output.decode(data)
  local row = copy(data)
  row.topology = data.given_topology
  for _, one in ipairs(SIDES) do
    local function take(key)
      row[one.prefix .. key] = nil
      return data[one.prefix .. key]
    end
    local spread, by_seed = take("spread") or {}, take("by_seed")
    local side = { graph = spread.graph, worst = {}, by_seed = by_seed and paired.decode(by_seed) }
    for _, key in ipairs(UNCHANGED) do
      side[key] = take(key)
    end
    for _, figure in ipairs(figures.kept) do
      if figure.is_true then
        side.worst[figure.name] = spread[figure.output_key]
      else
        side.worst[figure.name] = take(figure.output_key)
      end
    end
    row[one.side] = side
  end
  return row
end

local IS_VERDICT = { valid = true, unknown = true, INVALID = true }

local function verdict(v, path)
  return not IS_VERDICT[v] and path .. " is not a verdict" or nil
end

local function limits_text(v, path)
  return not (type(v) == "string" and limits.kind(v)) and path .. " is not a list of limits" or nil
end

local function challenge(v, path)
  return not challenges.tasks[v] and path .. " is not a challenge" or nil
end

local SPREAD = schema.object({ graph = schema.text }, nil, function(v, path)
  return (type(v) ~= "number" or v < 0) and path .. " is not a number from 0" or nil
end)

local SETTING = schema.map(schema.either(schema.number, schema.text, "a number or a string"))

local ROW = schema.object({
  script = schema.text, valid = verdict, msgs_per_op = schema.number,
  fault_valid = verdict, fault_msgs_per_op = schema.number,
}, { topology = schema.text, given_topology = schema.text,
  median = schema.number, most = schema.number,
  fault_median = schema.number, fault_most = schema.number, spread = SPREAD, fault_spread = SPREAD,
  defect = schema.text, fault_defect = schema.text, unmixed = schema.text,
  unused_topology = schema.text,
  policy = schema.object({ name = schema.text },
    { asked = schema.text, unused = schema.list(schema.text) }),
  stats = statistics.schema, fault_stats = statistics.schema,
  tried = tried.schema, fault_tried = tried.schema,
  [verdicts.KEY] = verdicts.schema, ["fault_" .. verdicts.KEY] = verdicts.schema,
  by_seed = paired.schema, fault_by_seed = paired.schema,
  setting = SETTING, choice = schema.text, condition = SETTING,
  header = schema.object({ facts = schema.list(schema.text) },
    { workload = schema.text, unit = schema.text, faults = schema.text, fault_names = schema.text,
      args = schema.list(schema.text) }, schema.any),
  program = schema.text, place = schema.integer, challenge = schema.text, cost = schema.text,
  asked = schema.object({}, { cost = schema.text, limits = limits_text, challenge = challenge }),
  ok_fraction = schema.number, fault_ok_fraction = schema.number,
}, schema.any)

-- The schema of a row in a file for --merge, in any format.
local function row_schema(v, path)
  return ROW(v, path) or not (v.given_topology or v.topology) and "topology is missing" or nil
end

-- Puts the rows of each file back into the order in which they were planned. The header and the
-- columns that name the rows follow that order.
---@param list sim.Part[]
local function restore_order(list)
  local firsts, keys = {}, {}
  for i, part in ipairs(list) do
    firsts[part.path] = firsts[part.path] or i
    keys[part] = { firsts[part.path], part.data.place or i, i }
  end
  table.sort(list, function(a, b)
    local level = lists.find({ 1, 2 }, function(at) return keys[a][at] ~= keys[b][at] end) or 3
    return keys[a][level] < keys[b][level]
  end)
end

--- Returns the text of --json, which is also that of a stored comparison.
---@param compared sim.compare.Result
---@return string
function output.text(compared)
  return results.encode(lists.map(compared.rows, function(row)
    return output.encode(row, compared.goal)
  end)) .. "\n"
end

--- Merges the --json files of several machines. The machines may have divided either the seeds or
--- the scripts among them.
---@param line sim.CommandLine
---@return sim.compare.Row[]
---@return sim.Part[] parts # what each file has on each row
function output.merge(line)
  local list = parts.read(line, "compare", row_schema)
  parts.check_options(list)
  restore_order(list)
  local merged, by_id, parts_by_id = {}, {}, {}
  for _, part in ipairs(list) do
    local more = output.decode(part.data)
    local id = rows_of.id(more)
    local row = by_id[id]
    if row then
      row.plain = rows_of.add_sides(row.plain, more.plain)
      row.faulty = rows_of.add_sides(row.faulty, more.faulty)
    else
      by_id[id] = more
      table.insert(merged, more)
      more.place = #merged
    end
    lists.add(parts_by_id, id, part)
  end
  local first
  for _, row in ipairs(merged) do
    parts.join(row, parts_by_id[rows_of.id(row)])
    first = first or row.format and row
    if row.format and json.encode(row["seed-ranges"]) ~= json.encode(first["seed-ranges"]) then
      failure.raise(format.clean(("the files have different scripts, with different seeds: %s on "
        .. "%s, and %s on %s"):format(first.script, first.topology, row.script, row.topology)))
    end
  end
  return merged, list
end

return output
