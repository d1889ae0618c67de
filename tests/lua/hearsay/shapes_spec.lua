-- A function of the library works with an argument of another shape, or raises. None ignores it.

local seen = require "hearsay.seen"
local testing = require "hearsay.testing"

local RELAY = [[
  local node, got = require "hearsay", 0
  node.on("go", function(msg)
    node.send("n1", msg.body.send or { type = "value", value = 1 })
    return { type = "go_ok" }
  end)
  node.on("value", { value = "integer" }, function() got = got + 1 end)
  node.on("got", function() return { type = "got_ok", got = got } end)
]]

local PRELUDE = 'local function m(name) return require("hearsay." .. name) end\n'

describe("in a node, this raises at the script's line:", function()
  for call, why in pairs({
    ['m("seen").new():merge({ [7] = true })'] = "expected a list",
    ['m("seen").new({ 1, x = 2 })'] = "expected a list",
    ['m("seen").new({ 1, nil, 3 })'] = "expected a list",
    ['m("seen").new():merge(table.pack(1, 2, 3))'] = "expected a list",
    ['m("log").new("name")'] = "see log.open",
    ['m("log").open("name", { segment = 1 })'] = "log.open: expected only the option gate",
    ['m("gossip").start({ policy = "batch", resend = 1 })'] = "unknown option resend",
    ['m("gossip").start({ policy = "hub", patience = 1 })'] = "unknown option patience",
    ['m("outbox").start({ receive = print, limit = 1 })'] = "unknown option limit",
    ['m("crdt.g_set").new({ 1 })'] = "g_set.new: expected no argument",
    ['m("crdt.or_set").new({ 1 })'] = "or_set.new: expected no argument",
    ['m("crdt.g_counter").new(5)'] = "g_counter.new: expected no argument",
    ['m("crdt.pn_counter").new(5)'] = "pn_counter.new: expected no argument",
    ['m("crdt.lww_register").new(5)'] = "lww_register.new: expected no argument",
    ['m("crdt.gossip").start({})'] = "expected a replica",
    ['m("clock.lamport").new(5)'] = "lamport.new: expected no argument",
    ['m("clock.lamport").new():stamp()'] = "expected a node's id",
    ['m("clock.lamport").compare("a", "b")'] = "expected a stamp",
    ['m("clock.hybrid").compare({ time = 1 }, { time = 2 })'] = "expected a stamp",
    ['m("clock.version_vector").new({ a = 1 })'] = "version_vector.new: expected no argument",
    ['m("clock.version_vector").new():get({ "a" })'] = "expected a replica's id",
    ['m("registers").new({ a = 1 })'] = "registers.new: expected no argument",
    ['m("registers").new():write({ a = 1 })'] = "expected a list of {key, value}",
    ['m("registers").new():write({ "a", 1 })'] = "expected a list of {key, value}",
    ['m("txn").check({}, "r")'] = "expected a list of kinds",
    ['m("txn").check({}, { "read" })'] = 'got "read"',
    ['m("txn").run({}, {})'] = "expected a function",
    ['m("kv").lin:cas(1, 2, 3, { create = true })'] = "expected true or false",
    ['m("kafka").serve("mine")'] = "expected a table of functions",
    ['m("kafka").serve({ refesh = print })'] = "kafka.serve: unknown option refesh",
    ['m("log").new({ sync = true })'] = "have no name or options",
    ['m("swim").start():all("Alive")'] = 'got "Alive"',
    ['m("swim").start():state({ "n1" })'] = "expected a node's id",
    ['m("scope").on_exit({})'] = "expected a function",
    ['m("errors").define(1000, "mine", { definite = "yes" })'] = "expected true or false",
    ['m("errors").define(1000, "mine", { true })'] = "expected only the options definite and text",
    ['m("topology").ring({ n0 = true })'] = "expected a list of ids",
    ['m("topology").total("n0")'] = "expected a list of ids",
    ['m("topology").neighbours({}, 0)'] = "expected a node's id",
    ['m("topology").degree({ n0 = "n1" })'] = "expected lists of ids",
    ['m("topology").edges({ n0 = { n1 = true } })'] = "expected lists of ids",
    ['m("topology").diameter({ n0 = { n1 = true } })'] = "expected lists of ids",
    ['require("hearsay").always(function() end, "rule")'] = "got function",
    ['require("hearsay").sometimes(function() end, "case")'] = "got function",
  }) do
    it(call, function()
      assert.error_matches(function() testing.start(PRELUDE .. call) end,
        "^%S+:2: [^\n]*" .. why:gsub("%p", "%%%0"))
    end)
  end
end)

