-- How ./sim compare names, groups and ranks its rows, and how it fits their table into a terminal.

local comparison_table = require "sim.compare.comparison_table"
local conclusion = require "sim.compare.conclusion"
local estimates = require "sim.base.estimates"
local figures = require "sim.compare.figures"
local labels = require "sim.compare.labels"
local limits = require "sim.compare.limits"
local lists = require "sim.base.lists"
local migration = require "sim.store.part_migration"
local output = require "sim.compare.output"
local pages = require "sim.show.page"
local standings = require "sim.compare.standings"
local terminal_table = require "sim.compare.terminal_table"

-- Returns a row as --merge reads it. `more` has further keys of --json.
local function row_of(script, messages, most, more)
  local data = { script = script, topology = "grid", valid = "valid", fault_valid = "valid",
    msgs_per_op = messages, median = 1, most = most,
    fault_msgs_per_op = messages, fault_median = 1, fault_most = most }
  for key, value in pairs(more or {}) do
    data[key] = value
  end
  migration.upgrade(data, "compare", {})
  return output.decode(data)
end

local function compare(rows, bounds, names_faults)
  local goal = { cost = figures.named("messages"), bounds = bounds and limits.kind(bounds) or {},
    picks_winner = bounds ~= nil, names_faults = names_faults, needs_faults = names_faults }
  local groups = standings.rank(rows, goal, "kill:n0@1-2")
  return { rows = rows, goal = goal, valid = standings.validity(groups), groups = groups,
    choices = labels.of_choices(rows), header = { facts = {} } }
end

local function verdict(...)
  local mark, sentences = conclusion.of(compare(...))
  return mark .. " " .. table.concat(sentences, " ")
end

local function lossy(choice, loss, messages, most)
  return row_of(("a.lua %s --loss %d%%"):format(choice, loss), messages, most,
    { setting = { ["--loss"] = loss } })
end

