local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")

local WARNING = "state may be incomplete. Raise %-%-max%-memory and restart the node"

-- Runs code, on line 6, in a handler. Returns its `result` a second later, and the log.
local function run(code, payload)
  local nodes = limits_lab.start({ "--max-memory", "550000" }, [[
    local node, on_exit = require "hearsay", require("hearsay.scope").on_exit
    local result, chain
    local function fill() while true do chain = { chain } end end
    local function grab() return ("x"):rep(2000000) end
    node.on("run", function()
      ]] .. code .. [[

    end)
    node.on("look", function() return { type = "look_ok", result = result } end)]],
    { nodes = 1, strict = false })
  nodes:ask("n0", { type = "run", payload = payload }, 1)
  nodes:run(1)
  return assert(nodes:ask("n0", { type = "look" })).result, nodes.world:log("n0")
end

describe("a task that runs out of memory", function()
  for _, code in ipairs({ "fill()", "pcall(fill) error('not enough memory', 0)",
    "coroutine.wrap(fill)()" }) do
    it("has memory for its __close after " .. code, function()
      assert.equal(20000, (run([[
        local _ <close> = on_exit(function() result = #("x"):rep(20000) chain = nil end)
        ]] .. code)))
    end)
  end

  it("has only a little, and the next __close runs too", function()
    assert.equal("outer", (run([[
      local _ <close> = on_exit(function() result, chain = result or "outer", nil end)
      local _ <close> = on_exit(function() result = #("x"):rep(100000) end)
      fill()]])))
  end)

  it("has none once it has caught the error", function()
    assert.is_false((run("pcall(fill) result = pcall(string.rep, 'x', 20000) chain = nil")))
  end)

  it("may wait in its __close", function()
    local result, log = run([[
      local _ <close> = on_exit(function() node.sleep(0.1) result = true end)
      grab()]])
    assert.is_true(result)
    assert.matches(":4: out of memory.*" .. WARNING, log)
  end)

  it("names the line of the script, not that of the library", function()
    local _, log = run("local set = require('hearsay.crdt.g_set').new() "
      .. "for i = 1, math.huge do set:add(('x'):rep(900) .. i) end")
    assert.matches(":6: over 1100000 bytes", log)
  end)

  it("runs again if it is a periodic timer, and warns once", function()
    local result, log = run("result = 0 node.every(0.3, function() result = result + 1 grab() end)")
    assert.is_true(result > 2)
    assert.equal(1, select(2, log:gsub(WARNING, "")))
  end)

  for _, code in ipairs({ "grab()", "node.spawn(grab)", "error('so: ' .. select(2, pcall(grab)))",
    "local n = require('hearsay.crdt.g_counter').new() n:on_change(grab) n:add(1)",
    "local _ <close> = on_exit(function() error({ code = 14, text = 'no' }) end) grab()",
    "local _ <close> = on_exit(function() assert(node.rpc('n0', { type = 'x' })) end) grab()",
    "local text = ('x'):rep(1e5) for _ = 1, 99 do node.send('n0', { type = text }) end" }) do
    it("warns after " .. code, function()
      assert.matches(WARNING, (select(2, run(code))))
    end)
  end

  for _, code in ipairs({ "pcall(grab)", "return nil, select(2, pcall(grab))",
    "pcall(grab) error(require('hearsay.errors').new('abort', 'too large'))",
    "pcall(grab) node.spawn(error, 'a slip')",
    "collectgarbage('stop') for _ = 1, 50000 do chain = {} end error('a slip')" }) do
    it("does not warn after " .. code, function()
      assert.not_matches(WARNING, (select(2, run(code))))
    end)
  end

  it("is only refused if its request is too large to decode", function()
    local result, log = run("result = true", ("x"):rep(2000000))
    assert.is_nil(result)
    assert.matches("over 1100000 bytes", log)
    assert.not_matches(WARNING, log)
  end)
end)
