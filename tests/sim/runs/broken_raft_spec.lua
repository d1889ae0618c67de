-- #full
-- Broken versions of Raft: each file raft_*.lua of tests/sim/broken changes one rule, and runs
-- before the script of a node. Random partitions reveal stale reads. The other two mistakes show
-- only when faults hit an election at the right moment, so the spec plays these scenarios step by
-- step. Only latencies and time-outs are random.

local bench = dofile("tests/helpers/bench.lua")
local shell = dofile("tests/helpers/shell.lua")
local testing = require "hearsay.testing"

local SEEDS = 30
local FIXTURE, LIN_KV = "tests/lua/fixtures/raft.lua", "challenges/lin_kv.lua"

local function read(path)
  return (shell.read(path):gsub("^#![^\n]*\n", ""))
end

-- Calls a function with the path of a script that runs after a broken file.
local function with_broken(broken, script, fn)
  return bench.with_script("do " .. read(("tests/sim/broken/%s.lua"):format(broken)) .. " end "
    .. read(script), fn)
end

local function look(nodes, id)
  return assert(nodes:ask(id, { type = "look" }))
end

-- A broken Raft also breaks its own invariants, but these tests look for what its clients see.
local function start(path, seed, count)
  return testing.start(path, { nodes = count, seed = seed, latency = 10, strict = false,
    latency_dist = "exponential", args = { "durable=true", "deadline=3" } })
end

-- Waits until one of some nodes leads in a term or a later one. Returns it and its term; or nil
-- after 5 seconds.
local function leader(nodes, ids, term)
  for _ = 1, 100 do
    local found
    for _, id in ipairs(ids) do
      local state = look(nodes, id)
      if state.is_leader and state.term >= term then
        found, term = id, state.term
      end
    end
    if found then
      return found, term
    end
    nodes:run(0.05)
  end
end

-- Requests a change without waiting for it.
local function tell(nodes, id, value)
  nodes.cluster:client():request(id, { type = "change", value = value }, 5, function() end)
end

