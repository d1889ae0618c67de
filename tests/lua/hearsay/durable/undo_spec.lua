-- A handler that fails leaves no half change, or else says so. undo_model_spec.lua tries every kind
-- of object.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)
local limits_lab = dofile("tests/lua/hearsay/limits_lab.lua")
local testing = require "hearsay.testing"

local function error_of(nodes, name, body)
  body = body or {}
  body.type = name
  return (select(2, nodes:ask("n0", body)))
end

local PAYMENT = [[
  local paid, total = durable.keep("paid", seen.new()), durable.keep("total", crdt.g_counter.new())
  on("pay", function(body)
    if paid:add(body.id) then
      while body.loops do total:add(1) end
      total:add(body.amount)
    end
    return total:value()
  end)]]

for _, disk in ipairs({ false, true }) do
  describe("with disk=" .. tostring(disk), function()
    it("a refused payment has not happened, and passes a strict test", function()
      local nodes = testing.start(lab.script(PAYMENT), { disk = disk })
      assert.equal(12, error_of(nodes, "pay", { id = "a", amount = -5 }).code)
      if disk then
        nodes:restart("n0")
      end
      assert.equal(5, lab.ask(nodes, "pay", { id = "a", amount = 5 }))
    end)

    it("an earlier change does not let a handler pass a full memory", function()
      local nodes = limits_lab.start({ "--max-memory", "2000000" }, lab.script([[
        local files = durable.keep("files", dict.new())
        local count = durable.keep("count", crdt.g_counter.new())
        on("put", function(body)
          count:add(1)
          seen.new({ 1 }):add(2)
          files:set(body.key, ("x"):rep(100000))
        end)
        on("clear", function() files:clear() end)
        on("read", function() return { count:value(), #files } end)]]),
        { disk = disk, strict = false })
      local count, err = -1, nil
      while not err do
        count = count + 1
        err = error_of(nodes, "put", { key = "k" .. count })
      end
      assert.same({ 11, { count, count } }, { err.code, lab.ask(nodes, "read") })
      lab.ask(nodes, "clear")
      nodes:run(1)
      lab.ask(nodes, "put", { key = "again" })
    end)

    it("a handler may add to a full memory as much as it has removed", function()
      local nodes = limits_lab.start({ "--max-memory", "2000000" }, lab.script([[
        local jobs, done = durable.keep("jobs", dict.new()), durable.keep("done", seen.new())
        local JOB = ("x"):rep(100000)
        on("put", function(body) for i = 1, 3 do jobs:set(body.key .. i, JOB) end end)
        on("grow", function() jobs:set("k01", nil) jobs:set("a", JOB) jobs:set("b", JOB) end)
        on("finish", function() jobs:set("k01", nil) jobs:set("head", 1) done:add("k01") end)]]),
        { disk = disk, strict = false })
      local count = 0
      while not error_of(nodes, "put", { key = "k" .. count }) do
        count = count + 1
      end
      assert.equal(11, error_of(nodes, "grow").code)
      assert.is_nil(error_of(nodes, "finish"))
    end)
  end)
end

it("a real node undoes a payment that meets the limit on instructions #slow", function()
  local sh = dofile("tests/helpers/shell.lua").open(finally)
  local input = ""
  for id, fields in ipairs({ '"type":"init","node_id":"n0","node_ids":["n0"]',
    '"type":"pay","id":"a","loops":true', '"type":"pay","id":"a","amount":5' }) do
    input = input .. ('{"src":"c1","dest":"n0","body":{"msg_id":%d,%s}}\n'):format(id, fields)
  end
  local ran = sh:run("./node --max-instructions 100000 " .. lab.script(PAYMENT), { input = input })
  assert.matches('"code":13.*"value":5', ran.out)
end)

-- Runs a handler that sets the key "a" on its line 9, and then goes on with some code on line 10.
-- Returns the error's code, whether the key has stayed, and the node's log.
local function after(code, main_part, options)
  local nodes = lab.start([[
    local values, count, cache = durable.keep("v", dict.new()), crdt.g_counter.new(), dict.new()
    node.on("go", function(msg)
      values:set("a", 1)
      ]] .. code .. [[

    end)
    on("has", function() return values:get("a") ~= nil end)
    node.on("note", function() end)
    ]] .. (main_part or ""), options)
  local err = error_of(nodes, "go")
  return err and err.code, lab.ask(nodes, "has"), nodes:log("n0")
end

describe("the change is undone after", function()
  for name, case in pairs({
    ["a bug"] = { 13, 'values:set("b", values:get("b") + 1)' },
    ["a failed assertion"] = { 13, 'assert(false, "no")' },
    ["a reply that is not JSON"] = { 13, 'return { type = "ok", value = 0 / 0 }' },
    ["a message that is not JSON"] = { 13, 'node.send("n0", { type = "note", value = 0 / 0 })' },
    ["a refusal of txn"] = { 12, 'require("hearsay.txn").check(1)' },
    ["a refusal that is raised again"] = { 12, "error(select(2, pcall(count.add, count, -1)))" },
    ["changes of the handler's own objects"] = { 12, "seen.new():add(1) dict.new():set('k', 1) "
      .. "crdt.pn_counter.new():merge({ p = { x = 1 }, n = {} }) count:add(-1)" },
  }) do
    it(name, function()
      local code, has_stayed, log = after(case[2])
      assert.same({ case[1], false }, { code, has_stayed })
      assert.not_matches("stays", log)
    end)
  end
end)

describe("the change stays after", function()
  local ABORT = 'require("hearsay.errors").new("abort")'
  local WAYS = { returned = "return nil, " .. ABORT, raised = "error(" .. ABORT .. ")" }
  for name, code in pairs(WAYS) do
    it("an error that is " .. name .. " on purpose", function()
      assert.same({ 14, true, "" }, { after(code) })
    end)
  end

  it("a text that the script raises itself", function()
    local code, has_stayed, log = after('error("no")')
    assert.same({ 13, true }, { code, has_stayed })
    assert.matches("the change at %S+%.lua:9 stays .* raised that error itself", log)
  end)

  for name, case in pairs({
    ["a message"] = { 'node.send("n0", { type = "note" })' },
    ["a task"] = { "node.spawn(function() end)" },
    ["a timer"] = { "node.after(1, function() end)" },
    ["a wait"] = { "node.sleep(0.1)" },
    ["a change of an object that is not kept"] = { "count:add(1)" },
    ["a clear of a dict that is not kept"] = { "cache:clear()" },
    ["a change of a separate log"] = { 'require("hearsay.log").open("own"):append("k", 1)' },
    ["any change, in a script with a class of its own"] = { "",
      'durable.keep("own", { state = function() return {} end, merge = function() end })' },
  }) do
    for failure, text in pairs({ refusal = " count:add(-1)", bug = " local _ = {} + 1" }) do
      it(("%s and a %s, which gets error 13"):format(name, failure), function()
        local code, has_stayed, log = after(case[1] .. text, case[2])
        assert.same({ 13, true }, { code, has_stayed })
        assert.matches("the change at %S+%.lua:9 stays", log)
        assert.matches(failure == "bug" and "the error at %S+%.lua:10," or "%.lua:10: add: ", log)
      end)
    end
  end
end)

it("a refusal that cannot be undone fails a test", function()
  local nodes = testing.start(lab.script([[local count = crdt.g_counter.new()
    on("go", function() count:add(1) count:add(-1) end)]]))
  assert.error_matches(function() nodes:ask("n0", { type = "go" }) nodes:run(1) end,
    "The client gets error 13")
end)

it("a failure undoes only the changes since the last wait", function()
  local _, has_stayed = after('node.sleep(0.1) values:clear() assert(false)')
  assert.is_true(has_stayed)
end)

describe("a clean-up after an earlier step is not undone", function()
  local CLEAN = 'values:set("a", nil) '
  for name, code in pairs({
    ["before an error of the script"] = "node.sleep(0.1) " .. CLEAN .. 'error("no")',
    ["before a refusal that is raised again"] = "node.sleep(0.1) "
      .. "local _, err = pcall(count.add, count, -1) " .. CLEAN .. "error(err)",
    ["after a request that has failed"] = 'local reply = node.rpc("n0", { type = "note" }, 0.1) '
      .. CLEAN .. 'assert(reply, "no reply")',
    ["in a __close handler"] = "local _ <close> = setmetatable({}, { __close = function() "
      .. CLEAN .. "end }) node.sleep(0.1) local _ = {} + 1",
  }) do
    it(name, function()
      local error_code, has_stayed = after(code)
      assert.same({ 13, false }, { error_code, has_stayed })
    end)
  end
end)

it("a timer that fails keeps its changes", function()
  local nodes = lab.start([[local values = durable.keep("values", seen.new())
    node.after(1, function() values:add(1) error("no") end)
    on("count", function() return #values end)]])
  nodes:run(2)
  assert.equal(1, lab.ask(nodes, "count"))
end)

it("an undone handler writes nothing to the disk", function()
  local nodes = lab.start([[
    local values, set = durable.keep("values", dict.new()), durable.keep("set", crdt.or_set.new())
    local map, logs = durable.keep("map", crdt.map.new()), require("hearsay.log").new()
    local count = durable.keep("count", crdt.g_counter.new())
    durable.keep("logs", logs)
    on("fill", function() values:set("a", 1) set:add(1) map:put("a", 1) logs:append("a", 1) end)
    on("fail", function(body)
      values:set("a", nil) set:remove(1) map:remove("a") logs:retain("a", 1) count:add(1)
      if body.clears then values:clear() end
      count:add(-1)
    end)]])
  lab.ask(nodes, "fill")
  nodes:run(1)
  local before = lab.files(nodes)
  assert.equal(12, error_of(nodes, "fail").code)
  assert.equal(12, error_of(nodes, "fail", { clears = true }).code)
  nodes:run(1)
  assert.same(before, lab.files(nodes))
end)

it("the values of a policy never go back, even if the script keeps them", function()
  local nodes = lab.start([[
    local spread = require("hearsay.gossip").start { policy = "push", durable = false }
    durable.keep("values", spread.values)
    on("add", function() spread:add(1) assert(false) end)
    on("count", function() return #spread.values end)]], { disk = false })
  assert.equal(13, error_of(nodes, "add").code)
  assert.equal(1, lab.ask(nodes, "count"))
end)

describe("Raft's apply", function()
  local SCRIPT = [[local values, writes = dict.new(), durable.keep("writes", crdt.g_counter.new())
    local group = require("hearsay.raft").start { state = values, apply = function(op)
      values:set("a", 1)
      if op.counts then writes:add(1) end
      if op.is_bad then require("hearsay.txn").check(1) end
    end }
    on("change", function(body) return assert(group:change(body)) end)
    on("check", function() assert(group:read()) require("hearsay.txn").check(1) end)
    on("read", function() assert(group:read()) return { values:get("a"), writes:value() } end)]]

  it("cannot change a kept object, and is not undone", function()
    local nodes = lab.start(SCRIPT)
    nodes:run(3)
    assert.equal(13, error_of(nodes, "change", { counts = true }).code)
    assert.matches("%.lua:10: Raft's apply cannot change an object of durable.keep",
      nodes:log("n0"))
    nodes:restart("n0")
    nodes:run(3)
    assert.same({ 1, 0 }, lab.ask(nodes, "read"))
  end)

  it("may be refused, and so may a handler that has only read", function()
    local nodes = testing.start(lab.script(SCRIPT))
    nodes:run(3)
    assert.equal(12, error_of(nodes, "change", { is_bad = true }).code)
    assert.equal(12, error_of(nodes, "check").code)
  end)
end)

describe("a callback counts each change once, also after restarts", function()
  for kind, change in pairs({ or_set = "add(body.n)", g_set = "add(body.n)", g_counter = "add(1)",
    lww_register = "set(body.n)", map = "put('k' .. body.n, 1)" }) do
    it("for a " .. kind, function()
      local nodes = lab.start(([[
        local it, calls = durable.keep("it", crdt.%s.new()), 0
        local count, list = durable.keep("count", crdt.g_counter.new()), dict.new()
        durable.keep("list", list)
        it:on_change(function()
          calls = calls + 1
          count:add(1)
          node.sleep(0.01)
          list:set("k" .. #list, true)
        end)
        on("change", function(body) it:%s end)
        on("read", function() return { count:value(), #list, calls > 0 } end)]])
        :format(kind, change))
      for n = 1, 3 do
        lab.ask(nodes, "change", { n = n })
        nodes:run(1)
        nodes:restart("n0")
        nodes:run(1)
        assert.same({ n, n, true }, lab.ask(nodes, "read"))
      end
      assert.matches("%.lua:12: a callback cannot change a kept object", nodes:log("n0"))
    end)
  end
end)

describe("a callback that keeps an index", function()
  local function restarted(at_init)
    local nodes = testing.start(lab.script([[
      local users, index = durable.keep("users", crdt.map.new()), durable.keep("index", dict.new())
      users:on_change(function(name, mail) index:set(mail, name) end)
      on("put", function() users:put("ann", "a@example.org") end)
      node.on_init(function() ]] .. at_init .. " end)"), { disk = true })
    lab.ask(nodes, "put")
    nodes:run(1)
    nodes:restart("n0")
    nodes:run(1)
    return nodes
  end

  it("is harmless if the index is complete", function()
    assert.equal("", restarted(""):log("n0"))
  end)

  it("fails a test if the index would lack an entry", function()
    assert.error_matches(function() restarted("index:clear()") end, "a callback cannot change")
  end)
end)
