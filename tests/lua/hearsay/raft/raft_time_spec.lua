-- #slow
-- The leader as a script sees it, the group's time, and scheduled operations.

local lists = require "hearsay.internal.lists"
local randoms = require "hearsay.random"
local schedule = require "hearsay.raft.machine.schedule"
local testing = require "hearsay.testing"

local SCRIPT = "tests/lua/fixtures/raft_time.lua"

local function start(args, count)
  local nodes = testing.start(SCRIPT,
    { nodes = count or 3, latency = 1, args = args, strict = true })
  nodes:run(1)
  return nodes
end

local function look(nodes, id)
  return assert(nodes:ask(id, { type = "look" }))
end

local function change(nodes, id, op)
  return assert(nodes:ask(id, { type = "change", op = op })).result
end

-- The scheduled operations that a node has applied: their names, and their times.
local function applied(nodes, id)
  local rows = lists.filter(look(nodes, id).list, function(row) return row[1] ~= "change" end)
  return lists.map(rows, function(row) return row[1] end),
    lists.map(rows, function(row) return row[2] end)
end

describe("a script on Raft", function()
  it("has its state in on_leader after a restart, once it has called read", function()
    local nodes = start({ reads = true })
    change(nodes, "n0", {})
    nodes:restart(nodes.ids)
    nodes:run(5)
    assert.same({ 0, 1 }, look(nodes, look(nodes, "n0").leader).sizes)
  end)

  it("learns who leads, in order, although its callback waits", function()
    local nodes = start()
    assert.same({ true, false }, { look(nodes, "n0").is_leader, look(nodes, "n1").is_leader })
    nodes:isolate("n0")
    nodes:run(2)
    local next_leader = look(nodes, "n1").leader
    assert.is_true(look(nodes, next_leader).is_leader)
    assert.same({ false, nil }, { look(nodes, "n0").is_leader, look(nodes, "n0").leader })
    nodes:heal()
    nodes:run(1)
    for _, id in ipairs(nodes.ids) do
      assert.same({ "n0", false, next_leader }, look(nodes, id).leaders)
    end
  end)
end)

describe("the group's time", function()
  it("invariant 11: keeps pace across leaders whose wall clocks differ by hours", function()
    local nodes = start()
    nodes.world:skew("n1", 7200)
    nodes.world:skew("n2", -7200)
    local began, first = nodes:now(), change(nodes, "n0", {}).time
    for _ = 1, 3 do
      nodes:run(5)
      nodes:isolate(look(nodes, "n0").leader)
      nodes:run(2)
      nodes:heal()
      nodes:run(1)
      local passed = change(nodes, "n0", {}).time - first
      assert(passed <= nodes:now() - began and passed > nodes:now() - began - 0.3, passed)
    end
  end)

  for _, snapshot in ipairs({ 1, 1000 }) do
    it("goes on from the last entry after a restart of all, with snapshot=" .. snapshot, function()
      local nodes = start({ snapshot = snapshot })
      nodes:run(20)
      local before = change(nodes, "n0", {}).time
      nodes:run(1)
      nodes:kill(nodes.ids)
      nodes:run(100)
      nodes:start(nodes.ids)
      nodes:run(2)
      assert.near(before + 2, change(nodes, "n1", {}).time, 0.2)
    end)
  end

  it("is 0 in entries that have none, and goes on from there", function()
    local lab = dofile("tests/lua/hearsay/raft/raft_lab.lua")
    lab.SCRIPT = SCRIPT
    local one = lab.start(3)
    one:append("n1", 1, 0, 0, lab.entries({ 1, lab.command(1, {}) },
      { 1, lab.command(2, {}), 2500000 }, { 1, lab.command(3, {}) }), 3)
    assert.same({ { "change", 0 }, { "change", 2.5 }, { "change", 2.5 } }, one:look().list)
  end)
end)

