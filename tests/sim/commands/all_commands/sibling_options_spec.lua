-- #slow
-- No command ignores an option in silence, and sibling commands take the same options.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)

local ECHO = "challenges/echo_1.lua --time-limit 1"
local LOSES = "challenges/broadcast_3a.lua --node-count 2 --time-limit 2"

local function run(command)
  return sh:run(("PATH=%s:$PATH; %s/%s"):format(sh.folder, sh.root, command), { cwd = sh.folder })
end

local function sim(arguments)
  return run("sim " .. arguments)
end

setup(function()
  sh:write("xdg-open", ('#!/bin/sh\ncp "$1" %s\n'):format(sh:path("opened.html")))
  sh:run("chmod +x xdg-open", { cwd = sh.folder })
end)

describe("each option of each command is used, refused or warned about #full:", function()
  for _, name in ipairs(require("sim.commands").names) do
    it(name, function()
      local ran = run(("node --lua %s/tests/helpers/option_pairs.lua %s"):format(sh.root, name))
      assert.equal(0, ran.status, ran.err)
      assert.same({}, require("sim.base.lists").filter(shell.lines(ran.out), function(line)
        return line:find("^%u")
      end))
      assert.is_true(name == "completion" or ran.out:find("used: ") ~= nil)
    end)
  end
end)

describe("an option without effect gets a warning, and the command works:", function()
  for arguments, warning in pairs({
    ["test " .. ECHO .. " --nemesis-interval 2"] = "--nemesis-interval has no effect: the run has "
      .. "no --nemesis",
    ["replay " .. ECHO .. " --topology line"] = "--topology has no effect: the workload is echo, "
      .. "not broadcast",
    ["test " .. ECHO .. " --nodes a --node-count 1"] = "--nodes has no effect: --node-count takes "
      .. "precedence",
    ["test " .. ECHO .. " --network world --latency 50"] = "--network world sets the latencies "
      .. "between nodes, so --latency applies only to services such as lin-kv",
    ["challenge --json --seed 2"] = "--json and --seed have no effect: without a name, challenge "
      .. "only lists the challenges",
    ["topology ring --dot --json"] = "--json has no effect: --dot prints only the graph",
  }) do
    it(arguments, function()
      local ran = sim(arguments)
      assert.same({ 0, "hearsay: warning: " .. warning .. "\n" }, { ran.status, ran.err })
    end)
  end

  it("but not in the commands that explore prints", function()
    local found = json.decode(sim("explore challenges/broadcast_3a.lua --seeds 5 --collect "
      .. "--no-shrink --json").out).failures
    assert.is_true(#found > 3)
    for _, failed in ipairs(found) do
      local ran = run(failed.command .. " --no-report")
      assert.same({ 1, "" }, { ran.status, ran.err })
    end
  end)

  it("but not if a challenge has set it", function()
    assert.equal("", sim("test --challenge 6a -w echo " .. ECHO .. " --rate 5").err)
  end)
end)

describe("a number in place of the nodes' ids", function()
  it("is refused, since one node would pass where three fail", function()
    local ran = sim("test challenges/broadcast_3a.lua --nodes 3")
    assert.equal(254, ran.status)
    assert.matches("use --node-count 3", ran.err, 1, true)
  end)

  it("is an id after --node, also in the command that repeats the run", function()
    local ran = sim("test challenges/broadcast_3a.lua --node 3 --time-limit 1 --json")
    assert.equal(0, ran.status, ran.err)
    assert.equal(0, run(json.decode(ran.out).command .. " --no-report").status)
  end)
end)

describe("a stored run", function()
  it("is replayed with the options and parameters that the user adds", function()
    local options = "challenges/broadcast_3e.lua --time-limit 1 --latency 10"
    sim("test " .. options .. " window=0.2 --node-count 3 --no-report")
    assert.matches("\nThis run repeats the recorded one.\n$", sim("replay store/latest").out)
    assert.equal(sim("replay " .. options .. " window=0.5 --nodes a,b --seed 7").out
      .. "This is not the recorded run, since you gave --nodes, --seed and window=0.5.\n",
      sim("replay store/latest window=0.5 --nodes a,b --seed 7").out)
  end)

  it("is shrunk as its command is", function()
    sim("test " .. LOSES .. " --no-report")
    local ran = sim("shrink store/latest")
    assert.same({ 1, sim("shrink " .. LOSES).out }, { ran.status, ran.out })
  end)
end)

describe("--challenge", function()
  it("gives replay the options of a challenge", function()
    assert.equal(sim("replay " .. ECHO .. " --node-count 1").out,
      sim("replay " .. ECHO .. " --challenge 1").out)
  end)

  it("names the challenge of the command challenge", function()
    local ran = sim("challenge challenges/broadcast_3c.lua --challenge 3a --seeds 1 --json")
    assert.same({ 0, 1 }, { ran.status, #json.decode(ran.out).challenges })
    assert.matches("name different challenges", sim("challenge 3b --challenge 3c").err)
  end)

  it("is listed in commands to copy if a script's handlers fit several workloads", function()
    local ran = sim("test challenges/g_counter_4.lua --time-limit 1 --no-report")
    assert.same({ 255, "" }, { ran.status, ran.out })
    local found = {}
    for arguments, name in ran.err:gmatch("\n +%./sim (test [^\n]* %-%-challenge (%S+))") do
      found[name] = arguments
    end
    assert.same({ "4", "g-set", "pn-counter" }, require("hearsay.sorted").keys(found))
    assert.equal(0, sim(found["4"] .. " --rate 5").status)
  end)
end)

describe("--open shows the run of", function()
  for _, arguments in ipairs({ "shrink " .. LOSES, "shrink " .. ECHO,
    "explore " .. LOSES .. " --seeds 1 --no-shrink --json",
    "challenge 1 challenges/echo_1.lua --seeds 1" }) do
    it(arguments, function()
      os.remove(sh:path("opened.html"))
      local ran = sim(arguments .. " --open")
      assert.matches(arguments:match("challenges/%S+"), assert(sh:read("opened.html")), 1, true)
      assert.is_true(not arguments:find("--json", 1, true) or json.decode(ran.out) ~= nil)
    end)
  end
end)

it("compare ends with the verdicts in a terminal, also with several seeds", function()
  if sh:run("script -qec 'test -t 1' /dev/null").status ~= 0 then
    return pending("needs the program script of util-linux")
  end
  local out = sh:run("script -qec 'stty rows 24 cols 80; ./sim compare challenges/broadcast_3c.lua "
    .. "--seeds 3 --time-limit 1 --verbose --color never 2>/dev/null' /dev/null").out
  assert.matches("Means of 3 seeds under faults.* VALID ", out)
  assert.not_matches(" VALID .*Means of", out)
end)
