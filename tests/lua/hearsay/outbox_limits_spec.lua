local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")

local SCRIPT = [[
  local json, node = require "hearsay.json", require "hearsay"
  local got, ballast = json.array(), {}
  local box = require("hearsay.outbox").start { name = "box", receive = function(_, entries)
    for _, entry in ipairs(entries) do
      assert(entry.name ~= "bad", "a mistake of the script")
      if entry.name == "slow" then node.sleep(5) end
      local _ = ("x"):rep(entry.needs or 0)
      table.insert(got, entry.name)
    end
  end, snapshot = arg[1] ~= "once" and json.array or nil }
  node.on("add", function(msg)
    local entry = { name = msg.body.name, needs = msg.body.needs, pad = json.array() }
    for i = 1, msg.body.kb or 0 do entry.pad[i] = ("x"):rep(1000) end
    box:add(entry)
    return { type = "add_ok" }
  end)
  node.on("hold", function(msg)
    ballast = {}
    for i = 1, msg.body.kb do ballast[i] = ("x"):rep(1000) end
    return { type = "hold_ok" }
  end)
  node.on("look", function() return { type = "look_ok", got = got } end)
]]

describe("an outbox", function()
  local nodes

  local function start(limits, mode)
    nodes = limits_lab.start(limits, SCRIPT, { nodes = 2, strict = false, args = { mode } })
    nodes:run(3)
  end

  -- Returns what n1 has a while after a request.
  local function after(id, body)
    assert(nodes:ask(id, body))
    nodes:run(20)
    return nodes:ask("n1", { type = "look" }).got
  end

  for _, case in ipairs({ { "in receive", needs = 1000000 },
    { "for its parts", kb = 600, mode = "once" } }) do
    it("delivers an entry later, and in order, if memory lacks " .. case[1], function()
      start({ "--max-memory", "2500000" }, case.mode)
      after("n1", { type = "hold", kb = 3400 })
      assert.same({}, after("n0", { type = "add", name = "a", needs = case.needs, kb = case.kb }))
      assert.same({}, after("n0", { type = "add", name = "b" }))
      after("n1", { type = "hold", kb = 0 })
      assert.same({ "a", "b", "c" }, after("n0", { type = "add", name = "c" }))
      assert.matches("receiving from n0 meets a limit.*works again", nodes.world:log("n1"))
      assert.not_matches("restart the node", nodes.world:log("n1"))
    end)
  end

  it("repeats a receive that waited, was overtaken, and then lacked memory", function()
    start({ "--max-memory", "2500000" })
    after("n1", { type = "hold", kb = 3400 })
    assert(nodes:ask("n0", { type = "add", name = "slow", needs = 1000000 }))
    nodes:run(2)
    assert.same({ "b" }, after("n0", { type = "add", name = "b" }))
    assert.same({ "b", "slow" }, after("n1", { type = "hold", kb = 0 }))
  end)

  it("sends a snapshot if memory lacks for an entry", function()
    nodes = limits_lab.start({ "--max-memory", "2500000" }, [[
      local node = require "hearsay"
      local state, ballast = {}, nil
      local box = require("hearsay.outbox").start { name = "box",
        receive = function(_, entries)
          for _, entry in ipairs(entries) do state[entry.name] = true end
        end,
        snapshot = function() return { state.a and { name = "a" } } end }
      node.on("add", function()
        local entry = { name = "a", pad = {} }
        ballast = ("x"):rep(100000)
        for i = 1, 100 do entry.pad[i] = ballast end
        state.a = true
        box:add(entry)
      end)
      node.on("look", function() return { type = "look_ok", has = state.a or false } end)
    ]], { nodes = 2, strict = false })
    nodes:run(3)
    assert.equal(13, select(2, nodes:ask("n0", { type = "add" })).code)
    nodes:run(3)
    assert.is_true(nodes:ask("n1", { type = "look" }).has)
  end)

  it("does not repeat an entry after an error of the script", function()
    start()
    after("n0", { type = "add", name = "bad" })
    assert.same({ "b" }, after("n0", { type = "add", name = "b" }))
  end)

  it("does not call receive twice for an entry, if there is no snapshot", function()
    start({ "--max-memory", "2500000" }, "once")
    after("n0", { type = "add", name = "a", needs = 9000000 })
    assert.matches("restart the node", nodes.world:log("n1"))
    assert.same({ "b" }, after("n0", { type = "add", name = "b" }))
  end)

  it("sends an entry that is longer than json.encode allows", function()
    start({ "--max-line", "16384" }, "once")
    assert.same({ "a" }, after("n0", { type = "add", name = "a", kb = 100 }))
  end)
end)