describe("another shape", function()
  it("is still a list for a set, and a colon still makes a replica", function()
    assert.equal(2, seen.new():merge({ [2] = "b", [1] = "a" }))
    assert.same({}, require("hearsay.crdt.g_set"):new():value())
  end)

  it("is shuffled if it is a list from a set, and refused if it is a map", function()
    local random = require("hearsay.random").stream(1, "test")
    assert.are_not.same({ 1, 2, 3, 4, 5, 6 },
      { table.unpack(random:shuffle((seen.new({ 1, 2, 3, 4, 5, 6 }):since()))) })
    assert.error_matches(function() random:shuffle({ a = 1 }) end, "expected a list")
  end)

  it("of a log line keeps the values that its format lacks", function()
    local nodes = testing.start('require("hearsay").log("%d%% of", 5, "these", 7)')
    assert.matches("5%% of\tthese\t7", nodes:log("n0"))
  end)
end)

describe("hearsay.testing", function()
  local function start()
    return testing.start(RELAY, { nodes = 3, strict = true })
  end

  local function relays(nodes, body)
    nodes:ask("n0", { type = "go", send = body })
    nodes:run(1)
    return (nodes:ask("n1", { type = "got" }) or {}).got == 1
  end

  it("takes an id for a list, and a list for an id", function()
    assert.is_true(relays(start()))
    for _, call in ipairs({ { "cut", "n0", "n1" }, { "cut_one_way", "n0", { "n1" } },
      { "isolate", { "n2", "n1" } }, { "kill", "n2", "n1" }, { "pause", { "n2", "n1" } } }) do
      local nodes = start()
      nodes[call[1]](nodes, table.unpack(call, 2))
      assert.is_false(relays(nodes), call[1])
    end
    assert.equal(0, start():ask_now("n1", function() return { type = "got" } end).n1.got)
  end)

  it("raises for a node that is missing or unknown", function()
    for _, call in ipairs({ { "cut", "n0" }, { "cut", "n0", "n9" }, { "kill" },
      { "drop", { "n0" }, "n1" }, { "drop", "n0", "n9" },
      { "tell", "n9", { type = "go" } }, { "ask", "n9", { type = "go" } } }) do
      local nodes = start()
      assert.is_false(pcall(nodes[call[1]], nodes, table.unpack(call, 2)), call[1])
    end
  end)

  it("refuses an argument that it would ignore, at the line of the spec", function()
    for _, call in ipairs({
      function() start():cut({ n0 = true }, { "n1" }) end,
      function() start():cut("n0", "n1", "n2") end,
      function() start():cut_one_way("n0", "n1", "n2") end,
      function() start():drop("n0", "n1", "value", "go") end,
      function() start():kill("n3") end,
      function() start():restart("n3") end,
      function() start():isolate("n3") end,
      function() start():hold("n0", "n3") end,
      function() start():ask("n3", { type = "go" }) end,
      function() start():tell("n3", { type = "go" }) end,
      function() start():log("n3") end,
      function() start():run() end,
      function() testing.start(RELAY, { strict = "no" }) end,
      function() start():heal("n0") end,
      function() start():sent("value") end,
      function() start():journal("n0") end,
      function() start():pause("n0", 2) end,
      function() start():kill("n0", "hard") end,
      function() testing.start(RELAY, { args = { window = {} } }) end,
      function() testing.start(RELAY, { latncy = 5 }) end,
      function() testing.start(RELAY, { services = { "mailer" } }) end,
      function() testing.load(RELAY, { nodes = { "n0" }, sync_tme = 5 }) end,
    }) do
      assert.matches("^%S*shapes_spec.lua:%d+: %S+: [eu]", select(2, pcall(call)))
    end
  end)

  it("passes on args as a map, beside a list, or as one word", function()
    local function said(args)
      return testing.start('print(table.concat({ ... }, " "))', { args = args }):log("n0")
    end
    assert.matches(" first a=true b=0.5\n", said({ "first", b = 0.5, a = true }))
    assert.matches(" b=1\n", said("b=1"))
  end)

  it("fails a strict test for a message without a handler or a declared field", function()
    assert.error_matches(function() relays(start(), { type = "vaule" }) end,
      'n1: 1 message of the type "vaule" had no handler, the first from n0; the most similar '
      .. 'name is "value"', 1, true)
    assert.error_matches(function() relays(start(), { type = "value", valeu = 1 }) end,
      'lacked the field "value", the first from n0; the most similar name is "valeu"', 1, true)
    assert.error_matches(function() relays(start(), { type = "value", value = "1" }) end,
      'had a wrong "value".*expected the type integer, got "1"')
  end)

  it("does not fail it for a late reply, or for an error that the test gets", function()
    local nodes = start()
    assert.is_false(relays(nodes, { type = "late_ok", in_reply_to = 1 }))
    assert.equal(10, select(2, nodes:ask("n0", { type = "unknown" })).code)
  end)
end)