describe("a scheduled operation", function()
  it("is applied once at all nodes, in time and in order, with one entry", function()
    local nodes = start()
    local time = change(nodes, "n1", { name = "late", after = 3 }).time
    change(nodes, "n2", { name = "soon", after = 1 })
    local last = look(nodes, "n0").last
    nodes:run(30)
    local names, times = applied(nodes, "n2")
    assert.same({ "soon", "late" }, names)
    assert(times[2] >= time + 3 and times[2] < time + 3.05, times[2] - time)
    assert.same(look(nodes, "n0").list, look(nodes, "n2").list)
    assert.equal(last + 2, look(nodes, "n0").last)
  end)

  it("can be replaced and cancelled", function()
    local nodes = start()
    change(nodes, "n0", { name = "renewed", after = 1 })
    change(nodes, "n0", { name = "cancelled", after = 1 })
    change(nodes, "n0", { name = "renewed", after = 4 })
    assert.is_true(change(nodes, "n0", { cancel = "cancelled" }).was_scheduled)
    assert.is_false(change(nodes, "n0", { cancel = "cancelled" }).was_scheduled)
    nodes:run(3)
    assert.same({}, (applied(nodes, "n0")))
    nodes:run(2)
    assert.same({ "renewed" }, (applied(nodes, "n0")))
  end)

  it("may schedule itself without delay", function()
    local nodes = start(nil, 1)
    change(nodes, "n0", { name = "again", after = 0, times = 5 })
    nodes:run(1)
    local _, times = applied(nodes, "n0")
    assert(#times == 5 and times[1] < times[2])
  end)

  it("survives a snapshot, a new disk, and then the loss of the leader", function()
    local nodes = start({ snapshot = 1 })
    local began = nodes:now()
    change(nodes, "n0", { name = "lease", after = 8 })
    for _, id in ipairs({ "n1", "n2" }) do
      nodes:kill(id)
      nodes:file(id, "raft.log", false)
      nodes:start(id)
      nodes:run(2)
      assert.matches("installs a snapshot", nodes:log(id))
    end
    nodes:kill("n0")
    nodes:run(began + 7.99 - nodes:now())
    assert.same({}, (applied(nodes, "n1")))
    nodes:run(5)
    nodes:start("n0")
    nodes:run(1)
    for _, id in ipairs(nodes.ids) do
      assert.same({ "lease" }, (applied(nodes, id)))
    end
  end)

  it("is at most 10 s later for a restart of all nodes", function()
    local nodes = start(nil, 1)
    change(nodes, "n0", { name = "lease", after = 60 })
    nodes:run(59)
    nodes:kill("n0")
    nodes:start("n0")
    nodes:run(12)
    assert.same({ "lease" }, (applied(nodes, "n0")))
  end)

  for name, victim in pairs({
    ["in turn"] = function(nodes, turn) return nodes.ids[turn % 3 + 1] end,
    ["whenever they lead"] = function(nodes) return look(nodes, "n0").leader end,
  }) do
    it("is on time although nodes restart " .. name, function()
      local nodes = start()
      change(nodes, "n0", { name = "lease", after = 29 })
      for turn = 1, 9 do
        nodes:run(3)
        nodes:restart(victim(nodes, turn))
      end
      nodes:run(1.5)
      assert.same({}, (applied(nodes, "n0")))
      nodes:run(1)
      assert.same({ "lease" }, (applied(nodes, "n0")))
    end)
  end

  it("waits for the next entry if more than 1,000 are due", function()
    local nodes = start(nil, 1)
    change(nodes, "n0", { many = 2500 })
    nodes:run(2)
    local names, times = applied(nodes, "n0")
    assert.same({ 2500, 1, 999 }, { #names, names[1], names[2500] })
    assert(times[1] == times[1000] and times[1000] < times[1001])
  end)

  for code, expected in pairs({
    ['group:schedule("x", 1, 1)'] = "group:schedule: only `apply` may call this",
    ['group:cancel("x")'] = "group:cancel: only `apply` may call this",
    ["call = { 7, 1, 1 }"] = ":5: group:schedule: expected a name",
    ['call = { "x", 0 / 0, 1 }'] = ":5: group:schedule: expected seconds",
    ['call = { "x", -1, 1 }'] = ":5: group:schedule: expected seconds",
    ['call = { "x", 1 }'] = ":5: group:schedule: expected an operation",
    ['call = { "x", 1, print }'] = ":5: group:schedule: .*function",
    ['call = { "x", node.id == "n1" and 1 or 2, 1 }'] =
      'differs from n0 at entry 2.*schedules 1 as "x" at',
  }) do
    it("is reported if it is wrong: " .. code, function()
      local nodes = testing.start(([[
        local node = require "hearsay"
        local group, call
        group = require("hearsay.raft").start { save = function() end, load = function() end,
          apply = function()
            group:schedule(table.unpack(call, 1, 3))
          end }
        node.on("prepare", function() %s return { type = "prepare_ok" } end)
        node.on("change", function() group:change(1) return { type = "change_ok" } end)
      ]]):format(code), { nodes = 2, strict = true })
      assert.matches(expected, select(2, pcall(function()
        nodes:ask("n0", { type = "prepare" })
        nodes:ask("n1", { type = "prepare" })
        nodes:ask("n0", { type = "change" })
        nodes:run(1)
      end)))
    end)
  end
end)

describe("a schedule", function()
  it("agrees with a plain table, also after it was saved", function()
    local random, own, model = randoms.stream(1, "schedule"), schedule.new(), {}
    for serial = 1, 3000 do
      local name, choice = "k" .. random:upto(40), random:upto(10)
      if choice <= 6 then
        model[name] = { due = random:upto(20), serial = serial }
        own:begin_change()
        own:set(name, model[name].due, ('"%s"'):format(name))
      elseif choice == 7 then
        assert.equal(model[name] ~= nil, own:cancel(name))
        model[name] = nil
      elseif choice == 8 then
        own = schedule.new(own:save())
      else
        local first, rank = nil, math.huge
        for other, row in pairs(model) do
          if row.due <= 10 and row.due * 10000 + row.serial < rank then
            first, rank = other, row.due * 10000 + row.serial
          end
        end
        assert.equal(first or "none", own:take(10) or "none")
        model[first or ""] = nil
      end
    end
  end)
end)
