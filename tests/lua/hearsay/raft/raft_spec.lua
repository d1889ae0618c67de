-- #slow
-- hearsay.raft: groups of nodes that keep one list. tests/challenges/lin_kv_spec.lua has more
-- faults, and tests/sim/runs/broken_raft_spec.lua the rare cases in which a wrong Raft loses
-- entries.

local json = require "hearsay.json"
local randoms = require "hearsay.random"
local testing = require "hearsay.testing"

local SCRIPT = "tests/lua/fixtures/raft.lua"
local ELECTION = 0.5 -- the default

local function start(count, seed, args, latency, strict)
  local nodes = testing.start(SCRIPT, { nodes = count, seed = seed, latency = latency or 5,
    latency_dist = "exponential", args = args, strict = strict })
  nodes:run(2)
  return nodes
end

local function change(nodes, id, value)
  return nodes:ask(id, { type = "change", value = value })
end

local function list_at(nodes, id)
  return assert(nodes:ask(id, { type = "read" })).list
end

local function look(nodes, id)
  return assert(nodes:ask(id, { type = "look" }))
end

-- The leader of the newest term, and that term.
local function leader_of(nodes)
  local leader, term = nil, -1
  for _, id in ipairs(nodes.ids) do
    local state = nodes.world:is_running(id) and look(nodes, id)
    if state and state.is_leader and state.term > term then
      leader, term = id, state.term
    end
  end
  return assert(leader, "there is no leader"), term
end

