-- #slow
-- Replicas that differ, and a group that says why it does not serve.

local lab = dofile("tests/lua/hearsay/raft/raft_lab.lua")
local testing = require "hearsay.testing"

local SCRIPT = [[
  local node = require "hearsay"
  local p, state, hidden = node.parameters({ bug = "none" }, ...), { count = 0 }, 0
  local group = require("hearsay.raft").start {
    apply = function()
      state.count, hidden = state.count + 1, hidden + 1
      if p.bug == "state" then state.at = node.now() end
      if p.bug == "result" then return node.now() end
      if p.bug == "key" then state[7] = true end
      if p.bug == "typo" then return state.cuont + 1 end
      return p.bug == "save" and hidden or state.count
    end,
    save = function()
      state.saved_at = p.bug == "stamp" and node.now() or nil
      return state
    end,
    load = function(saved) state, hidden = saved, 0 end,
  }
  node.on("change", function()
    local count, err = group:change("up")
    return count and { type = "change_ok", count = count }, err
  end)
]]

local function after_changes(args, strict)
  local nodes = testing.start(SCRIPT, { nodes = 3, latency = 1, args = args, strict = strict })
  for _ = 1, 3 do
    nodes:run(1)
    nodes:ask("n1", { type = "change" })
  end
  return nodes
end

describe("the simulator", function()
  for _, case in ipairs({
    { "state", 'at entry 2, the operation "up": its state is .*`apply` reads the clock at .*:6' },
    { "result", "at entry 2, .*`apply` reads the clock at a `return`" },
    { "save", "at entry 3, .*its result is 1, and that of n0 is 2.*`save` and `load` lose" },
    { "stamp", "at entry 2, .*Likely cause: `save` reads the clock at .*:13" },
    { "key", "script error.*It has the key 7" },
    { "typo", "script error.*:9: .*cuont" },
  }) do
    it("names the mistake in a script on Raft: " .. case[1], function()
      assert.matches(case[2], select(2, pcall(after_changes, { bug = case[1] }, true)))
    end)
  end

  it("does not blame `apply` for a log that all nodes have lost", function()
    local function applied(operation, result)
      return { node = "n0", value = "0 " .. require("hearsay.json").encode(
        { entry = 2, operation = operation, what = "result", text = result }) }
    end
    local explain = require("sim.diagnosis.replicas").explain
    assert.matches("from n0 %(before a restart%).*Likely cause: a majority lost its log",
      explain(applied("write", "ok"), applied("read", "3")))
    assert.matches("Likely cause: `apply` depends .*, or a majority lost its log",
      explain(applied("read", "4"), applied("read", "3")))
  end)

  it("finds nothing in a correct one", function()
    assert.equal(4, after_changes({}, true):ask("n2", { type = "change" }).count)
  end)
end)

local files = {}
teardown(function()
  for _, path in ipairs(files) do
    os.remove(path)
  end
end)

-- Starts a script with this body of `apply`.
local function start_with(body, save_and_load, strict)
  local path = os.tmpname() -- a node can start again only from a file
  local file = assert(io.open(path .. ".lua", "w"))
  os.remove(path)
  path = path .. ".lua"
  table.insert(files, path)
  file:write(([[
    local node, errors, state = require "hearsay", require "hearsay.errors", {}
    local values, shared, group = require("hearsay.dict").new(), {}, nil
    group = require("hearsay.raft").start {
      apply = function(op) if op ~= "nothing" then %s end end, %s
    }
    node.on("change", function(msg)
      shared.last = msg.body.op
      group:change(msg.body.op)
      return { type = "change_ok", is_served = group:change("nothing") }
    end)
  ]]):format(body, save_and_load
    or "save = function() return state end, load = function(saved) state = saved end")):close()
  local nodes = testing.start(path, { nodes = 3, latency = 1, strict = strict })
  nodes:run(1)
  return nodes
end

-- Makes changes at each node of such a script, in a strict run.
local function serves_with(body, save_and_load)
  local nodes = start_with(body, save_and_load, true)
  for i = 1, 9 do
    assert.is_true(nodes:ask("n" .. i % 3, { type = "change", op = { i } }).is_served)
  end
end

