-- Runs one case under Maelstrom and in the simulator, and gives Maelstrom's run to `hearsay check`.

local edn_reader = require "sim.store.edn_reader"
local failure = require "sim.base.failure"
local shell = dofile("tests/helpers/shell.lua")
local system = require "sim.base.system"

local ROOT = shell.output("pwd")
local HEARSAY = shell.quote(ROOT .. "/sim")
local TIMEOUT_S, TIMED_OUT = 900, 124
local VALIDITY = { [0] = true, [1] = false, [2] = "unknown" } -- by exit status

---@class maelstrom.Outcome
---@field log string the file with the program's output
---@field valid? sim.Validity
---@field problem? string why there is no verdict
---@field servers? number messages between nodes per operation
---@field median? number stable latency in ms, if the workload has one
---@field most? number its maximum

---@class maelstrom.Outcomes
---@field maelstrom maelstrom.Outcome
---@field simulator maelstrom.Outcome
---@field check? maelstrom.Outcome only if Maelstrom reached a verdict

-- Maelstrom writes store/ into the current folder, so each case gets an empty one. The links let a
-- command line work there as it does in the clone. ./node looks for a script beside itself, so it
-- is a copy.
---@param folder string
---@param files table<string, string>
local function prepare(folder, files)
  local quoted = shell.quote(folder)
  assert(system.run(("rm -rf %s && mkdir -p %s"):format(quoted, quoted)))
  for _, name in ipairs({ "lua", "challenges", "node challenges" }) do
    assert(system.run(("ln -s %s %s"):format(shell.quote(ROOT .. "/" .. name), quoted)))
  end
  assert(system.run(("cp %s %s"):format(shell.quote(ROOT .. "/node"), quoted)))
  for name, text in pairs(files) do
    shell.write(folder .. "/" .. name, text)
  end
end

---@param folder string
---@param log string
---@param command string
---@return maelstrom.Outcome
local function execute(folder, log, command)
  local status = tonumber(assert(system.run(
    ("cd %s && timeout --foreground -k 10 %d %s </dev/null >%s 2>&1; echo $?"):format(
      shell.quote(folder), TIMEOUT_S, command, log))):match("%d+$"))
  local outcome = { log = folder .. "/" .. log, valid = VALIDITY[status] }
  if status == TIMED_OUT then
    outcome.problem = ("did not finish in %d s"):format(TIMEOUT_S)
  elseif outcome.valid == nil then
    outcome.problem = ("exited with status %d"):format(status)
  end
  return outcome
end

---@param v any
---@param ... string keys, the outermost first
---@return any
local function field(v, ...)
  for _, key in ipairs({ ... }) do
    if type(v) ~= "table" then
      return nil
    end
    v = v[key]
  end
  return v
end

-- Adds the figures of results.edn. An exit status alone is no verdict: Java also exits with 1 when
-- it cannot start.
---@param outcome maelstrom.Outcome
---@param store string
---@return maelstrom.Outcome
local function with_results(outcome, store)
  if outcome.problem then
    return outcome
  end
  local results = failure.catch(function()
    local read
    edn_reader.each(system.read(store .. "/latest/results.edn") or "", function(v) read = v end)
    return read
  end)
  if not results then
    return { log = outcome.log, problem = "left no readable results.edn" }
  elseif field(results, "valid?") ~= outcome.valid then
    return { log = outcome.log, problem = "has an exit status that contradicts its results.edn" }
  end
  outcome.servers = tonumber(field(results, "net", "servers", "msgs-per-op"))
  outcome.median = tonumber(field(results, "workload", "stable-latencies", "0.5"))
  outcome.most = tonumber(field(results, "workload", "stable-latencies", "1"))
  return outcome
end

-- The simulator gives nodes a disk in a run with kills, but Maelstrom's nodes need --data.
---@param case maelstrom.Case
---@return string
local function maelstrom_arguments(case)
  if case.has_kills then
    return (case.arguments:gsub(" %-%- ", ' -- --data "$PWD/data" ', 1))
  end
  return case.arguments
end

---@param case maelstrom.Case
---@param launcher string the absolute path of Maelstrom
---@param folder string for the logs and the stored runs; it is emptied first
---@return maelstrom.Outcomes
return function(case, launcher, folder)
  prepare(folder, case.files or {})
  local real = execute(folder, "maelstrom.log",
    shell.quote(launcher) .. " test " .. maelstrom_arguments(case))
  local simulated = execute(folder, "simulator.log",
    HEARSAY .. " test --no-strict --seed 1 --store simulated " .. case.arguments)
  local outcomes = {
    maelstrom = with_results(real, folder .. "/store"),
    simulator = with_results(simulated, folder .. "/simulated"),
  }
  if not outcomes.maelstrom.problem then
    outcomes.check = execute(folder, "check.log", HEARSAY .. " check --no-strict store/latest")
  end
  return outcomes
end
