local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")

local ENDLESS = "over 20000 instructions without an end"

local function start(script, options)
  return limits_lab.start(limits_lab.FEW_INSTRUCTIONS, script, options)
end

-- Runs code in a handler, with `list` from 1 to 3,000, and returns its `result` a second later.
local function run(code)
  local list = {}
  for i = 1, 3000 do
    list[i] = i
  end
  local nodes = start([[
    local node = require "hearsay"
    local set = require("hearsay.crdt.g_set").new()
    local counter = require("hearsay.crdt.g_counter").new()
    node.on("run", function(msg)
      local list, result = msg.body.list, 0
      ]] .. code .. [[

      node.sleep(1)
      return { type = "run_ok", result = result }
    end)]])
  return assert(nodes:ask("n0", { type = "run", list = list })).result
end

describe("the limit on instructions", function()
  it("lets a call of the library go through a large state", function()
    assert.equal(3000, run("set:merge(list) result = #set:state()"))
  end)

  it("counts anew for each change that a callback gets", function()
    assert.equal(3000 * 55, run([[
      set:on_change(function() for i = 1, 10 do result = result + i end end)
      set:merge(list)]]))
  end)

  for _, case in ipairs({
    { "of the script", "while true do end" },
    { "around the library #slow", "for i = 1, 50 do set:add(i) end while set:state() do end" },
    { "of failed allocations", "while true do pcall(string.rep, 'x', 2147483000) end" },
    { "of callbacks", "counter:on_change(function() counter:add(1) end) counter:add(1)" },
    { "of a set's callbacks", "set:on_change(function(n) set:add(n + 1) end) set:add(1)" },
  }) do
    it("ends an endless loop " .. case[1], function()
      assert.error_matches(function() run(case[2]) end, ENDLESS)
    end)
  end

  describe("and a loop that fills a map #slow", function()
    local function fill(count)
      local nodes = limits_lab.start({ "--max-instructions", "1000000", "--max-memory", "4000000" },
        [[local map = require("hearsay.crdt.map").new()
        require("hearsay").on("fill", function(msg)
          for i = 1, msg.body.count or math.huge do map:put("key " .. i, i) end
          return { type = "fill_ok" }
        end)]], { nodes = 1 })
      return nodes:ask("n0", { type = "fill", count = count }), nodes:log("n0")
    end

    it("warns with its line, and lets it finish", function()
      local reply, log = fill(14000)
      assert.equal("fill_ok", reply.type)
      assert.matches("warning %S*:3: over 1000000 instructions", log)
    end)

    it("ends it when memory is nearly full", function()
      assert.error_matches(fill, ":3: over 1000000 instructions without an end")
    end)
  end)
end)

describe("a durable set", function()
  it("has loaded all its values before it answers init #slow", function()
    local nodes = start("tests/lua/fixtures/large_set.lua", { strict = true })
    assert(nodes:ask("n0", { type = "fill", count = 110000 }))
    nodes:run(1)
    nodes:restart("n0")
    assert.equal(110000, nodes:ask("n0", { type = "look" }).at_init)
  end)
end)
