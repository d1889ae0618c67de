-- Draws a command, a correct solution, a fault that it survives, a network, a topology and an
-- engine. The simulator must find nothing, give a reason if it refuses, and print commands that
-- repeat their runs.

local workspace = dofile("tests/sim/findings/verdicts/workspace.lua")
local engines = require "sim.engines"
local faults = require "sim.nemesis.faults"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local native = dofile("tests/sim/supervisor/native/lab.lua")
local randoms = require "hearsay.random"
local faulty_nodes = dofile("tests/sim/findings/verdicts/faulty_nodes.lua")
local shell = dofile("tests/helpers/shell.lua")
local solutions = dofile("tests/challenges/solutions.lua")

local combinations = {}

local expect = workspace.expect

-- What a user may bring.
local FILES = {
  ["two.lua"] = [[return { regions = { "europe", "asia" }, nodes = { n0 = "asia" }, jitter = 5,
    latency = { { 2, 110 }, { 110, 2 } }, bandwidth = { default = 50, asia = 20, n0 = 1000 } }]],
  ["chain.lua"] = [[return function(ids)
    local graph = {}
    for i, id in ipairs(ids) do
      graph[id] = { ids[i + 1] }
      table.insert(graph[id], ids[i - 1])
    end
    return graph
  end]],
  ["cities.csv"] = "source,target,latency\nparis,london,5\nlondon,boston,35\nboston,paris,40\n",
  ["one_link.lua"] = [[local partition = require "sim.nemesis.partition"
  return { help = "two nodes cannot reach each other", begin = function(cluster, random)
    local a, b = table.unpack(random:shuffle({ table.unpack(cluster.nodes) }))
    if b then
      return a .. " and " .. b .. " apart", partition.apply(cluster, { [a] = { b }, [b] = { a } })
    end
  end }]],
}

local NETWORKS = { "", "", "--latency 100", "--latency 20 --latency-dist exponential",
  "--latency 50 --latency-dist uniform --no-head-of-line", "--network world",
  "--network datacenter", "--network two.lua" }
local TOPOLOGIES = { "", "line", "ring", "tree4", "star", "total", "hypercube", "random:3",
  "small-world", "scale-free", "clusters:2", "chain.lua", "cities.csv" }
local NODES = { "", "--node-count 1", "--node-count 2", "--node-count 3", "--node-count 3",
  "--node-count 6", "--nodes a,b,c" }
local EXTRAS = { "--strict", "--recovery 60", "--converge", "--operations 3", "--operations 12",
  "--warm-up 1", "--concurrency 2", "--concurrency 3n", "--batch-time 10", "--sync-time 20",
  "--payload 1kB", "--quiet-time 20" }

-- The reasons for which a combination may be refused.
local REFUSALS = {
  "the fault region needs a network with regions",
  "--converge: nodes of the workload %S+ have no data to compare",
  "runs in virtual time only, since a run in real time does not repeat",
  "cities.csv: it names 3 nodes, and the cluster has only",
  "regions: london is the id of a node",
  "two.lua: nodes: there is no node n0",
  "a partition needs a node on the other side",
  "%-%-topology has no effect, since the script chooses its own graph",
}

-- Wrong programs, the faults that they do not survive, programs that do, and options.
local REPAIRS = {
  { "broadcast_3b.lua", "partition,loss,one-way", "broadcast_3c.lua" },
  { "broadcast_3b.lua", "cut,peer-loss", "broadcast_3e.lua" },
  { "kafka_5a.lua durable=false", "kill", "kafka_5a.lua durable=true", "--node-count 1" },
  { "kafka_5c.lua", "kill", "variants/kafka_5c_durable.lua", "--node-count 2" },
  { "lin_kv.lua durable=false", "kill", "lin_kv.lua durable=true", "--node-count 1" },
  { "txn_list_append.lua durable=false", "kill", "txn_list_append.lua durable=true",
    "-w txn-list-append --node-count 1" },
}

