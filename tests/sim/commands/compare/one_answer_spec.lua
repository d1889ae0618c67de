-- #full
-- ./sim compare gives one answer on the screen, in CSV, in JSON and in its exit status, and that
-- answer agrees with single runs of ./sim test.

local figures = require "sim.compare.figures"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")

local HUB = "challenges/broadcast_3e.lua "
local SMALL = " --node-count 6 --rate 20 --time-limit 4 --latency 50 "

-- Returns the cells of a line of CSV.
local function cells_of(line)
  local cells, rest = {}, line .. ","
  while rest ~= "" do
    local cell, after = rest:match('^"(.-)",(.*)')
    if not cell then
      cell, after = rest:match("^(.-),(.*)")
    end
    table.insert(cells, cell)
    rest = after
  end
  return cells
end

-- Returns the rows of a CSV text, by heading. Fails unless the headings are unique.
local function rows_of(text)
  local lines = shell.lines(text)
  local headings = cells_of(table.remove(lines, 1))
  assert.same(headings, lists.distinct(headings))
  return lists.map(lines, function(line)
    local row, cells = {}, cells_of(line)
    assert.equal(#headings, #cells)
    for i, heading in ipairs(headings) do
      row[heading] = tonumber(cells[i]) or cells[i]
    end
    return row
  end)
end

describe("./sim compare", function()
  local sh = shell.open(teardown)

  -- Returns the screen, the rows of CSV and of JSON, and the exit status that all of them have.
  local function answers(arguments)
    local function run(form)
      return sh:run("./sim compare " .. arguments .. form)
    end
    local screen, csv, data = run(""), run(" --csv"), run(" --json")
    assert.same({ screen.status, screen.status }, { csv.status, data.status }, screen.err)
    return { screen = screen.out, csv = rows_of(csv.out), json = json.decode(data.out),
      status = screen.status }
  end

  local function standings(rows)
    return lists.map(rows, function(row)
      return ("%s: %s %s %s"):format(row.condition, row.topology, row.standing, row.missed)
    end)
  end

  it("ranks within the condition of a fault that the user has named", function()
    local run = SMALL .. "--faults pause:n0@1-4 --seeds 1 --limits median=800"
    local got = answers(HUB .. "topology=star,total" .. run)
    assert.same({ "without faults: star cheapest ", "without faults: total within ",
      "with pause:n0@1-4: star missed median", "with pause:n0@1-4: total cheapest " },
      standings(got.csv))
    assert.same({ "", "pause:n0@1-4" }, { got.csv[1].faults, got.csv[3].faults })
    assert.matches("Without faults, star is the cheapest within the limits.\n"
      .. "   With pause:n0@1-4, it is total.\n", got.screen, 1, true)
    local star = got.json[1]
    assert.same({ "star", "cheapest", "missed", { "median" }, 0 },
      { star.topology, star.standing, star.fault_standing, star.fault_missed, got.status })
    assert.equal(1, answers(HUB .. "topology=star" .. run).status)
  end)

  it("fails if one condition has no choice within the limits, and no condition wins", function()
    local got = answers(HUB .. "window=0.3,1 --loss 0,20% --seeds 1 --limits all=1200" .. SMALL)
    assert.equal(1, got.status)
    assert.matches("With 20% loss, no choice stays within the limits.\n"
      .. "   Without loss, window=1 is the cheapest within the limits.\n", got.screen, 1, true)
    assert.same({ "cheapest", "within", "failed", "missed" },
      lists.map(got.csv, function(row) return row.standing end))
    local last = got.csv[4]
    assert.same({ HUB .. "window=0.3", 0.3, 20 },
      { last.choice, last["setting.window"], last["setting.--loss"] })
  end)

  it("names no winner if a limit or the cost has an unknown name", function()
    local run = HUB .. "window=0.2,1 --node-count 3 --time-limit 2 --latency 100 --seeds 1 "
    for _, goal in ipairs({ "--limits max=500,latency=300", "--limits max=5000 --cost latency" }) do
      local got = answers(run .. goal .. " --page " .. sh:path("unknown.html"))
      assert.equal(254, got.status)
      assert.matches("? There is no winner", got.screen, 1, true)
      assert.not_matches("cheapest", got.screen .. json.encode({ got.csv, got.json }))
      assert.not_matches("is the cheapest", shell.read(sh:path("unknown.html")))
    end
  end)

  it("says so if it has no room for the graphs that the scripts chose", function()
    local function script(graph)
      return sh:write(("a_long_name_for_a_%s.lua"):format(graph), ([[
        local node = require "hearsay"
        local values = require("hearsay.seen").new()
        local function take(msg)
          for _, id in ipairs(values:add(msg.body.message) and %s or {}) do
            node.send(id, { type = "news", message = msg.body.message })
          end
        end
        node.on("news", take)
        node.on("broadcast", function(msg) take(msg) return { type = "broadcast_ok" } end)
        node.on("topology", function() return { type = "topology_ok" } end)
        node.on("read", function() return { type = "read_ok", messages = values } end)]])
        :format(graph == "total" and "node.peers" or 'node.id == "n0" and node.peers or { "n0" }'))
    end
    local command = ("./sim compare %s %s --time-limit 2 --seeds 1 --limits all=2000 --latency 100 "
      .. "--node-count 6"):format(script("total"), script("star"))
    assert.matches('Add --verbose to see "topology"', sh:run(command).out, 1, true)
    assert.matches("verdict +topology.-star.lua +valid +star .-total.lua +valid +total ",
      sh:run(command .. " --verbose").out)
  end)

  it("takes as `reached` the lower of the two shares of test", function()
    local run = "challenges/variants/broadcast_push_pull.lua --node-count 9 --latency 100 "
      .. "--time-limit 5 --rate 20 --faults crash:n0@2 --json "
    local spread = json.decode(sh:run("./sim test --no-report --store " .. sh:path("store") .. " "
      .. run).out).spread
    assert.is_true(spread["shown-fraction"] < spread["reached-fraction"])
    local row = json.decode(sh:run("./sim compare --seeds 1 " .. run).out)[1]
    assert.near(spread["shown-fraction"], row.fault_figures.reached, 1e-6)
  end)

  it("exports the graph that was used, and each figure under its name in --limits", function()
    local got = answers(HUB .. "topology=star,ring --payload 1kB --limits all=5000" .. SMALL)
    for i, graph in ipairs({ "star", "ring" }) do
      local row, data = got.csv[i], got.json[i]
      assert.same({ graph, graph, "bytes", "bytes" },
        { row.topology, data.topology, row.cost, data.cost })
      for _, name in ipairs(figures.names) do
        assert.near(data.figures[name], row[name], 1e-4, name)
        assert.near(data.stats.figures[name].mean, row[name .. ".mean"], 1e-4, name)
      end
    end
    assert.equal("", answers("challenges/echo_1.lua --time-limit 1").csv[1].topology)
  end)

  it("has the worst of three runs of test, and checks one seed under partitions", function()
    local worst = { ["per-value"] = 0, messages = 0, max = 0 }
    for seed = 1, 3 do
      local results = json.decode(sh:run(("./sim test %s --json --no-report --store %s --seed %d")
        :format(HUB .. SMALL, sh:path("store"), seed)).out)
      for name, value in pairs({ ["per-value"] = results.spread["messages-per-value"],
        messages = results.net.servers["msgs-per-op"],
        max = results.workload["stable-latencies"]["1"] }) do
        worst[name] = math.max(worst[name], value)
      end
    end
    local function row_with(options)
      return rows_of(sh:run("./sim compare --csv " .. HUB .. SMALL .. options).out)[1]
    end
    local row = row_with("")
    for name, value in pairs(worst) do
      assert.near(value, row[name], 1e-6, name)
    end
    assert.same({ 3, 1 }, { row.seeds, row.fault_seeds })
    assert.equal(2, row_with("--seeds 2").fault_seeds)
    local named = json.decode(sh:run("./sim compare --json --nemesis loss " .. HUB .. SMALL).out)
    assert.equal(3, named[1].fault_stats.seeds)
  end)

  it("counts messages per value, unless a limit or a challenge names operations", function()
    local flood = "./sim compare challenges/broadcast_3b.lua --topology tree4 --time-limit 1 "
      .. "--seeds 1 --rate 10 "
    assert.matches("with 5 nodes +4 .*with 25 nodes +24 .*with 100 nodes +99 ",
      sh:run(flood .. "--node-count 5,25,100").out)
    for options, cost in pairs({ ["--limits max=9"] = "per-value", ["--challenge 3b"] = "per-value",
      ["--limits messages=9"] = "messages", ["--challenge 3d --node-count 5"] = "messages",
      ["--cost messages"] = "messages" }) do
      assert.equal(cost, json.decode(sh:run(flood .. options .. " --json").out)[1].cost, options)
    end
    assert.equal("messages",
      json.decode(sh:run("./sim compare challenges/echo_1.lua --time-limit 1 --json").out)[1].cost)
  end)

  it("names no winner if the next seed may reverse it", function()
    local noisy = sh:write("noisy.lua", [[
      local node = require "hearsay"
      local skip = node.parameters({ skip = 0 }, ...).skip
      node.on("echo", function(msg)
        for _ = 1, skip do math.random() end
        for _ = 1, math.random(9) do node.send(node.peers[1], { type = "noise" }) end
        return { type = "echo_ok", echo = msg.body.echo }
      end)
      node.on("noise", function() end)]])
    local got = answers(noisy .. " skip=0,1 -w echo --time-limit 2 --rate 20 --limits max=100")
    assert.same({ 0, "close", "close", "close", "close" }, { got.status, got.csv[1].standing,
      got.csv[2].standing, got.json[1].standing, got.json[2].standing })
    assert.matches("too close to tell apart", (got.screen:gsub("%s+", " ")))
    assert.not_matches("is the cheapest", got.screen)
  end)

  it("has no stable latency if no read showed a value, also after a merge", function()
    local hidden = sh:write("hidden.lua", [[
      local json, node = require "hearsay.json", require "hearsay"
      node.on("broadcast", function() node.sleep(0.2) return { type = "broadcast_ok" } end)
      node.on("topology", function() return { type = "topology_ok" } end)
      node.on("read", function() return { type = "read_ok", messages = json.array() } end)]])
    local got = answers(hidden .. " --time-limit 2 --seeds 1")
    local merged = answers("--merge " .. sh:write("hidden.json", json.encode(got.json)))
    for _, one in ipairs({ got, merged }) do
      local data = one.json[1]
      assert.same({ "", "" }, { one.csv[1].median, one.csv[1].max })
      assert.same({}, { data.median, data.most, data.figures.max, data.stats.figures.max })
      assert.not_matches("200", one.screen)
    end
  end)

  it("keeps its headings unique, whatever the metrics are called", function()
    local script = sh:write("own.lua", shell.read("challenges/echo_1.lua")
      .. 'node.on_init(function() node.measure("x", 1) node.measure("fault_x", 2) end)')
    local row = answers(script .. " --time-limit 1 --seeds 1").csv[1]
    assert.same({ 1, 2 }, { row["x:mean"], row["fault_x:mean"] })
  end)

  it("gives a pipe what a terminal gets", function()
    local command = "./sim compare challenges/broadcast_3b.lua " .. HUB .. SMALL
      .. "--nemesis-interval 1 --seeds 1 --color never 2>/dev/null"
    local shown = sh:run(("script -qec %s /dev/null")
      :format(shell.quote("stty rows 24 cols 80; " .. command)))
    if shown.out == "" then
      return pending("needs the program script of util-linux")
    end
    assert.equal((shown.out:gsub("\r", "")), sh:run(command).out)
  end)
end)
