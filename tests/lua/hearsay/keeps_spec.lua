-- The library refuses a value that it could not keep, and never takes one for something else.
local json = require "hearsay.json"
local testing = require "hearsay.testing"

local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)

-- Starts nodes whose handler of "go" runs `code` on the script's third line, with `value` at hand.
local function start(code, options, setup)
  options = options or {}
  options.strict = false
  return testing.start(sh:write("mine.lua", ([[local node, it = require "hearsay", nil
    local function m(name) return require("hearsay." .. name) end %s
    node.on("go", function(msg) local value = msg.body.value %s return { type = "go_ok" } end)
    node.on("read", function() return { type = "read_ok", value = it:value() } end)
  ]]):format(setup or "", code)), options)
end

local function error_of(code, value, options)
  return select(2, start(code, options):ask("n0", { type = "go", value = value }))
end

local function nested(levels)
  local value = json.array({ 1 })
  for _ = 2, levels do
    value = json.array({ value })
  end
  return value
end

describe("a client's value", function()
  it("gets error 12 from a set if it is too deep or too long to be sent on", function()
    local add, options = "m('seen').new():add(value)", { nodes = 2, max_line = 4096 }
    assert.is_nil(error_of(add, nested(124), options))
    assert.equal(12, error_of(add, nested(125), options).code)
    assert.equal(12, error_of(add, ("x"):rep(3900), options).code)
  end)

  it("gets error 12 from a merge, which then adds none of the values", function()
    local nodes = start("it.elements:merge({ 'a', value })", { nodes = 2 },
      "it = m('crdt.g_set').new()")
    assert.equal(12, select(2, nodes:ask("n0", { type = "go", value = nested(125) })).code)
    assert.same({}, nodes:ask("n0", { type = "read" }).value)
  end)

  it("is not refused by a set when it comes from a peer, who has acknowledged it", function()
    assert.is_nil(error_of([[if msg.src == "n0" then m("seen").new():add(value)
      else assert(node.rpc("n1", msg.body)) end]], nested(125), { nodes = 2 }))
  end)

  it("gets error 12 from a log if the log could not return it", function()
    for _, append in ipairs({ "it = m('log').new() it:append('k', { value }) it:entries('k')",
      "m('synced_log').new():append('k', { value })" }) do
      assert.is_nil(error_of(append, nested(125)))
      assert.equal(12, error_of(append, nested(126)).code)
    end
  end)

  for class, change in pairs({ or_set = "it:add(value)", lww_register = "it:set(value)",
    map = "it:put('k', value)" }) do
    it("reaches the peers of a " .. class .. " although it fills a message", function()
      local nodes = start(change, { nodes = 2, max_line = 4096 }, ("it = m('crdt.%s').new() "
        .. "m('crdt.gossip').start(it) node.on('size', function() return { type = 'size_ok', "
        .. "bytes = #m('json').encode(it:value()) } end)"):format(class))
      assert(nodes:ask("n0", { type = "go", value = ("x"):rep(3950) }))
      nodes:run(30)
      assert.is_true(nodes:ask("n1", { type = "size" }).bytes > 3950)
    end)
  end

  it("gets error 12 from a counter that cannot count it, although the script ignores the result",
    function()
      for _, case in ipairs({ { "g", -1 }, { "g", 1.5 }, { "pn", 1.5 }, { "pn", "5" } }) do
        local nodes = start(("m('crdt.%s_counter').new():add(value)"):format(case[1]))
        assert.equal(12, select(2, nodes:ask("n0", { type = "go", value = case[2] })).code)
        assert.equal("", nodes:log("n0"))
      end
    end)
end)