describe("replicas differ", function()
  local ORDER = 'node.id == "n2" and { 1, 2 } or { 2, 1 }'
  for name, case in pairs({
    ["in the order of a list"] = { "state.list = " .. ORDER },
    ["in the order of a list that `save` passes on"] = { "state = " .. ORDER,
      "save = function() return { it = state } end, load = function(saved) state = saved.it end" },
    ["in the order of a list in a map"] = { 'values:set("k", ' .. ORDER .. ")", "state = values" },
    ["in which key has which value"] = { "state.a, state.b = table.unpack(" .. ORDER .. ")" },
  }) do
    it(name, function()
      assert.matches("differs from n%d at entry 2, .*its state is .*[12],.*[12]",
        select(2, pcall(serves_with, case[1], case[2])))
    end)
  end

  for name, load in pairs({ ["does nothing"] = "", merges = "state[next(saved)] = true" }) do
    it("after a snapshot, if `load` " .. name, function()
      local nodes = start_with('state = { ["k" .. op[1]] = true }', "snapshot = 2, "
        .. "save = function() return state end, load = function(saved) " .. load .. " end", true)
      nodes:ask("n2", { type = "change", op = { 1 } })
      nodes:isolate("n2")
      nodes:run(3)
      nodes:ask("n0", { type = "change", op = { 2 } })
      nodes:heal()
      assert.error_matches(function()
        nodes:run(1)
        nodes:ask("n2", { type = "change", op = "nothing" })
      end, "`save` and `load` lose")
    end)
  end

  it("after an early restart, if `load` leaves a variable as it was", function()
    local nodes = start_with("state.n = op[1]",
      "durable = true, save = function() return state end, load = function() end", true)
    nodes:ask("n2", { type = "change", op = { 1 } })
    nodes:run(1)
    assert.error_matches(function()
      nodes:restart("n2")
      nodes:run(1)
      nodes:ask("n2", { type = "change", op = "nothing" })
    end, "`save` and `load` lose")
  end)
end)

describe("the simulator names the line of", function()
  it("a `load` that appends", function()
    local nodes = start_with("table.insert(state, op[1])", "save = function() return state end, "
      .. "load = function(saved) table.insert(state, saved[1]) end", false)
    nodes:ask("n1", { type = "change", op = { 1 } })
    assert.matches(":4: raft: `load` must replace", nodes:log("n1"))
  end)

  it("an `apply` that waits", function()
    assert.matches(":4: raft: `apply` must not wait",
      select(2, pcall(serves_with, "node.sleep(0.01)")))
  end)
end)

