-- #full
-- A search follows the slow timers of a program.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local verdicts = require "sim.show.verdict"

local function pending_of(verdict)
  return require("sim.base.lists").find(verdict.rows, function(row)
    return row.kind == "pending"
  end).text
end

-- Asserts that the range in which a text says that values arrived contains a time.
local function assert_around(seconds, text)
  local from, to = text:gsub(",", ""):match("arrived only (%d+) to (%d+) s after the load")
  assert.is_true(tonumber(from) <= seconds and seconds <= tonumber(to), text)
end

-- Its reads come from a copy, which a timer renews.
local CACHE = [[local node = require "hearsay"
  local values = require("hearsay.seen").new()
  local copy = values:since(0)
  node.on_init(function() node.every(100, function() %s end) end)
  node.on("add", function(msg) values:add(msg.body.element) return { type = "add_ok" } end)
  node.on("read", function() return { type = "read_ok", value = copy } end)]]

-- It asks a peer for each request. The gaps: its start, when it refuses, and after a failed call.
local CALLER = [[local node, errors = require "hearsay", require "hearsay.errors"
  local count = 0
  node.on_init(function() %s end)
  node.on("ping", function() return { type = "pong" } end)
  node.on("generate", function(msg)
    if %s then return nil, errors.new(11) end
    if not node.rpc(node.peers[1], { type = "ping" }, 0.5) then %s end
    return { type = "generate_ok", id = msg.src .. "-" .. msg.body.msg_id }
  end)]]

