-- #slow
-- A durable script whose `apply` needs a setup, and that restarts.

local testing = require "hearsay.testing"

local SCRIPT = [[
  local node = require "hearsay"
  local sum, rate = 0, nil
  local group = require("hearsay.raft").start { durable = true,
    apply = function(n) sum = sum + n * rate end,
    save = function() return sum end, load = function(saved) sum = saved end }
  local function set_up() rate = 2 end
  node.on_init(function() %s end)
  node.on("bad", function() return group:change("text") end)
  node.on("add", function()
    local ok, err = group:change(1)
    return ok and { type = "add_ok", sum = sum }, err
  end)
  node.on("add at n2", function() return node.rpc("n2", { type = "add" }, 5) end)]]

local sh = dofile("tests/helpers/shell.lua").open(teardown)

local function script(setup)
  return SCRIPT:format(setup)
end

local function restart(setup)
  local nodes = testing.start(sh:write("before.lua", script(setup)), { strict = false })
  nodes:run(1)
  for _ = 1, 7 do -- the simulator takes its last snapshot after four
    assert(nodes:ask("n0", { type = "add" }))
  end
  nodes:restart("n0")
  return nodes
end

describe("Raft's replay", function()
  for _, setup in ipairs({ "set_up()", "node.sleep(0.2) set_up()", "node.after(0.2, set_up)",
    "node.spawn(set_up)", "set_up() assert(group:read())",
    "node.sleep(0.2) set_up() node.sleep(2)" }) do
    it("follows the setup " .. setup, function()
      local nodes = restart(setup)
      nodes:run(1)
      assert.equal(16, assert(nodes:ask("n0", { type = "add" })).sum)
      assert.not_matches("error", nodes:log("n0"))
    end)
  end
end)

describe("a restarted follower", function()
  local function add(nodes, count)
    for _ = 1, count do
      assert(nodes:ask("n0", { type = "add" }))
    end
  end

  -- A client's own request would wait for on_init, so a peer forwards it.
  local function add_at_n2(nodes)
    return nodes:ask("n0", { type = "add at n2" })
  end

  -- Returns a cluster in which n2 has applied some changes, and is down.
  local function without_n2(setup, seconds, count)
    local nodes = testing.start(sh:write("follower.lua", script(setup)),
      { nodes = 3, strict = false })
    nodes:run(seconds)
    add(nodes, count)
    nodes:run(0.5)
    nodes:kill("n2")
    return nodes
  end

  for _, case in ipairs({
    { "node.sleep(2) set_up()", applied = 7 },
    { "node.sleep(2) set_up()", applied = 0 },
    { "node.sleep(12) set_up()", applied = 7, seconds = 14 },
    { "node.after(2, set_up)", applied = 7 },
    { "node.sleep(2) set_up() assert(group:read())", applied = 7 },
    { "node.sleep(2) set_up() while node.id == 'n2' do node.sleep(1) end", applied = 7 },
  }) do
    it(("skips nothing after %d changes, with %s"):format(case.applied, case[1]), function()
      local nodes = without_n2(case[1], case.seconds or 3, case.applied)
      add(nodes, 7 - case.applied)
      nodes:start("n2")
      nodes:run(1)
      assert.equal(11, select(2, add_at_n2(nodes)).code)
      nodes:run(case.seconds or 5)
      assert.equal(16, assert(add_at_n2(nodes)).sum)
      assert.not_matches("nobody to reply to", nodes:log("n2"))
    end)
  end

  for _, case in ipairs({
    { "set_up() node.sleep(1) assert(group:read())", seconds = 1.5 },
    { "set_up() while node.id == 'n2' do node.sleep(1) end", seconds = 11 },
  }) do
    it("passes an entry that raises on all nodes, with " .. case[1], function()
      local nodes = without_n2(case[1], 2, 5)
      assert.equal(13, select(2, nodes:ask("n0", { type = "bad" })).code)
      add(nodes, 1)
      nodes:start("n2")
      nodes:run(case.seconds)
      assert.equal(14, assert(add_at_n2(nodes)).sum)
      assert.not_matches("nobody to reply to", nodes:log("n2"))
    end)
  end
end)
