local testing = require "hearsay.testing"

local SCRIPT = [[
local node = require "hearsay"
local count = 0
node.on_init(function()
  node.every(1, function() count = count + 1 end)
end)
node.on("count", function() return { type = "count_ok", count = count } end)
]]

describe("hearsay.testing", function()
  local function count(nodes)
    return nodes:ask("n0", { type = "count" }).count
  end

  it("lets time pass until something is so, and says how long that took", function()
    local nodes = testing.start(SCRIPT)
    local took = nodes:eventually(5, function() return count(nodes) == 3 end)
    assert.is_true(took >= 3 and took < 3.1)
  end)

  it("raises when it is not so within the bound", function()
    local nodes = testing.start(SCRIPT)
    assert.has_error(function()
      nodes:eventually(2.5, function() return count(nodes) == 3 end)
    end, "the condition did not hold within 2.5 s: the function returned false, and must return "
      .. "true")
    assert.is_true(nodes:now() >= 2.5)
  end)

  it("lets nodes stand still and go on", function()
    local nodes = testing.start(SCRIPT)
    nodes:run(2.5)
    nodes:pause("n0")
    nodes:run(10)
    local reply, err = nodes:ask("n0", { type = "count" }, 1)
    assert.is_nil(reply)
    assert.equal("timeout", err.name)
    nodes:resume("n0")
    nodes:run(0)
    assert.equal(3, count(nodes)) -- periods that were missed are skipped
  end)

  it("kills nodes", function()
    local nodes = testing.start(SCRIPT, { nodes = 2 })
    nodes:kill("n0")
    assert.is_nil(nodes:ask("n0", { type = "count" }, 1))
    assert.equal(1, nodes:ask("n1", { type = "count" }).count)
  end)
end)

describe("a message in a test", function()
  local nodes

  before_each(function()
    nodes = testing.start([[local node = require "hearsay"
      local got = ""
      local function note(msg) got = got .. msg.body.text end
      node.on("a", note)
      node.on("b", note)
      node.on("say", function(msg)
        node.send(node.peers[1], { type = msg.body.text:sub(1, 1), text = msg.body.text })
        return { type = "say_ok" }
      end)
      node.on("got", function() return { type = "got_ok", got = got } end)
    ]], { nodes = 2, latency = 10, strict = true })
  end)

  local function say(id, ...)
    for _, text in ipairs({ ... }) do
      nodes:ask(id, { type = "say", text = text })
      nodes:run(0.1)
    end
  end

  local function got(id)
    return nodes:ask(id, { type = "got" }).got
  end

  for _, case in ipairs({
    { "drop", nil, "b1b2a2", "" }, { "drop", "b", "a1b2a2", "" },
    { "hold", nil, "b1b2a2", "a1" }, { "hold", "b", "a1b2a2", "b1" },
    { "hold_all", nil, "", "a1b1b2a2" }, { "hold_all", "b", "a1a2", "b1b2" },
    { "hold_copy", "b", "a1b1b2a2", "b1" },
  }) do
    local method, message_type, before, later = table.unpack(case, 1, 4)
    it(("meets %s of type %s, in one direction"):format(method, message_type or "any"), function()
      local hold = nodes[method](nodes, "n0", "n1", message_type)
      say("n1", "b0")
      say("n0", "a1", "b1", "b2", "a2")
      assert.same({ "b0", before }, { got("n0"), got("n1") })
      nodes:release(hold)
      assert.equal(before .. later, got("n1"))
    end)
  end

  it("is caught while it is under way", function()
    nodes:ask("n0", { type = "say", text = "a1" })
    nodes:drop("n0", "n1")
    say("n0", "a2")
    assert.equal("a2", got("n1"))
  end)

  it("must have been caught by a hold that is released", function()
    local hold = nodes:hold("n0", "n1", "b")
    say("n0", "a1")
    assert.error_matches(function() nodes:release(hold) end, "no b from n0 to n1 has arrived")
    assert.error_matches(function() nodes:release(hold) end, "released before")
    assert.error_matches(function() nodes:hold("n0", "n7") end, "n7")
  end)

  it("passes against the direction of a cut", function()
    nodes:cut_one_way({ "n0" }, { "n1" })
    say("n0", "a1")
    say("n1", "b1")
    nodes:heal()
    say("n0", "a2")
    assert.same({ "b1", "a2" }, { got("n0"), got("n1") })
  end)
end)

describe("a mistake of a node in a test", function()
  local sh = dofile("tests/helpers/shell.lua").open(teardown)

  local TEST = [[
    local nodes = require("hearsay.testing").start([=[local node = require "hearsay"
      node.on_init(function() node.after(1, function() %s end) end)]=], { nodes = 2, strict = %s })
    nodes:run(5)
  ]]

  for code, said in pairs({
    ['node.claim("the leader", node.id)'] = "n%d claims that the leader is n%d",
    ['node.always(false, "no debts")'] = 'n%d breaks the rule "no debts"',
    ['error("boom")'] = "script error on n0: .*boom",
  }) do
    it("fails it, unless strict is false: " .. code, function()
      local function run(strict)
        return sh:run("./node --lua " .. sh:write("test.lua", TEST:format(code, strict)))
      end
      local strict, default, lax = run(true), run(nil), run(false)
      assert.same({ 1, 1, 0, "" }, { strict.status, default.status, lax.status, lax.err })
      assert.matches(said, strict.err)
      assert.matches(said, default.err)
    end)
  end
end)

it("eventually says so if the nodes may lack a topology message", function()
  local function advises(script, options, body)
    local nodes = testing.start("challenges/" .. script, options)
    nodes:tell("n0", body or { type = "read" })
    local _, why = pcall(nodes.eventually, nodes, 1, function() return false end)
    return why:find('did not hold.*got no "topology" message; pass the option topology') ~= nil
  end
  assert.is_true(advises("broadcast_3b.lua", { nodes = 2 }))
  assert.is_false(advises("broadcast_3b.lua", { nodes = 2, topology = "line" }))
  assert.is_false(advises("broadcast_3b.lua", { nodes = 2 },
    { type = "topology", topology = { n0 = { "n1" }, n1 = { "n0" } } }))
  assert.is_false(advises("broadcast_3e.lua", { nodes = 2 }))
  assert.is_false(advises("g_set.lua", { nodes = 2 }))
end)

it("eventually does not blame the topology if its function returns nothing", function()
  local nodes = testing.start("challenges/broadcast_3b.lua", { nodes = 2 })
  local _, why = pcall(nodes.eventually, nodes, 1, function() assert.is_true(true) end)
  assert.matches("the function returned nothing, and must return true", why)
  assert.not_matches("topology", why)
end)

it("eventually names its arguments if it gets only a function", function()
  local nodes = testing.start("challenges/echo_1.lua", { nodes = 1 })
  assert.error_matches(function() nodes:eventually(print) end, "the seconds to wait, and then a")
  assert.error_matches(function() nodes:eventually(print, 1) end, "the seconds to wait, and then a")
end)

it("eventually notes that a failed assertion in its function ends the wait", function()
  local sh = dofile("tests/helpers/shell.lua").open(finally)
  local spec = sh:write("early_spec.lua", [[it("fails", function()
    local nodes = require("hearsay.testing").start("challenges/broadcast_3b.lua", { nodes = 2 })
    nodes:eventually(1, function() assert.is_true(false) end)
  end)]])
  assert.matches("\nnote: nodes:eventually stops at the first error",
    sh:run("./sim test " .. spec).out)
end)
