-- What a node says about itself. tests/node/describe_spec.lua has the signal.

local testing = require "hearsay.testing"

local function start(script)
  return testing.start('local node = require "hearsay"\n' .. script, { strict = false })
end

local function assert_has(text, ...)
  for _, part in ipairs({ ... }) do
    assert.is_truthy(text:find(part, 1, true), part .. " is not in\n" .. text)
  end
end

describe("a node's description", function()
  it("groups equal stacks, with the oldest first", function()
    local nodes = start([[
      node.on("a", function(msg)
        if msg.body.other then node.sleep(100) end
        node.rpc("n0", { type = "never" }, 50)
      end)
      node.on("never", function() end)
      node.spawn(function() node.sleep(100) end)]])
    for _, body in ipairs({ { other = true }, { first = 1 }, {}, {} }) do
      body.type = "a"
      nodes:tell("n0", body)
      nodes:run(1)
    end
    local text = nodes:describe("n0")
    assert.matches('^waiting handlers: 4\n  1 for "a" in sleep, begun 4.000 s ago\n[^\n]*other = '
      .. 'true[^\n]*\n[^\n]*:3: in a function\n  3 for "a" in rpc, the oldest begun 3.000 s ago\n'
      .. '    from "c%-stranger": {[^\n]*first = 1', text)
    assert_has(text, "other waiting tasks: 1\n  1 in sleep, begun 4.000 s ago\n",
      'requests without a reply: 3\n  3 "never" to "n0", the first times out in 47.000 s\n')
  end)

  it("has the timers, sets, logs and measures", function()
    local nodes = start([[
      local log, seen = require "hearsay.log", require "hearsay.seen"
      local kept = { seen.new({ 1, 2, 3 }), log.new() }
      node.on_init(function()
        node.every(10, function() return kept end)
        for _ = 1, 2 do node.after(5, function() end) end
        node.after(1, function() end):cancel()
        kept.disk = log.open("mine", { gate = false })
        kept.disk:append("k", 1)
        log.open("closed"):close()
        for _, lag in ipairs({ -3, -1, -2 }) do node.measure("lag", lag) end
      end)]])
    nodes:run(1)
    local text = nodes:describe("n0")
    assert.matches("\ntimers: 3\n  2 at %S+:6, the first due in 4.000 s\n"
      .. "  1 at %S+:5, every 10 s, due in 9.000 s\n", text)
    assert_has(text, "\n  set: 3 values, ", "\n  log: 0 values, ", '\n  log "mine": 1 value, ',
      '\n  "lag": last -2, max -1, of 3 values\n')
    assert.not_matches("closed", text)
  end)

  it("shows UTF-8 as it is, and cuts lines between characters", function()
    local nodes = start([[
      node.measure("größe €\u{9b}\u{202e}\xff", 1)
      node.measure(("€"):rep(30), 1)
      node.on("a", function() node.sleep(100) end)]])
    nodes:tell("n0", { type = "a", text = ("é"):rep(200) })
    nodes:run(1)
    local text = nodes:describe("n0")
    assert_has(text, [["größe €\xC2\x9B\xE2\x80\xAE\xFF": last 1]], ("€"):rep(30) .. '": last 1')
    assert.equal(80, utf8.len(text:match("\n([^\n]*é%.%.)\n")))
  end)

  it("counts messages and errors by type", function()
    local nodes = start([[
      node.on("good", function() return { type = "good_ok" } end)
      node.on("raises", function() error("no") end)
      node.on("refuses", function() return nil, require("hearsay.errors").new("abort", "no") end)
      node.on("needs", { key = "any" }, function() return { type = "needs_ok" } end)
      node.after(0.5, function() error("no") end)]])
    for _, kind in ipairs({ "good", "raises", "good", "refuses", "needs", "other", "raises" }) do
      nodes:ask("n0", { type = kind })
    end
    nodes:run(1)
    assert_has(nodes:describe("n0"), [[
messages: 8 sent, 8 received
  "raises": 2, 2 errors
  "needs": 1, 1 error
  "other": 1, 1 error
  "refuses": 1, 1 error
  "good": 2
  "init": 1
errors in timers and spawned tasks: 1
]])
  end)

  it("stays short and printable, whatever the node gets", function()
    local nodes = start([[
      local sets = {}
      local function deep(n) if n > 0 then deep(n - 1) else node.sleep(100) end end
      for i = 1, 200 do
        node.on("\27[2J" .. i, function(msg)
          sets[i] = require("hearsay.seen").new({ i })
          node.measure(("é\n"):rep(100 - i // 2) .. i, i)
          msg.body.self = msg.body
          deep(i)
        end)
      end]])
    for i = 1, 200 do
      nodes:tell("n0", { type = "\27[2J" .. i, text = ("\27"):rep(1000) })
    end
    nodes:run(1)
    local text = nodes:describe("n0")
    assert.not_matches("[^\n -~]", (text:gsub("é", "e")))
    assert.is_true(select(2, text:gsub("\n", "")) < 120, text)
    assert_has(text, "waiting handlers: 200\n", "and 195 smaller ones", '"(others)": 137\n',
      "201 received")
  end)

  it("says when the node is down, and starts anew after that", function()
    local nodes = testing.start("challenges/echo_1.lua")
    nodes:ask("n0", { type = "echo", echo = 1 })
    nodes:kill("n0")
    assert.equal("n0 does not run\n", nodes:describe("n0"))
    nodes:start("n0")
    assert.not_matches("echo", nodes:describe("n0"))
  end)

  it("changes no run", function()
    local function run(looks)
      local nodes = testing.start("challenges/lin_kv.lua", { nodes = 3, latency = 10 })
      for i = 1, 20 do
        nodes:ask("n0", { type = "write", key = i, value = i }, 0.2)
        for _, id in ipairs(looks and nodes.ids or {}) do
          nodes:describe(id)
        end
      end
      return nodes:journal()
    end
    assert.same(run(false), run(true))
  end)
end)