describe("an error names the script's line for", function()
  local CUT = "('café'):sub(1, 4)"
  for code, expected in pairs({
    ["m('dict').new():set(CUT, 1)"] = "dict:set: expected a key in UTF-8",
    ["m('dict').new():set('k', CUT)"] = "dict:set: expected a value in UTF-8",
    ["m('dict').new():set('k', 'a \"long\"\\n\\u{d800}')"] = "expected a value in UTF-8",
    ["m('dict').new():set('k', 0/0)"] = "dict:set: expected a value that JSON can hold",
    ["m('log').new():append(CUT, 1)"] = "expected a key in UTF-8",
    ["m('log').new():insert(CUT, 0, 1)"] = "expected a key in UTF-8",
    ["m('log').new():commit(CUT, 0)"] = "expected a key in UTF-8",
    ["m('log').new():retain(CUT, 1)"] = "expected a key in UTF-8",
    ["m('synced_log').new():append(CUT, 1)"] = "expected a key in UTF-8",
    ["m('registers').new():write({ { CUT, 1 } })"] = "expected a key in UTF-8",
    ["m('registers').new():write({ { 1, CUT } })"] = "expected a value in UTF-8",
    ["m('registers').new():write({ { 1.5, 1 } })"] = "expected an integer or a string as a key",
    ["m('crdt.or_set').new():add('milk', { ttl = 5 })"] = "or_set.add: expected only an element",
    ["m('crdt.or_set').new():add(7, { ttl = 5 })"] = "Only hearsay.crdt.map takes a key or a ttl",
    ["m('crdt.or_set').new():add(node.id, 'milk')"] = "leave the name out",
    ["m('crdt.or_set').new():add()"] = "or_set.add: expected an element",
    ["m('crdt.g_counter').new():add('post1', 1)"] = "g_counter.add: expected only a delta",
    ["m('crdt.g_counter').new():add(7, 1)"] = "expected only a delta, got two arguments",
    ["m('crdt.or_set').new():add(7, 1)"] = "or_set.add: expected only an element",
    ["m('crdt.lww_register').new():set(5, 6)"] = "lww_register.set: expected only a value",
    ["m('crdt.pn_counter').new():add(node.id, 1)"] = "pn_counter.add: expected only a delta",
    ["m('crdt.or_set').new():add('milk', 'eggs')"] = "or_set.add: expected only an element",
    ["m('crdt.lww_register').new():set('k', 'v')"] = "lww_register.set: expected only a value",
    ["m('seen').new():add(1, {})"] = "seen:add: expected no further argument, got table",
    ["m('json').encode({}, { indent = 2 })"] = "json.encode: expected true or false, got table",
    ["m('retry').backoff { jitter = 0.5 }"] = "jitter needs the option random",
  }) do
    it(code, function()
      local text = error_of((code:gsub("CUT", CUT))).text
      assert.matches("mine.lua:3: ", text, 1, true)
      assert.matches(expected, text, 1, true)
    end)
  end
end)

describe("no error comes from", function()
  for _, code in ipairs({
    "m('log').new():append('café\\0\\n', 1) m('dict').new():set('café', 'é')",
    "local a = m('seen').new({ 1, 2 }) m('seen').new(a:since(1)):merge(a:since(0))",
    "m('json').encode(m('log').new():read('k'))",
    "m('seen').new():add(1, nil) m('tasks'):lock() node:now()",
  }) do
    it(code, function()
      assert.is_nil(error_of(code))
    end)
  end
end)

describe("after a restart without a disk", function()
  for _, class in ipairs({ "g_counter", "pn_counter" }) do
    it("a " .. class .. " has lost no add that a peer has heard of", function()
      local nodes = start("it:add(value)", { nodes = 2, latency = 10 },
        ("it = m('crdt.%s').new() m('crdt.gossip').start(it)"):format(class))
      assert(nodes:ask("n0", { type = "go", value = 10 }))
      nodes:run(5)
      nodes:restart("n0")
      assert(nodes:ask("n0", { type = "go", value = 3 }))
      nodes:run(10)
      assert.equal(13, nodes:ask("n1", { type = "read" }).value)
    end)
  end

  it("the example of crdt.map keeps the cluster's value in place of its default", function()
    local example = shell.read("lua/docs/api/hearsay.crdt.map.md"):match("```lua\n(.-)```")
    local nodes = testing.start(sh:write("shop.lua", example .. [[
      node.on("dark", function() shop:put("theme", "dark") return { type = "dark_ok" } end)]]),
      { nodes = 2, latency = 10 })
    assert.equal("light", nodes:ask("n1", { type = "open" }).theme)
    assert(nodes:ask("n0", { type = "dark" }))
    nodes:run(2)
    nodes:restart("n1")
    assert(nodes:ask("n1", { type = "open" }))
    nodes:run(10)
    for _, id in ipairs({ "n0", "n1" }) do
      assert.equal("dark", nodes:ask(id, { type = "open" }).theme)
    end
  end)
end)
