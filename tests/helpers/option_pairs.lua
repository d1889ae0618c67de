-- option_pairs.lua COMMAND tries each form of a command with each option of its table. It prints a
-- line for each pair: "refused", "warned", "used" or "IGNORED". Run it in a temporary folder.
--
-- An option of a run is used if its value reaches a run that the command starts. An option of the
-- command is used if the command reads it, or if it changes that run or the operand.

local arguments = require "sim.cli.arguments"
local batch = require "sim.batch"
local commands = require "sim.commands"
local failure = require "sim.base.failure"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local main = require "sim.main"
local option_table = require "sim.options.table"
local printer = require "sim.options.printer"
local runner = require "sim.run.runner"
local calibration = require "sim.calibration"
local system = require "sim.base.system"

local ECHO = "challenges/echo_1.lua --time-limit 1"
local LOSES = "challenges/broadcast_3a.lua --time-limit 1"

local FORMS = {
  test = { ECHO, "one_spec.lua" }, watch = { ECHO }, shrink = { LOSES, "stored/latest" },
  replay = { ECHO, "stored/latest" },
  explore = { LOSES .. " --seeds 1 --no-shrink", "--merge explore.json" },
  compare = { ECHO, "--merge compare.json" },
  challenge = { "", "challenges/echo_1.lua --challenge 1 --seeds 1" },
  topology = { "ring", "stored/latest" }, check = { "stored/latest" }, report = { "stored/latest" },
  serve = { "stored" }, new = { "", "1", "policy" }, console = { "challenges/echo_1.lua" },
  completion = { "bash" }, data = { "objects" },
}

-- Values by the name of an option, or else by its placeholder. Others take their first word.
local VALUES = {
  workload = "echo", bin = "challenges/echo_1.lua", mix = "50%:challenges/echo_1.lua",
  nodes = "a,b", node = "a", ["nodes-file"] = "nodes.txt", topology = "line", network = "world",
  challenge = "2",
  payload = "1kB", ["load-style"] = "writes-only", ["leave-out"] = "cas", idle = "0.1-0.2",
  load = '[[0.5,0,"echo","a"]]', faults = "pause@0.1-0.2", availability = "total", lang = "python",
  ["fault-windows"] = "1", limits = "messages=20", ["max-line"] = "4096", SHARE = "0.5",
  DIR = "made/folder", FILE = "made/file", HOST = "localhost",
}

-- --live needs a cluster, and --help replaces the command.
local LEFT_OUT = { live = true, help = true }

local stdout, stderr = io.stdout, io.stderr
local seen -- by the running command: `read` keys, the descriptions of its `runs`, and its `errors`

local function sink(texts)
  return setmetatable({ write = function(self, ...)
    lists.append(texts, { ... })
    return self
  end }, { __index = function() return function(self) return self end end })
end

local read = arguments.read
function arguments.read(...)
  local opts = read(...)
  local function tracked(real)
    return setmetatable({}, { __newindex = real, __pairs = function() return pairs(real) end,
      chosen = (getmetatable(real) or {}).chosen, -- for description.vary
      __index = function(_, key)
        seen.read[key] = true
        return real[key]
      end })
  end
  opts.given, seen.operand = tracked(opts.given), opts.operand
  if opts.merge then -- it starts no run, but may rank the rows by the options of one
    opts.run = tracked(setmetatable({ given = tracked(opts.run.given) },
      { __index = opts.run, chosen = getmetatable(opts.run).chosen }))
  end
  return tracked(opts)
end

-- Records the runs that a function starts. A run itself is needed only for a command's own option.
local function spy(module, runs_of)
  local run = module.run
  function module.run(first, ...)
    lists.append(seen.runs, runs_of(first))
    failure.need(not seen.stops, "stopped by the test", 0)
    return run(first, ...)
  end
end
spy(runner, function(run) return { run } end)
spy(calibration, function(run) return { run } end)
spy(batch, function(runs) return runs end)

local wait = machine.wait
function machine.wait(seconds) -- as if the user ended `watch` after its first run
  return not (seen.command == "watch" and seen.runs[1] and seconds > 0) and wait(seconds)
end

local function try(name, words, stops, output)
  seen = { command = name, read = {}, runs = {}, errors = {}, stops = stops }
  if not stops then
    system.run("rm -rf made mine* my_* echo_1.lua && mkdir made")
  end
  io.stdout, io.stderr = sink(output or {}), sink(seen.errors) -- luacheck: ignore 122
  seen.status = main(name, table.unpack(words))
  io.stdout, io.stderr = stdout, stderr -- luacheck: ignore 122
  seen.first = seen.runs[1] and table.concat(printer.words(seen.runs[1]), " ")
  return seen
end

local function words_of(text)
  return kinds.command_words(text) or {}
end

local function outcome(name, form, option, plain)
  local flag, is_of_run = "--" .. option.name, lists.contains(option_table.of_run, option)
  local value = option.takes and (VALUES[option.name] or VALUES[option.takes]
    or option.values and option.values[1] or "3")
  local tried = try(name, lists.append(words_of(form), { flag, value }), is_of_run)
  local errors = table.concat(tried.errors)
  local has_arrived = lists.find(tried.runs, function(run)
    return run.given[option.name] == (value or true)
      or option.name:find("^node") and run.nodes[1] == "a"
  end)
  if errors:find("stack traceback", 1, true) then
    return "CRASHED"
  elseif tried.status == failure.BAD_OPTIONS or tried.status == failure.COULD_NOT_RUN then
    return "refused"
  elseif errors:find(flag, 1, true) or option.name == "bin" and errors:find("does not run") then
    return "warned"
  elseif is_of_run and not form:find("--merge", 1, true) then
    return has_arrived and "used" or "IGNORED"
  end
  return (tried.read[option_table.key(option)] or tried.read[option.name]
    or tried.first ~= plain.first or tried.operand ~= plain.operand) and "used" or "IGNORED"
end

system.write("nodes.txt", "a\nb\n")
system.write("one_spec.lua", 'it("passes", function() end)')
require("sim.program.busted").run = function() return 0 end -- busted would end this process
try("test", words_of(LOSES .. " --no-report --store stored"))

local name = arg[1]
if name == "data" then
  system.run(("tar -xzf %s/tests/project/compatibility/releases/stored/c4dcd62c2-disks.tar.gz")
    :format(require("hearsay.bundle").root))
elseif name == "explore" or name == "compare" then
  local output = {}
  try(name, words_of(LOSES .. " --seeds 1 --json"), false, output)
  system.write(name .. ".json", table.concat(output))
end

for _, form in ipairs(assert(FORMS[name], "add the forms of " .. name)) do
  local plain = try(name, words_of(form))
  assert(plain.status <= 2, ("%s %s: %s"):format(name, form, table.concat(plain.errors)))
  for _, option in ipairs(option_table.of(commands.find(name))) do
    if option.name and not LEFT_OUT[option.name] then
      stdout:write(("%s: %s %s --%s\n"):format(outcome(name, form, option, plain), name, form,
        option.name))
    end
  end
end