-- Whether a read at the first node that answers shows a value.
local function is_shown(nodes, ids, value)
  for i = 1, 10 * #ids do
    local reply = nodes:ask(ids[i % #ids + 1], { type = "read" })
    if reply then
      return (" " .. table.concat(reply.list, " ") .. " "):find(" " .. value .. " ", 1, true) ~= nil
    end
  end
  error("nobody answers")
end

-- Whether a node has noticed that it differs from the others.
local function has_stopped(nodes)
  for _, id in ipairs(nodes.ids) do
    if nodes:log(id):find("this node differs", 1, true) then
      return true
    end
  end
  return false
end

-- Waits until a node asks for pre-votes, and returns it.
local function next_candidate(nodes)
  for _ = 1, 5000 do
    nodes:run(0.0005)
    for _, message in ipairs(nodes:sent()) do
      if message.body.type == "raft_vote" and message.body.is_trial then
        return message.src
      end
    end
  end
  error("nobody stands for election")
end

-- The leader restarts, so there is none. One of the others, `slow`, asks for pre-votes and is
-- paused before the answers. `fast` is elected with the vote of the restarted node, which restarts
-- again. Then `slow` continues, and asks for a vote in the same term. Returns whether that term
-- has one leader, and all nodes have the same list in the end.
local function vote_twice(path, seed)
  local nodes = start(path, seed, 3)
  local voter = leader(nodes, nodes.ids, 1)
  nodes:run(0.3)
  nodes:restart(voter)
  nodes:sent()
  local slow, fast = next_candidate(nodes), nil
  if slow == voter then
    return true
  end
  nodes:pause(slow)
  for _, id in ipairs(nodes.ids) do
    fast = id ~= slow and id ~= voter and id or fast
  end
  for _ = 1, 1000 do
    nodes:run(0.002)
    if look(nodes, voter).vote == fast then
      break
    end
  end
  nodes:run(0.003) -- until its vote is on disk, and sent
  for _, id in ipairs({ voter, slow }) do
    nodes.world:cut(id, fast) -- so they do not hear that it leads
  end
  nodes:restart(voter)
  nodes:run(0.1)
  tell(nodes, fast, "mine")
  nodes:resume(slow)
  nodes:run(0.2)
  nodes:ask(slow, { type = "change", value = "yours" })
  nodes:heal()
  nodes:run(5)
  local term = nodes:log(fast):match("leads in term (%d+)")
  if has_stopped(nodes) or term and term == nodes:log(slow):match("leads in term (%d+)") then
    return false
  end
  local lists = {}
  for i, id in ipairs(nodes.ids) do
    assert(nodes:ask(id, { type = "read" }))
    lists[i] = table.concat(look(nodes, id).list, " ")
  end
  return lists[1] == lists[2] and lists[2] == lists[3]
end

-- Figure 8 of the paper. Returns whether a value that a read has shown is still there in the end.
local function figure_8(path, seed)
  local nodes = start(path, seed, 5)
  local first, term = leader(nodes, nodes.ids, 1)
  assert(nodes:ask(first, { type = "change", value = "begin" }))
  nodes:run(0.3)
  local others = {}
  for _, id in ipairs(nodes.ids) do
    others[#others + 1] = id ~= first and id or nil
  end
  local friend = table.remove(others, 1)
  -- (a) The leader sends an entry to one other node. Then both are gone.
  nodes:cut({ first }, others)
  tell(nodes, first, "x")
  nodes:run(0.3)
  nodes:kill(first)
  nodes:isolate(friend)
  -- (b) A second node leads, and appends an entry that it sends to nobody.
  local second
  second, term = leader(nodes, others, term + 1)
  if not second then
    return true
  end
  nodes:isolate(second)
  tell(nodes, second, "y")
  nodes:run(0.2)
  nodes:kill(second)
  -- (c) The two return. All nodes but the second get their entry, in a new term.
  nodes:heal()
  nodes:start(first)
  local rest = { first, friend }
  for _, id in ipairs(others) do
    rest[#rest + 1] = id ~= second and id or nil
  end
  local third = leader(nodes, rest, term + 1)
  if not third then
    return true
  end
  local shown = is_shown(nodes, rest, "x")
  -- (d) That leader is gone, and the second node returns.
  nodes:kill(third)
  nodes:start(second)
  nodes:run(4)
  nodes:start(third)
  nodes:run(2)
  return not has_stopped(nodes) and (not shown or is_shown(nodes, nodes.ids, "x"))
end

local function is_linearizable(path, seed)
  local run = bench.run(path, "-w lin-kv --node-count 5 --concurrency 10 --rate 100 --latency 10 "
    .. "--time-limit 20 --nemesis partition --nemesis-interval 3 --seed " .. seed)
  return run.results.workload["valid?"] ~= false
end

-- Returns the first seed for which a node breaks its promise, or nil.
local function first_failure(path, holds)
  for seed = 1, SEEDS do
    if not holds(path, seed) then
      return seed
    end
  end
end

describe("the bench finds a Raft that", function()
  for _, case in ipairs({
    { "raft_forgets_votes", "votes twice in a term after a restart", FIXTURE, vote_twice },
    { "raft_counts_old_terms", "commits entries of older terms", FIXTURE, figure_8 },
    { "raft_stale_reads", "answers reads when it may no longer lead", LIN_KV, is_linearizable },
  }) do
    local broken, what, script, holds = table.unpack(case)
    it(what, function()
      assert(with_broken(broken, script, function(path) return first_failure(path, holds) end),
        "not within " .. SEEDS .. " seeds")
    end)
  end

  it("is broken, and none that is right", function()
    assert.is_nil(first_failure(FIXTURE, vote_twice))
    assert.is_nil(first_failure(FIXTURE, figure_8))
  end)
end)
