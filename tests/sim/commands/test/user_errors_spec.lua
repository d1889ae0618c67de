-- #slow
-- An error in the user's workload, checker, fault, graph or network is shown once, with its line.

local failure = require "sim.base.failure"
local shell = dofile("tests/helpers/shell.lua")

local WORKLOAD = [[
local w = { operations = { echo = { reply = { echo = require("sim.base.schema").any } } },
  generator = function() return function() return "echo", { echo = 1 } end end,
  check = function() return { ["valid?"] = true } end }
%s
return w]]

local FAULT = [[
local partition = require "sim.nemesis.partition"


return { begin = function(cluster) %s end }]]

local sh = shell.open(teardown)

local function run(command, options)
  local ran = sh:run(("%s/sim %s challenges/echo_1.lua --time-limit 1 --node-count 2 %s")
    :format(sh.root, command, options), { cwd = sh.folder })
  return ran.status, ran.out .. ran.err
end

-- Each file has its mistake on line 4.
local function assert_quoted(text, message)
  assert.matches("mine.lua:4: " .. message, (text:gsub("%s+", " ")), 1, true)
  assert.equal(1, select(2, text:gsub("> mine.lua:4 | ", "")), text)
  assert.not_matches("traceback", text)
end

describe("an error", function()
  for _, case in ipairs({
    { "-w", WORKLOAD, 'require "sim.base.shema"', "module 'sim.base.shema' not found >" },
    { "-w", WORKLOAD, "if a != b then end", "'then' expected" },
    { "-w", WORKLOAD, 'w.timeout = function() error("slow") end', "slow" },
    { "-w", WORKLOAD, "w.generator = function(_, r) return function() r:int(5) end end",
      "attempt to call a nil value (method 'int')" },
    { "-w", WORKLOAD, "w.operations.echo.perform = function(_, ask) ask({ type = 'echo', "
      .. "echo = 1 }, function(reply) return reply.a.b end) end", "attempt to index" },
    { "-w", WORKLOAD, "w.words = { good = function() error('no words', 0) end }", "no words" },
    { "-w", WORKLOAD, "w.words = { note = function(_, page) page:row('A', 'b', 'yellow') end }",
      "page:row: expected the severity" },
    { "--nemesis", FAULT, 'cluster.wrld:pause("n0")', "attempt to index a nil value" },
    { "--nemesis", FAULT, 'return partition.open_window(cluster, { n0 = { "n9" } }, "apart")',
      'there is nobody called "n9"' },
    { "--nemesis", FAULT, 'return "on", function() return cluster:restart("n9") end', "bad arg" },
    { "--nemesis", FAULT, 'return partition.apply(cluster, { n0 = { "n1" } })',
      "begin must return a description, and then" },
    { "--nemesis", FAULT, 'return print, "on"', "begin must return a description, and then" },
    { "--nemesis", FAULT, 'return partition.open_window(cluster, { n0 = "n1" }, "apart")',
      "the links to cut must be a table" },
    { "--nemesis", FAULT, 'return partition.open_window({ n0 = { "n1" } }, "apart")',
      "a partition takes the cluster first" },
    { "--nemesis", FAULT, 'return partition.open_window(cluster, { n0 = { n1 = true } }, "apart")',
      "the links to cut must be a table" },
    { "--topology", "\n\n\n%s", 'require "hearsay.topolgy"', "module 'hearsay.topolgy' not" },
    { "--network", "\n\n\n%s", "return { regions = { 'a' }, nodes = function() a.b = 1 end }",
      "attempt to index" },
  }) do
    it(("with %s is one message: %s"):format(case[1], case[3]), function()
      sh:write("mine.lua", case[2]:format(case[3]))
      local status, text = run("test --no-report", case[1] .. " mine.lua")
      assert.equal(254, status, text)
      assert_quoted(text, case[4])
    end)
  end

  it("of a checker leaves the verdict unknown, and quotes the user's line", function()
    sh:write("mine.lua", WORKLOAD:format(
      'w.check = function() return require("sim.checkers.echo").check(nil) end'))
    local status, text = run("test --no-report", "-w mine.lua")
    assert.equal(2, status)
    assert_quoted(text, "attempt to index")
  end)

  it("is the same message in the commands that make many runs", function()
    sh:write("mine.lua", FAULT:format('cluster.wrld:pause("n0")'))
    for _, command in ipairs({ "explore --seeds 2", "compare --seeds 1 --latency 0,1",
      "shrink" }) do
      local status, text = run(command, "--nemesis mine.lua")
      assert.equal(254, status, command)
      assert_quoted(text, "attempt to index")
    end
  end)

  it("of our own code keeps its traceback", function()
    assert.matches("^a bug\nstack traceback:", select(2, pcall(failure.catch, error, "a bug", 0)))
  end)
end)

describe("a fault whose begin returns", function()
  it("links whose receivers are not nodes gets a warning", function()
    sh:write("mine.lua",
      FAULT:format('return partition.open_window(cluster, { a = { "n1" } }, "")'))
    local status, text = run("test --no-report", "--nemesis mine.lua")
    assert.equal(0, status)
    assert.matches("there is no node a.", (text:gsub("%s+", " ")), 1, true)
  end)

  it("links whose receiver is a service gets no warning", function()
    sh:write("mine.lua", FAULT:format('return "deaf", print, nil, { ["lin-kv"] = { "n1" } }'))
    assert.not_matches("mistake", select(2, run("test --no-report", "--nemesis mine.lua")))
  end)

  it("nothing after it has cut links gets a warning", function()
    sh:write("mine.lua", FAULT:format('partition.open_window(cluster, { n0 = { "n1" } }, "")'))
    local text = select(2, run("test --no-report", "--nemesis mine.lua")):gsub("%s+", " ")
    assert.matches("begin cut links but returned nothing", text)
    assert.not_matches("no effect", text)
  end)

  it("only a description gets a warning", function()
    sh:write("mine.lua", FAULT:format('return "on"'))
    local status, text = run("test --no-report", "--nemesis mine.lua")
    assert.equal(0, status)
    assert.matches("begin returned only a description", text)
  end)
end)

describe("explore warns once about", function()
  it("a doubtful fault", function()
    sh:write("mine.lua", FAULT:format('return "on"'))
    local text = select(2, run("explore --seeds 3", "--nemesis mine.lua")):gsub("%s+", " ")
    assert.equal(1, select(2, text:gsub("mine.lua: begin returned only a description", "")))
  end)

  it("a doubtful workload", function()
    sh:write("mine.lua", WORKLOAD:format('w.spreads = "nothing"'))
    local text = select(2, run("explore --seeds 3", "-w mine.lua")):gsub("%s+", " ")
    assert.equal(1, select(2, text:gsub("warning: workload mistakes.-spreads has no effect", "")))
  end)
end)

it("a table of latencies between nodes under --network leads to --topology", function()
  local path = sh:write("links.csv", "source,target,latency\nn1,n2,5\n")
  assert.matches("use --topology", select(2, run("test", "--network " .. path)), 1, true)
end)
