-- #slow
-- `new workload` leads from a script to a search.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local KEY = "verdict-record"

local sh = shell.open(teardown)

local function sim(words)
  return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder })
end

local function verdict(words)
  local ran = sim(words .. " --json")
  return assert(json.decode(ran.out), ran.err)[KEY]
end

-- Writes a script and its workload. Returns the words that run both, and the workload's text.
local function generate(name, code)
  sh:write(name .. ".lua", 'local node = require "hearsay"\n' .. code)
  local ran = sim("new workload " .. name .. ".lua")
  assert.equal(0, ran.status, ran.err)
  return assert(ran.out:match(" explore ([^\n]*)")), sh:read(name .. "_workload.lua")
end

-- Only a request with the lock's name and both parts of its grant reaches the gap.
local LOCKS = [[local grants, count = {}, 100
  node.on("acquire", { name = "string" }, function(msg)
    count = count + 1
    grants[msg.body.name] = { token = "t" .. count, fence = count }
    return { type = "granted", grants = { grants[msg.body.name] } }
  end)
  node.on("release", { name = "string", token = "string", fence = "integer" }, function(msg)
    local grant = grants[msg.body.name] or {}
    if grant.token == msg.body.token and grant.fence == msg.body.fence then %s end
    return { type = "release_ok" }
  end)]]

