-- A node reports typed facts: core/node/declaration_kinds.c has their kinds.

local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"
local worlds = require "hearsay.world"

local sh = shell.open(teardown)

local PRELUDE = 'local node, declare = require "hearsay", require("hearsay.dispatch").declare '

local function start(code)
  return testing.start(sh:write("mine.lua", PRELUDE .. code), { nodes = 2 })
end

describe("the simulator", function()
  it("keeps the first fact of each key with its fields, and counts the others", function()
    local found = start([[
      declare("defined error", { code = 1000, name = "first", is_definite = false })
      declare("defined error", { code = 1000, name = "second", is_definite = true })
      declare("defined error", { code = 1001, name = "other", is_definite = true })
    ]]).world:declarations("defined error")
    assert.same({ kind = "defined error", code = 1000, name = "first", is_definite = false,
      node = "n0", count = 4, time_us = found[1].time_us }, found[1])
    assert.same({ 2, "other" }, { #found, found[2].name })
  end)

  it("keeps each node's latest state, until the node restarts", function()
    local nodes = start([[node.on("set", function(msg)
      node.set_serving(not msg.body.why, msg.body.why)
      return { type = "set_ok" }
    end)]])
    local long = ("line\n"):rep(1000)
    for _, step in ipairs({ { "n0", "short" }, { "n1", "other" }, { "n0", long }, { "n1" } }) do
      assert(nodes:ask(step[1], { type = "set", why = step[2] }))
    end
    local found = nodes.world:declarations("outage")
    assert.same({ 2, "n0", long, "n1" },
      { #found, found[1].node, found[1].why, found[2].node, found[2].why })
    nodes:restart("n0")
    assert.equal(1, #nodes.world:declarations("outage"))
  end)

  it("gets a text that is not UTF-8, and an empty list", function()
    local world = start([[node.set_serving(false, "a\xff") declare("topology table", {})]]).world
    assert.equal("a?", world:declarations("outage")[1].why)
    assert.same({}, world:declarations("topology table")[1].ids)
  end)

  it("takes a printed `has` line as the fact for which it stands", function()
    local world = start([[
      print("hearsay: has disk = false") print("hearsay: has topology = ring")
      print("hearsay: has own topology = true")
    ]]).world
    assert.is_false(world:declarations("disk")[1].is_kept)
    assert.equal("ring", world:declarations("topology")[1].name)
    assert.same({}, world:declarations("own topology"))
  end)

  it("raises if it is asked for a kind that it cannot have", function()
    local world = start("").world
    assert.error_matches(function() world:declarations("polcy") end, 'unknown kind of fact "polcy"')
    assert.error_matches(function() world:declarations("overload") end, "only the live host")
  end)
end)

describe("a real node raises on", function()
  for call, expected in pairs({
    ['declare("polcy", "hub")'] = 'unknown kind of fact "polcy"',
    ['declare("policy", 5)'] = "expected a string for name, got number",
    ['declare("own topology", "true")'] = "has no fields",
    ['declare("outage", { why = "none" })'] = "expected a string for part, got nil",
    ['declare("outage", { part = "a", reason = "none" })'] = "has no field reason",
    ['declare("wait", { part = "a", ids = { 1 } })'] = "expected a list of strings for ids",
  }) do
    it(call, function()
      local output = shell.output(("./node %s </dev/null 2>&1")
        :format(sh:write("real.lua", PRELUDE .. call)))
      assert.matches("real.lua:1: ", output, 1, true)
      assert.matches(expected, output, 1, true)
    end)
  end
end)

describe("a process's record", function()
  local function read(subject, value)
    return worlds.read_declaration((":0: \30hearsay: fact %s\31 = %s"):format(subject, value))
  end

  it("carries the fact", function()
    local script = sh:write("process.lua", PRELUDE .. 'declare("policy file", "a = b\\n.lua")')
    local output = shell.output(("HEARSAY_FACTS=1 ./node --check %s 2>&1"):format(script))
    assert.same({ kind = "policy file", path = "a = b\n.lua" },
      worlds.read_declaration(shell.lines(output)[1]))
  end)

  it("is dropped unless its fields fit a known kind", function()
    assert.equal("hub", read("policy:0", '{"name":"hub"}').name)
    assert.is_nil(read("polcy:0", '{"name":"hub"}'))
    for _, value in ipairs({ '{"name":5}', "{}", "[]", '"hub"', '{"name":' }) do
      assert.is_nil(read("policy:0", value))
    end
  end)
end)