local function pick(random, list)
  return list[random:upto(#list)]
end

local function join(...)
  return table.concat(lists.filter({ ... }, function(word) return word ~= "" end), " ")
end

---@class Combination
---@field random table
---@field solution table see tests/challenges/solutions.lua
---@field workload string
---@field engine table see sim.engines
---@field program string
---@field cluster string options for the nodes, the network and the topology
---@field arguments string of the script
---@field fault string?
---@field second string? another fault, for a single run

local IN_C = { path = "tests/sim/programs/counter.c",
  case = { but = "kill", options = "-w g-counter " } }

local function has_wasm()
  return native.can("node --version") and native.can("echo 'int main(void) {}' | "
    .. "clang --target=wasm32-wasi -x c -o /dev/null -")
end

-- Returns a solution, an engine, and how to name the program for it.
local function draw_program(random, is_quick)
  local solution, share = pick(random, solutions.find()), random:unit()
  local has_disk = solutions.has_disk(solution)
  local command = ("--bin %s"):format(shell.quote(join("env", "./node",
    solution.path, solution.case.arguments or "")))
  local has_finals = require("sim.workloads").get(solutions.workload(solution)).final
  if share < 0.1 and not is_quick and not has_disk and not native.obstacle() then
    return solution, engines.supervised, "--virtual-time " .. command
  elseif share > 0.1 and share < 0.15 and not is_quick and has_wasm() then
    return IN_C, engines.wasm, "--wasm " .. IN_C.path
  elseif share > 0.9 and not is_quick and not has_finals then -- else it would wait for 10 s
    return solution, engines.process, "--real-time " .. solution.path
  end
  return solution, engines.lua, solution.path
end

---@return Combination
local function draw(random, is_quick)
  local solution, engine, program = draw_program(random, is_quick)
  local c = { random = random, solution = solution, workload = solutions.workload(solution),
    engine = engine, program = program }
  local has_arguments = solution.case.arguments and c.engine ~= engines.supervised
  c.arguments = has_arguments and "-- " .. solution.case.arguments or ""
  local topology = c.workload == "broadcast" and pick(random, TOPOLOGIES) or ""
  local has_own_nodes = (solution.case.options or ""):find("--node-count", 1, true)
  local nodes = (has_own_nodes or topology == "cities.csv") and "" or pick(random, NODES)
  local options = (solution.case.options or ""):gsub("%-w %S+ ", ""):gsub(" $", "")
  c.cluster = join("-w", c.workload, options, nodes, pick(random, NETWORKS),
    topology ~= "" and "--topology " .. topology or "")
  local survived = lists.filter(solutions.survived(solution), function(name)
    return engines.can(c.engine, name)
  end)
  if lists.contains(survived, "peer-loss") and random:unit() < 0.1 then
    c.cluster = join(c.cluster, "--loss 2%")
  end
  if lists.contains(survived, "cut") then
    table.insert(survived, "one_link.lua")
  end
  c.fault = random:unit() < 0.9 and pick(random, survived) or nil
  c.second = random:unit() < 0.3 and pick(random, survived) or nil
  return c
end

local function fault_options(c)
  local share = c.random:unit()
  if not c.fault then
    return ""
  elseif share < 0.25 and faults.traits(c.fault).ambush then
    return "--ambush " .. c.fault
  elseif share < 0.5 then
    local group = faults.traits(c.fault).takes_nodes and pick(c.random, { "", ":30%" }) or ""
    return ("--faults %s%s@0.2-0.7,%s@0.5-%d"):format(c.fault, group, c.second or c.fault,
      c.random:upto(3))
  end
  return ("--nemesis %s --nemesis-interval %s"):format(table.concat({ c.fault, c.second }, ","),
    pick(c.random, { 0.3, 1 }))
end

-- The options of one run.
local function run_options(c)
  local is_real = c.engine == engines.process
  local extras = lists.filter(EXTRAS, function(extra)
    local has_to_wait = extra == "--converge" or extra:find("quiet")
    return c.random:unit() < 0.2 and not (is_real and has_to_wait)
  end)
  return join(c.program, c.cluster, fault_options(c), "--rate 20 --time-limit",
    is_real and 1 or c.random:upto(4), "--seed", c.random:upto(1000), table.concat(extras, " "))
end

local function is_refusal(text)
  return lists.filter(REFUSALS, function(reason) return text:find(reason) end)[1] ~= nil
end

-- Runs a command. Returns nil if it is refused for a known reason.
local function attempt(at, command)
  local ran = at:run(command)
  if ran.status < 254 then
    return ran
  end
  expect(is_refusal(ran.err), ran, "it is refused")
end

-- Maelstrom wants a success of each kind, and enough to judge. A short run with faults may well
-- miss that, unless it limits its operations.
local function expect_nothing_found(ran, results)
  local workload = results.workload
  expect(not results.defects and results.exceptions["valid?"] and not results["cannot-judge"]
    and (not results.converged or results.converged["valid?"] ~= false)
    and (workload["valid?"] ~= false or workload["nothing-to-judge"]), ran, "it finds something")
  expect(ran.status == 0 or not ran.command:find("--operations", 1, true), ran, "it does not pass")
end

-- Each command gets the workspace and the combination.
local commands = {}

function commands.test(at, c)
  local ran = attempt(at, join("./sim test --verbose", run_options(c), c.arguments))
  if not ran then
    return
  end
  local results, verdict = at:stored("results.json"), at:stored("run.json").verdict
  expect_nothing_found(ran, results)
  expect(not (ran.text:find("missed some") and verdict:find("reached every reader")
    and not verdict:find("not checked") and not verdict:find("not read")), ran,
    "the screen contradicts itself")
  local checked = at:check_again(ran.status)
  expect(checked["stored-results"] == "has the same results", ran, "check has other results")
  local reported = at:run("./sim report")
  expect(reported.status == 0, reported, "it writes no page")
  if c.engine.is_virtual then
    local again = at:run(checked.command)
    expect(again.status == ran.status and at:stored("results.json").fingerprint
      == results.fingerprint, again, "it does not repeat " .. ran.command)
  end
end

function commands.replay(at, c)
  local ran = attempt(at, join("./sim replay", run_options(c), "--operations 20", c.arguments))
  expect(not ran or ran.status == 0, ran, "it does not pass")
end

function commands.shrink(at, c)
  local ran = attempt(at, join("./sim shrink", run_options(c), "--operations 20", c.arguments))
  expect(not ran or ran.status == 0, ran, "it finds something")
end

-- Ends the command after its first run.
local ONCE = [[ >watched 2>&1 & pid=$!
until grep -q 'Press Ctrl-C to stop' watched || ! kill -0 $pid; do sleep 0.02; done 2>/dev/null
kill -INT $pid 2>/dev/null; wait $pid; status=$?
cat watched; cat watched >&2; exit $status]]

function commands.watch(at, c)
  at.sh:write("watched", "")
  local ran = attempt(at, join("./sim watch", run_options(c), "--operations 20", c.arguments, ONCE))
  if ran and not is_refusal(ran.out) then
    expect(ran.text:find("%f[%w]VALID") and not ran.text:find("! WARNING"), ran, "it does not pass")
  end
end

function commands.compare(at, c)
  local ran = attempt(at, join("./sim compare --json", run_options(c), "--operations 20",
    "--nemesis", c.fault or "pause", c.arguments))
  for _, row in ipairs(ran and json.decode(ran.out) or {}) do
    expect(row.valid == "valid" and row.fault_valid == "valid" and not row.defect
      and not row.fault_defect, ran, "it finds something")
  end
  expect(not ran or ran.status == 0, ran, "it does not pass")
end

local function explore_options(c)
  local others = lists.filter(faults.names, function(name) return name ~= c.fault end)
  local is_drawn = c.random:unit() < 0.5
  return join(c.cluster, "--threads 1 --seed", c.random:upto(100),
    c.fault and not is_drawn and "--nemesis " .. c.fault
      or join(c.fault and "--also " .. c.fault or "", "--without", table.concat(others, ",")))
end

function commands.explore(at, c)
  local ran = attempt(at, join("./sim explore --json --seeds", c.engine == engines.lua and 6 or 1,
    c.program, explore_options(c), c.engine.is_virtual and "" or "--time-limit 1", c.arguments))
  local totals = ran and json.decode(ran.out)
  expect(not ran or not totals.failures[1] and not totals["cannot-judge"], ran,
    "it finds something")
end

-- Plants a bug, so that explore prints a command. That must pass on the solution itself.
commands["explore a faulty node"] = function(at, c)
  if c.engine ~= engines.lua then
    return commands.explore(at, c)
  end
  local path = faulty_nodes.write(at, { solution = c.solution, victim = "all",
    mistake = "answers twice", request = faulty_nodes.first_request(c.workload) })
  local ran = attempt(at, join("./sim explore --seeds 30", path, explore_options(c), c.arguments))
  if ran and ran.status == 1 then -- faults that copy messages excuse it
    at:check_regression_test(ran, path, c.solution.path)
  end
end

commands["explore and repair"] = function(at, c)
  local wrong, nemesis, right, options = table.unpack(pick(c.random, REPAIRS))
  local ran = at:run(join("./sim explore challenges/" .. wrong, "--seeds 100 --nemesis", nemesis,
    "--seed", c.random:upto(1000), pick(c.random, NETWORKS), options or ""))
  for cause in (ran.out:match("%-%-faults (%S+)") or ""):gmatch("([%l-]+)[:#@]") do
    expect(nemesis:find(cause, 1, true), ran, "the story has a fault that was not allowed")
  end
  at:check_regression_test(ran, wrong, right)
end

-- The challenges whose runs are small.
local CHALLENGES = { { "1", "echo_1" }, { "3a", "broadcast_3a" }, { "3b", "broadcast_3b" },
  { "3b", "broadcast_3e" }, { "3c", "broadcast_3c" }, { "3c", "broadcast_3d" },
  { "4", "g_counter_4" }, { "4", "pn_counter" }, { "g-set", "g_set" },
  { "pn-counter", "pn_counter" } }

function commands.challenge(at, c)
  local name, file = table.unpack(pick(c.random, CHALLENGES))
  local ran = at:run(("./sim challenge %s challenges/%s.lua --json --seeds 1 --seed %d"):format(
    name, file, c.random:upto(1000)))
  expect(ran.status == 0, ran, "it does not pass")
  local result = json.decode(ran.out).challenges[1]
  for _, doubt in ipairs(result.doubts or {}) do
    expect(doubt.text:find("never cut a link"), ran, "it has a doubt")
  end
  local again = at:run(result.runs[1].command)
  expect(again.status == 0 and at:stored("run.json").verdict == result.runs[1].verdict, again,
    "it does not repeat " .. ran.command)
end

local DRAWN = { "test", "test", "test", "test", "test", "explore", "explore", "explore", "replay",
  "shrink", "watch", "compare", "challenge", "explore a faulty node", "explore and repair" }

--- Draws the combination of a seed and tries it. Raises if the simulator makes a mistake.
---@param at table see workspace.lua
---@param seed integer
---@param is_quick boolean only Lua scripts in virtual time
---@return string what it tried
function combinations.try(at, seed, is_quick)
  for name, text in pairs(FILES) do
    at.sh:write(name, text)
  end
  local random = randoms.stream(seed, "combination")
  local name = pick(random, DRAWN)
  local c = draw(random, is_quick)
  commands[name](at, c)
  return name
end

return combinations
