-- The command `topology` beside igraph (graphs.py), on a sparse edge list and on a full table of
-- latencies. Both start from the same CSV file, and must arrive at the same figures.

local json = require "hearsay.json"
local random_graphs = require "hearsay.topology.random_graphs"
local shell = dofile("tests/helpers/shell.lua")

local graphs = {}

-- A random tree, and as many random links again.
local function edge_list(count)
  local random, lines = random_graphs.stream(1), { "source,target" }
  for node = 2, count do
    table.insert(lines, ("h%d,h%d"):format(node, random(node - 1)))
    table.insert(lines, ("h%d,h%d"):format(random(count), random(count)))
  end
  return table.concat(lines, "\n") .. "\n"
end

local function latency_table(count)
  local header, lines = { "" }, {}
  for from = 1, count do
    local cells = { "city" .. from }
    for to = 1, count do
      table.insert(cells, from == to and 0 or 2 + (from + to) % 200)
    end
    table.insert(header, cells[1])
    table.insert(lines, table.concat(cells, ","))
  end
  return table.concat(header, ",") .. "\n" .. table.concat(lines, "\n") .. "\n"
end

local ROWS = {
  { name = "topology of 10,000 nodes", make = edge_list, count = 10000, target = 5 },
  { name = "topology of 1,000 cities", make = latency_table, count = 1000, target = 0.5 },
}

local function python_with_igraph()
  for _, python in ipairs({ "python3", "/usr/bin/python3" }) do
    if os.execute(python .. " -c 'import igraph' >/dev/null 2>&1") then
      return python
    end
  end
  return nil
end

-- Returns the processor seconds of a command, and the figures that it prints.
local function measure(bench, command)
  local output = bench.folder .. "/figures.json"
  local cost = bench.measure("feed", "/dev/null",
    ("sh -c 'exec %s >%s 2>/dev/null'"):format(command, output))
  return cost.cpu_s, assert(json.decode(shell.read(output)))
end

local function compare(bench, row)
  local path = shell.write(bench.folder .. "/graph.csv", row.make(row.count))
  local seconds, ours = measure(bench, "./sim topology --json " .. path)
  local python, baseline, theirs = python_with_igraph(), nil, {}
  if python then
    baseline, theirs = measure(bench, python .. " tests/project/bench/graphs.py " .. path)
  else
    print(row.name .. ": no baseline, since igraph is missing; scripts/deps bench installs it")
  end
  ours["cut-nodes"] = #ours["cut-nodes"]
  for name, figure in pairs(theirs) do
    assert(math.abs(ours[name] - figure) < 1e-6, "igraph finds another figure for " .. name)
  end
  bench.report({ group = "graphs", name = row.name, unit = "s", figure = seconds,
    baseline = baseline, target = row.target })
end

function graphs.run(bench)
  for _, row in ipairs(ROWS) do
    if bench.wants(row.name) then
      compare(bench, row)
    end
  end
end

return graphs
