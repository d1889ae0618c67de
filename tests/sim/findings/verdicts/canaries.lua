-- Each kind of fault has a canary: a program that this fault alone must break. This draws a fault,
-- its source, a network, an engine and a command. Either the canary dies, or the result says that
-- the fault was idle or left out. And all renderings of one result have the same mark.

local workspace = dofile("tests/sim/findings/verdicts/workspace.lua")
local engines = require "sim.engines"
local faults = require "sim.nemesis.faults"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local native = dofile("tests/sim/supervisor/native/lab.lua")
local randoms = require "hearsay.random"
local shell = dofile("tests/helpers/shell.lua")
local sources = require "sim.nemesis.sources"

local canaries = {}

local expect = workspace.expect

--- What canary.lua, canary.c and canary_server.lua notice of each fault.
canaries.SYMPTOMS = {
  partition = { lua = "lost" }, ["one-way"] = { lua = "lost" }, cut = { lua = "lost" },
  region = { lua = "lost" }, loss = { lua = "lost" }, ["peer-loss"] = { lua = "lost" },
  drop = { lua = "lost" }, crash = { lua = "lost" },
  duplicate = { lua = "copied" }, replay = { lua = "copied" },
  reorder = { lua = "late" }, spike = { lua = "late" }, hold = { lua = "late" },
  delay = { lua = "late" },
  kill = { lua = "restarted", c = "restarted" }, churn = { lua = "restarted", c = "restarted" },
  pause = { lua = "paused", c = "paused" }, power = { c = "unsynced" },
  skew = { lua = "skewed", c = "skewed" }, drift = { lua = "late" },
  stutter = { lua = "skewed" },
  ["slow-disk"] = { c = "slow-sync" }, stall = { c = "stalled" },
  ["stuck-disk"] = { c = "slow-sync" }, ["zero-tail"] = { c = "zeros" },
  ["kill-at"] = { c = "interrupted" }, ["power-at"] = { c = "interrupted" },
  ["disk-error"] = { c = "io-error" }, ["full-disk"] = { c = "no-space" },
  ["flip-bit"] = { c = "flipped" }, ["cut-file"] = { c = "shortened" },
  term = { server = "restarted" }, ["rolling-term"] = { server = "restarted" },
  reset = { server = "reset" },
  ["new-disk"] = { lua = "emptied" }, ["low-memory"] = { lua = "starved" },
}

-- The latency of each link is constant, so that a canary can tell a late message.
local FILES = {
  ["far.lua"] = "return { latency = 90 }",
  ["apart.lua"] = 'return { regions = { "east", "west" }, latency = { { 3, 80 }, { 80, 3 } } }',
  ["links.csv"] = "source,target,latency\nn0,n1,5\nn1,n2,70\nn2,n0,40\n",
}
local NETWORKS = { "--latency 20", "--latency 1 --network far.lua",
  "--latency 1 --network apart.lua", "--latency 1 --topology links.csv" }
local FIXED = "-w echo --node-count 3 --rate 20 --time-limit 2 --warm-up 1 --quiet-time 3 "
  .. "--latency-dist exact --no-head-of-line --batch-time 0 --sync-time 1"

local SIGNS = { VALID = "✔", DEFECT = "!", DOUBT = "!", INVALID = "✘", UNKNOWN = "?" }

