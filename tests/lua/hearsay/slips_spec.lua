-- #slow
-- A dot in place of a colon, or the reverse, names the user's line and the fix.

local node_lab = dofile("tests/lua/hearsay/node_lab.lua")
local shell = dofile("tests/helpers/shell.lua")

local function policy(name, more)
  return ('require("hearsay.gossip").start { policy = %q, %s }'):format(name, more or "")
end

-- How a script gets an object, by the file in lua/types/hearsay that lists its methods.
local OBJECTS = {
  { "kv", 'require("hearsay.kv").seq' },
  { "seen", 'require("hearsay.seen").new()' },
  { "log", 'require("hearsay.log").new()' },
  { "registers", 'require("hearsay.registers").new()' },
  { "membership", 'require("hearsay.membership").start()' },
  { "raft", 'require("hearsay.raft").start { apply = print, load = print, save = print }' },
  { "outbox", 'require("hearsay.outbox").start { name = "box", receive = print }' },
  { "swim", 'require("hearsay.swim").start()' },
  { "retry", 'require("hearsay.retry").backoff()', "a_backoff" },
  { "retry", 'require("hearsay.retry").breaker { now = node.now }', "a_breaker" },
  { "../hearsay", "node.after(100, print)", "a_timer" },
  { "../hearsay", "node.condition()", "a_condition" },
  { "clock/lamport", 'require("hearsay.clock.lamport").new()' },
  { "clock/hybrid", 'require("hearsay.clock.hybrid").new { now = node.now }' },
  { "clock/version_vector", 'require("hearsay.clock.version_vector").new()' },
  { "gossip/batch", policy("batch", "durable = true") },
  { "gossip/hub", policy("hub", 'topology = "line"') },
}
for _, name in ipairs({ "g_counter", "g_set", "lww_register", "or_set", "pn_counter" }) do
  table.insert(OBJECTS, { "crdt/" .. name, ('require("hearsay.crdt.%s").new()'):format(name) })
end
for _, name in ipairs(require("hearsay.gossip.policies").names) do
  table.insert(OBJECTS, { "gossip/" .. name, policy(name) })
end

-- Starts a node that runs the code of each request as mine.lua, with `it` for the object.
local function start(object)
  local nodes = node_lab.start("local it = " .. object .. [[ node.on("go", function(msg)
    load("local it, node = ...\n" .. msg.body.code, "@mine.lua")(it, node)
    return { type = "go_ok" }
  end)]], { nodes = 3, strict = false })
  local warnings = {} -- that of the last request
  return function(code)
    local logged = #nodes:log("n0")
    local _, err = nodes:ask("n0", { type = "go", code = code })
    warnings[1] = nodes:log("n0"):match("hearsay: warning (.*)", logged) or ""
    return err and err.text or "no error"
  end, warnings
end

describe("a dot in place of a colon", function()
  for _, object in ipairs(OBJECTS) do
    it("is explained for each method of " .. object[2], function()
      local try, warnings = start(object[2])
      local count = 0
      local types = shell.read("lua/types/hearsay/" .. object[1] .. ".lua")
      local method, missed = "\nfunction " .. (object[3] or "[%w_]+") .. ":([%w_]+)(%b())", {}
      for name, parameters in types:gmatch(method) do
        for _, argument in ipairs({ "7", '"text"', "{ 1 }" }) do
          local call = "it." .. name .. parameters:gsub("[%w_.]+", argument)
          local text = try(("\n"):rep(count) .. call) -- a line gets only one warning
          local hint = ("^mine.lua:%d: .*call it with a colon"):format(2 + count)
          if not text:find(hint) and not warnings[1]:find(hint) then
            table.insert(missed, call .. ": " .. text)
          end
          count = count + 1
        end
      end
      assert(not missed[1], table.concat(missed, "\n"))
      assert(count > 0)
    end)
  end

  it("names the method, also in the script's main part and in the user's own class", function()
    assert.matches(":2: read is a method, so call it with a colon, as in :read(...)",
      node_lab.load_error('require("hearsay.kv").seq.read("total", 0)'), 1, true)
    assert.matches("^mine.lua:3: add is a method",
      start("{}")("function it:add(n) self.sum = n end\nit.add(1)"))
  end)

  it("never changes an error that a function raises or returns on purpose", function()
    local try = start('require("hearsay.crdt.g_counter").new()')
    assert.equal("mine.lua:2: no", try("local M = {} function M.f(self) error('no') end M.f('n0')"))
    assert.equal("no", try([[local M = {}
      function M.f(self) error(require("hearsay.errors").new(11, "no")) end M.f("n0")]]))
    assert.matches("^add: expected a delta", try("error(select(2, it:add(-1)))"))
  end)

  it("is not blamed for another error in a function that gets its object", function()
    local try = start('require("hearsay.kv").seq')
    assert.equal("mine.lua:2: wrong",
      try("local M = {} function M.f(self) error('wrong') end M.f({})"))
    assert.not_matches("colon", try("it.read(it)"))
    assert.not_matches("colon", try("it:update('k', function() error('wrong') end, 0)"))
  end)
end)

describe("a colon in place of a dot", function()
  it("is explained for functions in Lua and in C", function()
    local try = start('require("hearsay.json")')
    assert.matches("^mine.lua:2: send is no method, so call it with a dot",
      try('node:send("n1", { type = "x" })'))
    assert.matches("^mine.lua:2: on is no method", try('node:on("x", print)'))
    assert.matches("^mine.lua:2: decode is no method", try('it:decode("1")'))
  end)
end)

describe("a hint", function()
  it("does not fail a script that has replaced what the hint uses", function()
    local try = start('require("hearsay.crdt.g_counter")')
    assert.equal("no error", (try([[debug, node.log = false, {}
      it.new()
      assert(node.idd == nil)]])))
  end)
end)

describe("in a spec", function()
  local sh = shell.open(teardown)
  sh:write("with_c.lua", 'require "lpeg"')
  sh:write("mine_spec.lua", [[local testing = require "hearsay.testing"
    it("dot", function() testing.start("challenges/echo_1.lua").ask("n0", { type = "echo" }) end)
    it("C", function() testing.start("with_c.lua") end)]])
  local out = sh:run(sh.root .. "/sim test mine_spec.lua", { cwd = sh.folder }).out

  it("a dot in place of a colon is explained too", function()
    assert.matches("mine_spec.lua:2: ask is a method", out)
  end)

  it("a C module is named as such", function()
    assert.matches("mine_spec.lua:3: lpeg is a C module.* test %-%-no%-sandbox with_c.lua", out)
  end)
end)
