-- The same flood in our simulator, SimPy, SimGrid and a bare Lua loop: see floods/node.lua.
-- The others have no clients, journal, checker or JSON. Each runs once, since it takes long.

local json = require "hearsay.json"
local node_ids = require "sim.options.node_ids"
local shell = dofile("tests/helpers/shell.lua")
local topology = require "hearsay.topology"

local flood = {}

local FOLDER = "tests/project/bench/floods/"

-- The command of each other simulator, or nil if it is not installed.
local function others(bench)
  local simgrid = bench.folder .. "/with_simgrid"
  local function works(command)
    return os.execute(command .. " >/dev/null 2>&1")
  end
  local python = works("python3 -c 'import simpy'") and "python3"
    or works("/usr/bin/python3 -c 'import simpy'") and "/usr/bin/python3"
  return {
    { name = "SimPy", target = 2, command = python and python .. " " .. FOLDER .. "with_simpy.py" },
    { name = "SimGrid", target = 2, command = works(("c++ -std=c++17 -O2 -o %s %swith_simgrid.cpp "
      .. "-lsimgrid"):format(simgrid, FOLDER)) and simgrid },
    { name = "bare Lua", command = "./node --lua " .. FOLDER .. "bare.lua" },
  }
end

-- Writes the graph of our run for the others.
local function write_graph(path, count)
  local ids, lines = node_ids.numbered(count), {}
  local graph = topology.build("random:4", ids, 1)
  for i, id in ipairs(ids) do
    lines[i] = table.concat(graph[id], " "):gsub("n", "") .. "\n"
  end
  return shell.write(path, table.concat(lines))
end

-- Runs ours. Returns what it cost, and its results.
local function ours(bench, count)
  local store = bench.folder .. "/store"
  local cost = bench.measure("feed", "/dev/null", ("./sim test %snode.lua --node-count %d "
    .. "--topology random:4 --latency 10 --rate 20 --time-limit 5 --no-report --store %s"):format(
    FOLDER, count, store))
  local results = assert(json.decode(shell.read(store .. "/latest/results.json")))
  assert(results["valid?"] == true, "the flood is not valid")
  return cost, results
end

local function compare(bench, count, label)
  local cost, results = ours(bench, count)
  local graph = write_graph(bench.folder .. "/graph.txt", count)
  bench.report({ group = "flood", name = label .. ", memory a node", unit = "kB",
    figure = cost.rss_kb * 1.024 / count, most = count >= 10000 and 130 or nil })
  for _, other in ipairs(others(bench)) do
    if other.command then
      local delivered = bench.folder .. "/delivered.txt"
      local theirs = bench.measure("feed", "/dev/null", ("sh -c 'exec %s %s %d >%s 2>/dev/null'")
        :format(other.command, graph, results.spread["value-count"], delivered))
      assert(tonumber(shell.read(delivered)) == results.net.servers["recv-count"],
        other.name .. " has delivered another number of messages")
      bench.report({ group = "flood", name = label .. ", " .. other.name, unit = "s",
        figure = cost.cpu_s, baseline = theirs.cpu_s,
        target = count >= 10000 and other.target or nil })
    else
      print(("%s, %s: skipped; scripts/deps bench installs it"):format(label, other.name))
    end
  end
end

function flood.run(bench)
  for _, size in ipairs({ { 1000, "flood on 1,000" }, { 10000, "flood on 10,000" } }) do
    if bench.wants(size[2]) then
      compare(bench, table.unpack(size))
    end
  end
end

return flood
