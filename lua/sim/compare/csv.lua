--- Writes the rows of compare as CSV (RFC 4180, with line feeds). Add new columns only at the end,
--- since users' scripts find columns by position.

local escape = require "sim.base.escape"
local figures = require "sim.compare.figures"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local mix = require "sim.options.mix"
local output = require "sim.compare.output"
local piped = require "sim.compare.piped"
local sorted = require "hearsay.sorted"
local statistics = require "sim.compare.statistics"

local csv = {}

-- The figures about how values spread between nodes, in the order of their columns. The columns of
-- the second list follow all columns of the first list.
local TRUE_FIGURES = {
  { "graph", "half-median", "p99-median", "all-median", "all", "reached", "hops", "copies", "bytes",
    "busiest-messages", "median-messages", "busiest", "median-bytes" },
  { "per-value", "reach-ms", "shown" },
}

---@param heading string
---@param value_of fun(row: table): any a number, a string or nil
---@return sim.compare.Column
local function column(heading, value_of)
  return { heading = format.clean(heading), text = function(row)
    local value = value_of(row) or ""
    return type(value) == "number" and ("%.10g"):format(value) or format.clean(value)
  end }
end

---@param list sim.compare.Column[]
---@param names string[] the names of figures, or "graph"
local function add_true_figures(list, names)
  for _, one in ipairs(output.SIDES) do
    for _, name in ipairs(names) do
      local figure = figures.by_name[name]
      list[#list + 1] = column(one.prefix .. "spread." .. (figure and figure.output_key or name),
        function(row)
          if figure then
            return row[one.side].worst[name]
          end
          return row[one.side].graph
        end)
    end
  end
end

-- Appends to `list` the columns for the mean of each figure or custom metric that some row has.
-- With several seeds, each also gets columns for its confidence interval, its worst value and its
-- number of seeds. `sample_of` selects the statistics to read from a row.
---@param list sim.compare.Column[]
---@param rows sim.compare.Row[]
---@param how {prefix: string, ours: sim.compare.Figure[], keys: string[], has_seeds: boolean}
---@param sample_of fun(row: table): sim.compare.Sample?
local function add_estimates(list, rows, how, sample_of)
  local all = lists.append({}, how.ours)
  for _, name in ipairs(statistics.measure_names(statistics.of_rows(rows))) do
    lists.append(all, lists.map(how.keys, function(key) return figures.of_measure(name, key) end))
  end
  for _, figure in ipairs(all) do
    local function estimate_of(row)
      return statistics.get(sample_of(row), figure)
    end
    local fields = { "mean" }
    if how.has_seeds then
      fields = { "mean", "ci95", figure.is_gain and "min" or "max", "seeds" }
    end
    for _, field in ipairs(lists.filter(rows, estimate_of)[1] and fields or {}) do
      list[#list + 1] = column(how.prefix .. figure.name .. (how.has_seeds and "." .. field or ""),
        function(row) return (estimate_of(row) or {})[field] end)
    end
  end
end

---@param list sim.compare.Column[]
---@param rows sim.compare.Row[]
---@param how {is_wide: boolean?}
local function add_statistics(list, rows, how)
  local is_wide = how.is_wide
  local sides = statistics.of_rows(rows)
  local has_seeds = lists.filter(sides, function(side) return side.seeds > 1 end)[1] ~= nil
  local keys = is_wide and measures.KEYS or { "mean", "count", "p99" }
  for _, one in ipairs(output.SIDES) do
    local prefix = one.prefix
    add_estimates(list, rows, { prefix = prefix, keys = keys, has_seeds = has_seeds,
      ours = lists.filter(figures.all, function(figure)
        return has_seeds and (is_wide or not figure.is_true)
      end) }, function(row) return row[one.side].stats end)
    for number = 0, is_wide and mix.MAX_GROUPS or -1 do
      add_estimates(list, rows, { prefix = ("%sgroup%d."):format(prefix, number), keys = keys,
        has_seeds = has_seeds, ours = figures.of_group }, function(row)
        return lists.filter((row[one.side].stats or {}).groups or {}, function(group)
          return group.number == number
        end)[1]
      end)
    end
  end
end

--- Returns the CSV text.
---@param rows sim.compare.Row[]
---@param how {is_wide: boolean?} `is_wide` adds columns for how values spread, the swept values,
---   the groups of --mix, and all statistics of the custom metrics
---@return string
function csv.text(rows, how)
  local list = lists.append({ piped.text_column("script", "script"),
    piped.text_column("topology", "topology") }, piped.figure_columns(rows))
  if how.is_wide then
    for _, names in ipairs(TRUE_FIGURES) do
      add_true_figures(list, names)
    end
    local is_set = {}
    for _, row in ipairs(rows) do
      for name in pairs(row.setting or {}) do
        is_set[name] = true
      end
    end
    for _, name in ipairs(sorted.keys(is_set)) do
      list[#list + 1] = column("setting." .. name, function(row)
        return row.setting and row.setting[name]
      end)
    end
  end
  add_statistics(list, rows, how)
  if rows[1].limits and rows[1].plain.stats and rows[1].plain.stats.seeds > 1 then
    list[#list + 1] = column("overlaps", function(row) return row.overlaps and #row.overlaps end)
  end
  list[#list + 1] = piped.policy_column(rows)
  local lines = {}
  for r = 0, #rows do
    lines[r + 1] = table.concat(lists.map(list, function(one)
      return escape.csv(r == 0 and (one.csv or one.heading) or one.text(rows[r]))
    end), ",") .. "\n"
  end
  return table.concat(lines)
end

return csv