describe("a generated workload", function()
  it("finds a bug that needs the values of an earlier reply", function()
    local words = generate("faulty", LOCKS:format('error("released")'))
    local found = json.decode(sim("explore --json --seeds 1 " .. words).out)
    assert.matches("faulty.lua:10: released", found.failures[1][KEY].headline)
  end)

  local ORDERS = [[local orders, count = {}, 100
    node.on("place", { item = "string" }, function()
      count = count + 1
      local id = %s
      orders[id] = true
      return { type = "place_ok", %s }
    end)
    node.on("cancel", { order_id = "string" }, function(msg)
      assert(not orders[msg.body.order_id], "found the order")
      return { type = "cancel_ok", found = false }
    end)]]

  it("tries the values that replies have under other names", function()
    for at, field in ipairs({ "id = id", "order_ids = { id }", "receipt = id" }) do
      local words = generate("orders" .. at, ORDERS:format('"order " .. count', field))
      assert.matches("found the order",
        verdict("test --no-report --node-count 1 " .. words).headline)
    end
  end)

  it("says where it is blind, in one run and in a search", function()
    local words = generate("blind", ORDERS:format("count", "id = id"))
    for _, command in ipairs({ "test --no-report --time-limit 2 ", "explore --seeds 2 " }) do
      assert.matches("Blind spots:? cancel.order_id never got a value from a reply, although "
        .. 'replies have the field id; every cancel got {"found":false.-%. If .* list their values',
        (sim(command .. words).out:gsub("%s+", " ")))
    end
  end)

  it("says nothing of requests that have had several outcomes", function()
    local words = generate("sighted", [[node.on("get", { id = "integer" }, function(msg)
      return { type = "get_ok", id = msg.body.id }
    end)]])
    assert.not_matches("Blind", sim("test --no-report --time-limit 2 " .. words).out)
  end)

  it("gives each shared field a single value in some seed with contention", function()
    local workload = require("sim.workloads").from_fields {
      put = { user = "string", key = { 1, 2 }, note = "string" },
      get = { user = "string", key = { 1, 2 } } }
    local function narrowed(opts)
      local draw = workload.generator(opts, require("hearsay.random").stream(1, "load"))
      local _, first = draw()
      local same = { user = true, key = true }
      for _ = 1, 40 do
        local _, request = draw()
        same = { user = same.user and request.user == first.user or nil,
          key = same.key and request.key == first.key or nil }
      end
      return same
    end
    assert.same({}, narrowed({ seed = 1 }))
    for seed, same in ipairs({ { key = true }, { user = true }, {} }) do
      assert.same(same, narrowed({ seed = seed, contention = 0.5 }))
    end
  end)

  it("is not taken for the node, and neither is the node taken for it", function()
    generate("swapped", 'node.on("ping", function() end)')
    assert.matches("is a node's script. Name it first",
      sim("test swapped_workload.lua -w swapped.lua").err)
    assert.matches("its workload after %-w", sim("test swapped_workload.lua").err)
    sh:write("plain.lua", "return { operations = {}, generator = function() end }")
    assert.matches("this file after %-w", sim("test plain.lua").err)
  end)

  it("says in a pass how little it has checked, until it gets a model", function()
    local words, text = generate("correct", LOCKS:format(""))
    for _, command in ipairs({ "test --no-report --time-limit 2 ", "explore --seeds 30 " }) do
      local found = verdict(command .. words)
      assert.equal("VALID", found.mark)
      assert.matches("only errors and invariants were checked", found.headline)
    end
    assert.matches("only errors.*has the same results", sim("check").out)
    sh:write("correct_workload.lua", (text:gsub("%-%- workload.model.-\n%-%- }", function(comment)
      return (("\n" .. comment):gsub("\n%-%- ", "\n"))
    end)))
    assert.equal("the requests fit the model",
      verdict("test --no-report --time-limit 2 " .. words).headline)
  end)

  it("says that replicas were checked only if it has compared some", function()
    local words = generate("shares", [[local total = require("hearsay.crdt.g_counter").new()
      require("hearsay.crdt.gossip").start(total, { durable = false })
      node.on("add", function() total:add(1) return { type = "add_ok" } end)]])
    for _, command in ipairs({ "test --no-report --time-limit 2 ", "explore --seeds 40 " }) do
      assert.matches("only errors, invariants and replicas were checked",
        verdict(command .. words).headline)
    end
    assert.matches("invariants and replicas.*has the same results", sim("check").out)
  end)

  it("lets a request wait for another client, unless the user says that none does", function()
    local words, text = generate("blocks", [[local began, filled = node.now(), node.condition()
      node.on("ping", function() return { type = "ping_ok" } end)
      node.on("take", function()
        while node.now() > began + 30 do filled:wait(100) end
        return { type = "take_ok" }
      end)]])
    local run = "test --no-report --node-count 1 --time-limit 2 --quiet-time 40 --recovery 5 "
    assert.equal("VALID", verdict(run .. words).mark)
    sh:write("blocks_workload.lua",
      (text:gsub("return workload", "workload.operations.take.may_block = nil %0")))
    assert.equal("stuck", verdict(run .. words).kind)
  end)

  it("takes a refusal with the script's own code for an answer", function()
    local words = generate("full", [[local count = 0
      node.on("register", { name = "string" }, function()
        count = count + 1
        return count > 3 and { type = "error", code = 1001, text = "full" } or { type = "ok" }
      end)]])
    assert.equal("VALID", verdict("test --no-report --time-limit 9 --recovery 5 " .. words).mark)
  end)

  it("does not run out of new names", function()
    local words = generate("names", [[local has = {}
      node.on("register", { name = "string" }, function(msg)
        if has[msg.body.name] then return { type = "error", code = 21, text = "taken" } end
        has[msg.body.name] = true
        return { type = "register_ok" }
      end)]])
    local ran = sim("test --json --no-report --node-count 1 --rate 20 --time-limit 5 " .. words)
    assert.is_true(json.decode(ran.out).stats["ok-count"] > 10)
  end)

  it("refuses a built-in checker, which would misread its results", function()
    local words, text = generate("reads", 'node.on("read", function() return { type = "ok" } end)')
    sh:write("reads_workload.lua", (text:gsub("return workload",
      'workload.check = require("sim.checkers.linearizable").check %0')))
    assert.matches("a built%-in checker cannot read", sim("test " .. words).err)
  end)

  it("is named as a possible cause of a failure", function()
    local words = generate("peers", 'node.on("sync", function() end)')
    assert.matches("peers_workload.lua sends random requests",
      sim("explore --seeds 1 " .. words).out)
  end)

  it("sends a value of each type, and leaves out the library's own messages", function()
    local words, text = generate("types", [[
      require("hearsay.crdt.gossip").start(require("hearsay.crdt.g_counter").new())
      node.on("topology", function(msg) return msg.body.topology and { type = "topology_ok" } end)
      node.on("state", { ["end"] = "any", ["a b"] = "integer", c = "natural", d = "number",
        e = "seconds", f = "string?", g = "boolean", h = "array", i = "object" }, function()
        return { type = "ok" }
      end)]])
    assert.equal(1, select(2, text:gsub("\n  %S+ = {", "")))
    local results = json.decode(sim("test --json --no-report --time-limit 2 " .. words).out)
    assert.same({ "VALID", results.stats.count }, { results[KEY].mark, results.stats["ok-count"] })
  end)

  it("takes a field's values from a list or a function, and names a mistake", function()
    sh:write("picky.lua", [[require("hearsay").on("put", function(msg)
      assert(msg.body.key == "x" and msg.body.value > 10)
      return { type = "put_ok", key = "y" }
    end)]])
    local function with(fields)
      return "test picky.lua --no-report --time-limit 2 -w " .. sh:write("fields.lua",
        ('return require("sim.workloads").from_fields { put = { %s } }'):format(fields))
    end
    local fields = 'key = { "x" }, value = function(random) return 10 + random:upto(9) end'
    assert.equal(0, sim(with(fields)).status)
    assert.matches("put.key: expected a list of values", sim(with('key = "text"')).err)
  end)
end)

