-- #slow
-- The host's record of a script's steps: it is true, it is bounded, and it changes no run.

local bench = dofile("tests/helpers/bench.lua")
local list_steps = require "sim.show.story.script.listing"
local lists = require "sim.base.lists"
local recording = require "sim.run.recording"
local shell = dofile("tests/helpers/shell.lua")
local solutions = dofile("tests/challenges/solutions.lua")

describe("a recorded run", function()
  local sh = shell.open(teardown)

  local function record(path, options)
    local first = bench.run(path, options .. " --seed 1")
    local _ <close> = first.world
    local run = assert(recording.repeat_run(first))
    assert.equal(first.fingerprint, run.fingerprint)
    return run
  end

  -- The main part is line 1, and the handler's work begins at line 3. Bars separate the columns.
  local function steps_of(main, work, options)
    local run = record(sh:write("mine.lua", ([[local node = require "hearsay" %s
      node.on("echo", function(msg)
        %s
        return { type = "echo_ok", echo = msg.body.echo }
      end)]]):format(main:gsub("\n", " "), work)),
      "--node-count 1 --time-limit 2 " .. (options or [=[--load '[[1,0,"echo","a"]]']=]))
    local world <close> = run.world
    local steps, gaps = list_steps(run, math.huge)
    local lines = lists.map(steps, function(step) return table.concat(step.lines, "\n") end)
    local text = table.concat(lists.append(lines, gaps), "\n"):gsub("\n +", "\n"):gsub("  +", " | ")
    return text, world:describe("n0")
  end

  local function has(text, part)
    assert.matches(part, text, 1, true)
  end

  for _, node in ipairs(solutions.find()) do
    local arguments = node.case.arguments or ""
    it(("is the same run: %s %s #full"):format(node.path, arguments), function()
      local _ <close> = record(node.path, ("%s --node-count 3 %s --rate 10 --time-limit 2 "
        .. "--faults pause:n0@0.3-0.6,kill:n0@1-1.2")
        :format(arguments, node.case.options or "")).world
    end)
  end

  it("is the same run if the script looks at its memory", function()
    local text = steps_of("local count = 0 local function deep(n) return n > 0 and deep(n - 1) + 1 "
      .. "or 0 end", [[count = deep(count) + 1
      node.sleep(collectgarbage("count") % 1 / 10)]], "--rate 20")
    has(text, "count = 5")
    has(text, "depends on memory addresses")
  end)

  it("gives a change to the line that makes it, also after a call", function()
    has(steps_of("local t = {} local function five() return 5 end", "t.x = five()\nt.x = nil"),
      "3 | t.x = five() | t.x = 5\n")
  end)

  it("gives a reply to the handler's return, not to that of its helper", function()
    has(steps_of("local function same(x) return x end",
      'do return { type = "echo_ok", echo = same(msg.body.echo) } end'),
      "same(msg.body.echo) } end | replies echo_ok")
  end)

  it("has the script's own fields of node", function()
    local text, description = steps_of("node.count = 0", "node.count = 1")
    has(text, "3 | node.count = 1 | node.count = 1")
    assert.matches("variables:\n  node.count = 1\n$", description)
  end)

  it("keeps the line of a tail call that waits", function()
    assert.matches("\n3 %b|| sends read {key=1} to lin%-kv\n.*\n3 %b|| replies error",
      (steps_of("", 'do return node.rpc("lin-kv", { type = "read", key = 1 }) end')))
  end)

  it("has globals, sets, logs and the variables of the user's modules", function()
    sh:write("helper.lua", "local calls = 0\nreturn function()\ncalls = calls + 1\nend")
    local text = steps_of([[rawset(_G, "total", 0) local help = require "helper"
      local s = { set = require("hearsay.seen").new(), log = require("hearsay.log").new() }]],
      'total = 1\ns.set:add("v")\ns.log:append("k", 1)\nhelp()')
    assert.matches('| total = 1\n4 %b|| s.set gains "v"\n5 %b|| s.log.k = {count = 1, last = 0}\n'
      .. "6 | help..\nhelper.lua:3 %b|| calls = 1", text)
  end)

  it("names the files of two variables with one name", function()
    sh:write("twin.lua", "local n = 0\nreturn function() n = 1 end")
    local _, description = steps_of('local n, twin = 0, require "twin"', "n = 2 twin()")
    has(description, "twin.lua:n = 1")
    has(description, ".lua:n = 2")
  end)

  it("has a module's table once, with its data first and its floats exact", function()
    sh:write("sums.lua", "local sums = { x = 0.1 }\nfunction sums.add() sums.x = sums.x + 0.2 end\n"
      .. "return sums")
    local text, description = steps_of('local sums = require "sums"', "sums.add()")
    has(text, "end | sums.x = 0.30000000000000004\n")
    assert.matches("variables:\n  sums = {x = [%d.]+, add = function}\n$", description)
  end)

  it("leaves out a class, but not a table that has data beside a function", function()
    local _, description = steps_of("local Class, mixed = {}, { f = print, n = 1 } "
      .. "Class.__index, Class.new = Class, print", "Class.new(mixed)")
    assert.matches("variables:\n  mixed = {n = 1, f = function}\n$", description)
  end)

  it("names a timer by its line, and says whether it has fired or was cancelled", function()
    local text, description = steps_of("local a, b, c", "a = node.after(0.1, function() end)\n"
      .. "b = node.every(9, function() end)\nc = node.after(9, function() end)\nc:cancel()")
    has(text, "| a = timer from line 3\n")
    has(description, "a = timer from line 3, already fired\n  b = timer from line 4\n"
      .. "  c = timer from line 5, cancelled\n")
  end)

  it("says that a condition is false, or that a loop ends, only where that is so", function()
    local text = steps_of("local no, yes = false, true", table.concat({
      "if no then", "  -- a comment", "  print(1)", "  print(2)", "end",
      "for _ in pairs({}) do", "  print(3)", "  print(4)", "end",
      "while yes do", "  if yes then", "    break", "  end", "  print(5)", "  print(6)", "end",
      "if yes then", "  local function f()", "    print(7)", "  end", "  print(8)", "end",
      "if yes then", "else", "  print(9)", "  print(10)", "end" }, "\n"))
    has(text, "3 | if no then | false\n")
    has(text, "8 | for _ in pairs({}) do | the loop ends\n")
    has(text, "13 | if yes then | continues at line 19\n")
    assert.not_matches("yes then | false", text)
  end)

  it("knows the lines that never ran, also in a handler, but no comment among them", function()
    local run = record(sh:write("unrun.lua", table.concat({ 'local node = require "hearsay"',
      "--[[", "print(0)", "]]", 'node.on("echo", function(msg)', "  while true do",
      "    if msg then", "      break", "    end", "    print(1)", "  end",
      '  return { type = "echo_ok", echo = msg.body.echo }', "end)",
      'node.on("other", function()', "  print(2)", "end)" }, "\n")),
      "-w echo --node-count 1 --time-limit 1")
    local _ <close> = run.world
    local steps = require("sim.diagnosis.steps").read(run, { messages = {}, by_id = {} })
    local source = require("sim.show.story.script.source").new(run, steps)
    assert.same({ 10, 15 }, require("sim.show.story.script.files")(steps, source)[1].unrun)
  end)

  it("has a callback before the message that it decides", function()
    assert.matches("returns 5\n3 %b|| sends cas",
      (steps_of("", 'require("hearsay.kv").lin:update("k", function()\nreturn 2 + 3\nend, 0)')))
  end)

  it("calls no metamethod, and ends at a cycle", function()
    local text, description = steps_of([[local t = setmetatable({}, { __index = error,
      __len = error, __pairs = error, __tostring = error, __eq = error })]], "t.me = t")
    has(text, "3 | t.me = t | t.me = (cycle)")
    has(description, "variables:\n  t = {me = (cycle)}\n")
  end)

  it("cuts a set's list between its values", function()
    assert.matches("all = {100000,[%d,]*,1000%d%d,%.%.}", (steps_of(
      'local set = require("hearsay.seen").new() for i = 100000, 100040 do set:add(i) end',
      "local all = set:since(0)")))
  end)

  it("keeps values as text", function()
    has(steps_of("local t = {}", [[t["\27[2J"] = "a\n\255"]]), [[t["\x1B[2J"] = "a\x0A\xFF"]])
  end)

  it("has the line and the locals of an error", function()
    assert.matches("| x = 7\n4 %b|| the task ends with an error: [^\n]*no way",
      (steps_of("", "local x = 7\nerror('no way')")))
  end)

  it("starts anew after a kill", function()
    assert.matches("n = 2.*n0 starts\nn = 0.*| n = 1",
      (steps_of("local n = 0", "n = n + 1", "--rate 20 --faults kill:n0@1-1.001")))
  end)

  it("is bounded for a million entries, and says what it lacks", function()
    local text, description = steps_of("local big = {}", "for i = 1, 1e6 do big[i] = i end")
    assert.is_true(#text < 100000)
    has(text, "a long step")
    has(text, "recorded only in part")
    has(description, "big = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, ..} (1000000 entries)")
  end)

  it("gives each call of a recursion its own values", function()
    has(steps_of("", "local function depth(n)\nlocal d = n > 0 and depth(n - 1) + 1 or 0\n"
      .. "return d\nend\ndepth(1)"), table.concat({ "3 | local function depth(n) | n = 1",
      "4 | local d = n > 0 and depth(n - 1) + 1 or 0 | d = 1",
      "3 | local function depth(n) | n = 0",
      "4 | local d = n > 0 and depth(n - 1) + 1 or 0 | d = 0",
      "5 | return d | returns 0", "5 | return d | returns 1" }, "\n"))
  end)

  it("goes on at the right line after a caught error, and after a yield", function()
    local text = steps_of("local function fail() error('no') end "
      .. "local function give() coroutine.yield(4) end",
      "local ok = pcall(fail)\nlocal got = coroutine.wrap(give)()")
    has(text, "3 | local ok = pcall(fail) | ok = false\n")
    has(text, "4 | local got = coroutine.wrap(give)() | got = 4\n")
  end)

  it("does not give a waiting line the changes of another task", function()
    local text = steps_of("", "local t = {}\nnode.spawn(function() t.x = 1 end)\nnode.sleep(0.1)")
    assert.equal(1, select(2, text:gsub("| t.x = 1", "")))
    has(text, "end) | t.x = 1")
  end)

  it("has a change in the last line of a block", function()
    has(steps_of("", "do local t = {}\nt.x = 2\nend"), "4 | t.x = 2 | t.x = 2")
  end)

  it("says when a variable gets a function or a protocol", function()
    has(steps_of("local f, lock", 'f, lock = print, require("hearsay.tasks").lock()'),
      "| f = function; lock = (library object)")
  end)

  it("has the contents of our data types, and of a class with one of our functions", function()
    local text = steps_of([[local clock = require("hearsay.clock.lamport").new()
      local own = setmetatable({ n = 0 }, { __index = { log = node.log } })]],
      "clock:tick()\nown.n = 1")
    has(text, "| clock.time = 1\n4 | own.n = 1 | own.n = 1")
  end)

  it("has the keys that change in a dict", function()
    local text = steps_of('local stock = require("hearsay.dict").new()',
      'stock:set("milk", 2)\nstock:set("tea", { kind = "green" })\nstock:set("milk", nil)')
    has(text, "| stock.milk = 2\n")
    has(text, '| stock.tea = {"kind":"green"}\n')
    has(text, "| stock.milk = nil\n")
  end)

  it("goes on after a long loop", function()
    assert.matches("a long step[^\n]*n = 9000\n6 | n = 0 | n = 0\n7 %b|| replies",
      (steps_of("local n = 0", "for _ = 1, 9000 do\nn = n + 1\nend\nn = 0")))
  end)

  it("ends an endless loop at the same place, though the hook comes off", function()
    local text = steps_of("", "local n = 0\nwhile true do\nn = n + 1\nn = n - 1\nend")
    has(text, "on, lines were not recorded")
    has(text, "an endless loop?")
  end)

  it("says from when it is full #full", function()
    has(steps_of("node.every(0.00002, function() end)", ""), "The recording was full at")
  end)
end)
