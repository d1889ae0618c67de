--- Converts a row of compare to and from the form that `--json` writes and `--merge` reads. That
--- form and CSV have their own keys, which the rest of compare does not use. For example, the
--- figure `messages` is `msgs_per_op`, and under faults it is `fault_msgs_per_op`.

local figures = require "sim.compare.figures"
local paired = require "sim.compare.paired"
local schema = require "sim.base.schema"
local statistics = require "sim.compare.statistics"
local tried = require "sim.verdict.tried"
local verdicts = require "sim.show.verdict"

local output = {}

--- A row has two sets of runs ("sides"), without and with faults. Each has a prefix for its keys.
---@type {side: string, prefix: string}[]
output.SIDES = { { side = "plain", prefix = "" }, { side = "faulty", prefix = "fault_" } }

-- These fields keep their names in JSON, except that the runs under faults add the prefix `fault_`.
local UNCHANGED = { "valid", "defect", "is_empty", "stats", "tried", "standing", verdicts.KEY }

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
---@return table
function output.encode(row)
  local data = copy(row)
  for _, one in ipairs(output.SIDES) do
    local side = row[one.side] --[[@as sim.compare.Side]]
    local spread = side.graph and { graph = side.graph }
    data[one.side], data[one.prefix .. "spread"] = nil, spread
    data[one.prefix .. "by_seed"] = side.by_seed and paired.encode(side.by_seed)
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

--- Converts a JSON object that matches `output.schema` back to a row.
---@param data table
---@return sim.compare.Row
function output.decode(data)
  local row = copy(data)
  for _, one in ipairs(output.SIDES) do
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

local SPREAD = schema.object({ graph = schema.text }, nil, function(v, path)
  return (type(v) ~= "number" or v < 0) and path .. " is not a number from 0" or nil
end)

local SETTING = schema.map(schema.either(schema.number, schema.text, "a number or a string"))

--- The schema of a row in a file for --merge.
output.schema = schema.object({
  script = schema.text, topology = schema.text,
  valid = verdict, msgs_per_op = schema.number, median = schema.number, most = schema.number,
  fault_valid = verdict, fault_msgs_per_op = schema.number, fault_most = schema.number,
}, { fault_median = schema.number, spread = SPREAD, fault_spread = SPREAD,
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
    { workload = schema.text, unit = schema.text, faults = schema.text }, schema.any),
  ok_fraction = schema.number, fault_ok_fraction = schema.number,
}, schema.any)

return output