local function pick(random, list)
  return list[random:upto(#list)]
end

local function join(...)
  return table.concat({ ... }, " ")
end

-- The ways to run the canary of a fault: { engine, options, symptom }.
local function programs_for(name, is_quick)
  local symptoms, found = canaries.SYMPTOMS[name], {}
  local function add(engine, options, symptom)
    if engines.can(engine, name) then
      table.insert(found, { engine = engine, options = options, symptom = symptom })
    end
  end
  local has_supervisor = not native.obstacle()
  if symptoms.lua then
    local script = "tests/sim/findings/verdicts/canary.lua"
    for _ = 1, 4 do
      add(engines.lua, script, symptoms.lua)
    end
    if not is_quick and symptoms.lua ~= "late" and symptoms.lua ~= "paused" then -- they need time
      add(engines.process, "--real-time " .. script, symptoms.lua)
      if has_supervisor then
        add(engines.supervised, "--virtual-time --bin " .. shell.quote("env ./node " .. script),
          symptoms.lua)
      end
    end
  end
  if symptoms.server and has_supervisor then
    table.insert(found, { engine = engines.supervised,
      options = "tests/sim/findings/verdicts/canary_server.lua",
      symptom = "symptom=" .. symptoms.server })
  end
  if symptoms.c and has_supervisor then
    add(engines.supervised, "--native tests/sim/findings/verdicts/canary.c", symptoms.c)
  end
  if symptoms.c and not is_quick and native.can("node --version && echo 'int main(void) {}' | "
    .. "clang --target=wasm32-wasi -x c -o /dev/null -") then
    add(engines.wasm, "--wasm tests/sim/findings/verdicts/canary.c", symptoms.c)
  end
  return found
end

-- How each source names a fault; nil if it does not take it.
local BY_SOURCE = {
  nemesis = function(name) return "--nemesis " .. name .. " --nemesis-interval 0.5" end,
  faults = function(name) return "--faults " .. name .. "@0.3-1.4" end,
  ambush = function(name) return faults.get(name).ambush and "--ambush " .. name end,
  adversary = function(name) return faults.get(name).adversary and "--adversary " .. name end,
}

local function has_struck(list, name)
  return lists.filter(list, function(of)
    return of.fault == name and of.windows > 0 and of.effects ~= 0
  end)[1] ~= nil
end

-- Each command gets the workspace and the case, and returns whether the canary has died.
local commands = {}

function commands.test(at, c)
  if c.engine.is_virtual then
    local control = at:run(join("./sim test --no-report", c.run, c.arguments))
    expect(control.text:find("✔ VALID"), control, "the canary dies without a fault")
  end
  local ran = at:run(join("./sim test --verbose", c.run, c.source, c.arguments))
  local record = at:stored("results.json")["verdict-record"]
  local page = at.sh:read("store/latest/report.html")
  expect(ran.out:match("\n (%S+) %u%u%u%u%u+ ") == SIGNS[record.mark], ran,
    "the screen does not have the mark " .. record.mark)
  expect(page:find('"mark":"' .. record.mark .. '"', 1, true), ran, "the page has another mark")
  expect(ran.status == ({ [true] = 0, [false] = 1, unknown = 2 })[record.valid], ran,
    "the status does not fit the mark " .. record.mark)
  at:check_again(ran.status)
  if ran.text:find("the canary has died") then
    expect(has_struck(record.faults, c.fault), ran, "the canary has died of an idle fault")
    return true
  end
  expect(not has_struck(record.faults, c.fault), ran, "the fault struck, and the canary lives")
  expect(ran.text:find("Idle faults: " .. c.fault, 1, true), ran, "the idle fault is not named")
  return false
end

function commands.shrink(at, c)
  local ran = at:run(join("./sim shrink --strict --operations 20", c.run, c.source, c.arguments))
  if ran.status == 2 and ran.err:find("it called timer_settime") then
    return true -- as in explore
  elseif ran.status == 1 then
    expect(at:run(workspace.printed(ran)).text:find("the canary has died"), ran,
      "it is another bug")
    return true
  end
  expect(ran.text:find("Idle faults: " .. c.fault, 1, true), ran, "the idle fault is not named")
  return false
end

function commands.compare(at, c)
  local line = join("./sim compare --limits messages=1000000 --seeds 2", c.run, c.source)
  local ran, part = at:run(join(line, c.arguments)), at:run(join(line, "--json", c.arguments))
  at.sh:write("part.json", part.out)
  local merged = at:run("./sim compare --merge part.json --limits messages=1000000")
  local row = json.decode(part.out)[1]
  local mark = row["fault_verdict-record"].mark
  expect(row["verdict-record"].mark == "VALID", part, "the canary dies without a fault")
  for _, shown in ipairs({ ran, part, merged }) do
    expect((shown.status == 0) == (mark == "VALID"), shown, "the status does not fit " .. mark)
  end
  local table_on = "\n limit .*" -- the header names the seeds in other words after a merge
  expect(assert(ran.out:match(table_on)) == merged.out:match(table_on), merged,
    "the merge differs from\n" .. ran.out)
  if mark ~= "VALID" then
    return true
  end
  for _, shown in ipairs({ ran, merged }) do
    expect(shown.text:find("these faults had no effect: " .. c.fault, 1, true), shown,
      "the idle one is not named")
  end
  return false
end

local function explore(at, c, options)
  local line = join("./sim explore --verbose --no-shrink --threads 1 --seeds 4", c.run, options)
  local ran = at:run(join(line, "--junit one.xml --markdown one.md", c.arguments))
  local part = at:run(join(line, "--json", c.arguments))
  at.sh:write("part.json", part.out)
  local merged = at:run("./sim explore part.json --merge --verbose --junit merged.xml")
  local totals = json.decode(part.out)
  local mark = totals["verdict-record"].mark
  expect(ran.status == part.status and merged.status == part.status
    and (part.status == 1) == (mark == "INVALID"), merged, "a status does not fit " .. mark)
  for _, file in ipairs({ "one.xml", "merged.xml" }) do
    expect((at.sh:read(file):find("<failure") ~= nil) == (mark == "INVALID"), ran,
      file .. " does not fit " .. mark)
  end
  expect(at.sh:read("one.md"):find("| " .. SIGNS[mark] .. " ", 1, true), ran,
    "the Markdown does not fit " .. mark)
  if mark == "INVALID" then
    expect(at:run(totals.failures[1].command).text:find("the canary has died"), ran,
      "it finds something else")
    return true
  end
  if mark == "UNKNOWN" and ran.text:find("it called timer_settime") then
    return true -- the supervisor refuses the watchdog of ./node, so its errors are not judged
  end
  expect(not has_struck(totals.tried.faults, c.fault), ran, "it struck, and the canary lives")
  local name = "[^.:]*%f[%l-]" .. c.fault:gsub("%-", "%%-") .. "%f[^%l-]"
  for _, text in ipairs({ ran.text, merged.text, at.sh:read("one.xml") }) do
    expect(text:find("Faults with no effect or not started:" .. name)
      or text:find("Not tried:?" .. name .. "[^.:]*%(")
      or text:find("The fault " .. c.fault .. " stopped nodes, but", 1, true), ran,
      "it does not say that the fault was idle or left out")
  end
  return false
end

local function without_others(c)
  local implied = faults.get(c.fault).explore.implies
  return "--without " .. table.concat(lists.filter(faults.all, function(name)
    return name ~= c.fault and name ~= implied
  end), ",")
end

function commands.explore(at, c)
  return explore(at, c, without_others(c))
end

commands["explore --also"] = function(at, c)
  return explore(at, c, join(without_others(c), "--also", c.fault))
end

commands["explore with a source"] = function(at, c)
  return explore(at, c, join(without_others(c), c.source))
end

local DRAWN = { "test", "test", "test", "test", "compare", "compare", "shrink", "explore",
  "explore --also", "explore with a source" }

--- Draws the case of a seed and tries it. Raises if the simulator makes a mistake. Consecutive
--- seeds go through the faults.
---@param at table see workspace.lua
---@param seed integer
---@param is_quick boolean without WebAssembly and real time
---@return string what it tried, and how that ended
function canaries.try(at, seed, is_quick)
  for name, text in pairs(FILES) do
    at.sh:write(name, text)
  end
  local random, name = randoms.stream(seed, "canary"), faults.all[seed % #faults.all + 1]
  local programs = programs_for(name, is_quick)
  if not programs[1] then
    return name .. ": no engine here can do that"
  end
  local program = pick(random, programs)
  local source = pick(random, lists.map(sources.options, function(option)
    return BY_SOURCE[option](name) or nil
  end))
  local network = name == "region" and NETWORKS[3] or pick(random, NETWORKS)
  local command = program.engine.is_virtual and pick(random, DRAWN) or "test"
  local has_died = commands[command](at, { fault = name, engine = program.engine, source = source,
    run = join(program.options, FIXED, network, "--seed", random:upto(1000)),
    arguments = "-- " .. program.symptom })
  return ("%s, %s, %s: %s"):format(command, program.engine.name, source,
    has_died and "died" or "idle or left out")
end

return canaries