-- Changes and reads at random nodes, 50 a second, while `disturb` is called every 0.2 s. Then all
-- nodes must have one list, in which each change that was answered stands once.
local function check_changes(nodes, random, seconds, disturb)
  local answered, failed = {}, {}
  for i = 1, seconds * 50 do
    local id, before = nodes.ids[random:upto(#nodes.ids)], #answered
    nodes.cluster:client():request(id, { type = "change", value = i }, 5, function(reply, err)
      answered[#answered + 1] = reply and { value = i, place = reply.place } or nil
      failed[i] = err and err.definite
    end)
    nodes.cluster:client():request(id, { type = "read" }, 5, function(reply)
      for at = 1, reply and before or 0 do
        local entry = answered[at]
        assert(reply.list[entry.place] == entry.value, "a read lacks a change")
      end
    end)
    if i % 10 == 0 then
      disturb()
    end
    nodes:run(0.02)
  end
  nodes:heal()
  nodes:run(5)
  local list, seen = list_at(nodes, "n0"), {}
  for _, value in ipairs(list) do
    assert(not seen[value], "a change was made twice")
    assert(not failed[value], "a change was made whose error is definite")
    seen[value] = true
  end
  for _, entry in ipairs(answered) do
    assert.equal(entry.value, list[entry.place])
  end
  for _, id in ipairs(nodes.ids) do
    assert.same(list, list_at(nodes, id))
  end
  return #answered
end

describe("a Raft group", function()
  it("makes each change once, in one order, though messages are lost, late or repeated", function()
    for seed = 1, 8 do
      local nodes = start(5, seed)
      for _, fault in ipairs({ "loss", "duplicate", "reorder" }) do
        nodes.world:fault(fault, 0.1)
      end
      local count = check_changes(nodes, randoms.stream(seed, "raft"), 6, function() end)
      assert(count > 250, count)
    end
  end)

  it("keeps what it answered on disk, when nodes are killed or cut off", function()
    for seed = 1, 8 do
      local nodes = start(5, seed, { "durable=true", "snapshot=20" })
      local random = randoms.stream(seed, "raft")
      local count = check_changes(nodes, random, 10, function()
        local id = nodes.ids[random:upto(5)]
        if random:upto(3) == 1 then
          nodes:restart(id)
        elseif random:upto(3) == 1 then
          nodes:heal()
          nodes:isolate(id)
        end
      end)
      assert(count > 250, count)
    end
  end)

  it("answers within two election time-outs after its leader was killed or cut off", function()
    for seed = 1, 40 do
      local nodes = start(5, seed, { "deadline=4" }, 10)
      local leader = leader_of(nodes)
      local other = leader == "n0" and "n1" or "n0"
      nodes[seed % 2 == 0 and "kill" or "isolate"](nodes, leader)
      local before = nodes:now()
      assert(change(nodes, other, 1))
      local took = nodes:now() - before
      assert(took <= 2 * ELECTION, ("seed %d: it took %g s"):format(seed, took))
    end
  end)

  it("replaces a leader that can send but hears nothing", function()
    for seed = 1, 10 do
      local nodes = start(5, seed)
      local leader = leader_of(nodes)
      for _, id in ipairs(nodes.ids) do
        if id ~= leader then
          nodes.world:cut(leader, id)
        end
      end
      nodes:run(4 * ELECTION)
      assert(change(nodes, leader == "n0" and "n1" or "n0", 1))
      assert.not_equal(leader, (leader_of(nodes)))
    end
  end)

  -- The old leader gets its answers so late that it still leads when the others have a new leader.
  it("does not answer reads from the state of an old leader", function()
    for seed = 1, 10 do
      local nodes = testing.start(SCRIPT, { nodes = 3, latency = 5, seed = seed })
      nodes:run(1)
      local old = leader_of(nodes)
      nodes:sent()
      repeat
        nodes:run(0.001)
      until nodes:sent()[1]
      nodes:pause(old)
      nodes:run(0.35)
      nodes:resume(old)
      nodes:run(0)
      nodes:isolate(old)
      assert(change(nodes, old == "n0" and "n1" or "n0", "new"))
      local reply = nodes:ask(old, { type = "read" })
      assert(not reply or reply.list[1] == "new")
    end
  end)

  it("keeps its leader when a server returns that was cut off", function()
    for seed = 1, 10 do
      local nodes = start(5, seed)
      local leader, term = leader_of(nodes)
      nodes:isolate(leader == "n4" and "n3" or "n4")
      nodes:run(10)
      nodes:heal()
      nodes:run(2)
      assert.same({ leader, term }, { leader_of(nodes) })
    end
  end)

  it("elects a leader when round trips take nearly half an election time-out", function()
    local nodes = testing.start(SCRIPT, { nodes = 5, latency = 110 })
    nodes:run(0.5)
    assert(change(nodes, "n0", 1))
    local _, term = leader_of(nodes)
    nodes:run(5)
    assert.equal(term, select(2, leader_of(nodes)))
  end)

  it("repairs a follower's log while changes keep coming", function()
    local nodes = testing.start(SCRIPT, { nodes = 3, latency = 50 })
    nodes:run(1)
    local leader = leader_of(nodes)
    local follower = leader == "n0" and "n1" or "n0"
    local answers = 0
    nodes:isolate("n2")
    for i = 1, 100 do
      if i == 10 then
        nodes.world:cut(leader, follower)
      else
        nodes.world:heal()
      end
      nodes.cluster:client():request(leader, { type = "change", value = i }, 5, function(reply)
        answers = answers + (reply and 1 or 0)
      end)
      nodes:run(0.03)
    end
    assert(answers > 80, answers)
  end)
end)

describe("a server", function()
  it("that was away for long gets a snapshot, and knows it after a restart", function()
    local nodes = start(3, 1, { "durable=true", "snapshot=20" })
    nodes:isolate("n2")
    for i = 1, 90 do
      assert(change(nodes, "n" .. i % 2, i))
    end
    nodes:heal()
    nodes:eventually(3, function() return #look(nodes, "n2").list == 90 end)
    nodes:isolate("n2")
    nodes:restart("n2")
    assert(#look(nodes, "n2").list >= 60)
    nodes:heal()
    assert.equal(90, #list_at(nodes, "n2"))
  end)

  it("drops old entries from its disk", function()
    local nodes, bytes = start(1, 1, { "durable=true", "snapshot=20" }), 0
    for _ = 1, 2000 do
      change(nodes, "n0", "refuse") -- is in the log, but not in the state
    end
    nodes:kill("n0")
    for _, name in ipairs(nodes:files("n0")) do
      bytes = bytes + #nodes:file("n0", name)
    end
    assert(bytes < 80000, bytes)
  end)

  it("answers with the error of a change that failed, and continues", function()
    local nodes = start(3, 1, nil, nil, false)
    for value, name in pairs({ refuse = "abort", ["break"] = "crash" }) do
      local _, err = change(nodes, "n1", value)
      assert.equal(name, err.name)
    end
    assert.equal(1, change(nodes, "n2", "a").place)
    assert.truthy(nodes:log("n0"):find("a change could not be applied", 1, true))
  end)

  it("says whether a change without an answer can still be made", function()
    local nodes = start(3, 1)
    local leader = leader_of(nodes)
    local other = leader == "n0" and "n1" or "n0"
    nodes:isolate(other)
    local _, err = change(nodes, other, 1) -- goes to the leader that it knows
    assert.equal("timeout", err.name)
    nodes:run(2)
    _, err = change(nodes, other, 2) -- knows none
    assert.equal("temporarily_unavailable", err.name)
    _, err = nodes:ask(other, { type = "read" })
    assert.equal("temporarily_unavailable", err.name)
  end)

  it("takes messages of the group from its servers only", function()
    local nodes = start(3, 1)
    local _, term = leader_of(nodes)
    local _, err = nodes:ask("n1", { type = "raft_append", term = 99, prev_index = 0, prev_term = 0,
      entries = json.array(), commit = 0 })
    assert.equal("malformed_request", err.name)
    assert.equal(term, select(2, leader_of(nodes)))
  end)
end)