describe("replicas agree", function()
  it("whatever a map has held in between", function()
    serves_with([[values:set("k", node.id) values:set(node.id, 1) values:set(node.id)
      values:set("k", op[1])]], "state = values")
  end)

  it("if `load` asserts that the state never goes back", function()
    serves_with("state.n = op[1]", [[save = function() return state end,
      load = function(saved) assert(saved.n >= state.n) state = saved end]])
  end)

  it("on timers that they set in different orders", function()
    serves_with([[if type(op) == "string" then table.insert(state, op) return end
      for name in (node.id == "n2" and "abc" or "cab"):gmatch(".") do
        group:schedule(name, 0, name)
      end]])
  end)

  it("whatever was scheduled in between", function()
    serves_with([[group:schedule("a", 9, node.id) group:schedule("a", 9, "nothing")
      group:schedule(node.id, 9, 1) group:cancel(node.id)]])
  end)

  it("on JSON text with its keys in any order", function()
    local nodes = start_with(
      [[values:set("k", node.id == "n2" and '{"a":1,"b":2}' or '{"b":2,"a":1}')]],
      "state = values", false)
    assert.is_true(nodes:ask("n2", { type = "change", op = { 1 } }).is_served)
  end)

  it("on json.raw, whether or not it has been through `load`", function()
    local RAW = [[require("hearsay.json").raw('{"b": 1.50, "a":2}')]]
    serves_with("state.n, state.raw = op[1], state.raw or " .. RAW .. " return state.raw")
    serves_with('values:set("k" .. op[1], ' .. RAW .. ")", "state = values")
    serves_with('values:set("k" .. op[1], require("hearsay.json").raw("5"))', "state = values")
  end)

  it("if `save` makes a list in any order", function()
    serves_with("table.insert(state, op[1])", [[
      save = function()
        local list = table.move(state, 1, #state, 1, {})
        table.sort(list, function(a, b) return a ~= b and (a < b) == (node.id == "n0") end)
        return { list = list }
      end,
      load = function(saved) state = saved.list end]])
  end)

  it("if only the texts of their errors differ", function()
    serves_with('return nil, errors.new("abort", ("%s refuses %s"):format(node.id, op))')
  end)

  it("on an emptied list, whether or not it has been through `load`", function()
    serves_with("state[1] = not state[1] or nil return state")
  end)

  for name, separator in pairs({ lines = "\\n", fields = ";" }) do
    it("if `save` joins " .. name .. " in any order", function()
      serves_with('state["k" .. op[1]] = op[1]', ([[
        save = function()
          local items = {}
          for key, value in pairs(state) do table.insert(items, key .. "=" .. value) end
          table.sort(items, function(a, b) return a ~= b and (a < b) == (node.id == "n0") end)
          return table.concat(items, "%s")
        end,
        load = function(text)
          state = {}
          for key, value in text:gmatch("(%%w+)=(%%d+)") do state[key] = value end
        end]]):format(separator))
    end)
  end

  it("without encoding a large result", function()
    serves_with("local all = { node.id } for _ = 1, 12 do all = { all, all } end return all")
    serves_with("return node.id:rep(100000)")
  end)
end)

describe("a replica with another state", function()
  for name, body in pairs({
    ["a boolean"] = 'values:set("k", odd)',
    ["a type"] = 'values:set("k", odd and "1" or 1)',
    ["a list in JSON text"] = 'values:set("k", odd and "[1,2]" or "[2,1]")',
    ["an object in JSON text"] = [[values:set("k", odd and '{"a":1,"b":2}' or '{"a":2,"b":1}')]],
    ["the last value"] = 'values:set("k", odd and 1 or 2) values:set("k", odd and 2 or 1)',
    ["clear"] = 'values:set("k", 1) if odd then values:clear() end',
    ["a saved state"] = "state = odd and { a = 1, b = 2 } or { a = 2, b = 1 } return node.id",
  }) do
    it("is a finding at once: " .. name, function()
      local nodes = start_with('local odd = node.id == "n2" ' .. body,
        body:find("values") and "state = values", false)
      nodes:ask("n0", { type = "change", op = { 1 } })
      nodes:run(2)
      assert.is_not_nil(nodes.world:broken().first)
    end)
  end
end)

describe("a server", function()
  it("refuses a second group, and says what to do", function()
    assert.matches("raft.start was called twice.*Keep both", select(2, pcall(testing.start, [[
      for _ = 1, 2 do
        require("hearsay.raft").start { apply = print, save = print, load = print }
      end
    ]], { nodes = 1 })))
  end)

  it("says that it does not serve while it has no leader, or cannot write", function()
    local nodes = testing.start(lab.SCRIPT,
      { nodes = 3, args = { durable = true }, strict = false })
    nodes:run(1)
    nodes:isolate("n2")
    nodes:run(4)
    assert.matches("does not serve: raft: there is no leader", nodes:log("n2"))
    nodes:heal()
    nodes:run(1)
    assert.matches("serves again", nodes:log("n2"))
    nodes.world:disk_rule("n1", "sync", "fails")
    nodes:ask("n0", { type = "change", value = 1 })
    nodes:run(2)
    assert.matches("does not serve: raft: this node cannot write", nodes:log("n1"))
    assert.not_matches("traceback", nodes:log("n1"))
  end)

  it("logs a failing disk once if it is alone, and tells its clients", function()
    local nodes = testing.start(lab.SCRIPT,
      { nodes = 1, args = { durable = true }, strict = false })
    nodes:run(1)
    nodes.world:disk_rule("n0", "sync", "fails")
    nodes:ask("n0", { type = "change", value = 1 })
    nodes:run(5)
    local reply, err = nodes:ask("n0", { type = "change", value = 2 })
    assert.matches("cannot write its log", (err or reply).text)
    assert.equal(1, select(2, nodes:log("n0"):gsub("cannot write its log", "")))
    assert.not_matches("traceback", nodes:log("n0"))
  end)

  it("drops the appends of an earlier leader that have overtaken others", function()
    local one = lab.start(3)
    one:append("n1", 1, 0, 0)
    one:append("n1", 1, 1, 1, lab.entries({ 1, lab.command(1, "old") }))
    one:append("n2", 2, 0, 0, lab.entries({ 1, false }, { 2, lab.command(2, "new") }), 2)
    assert.same({ "new" }, one:look().list)
  end)
end)