-- Returns a row that has a figure of each seed, as in { messages = { 1, 2 }, max = { 9, 9 } }.
local function seeded(script, by_name)
  local stats = { seeds = #by_name.messages, figures = {}, measures = {} }
  local by_seed = { seeds = {}, figures = by_name }
  for name, values in pairs(by_name) do
    for seed, value in ipairs(values) do
      stats.figures[name] = estimates.add(stats.figures[name], estimates.of(value))
      by_seed.seeds[seed] = seed
    end
  end
  return row_of(script, stats.figures.messages.max, (stats.figures.max or { max = 9 }).max,
    { stats = stats, by_seed = by_seed, median = (stats.figures.median or { max = 1 }).max })
end

it("a choice is named only by what varies", function()
  for expected, case in pairs({
    ["window: 1, 2"] = { "x/a.lua k=3 window=1", "x/a.lua k=3 window=2" },
    [": a.lua, b.lua"] = { "./node x/a.lua", "./node y/b.lua" },
    [": x/a.lua, y/a.lua"] = { "x/a.lua", "y/a.lua" },
    [": default, k=1"] = { "a.lua", "a.lua k=1" },
    ["topology: grid, line"] = { "a.lua", "a.lua", "line" },
    ["j: 1, 2; k: 3, 4"] = { "a.lua j=1 k=3", "a.lua j=2 k=4" },
    ["k: 1, 2; topology: grid, line"] = { "a.lua k=1", "a.lua k=2", "line" },
  }) do
    local a, b = row_of(case[1], 1, 1), row_of(case[2], 1, 1, { topology = case[3] })
    local choices, texts = labels.of_choices({ a, b }), {}
    for i, heading in ipairs(choices.headings) do
      texts[i] = ("%s: %s, %s"):format(heading, choices.cells[a][i], choices.cells[b][i])
    end
    assert.equal(expected, table.concat(texts, "; "))
  end
end)

it("a condition is named by what it has, and then by what it lacks", function()
  assert.equal("with 1,000 nodes and 0.5% loss, without latency or faults",
    labels.of_condition({ ["--node-count"] = 1000, ["--loss"] = 0.5, ["--latency"] = 0 }, false))
  assert.equal("with 1 node and crash:n0@5",
    labels.of_condition({ ["--node-count"] = 1 }, "crash:n0@5"))
end)

it("a row of an earlier release gets its choice and its condition from its name", function()
  local row = row_of("a.lua k=1 --node-count 10 --loss 5% --mix 20%:k=2", 1, 1,
    { unmixed = "a.lua k=1 --node-count 10 --loss 5%",
      setting = { k = 1, ["--node-count"] = 10, ["--loss"] = 5, ["share of k=2"] = 20 } })
  assert.equal("a.lua k=1", row.choice)
  assert.same({ ["--node-count"] = 10, ["--loss"] = 5, ["--mix"] = "20%:k=2" }, row.condition)
end)

it("a row of an earlier release gets its header from its options", function()
  local function header_of(...)
    return row_of("a.lua", 1, 1, { format = 2, options = { ... } }).header
  end
  assert.same({ facts = { "--rate 5" }, faults = "--nemesis kill" },
    header_of("--nemesis kill", "--rate 5"))
  assert.same({ facts = { "--challenge 3c", "--nemesis partition" } },
    header_of("--challenge 3c", "--nemesis partition"))
end)

it("a row of format 2 loses its old ranking, and the reply times among its latencies", function()
  local function upgraded(shown)
    local row = row_of("a.lua", 1, 200, { format = 2, options = {}, limits = "best", is_tied = true,
      overlaps = {}, spread = { graph = "star", shown = shown },
      stats = { seeds = 1, figures = { max = estimates.of(200) }, measures = {} } })
    return output.encode(row, compare({ row }).goal)
  end
  local data = upgraded(1)
  assert.same({ 3, "star", "grid", 200, 200 },
    { data.format, data.topology, data.given_topology, data.most, data.figures.max })
  assert.same({}, { data.limits, data.is_tied, data.overlaps })
  data = upgraded(0)
  assert.same({}, { data.median, data.most, data.figures.max, data.stats.figures.max })
end)

describe("the winner", function()
  it("is the quickest of the rows of equal cost", function()
    local rows = lists.map({ { "line", 7, 266, 686 }, { "ring", 7, 0, 400 }, { "star", 7, 0, 199 },
      { "total", 9, 0, 100 } }, function(case)
      return row_of("a.lua", case[2], case[4], { topology = case[1], median = case[3] })
    end)
    assert.same({ "star cheapest", "ring within", "line within", "total within" },
      lists.map(compare(rows, "max=999").groups[1].lines, function(line)
        return line.row.topology .. " " .. line.standing
      end))
  end)

  local CLOSE = "VALID a and b are the cheapest within the limits, but too close to tell apart."
  local CLEAR = "VALID a is the cheapest within the limits."

  it("must be ahead by more than the noise of the seeds", function()
    local function against(values)
      return verdict({ seeded("a", { messages = { 30, 36, 33 } }),
        seeded("b", { messages = values }) }, "max=100")
    end
    assert.equal(CLOSE, against({ 37, 34, 33 }))
    assert.equal(CLEAR, against({ 31, 37, 34.1 }))
  end)

  it("must have a lower figure in the table, even with one seed", function()
    assert.equal(CLOSE, verdict({ row_of("a", 36.79, 9), row_of("b", 36.81, 9) }, "max=100"))
    assert.equal(CLEAR, verdict({ row_of("a", 36.7, 9), row_of("b", 36.8, 9) }, "max=100"))
  end)

  it("must be clearly quicker, if every seed has the same cost", function()
    local function against(medians, maxima)
      return verdict({
        seeded("a", { messages = { 7, 8, 9 }, median = { 0, 5, 0 }, max = { 20, 30, 25 } }),
        seeded("b", { messages = { 7, 8, 9 }, median = medians, max = maxima }) }, "max=100")
    end
    assert.equal(CLOSE, against({ 9, 0, 0 }, { 35, 25, 20 }))
    assert.equal(CLEAR, against({ 9, 0, 0 }, { 80, 91, 85 }))
    assert.equal(CLEAR, against({ 10, 15, 11 }, { 15, 25, 20 }))
    assert.matches("a and b tie", against({ 0, 5, 0 }, { 20, 30, 25 }))
  end)

  it("is unknown, and not missing, if the runs of a condition could not be judged", function()
    local unknown = row_of("a", 0, 0, { valid = "unknown", is_empty = true })
    assert.equal("UNKNOWN No row could be judged.", verdict({ unknown }, "max=100"))
    assert.matches("^INVALID", verdict({ row_of("a", 1, 900, { valid = "unknown" }) }, "max=100"))
  end)

  it("is chosen for each condition, in the order of their values", function()
    assert.equal("INVALID With 20% loss, no choice stays within the limits. With 5% loss, k=1 is "
      .. "the cheapest within the limits. With 10% loss, it is k=2.",
      verdict({ lossy("k=1", 20, 1, 900), lossy("k=2", 20, 2, 900), lossy("k=1", 10, 1, 900),
        lossy("k=2", 10, 2, 9), lossy("k=1", 5, 1, 9), lossy("k=2", 5, 2, 9) }, "max=100"))
  end)

  it("is named once for all conditions that it wins, if there are many", function()
    local rows = {}
    for loss = 1, 12 do
      lists.append(rows, { lossy("k=1", loss, 1, 10 * loss), lossy("k=2", loss, 2, 9) })
    end
    assert.equal("VALID Under 10 of 12 conditions, k=1 is the cheapest within the limits. Under 2 "
      .. "of 12 conditions, it is k=2.", verdict(rows, "max=100"))
  end)

  it("must be valid and within the limits under a fault that the user has named", function()
    for _, harm in ipairs({ { fault_valid = "INVALID" }, { fault_most = 900 },
      { fault_defect = "values are late" } }) do
      assert.equal("VALID Without faults, a.lua is the cheapest within the limits. With "
        .. "kill:n0@1-2, it is b.lua.",
        verdict({ row_of("a.lua", 1, 9, harm), row_of("b.lua", 2, 9) }, "max=100", true))
    end
  end)

  it("may be slow under the default partitions, and gets a warning if it fails there", function()
    assert.equal("VALID a.lua is the cheapest within the limits.",
      verdict({ row_of("a.lua", 1, 9, { fault_most = 900 }), row_of("b.lua", 2, 9) }, "max=100"))
    assert.matches("^DOUBT a.lua is the cheapest.* It can fail in partitions", verdict(
      { row_of("a.lua", 1, 9, { fault_valid = "INVALID" }), row_of("b.lua", 2, 9) }, "max=100"))
  end)

  it("is named before a tie, which needs only the same cost and latencies", function()
    local rows = { row_of("k=1", 1, 9, { spread = { graph = "grid", hops = 2 } }),
      row_of("k=2", 1, 9, { spread = { graph = "grid", hops = 3 }, fault_most = 900 }) }
    assert.equal("VALID With kill:n0@1-2, k=1 is the cheapest within the limits. Without faults, "
      .. "k=1 and k=2 tie for the cheapest within the limits.", verdict(rows, "max=100", true))
  end)

  it("must reach enough nodes under the partitions of a challenge", function()
    local function reaching(script, messages, share)
      return row_of(script, messages, 9, { spread = { graph = "grid", reached = 1 },
        fault_spread = { graph = "grid", reached = share } })
    end
    local rows = { reaching("a.lua", 1, 0.5), reaching("b.lua", 2, 1) }
    local goal = compare(rows, "reached=90%").goal
    goal.needs_faults = true
    assert.equal("b.lua", standings.rank(rows, goal, "")[1].leaders[1].row.script)
  end)

  it("does not exist if there is only one choice", function()
    local rows = { lossy("k=1", 0, 1, 9), lossy("k=1", 5, 2, 900) }
    assert.equal("INVALID It is valid and within the limits only without loss.",
      verdict(rows, "max=100"))
    assert.same({ "within", "missed" }, { rows[1].plain.standing, rows[2].plain.standing })
  end)
end)

it("the table fits any terminal, and keeps every name, remark and important figure", function()
  local long = ("long"):rep(8) .. ".lua"
  local shown = comparison_table.of(compare({ row_of(long, 1234.5, 123456),
    row_of("b.lua", 2, 9, { defect = "late" }), row_of("c.lua", 3, 9) }, "max=100,messages=20"))
  for width = 40, 80 do
    local page = pages.new({ width = width })
    local missing = terminal_table.add(page, shown)
    for _, line in ipairs(page.lines) do
      assert(#line < width, line)
    end
    for _, text in ipairs({ long, "1234.5", "123,456 ms", "100 ms", "WARNING", "cheapest" }) do
      assert.matches(text, page:text(), 1, true)
    end
    assert(page:text():find("too slow, too many messages") or page:text():find("ms  over limit"))
    assert.equal(page:text():find("median") == nil, missing[1] == "median latency")
  end
end)

it("a remark stays beside its figures in 80 columns, however long the names are", function()
  for length = 1, 70 do
    local page = pages.new({ width = 80 })
    terminal_table.add(page, comparison_table.of(compare({ row_of(("a"):rep(length), 30, 900),
      row_of("b", 2, 9), row_of("c", 2, 9) }, "max=100,messages=20")))
    local text = page:text()
    assert(text:find("ms  too slow, too many messages\n") or text:find("ms  over limit\n"), text)
    assert.matches("\n b  [^\n]* ms  tied", text)
  end
end)

it("the latencies keep their columns, however long the names and the remarks are", function()
  for length = 1, 70 do
    local page = pages.new({ width = 80 })
    local missing = terminal_table.add(page, comparison_table.of(compare({
      row_of(("a"):rep(length), 30, 900, { fault_valid = "INVALID" }),
      row_of("b", 2, 9, { spread = { graph = "star" } }) })))
    assert.same(page:text():find("topology") and {} or { "topology" }, missing)
    assert.matches("30.0 +1 ms +900 ms  INVALID", page:text())
    assert(length > 20 or page:text():find("topology"), page:text())
    assert(length > 35 or page:text():find("a  [^\n]*30.0"), page:text())
  end
end)

it("a row that is invalid only in partitions says so, however long its name is", function()
  local starred = 0
  for length = 1, 70 do
    local page = pages.new({ width = 80 })
    terminal_table.add(page, comparison_table.of(compare({
      row_of(("a"):rep(length), 30, 900, { fault_valid = "INVALID" }), row_of("b", 2, 9) })))
    if page:text():find("INVALID in partitions") then
      assert.not_matches("%*", page:text())
    else
      assert.matches("INVALID%*\n %* only in the extra runs with partitions\n", page:text())
      starred = starred + 1
    end
  end
  assert.is_true(starred > 0)
end)

it("neither a win nor a warning hides a failure in partitions", function()
  local function remarks(more, bounds)
    more.fault_valid = "INVALID"
    local rows = { row_of("a", 1, 9, more), row_of("b", 2, 9) }
    local line = lists.find(comparison_table.of(compare(rows, bounds)).sections[1].lines,
      function(one) return one.name == "a" end)
    return { line.remark, line.brief }
  end
  assert.same({ "cheapest, fails in partitions", "cheapest, can fail" }, remarks({}, "max=100"))
  assert.same({ "WARNING, INVALID in partitions", "INVALID*" }, remarks({ defect = "late" }))
  assert.same({ "WARNING, fails in partitions", "WARNING" }, remarks({ defect = "late" }, "max=99"))
  assert.same({ "UNKNOWN, INVALID in partitions", "INVALID*" }, remarks({ valid = "unknown" }))
  assert.same({ "INVALID", "INVALID" }, remarks({ valid = "INVALID" }))
end)