describe("new workload", function()
  it("passes parameters on, takes a file's name, and overwrites nothing", function()
    sh:write("named.lua", [[local node = require "hearsay"
      node.on(node.parameters({ name = "a" }, ...).name, function() end)]])
    assert.matches("explore named.lua name=b %-w w.lua",
      sim("new workload named.lua name=b w.lua").out)
    assert.matches("\n  b = {}", sh:read("w.lua"))
    assert.matches("already exists", sim("new workload named.lua w.lua").err)
  end)

  it("says why a script gives no workload", function()
    sh:write("broken.lua", "local = 1")
    sh:write("empty.lua", 'require "hearsay"')
    sh:write("other.py", "")
    for script, why in pairs({ [""] = "expected a script", ["broken.lua"] = "broken.lua:1",
      ["empty.lua"] = "handles no requests", ["other.py"] = "not a Lua script",
      ["missing.lua"] = "no such file" }) do
      assert.matches(why, sim("new workload " .. script).err)
    end
  end)
end)

describe("each seed gets new variables", function()
  local ECHO = "test --no-report --time-limit 2 --test-count 3 " .. sh:write("echo.lua",
    'require("hearsay").on("echo", function() return { type = "echo_ok" } end)') .. " "

  it("in a workload, in its globals and in its modules", function()
    sh:write("counts.lua", "return { count = 0 }")
    sh:write("leaky.lua", [[local count, module = 0, require "counts"
      total = total or 0
      return {
        operations = { echo = { request = function() return { echo = 1 } end, reply = {} } },
        generator = function() return function()
          count, total, module.count = count + 1, total + 1, module.count + 1
          return "echo"
        end end,
        check = function(history)
          return { ["valid?"] = count == #history and total == count and module.count == count }
        end }]])
    assert.equal(0, sim(ECHO .. "-w leaky.lua").status)
  end)

  it("in a fault", function()
    sh:write("first.lua", [[local has_begun = false
      return { begin = function()
        print(has_begun and "again" or "the first time")
        has_begun = true
        return { text = "nothing", heal = function() end }
      end }]])
    local ran = sim(ECHO .. "--faults first.lua@0-1")
    assert.equal(3, select(2, (ran.out .. ran.err):gsub("the first time", "")))
  end)
end)