describe("a search", function()
  local sh = shell.open(teardown)

  local function explore(script, options)
    sh:write("mine.lua", script)
    local ran = sh:run(("./sim explore %s --json --no-shrink --threads 1 %s"):format(
      sh:path("mine.lua"), options))
    return assert(json.decode(ran.out), ran.err)
  end

  local function failure_of(found)
    return found.failures[1]["verdict-record"]
  end

  local ALONE = "-w g-set --node-count 1 --seeds 1 "

  it("calls values late that a timer brings, and names an option that allows it", function()
    local script = CACHE:format("copy = values:since(0)")
    local found = explore(script, ALONE)
    assert.equal("late", failure_of(found).kind)
    assert.matches("mine.lua:4: a timer every 100 s", pending_of(failure_of(found)))
    assert.matches("mine.lua:4$", failure_of(found).findings[1].location)
    local test = found.failures[1].command .. " --no-report --store " .. sh:path("store") .. " "
    local option = verdicts.remedies(failure_of(found))[1]:match("%-%-quiet%-time %d+")
    assert.equal(1, sh:run(test).status)
    assert.equal(0, sh:run(test .. option).status)
    for _, given in ipairs({ option, "--recovery 200" }) do
      found = explore(script, ALONE .. given)
      assert.same({ 0, {} }, { found["invalid-count"], found.doubts })
    end
  end)

  it("lets a timer fire several times before it calls a value lost", function()
    local found = explore("local old = require('hearsay.json').array() local older = old "
      .. CACHE:format("copy, older, old = older, old, values:since(0)"), ALONE)
    assert.equal("late", failure_of(found).kind)
  end)

  local SLEEPER = CACHE:gsub("every%(100, function%(%) %%s",
    "spawn(function() while true do node.sleep(900) copy = values:since(0) end")

  it("waits for a long sleep too, or says that it cannot", function()
    local late = failure_of(explore(SLEEPER, ALONE))
    assert_around(880, late.headline)
    assert.matches("mine.lua:4: a task waiting up to 8%d%d s more", pending_of(late))
    local busy = explore(SLEEPER .. " node.on_init(function() node.every(0.005, node.now) end)",
      ALONE)
    assert_around(880, failure_of(busy).headline)
    local too_busy = explore(SLEEPER .. " node.every(0.0002, node.now)", ALONE)
    assert.matches("too busy to wait longer", json.encode(too_busy.failures[1]))
  end)

  it("accepts a backoff of up to twice a long outage", function()
    local found = explore(CALLER:format("", "count > 0", [[count = count + 1
      local pause = 1
      repeat node.sleep(pause) pause = pause < 25 and 5 * pause or 150
      until node.rpc(node.peers[1], { type = "ping" }, 0.5)
      count = count - 1]]), "--seeds 22")
    assert.same({ 0, {} }, { found["invalid-count"], found.doubts })
  end)

  it("doubts a longer backoff, also one that only compares the clock", function()
    local script = [[local node, values = require "hearsay", require("hearsay.seen").new()
      node.on("all", function(msg) values:merge(msg.body.values) return { type = "all_ok" } end)
      node.on("add", function(msg) values:add(msg.body.element) return { type = "add_ok" } end)
      node.on("read", function() return { type = "read_ok", value = values } end)
      node.on_init(function()
        for _, id in ipairs(node.peers) do
          local failures, retry_at = 0, 0
          node.every(2, function()
            if node.now() < retry_at then return end
            failures = node.rpc(id, { type = "all", values = values }, 1.5) and 0 or failures + 1
            retry_at = failures > 25 and node.now() + 900 or 0
          end)
        end
      end)]]
    local plain = sh:write("plain.lua", [[local workload = {}
      for key, value in pairs(require "sim.workloads.g_set") do workload[key] = value end
      workload.is_behind = nil
      return workload]])
    local found = explore(script, "--seeds 21 -w g-set")
    assert.same({ 0, "late recovery" }, { found["invalid-count"], found.doubts[1].kind })
    assert.matches("s after the load, which had an outage of 64 s$", found.doubts[1].text)
    assert_around(880, found.doubts[1].text)
    found = explore(script, "--seeds 21 -w " .. plain) -- a user's workload sets no deadline
    assert.same({ 0, {} }, { found["invalid-count"], found.doubts })
  end)

  it("reads again between two runs of a job that refuses requests", function()
    local found = explore([[local node, values = require "hearsay", require("hearsay.seen").new()
      local is_busy = false
      node.on("all", function(msg) values:merge(msg.body.values) end)
      node.on("add", function(msg) values:add(msg.body.element) return { type = "add_ok" } end)
      node.on("read", function()
        return is_busy and { type = "error", code = 11 } or { type = "read_ok", value = values }
      end)
      node.on_init(function()
        node.spawn(function()
          while true do
            node.sleep(60)
            is_busy = true
            for _ = 1, 20 do node.sleep(1) end
            is_busy = false
          end
        end)
        node.every(2, function()
          for _, id in ipairs(node.peers) do node.send(id, { type = "all", values = values }) end
        end)
      end)]], "-w g-set --seeds 21")
    assert.same({ 0, {} }, { found["invalid-count"], found.doubts })
  end)

  it("calls no value lost that a decaying node shows later", function()
    local found = explore(CACHE:format("copy = values:since(0)"):gsub("values:add", [[
      if #values > 20 and node.random() < 0.7 then return { type = "error", code = 11 } end %0]]),
      ALONE .. "--rate 20 --time-limit 10")
    assert.equal("late", failure_of(found).kind)
  end)

  it("cuts off nodes that talk only at a slow timer", function()
    local found = explore([[local node, values = require "hearsay", require("hearsay.seen").new()
      local news = {}
      node.on("news", function(msg) values:merge(msg.body.values) end)
      node.on("read", function() return { type = "read_ok", value = values } end)
      node.on("add", function(msg)
        values:add(msg.body.element)
        table.insert(news, msg.body.element)
        return { type = "add_ok" }
      end)
      node.on_init(function()
        node.every(40, function()
          for _, id in ipairs(news[1] and node.peers or {}) do
            node.send(id, { type = "news", values = news }) -- only once
          end
          news = {}
        end)
      end)]], "-w g-set --seeds 30 --quiet-time 200")
    assert.equal("slow timers", found.failures[1].style)
  end)

  it("calls them lost if no timer brings them, or not in the time that was given", function()
    assert.equal(1, explore(CACHE:format(""), ALONE)["invalid-count"])
    for _, option in ipairs({ "--recovery 60", "--quiet-time 10" }) do
      assert.equal(1,
        explore(CACHE:format("copy = values:since(0)"), ALONE .. option)["invalid-count"])
    end
  end)

  it("waits for a timer that only a fault sets, before it calls a node stuck", function()
    for _, seconds in ipairs({ 70, 200 }) do
      local found = explore(CALLER:format("", "count > 0",
        ("count = 1 node.after(%d, function() count = 0 end)"):format(seconds)), "--seeds 1")
      assert.matches("add %-%-recovery %d+", found.doubts[1].remedy)
    end
  end)

  it("doubts nodes that refuse for long after an outage, and gives both times", function()
    local found = explore("local back = -math.huge " .. CALLER:format("", "node.now() < back",
      "count = count + 1 if count == 150 then back = node.now() + 2000 end"), "--seeds 21")
    assert.equal(0, found["invalid-count"])
    assert.matches("serve about 1,9%d%d s after the load, which had an outage of 64 s$",
      found.doubts[1].text)
    assert.equal(600, found["longest-outage"])
  end)

  it("names a timer of hours", function()
    local found = explore(CALLER:format("node.every(7200, node.now)", "false", ""), "--seeds 1")
    assert.matches("timer of 7200 s", json.encode(found))
  end)

  it("names such a timer if no run was planned around it", function()
    local found = explore(CALLER:format("", "false", "node.after(900, function() end)"),
      "--seeds 1")
    assert.matches("timer of over 60 s", found.tried["checks-off"][1].name)
  end)

  for name, gaps in pairs({
    ["a leak that needs a crowd in a long outage"] = { "", "count > 150", "count = count + 1" },
    ["a request that meets a slow job"] = {
      "node.every(200, function() count = 1 node.sleep(1) count = 0 end)",
      "assert(count == 0) == nil", "" },
    ["a request that meets the end of a long job"] = {
      "node.every(200, function() node.sleep(9) count = 1 node.sleep(1) count = 0 end)",
      "assert(count == 0) == nil", "" },
    ["a request that meets a slow job after a slow start"] = {
      "count = -1 node.after(8, function() count = 0 end) "
        .. "node.every(200, function() count = 1 node.sleep(1) count = 0 end)",
      "assert(count < 1) and count < 0", "" },
    ["a mistake at the 300th retry"] = { "", "false", [[node.spawn(function()
      for _ = 1, 300 do if node.rpc(node.peers[1], { type = "ping" }, 1) then return end end
      error("too many") end)]] },
    ["a slow job that gives up at its third failure"] = { [[node.every(100, function()
      count = node.rpc(node.peers[1], { type = "ping" }, 1) and count < 3 and 0 or count + 1 end)]],
      "count >= 3", "" },
    ["a slow job that meets an outage"] = { [[node.every(200, function()
      assert(node.rpc(node.peers[1], { type = "ping" }, 1), "no pong") end)]], "false", "" },
  }) do
    it("finds " .. name, function()
      local found = explore(CALLER:format(table.unpack(gaps)), "--seeds 30")
      assert.equal("slow timers", found.failures[1].style)
      if name:find("leak") then
        assert.matches("also fails with %-%-recovery %d+", json.encode(found.failures[1]))
      end
    end)
  end
end)
