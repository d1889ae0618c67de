-- #slow
-- What Raft refuses, and what a retry costs.

local lab = dofile("tests/lua/hearsay/raft/raft_lab.lua")
local testing = require "hearsay.testing"

local function change(one, value)
  return one:ask({ type = "change", value = value })
end

describe("a leader", function()
  it("appends a retry only once, and no request of another term", function()
    local one = lab.leader(3)
    for _ = 1, 3 do
      one:forward(1, "a")
      one:forward(2, "b", { term = 0 })
      one:run(0.04)
      one:confirm("n2")
    end
    assert.equal(2, one:look().last)
  end)

  it("refuses what exceeds its backlog, and refuses the retry although there is room", function()
    local one = lab.leader(3, { "backlog=2000" })
    for number = 1, 5 do
      one:forward(number, "a")
    end
    one:run(0.04)
    assert.same({ 4, 2 }, { one:look().last, #one:take("raft_refused") })
    assert.equal(11, change(one, "b").err.code)
    one:confirm("n2")
    one:forward(5, "a")
    one:forward(6, "c")
    one:run(0.04)
    assert.same({ { 5 }, 5 }, { one:take_last("raft_refused").numbers, one:look().last })
  end)

  it("stays while a follower's answers wait behind its requests", function()
    local one = lab.leader(3)
    for number = 1, 10 do
      one:forward(number, "a")
      one:run(0.1)
    end
    assert.is_true(one:look().is_leader)
  end)

  it("bounds the reads that wait", function()
    local one = lab.leader(3, { "backlog=2000" })
    for number = 1, 6 do
      one:forward(number)
    end
    one:run(0.04)
    assert.equal(2, #one:take("raft_refused"))
  end)

  it("does nothing for a request whose deadline has passed", function()
    local one = lab.leader(3)
    local expires_ms = 1000 * one:take_last("raft_append").stamp + 200
    one:forward(1, "a", { expires_ms = expires_ms })
    one:run(0.25)
    one:forward(2, "b", { expires_ms = expires_ms })
    one:forward(3, nil, { expires_ms = expires_ms })
    one:run(0.01)
    assert.same({ 2, 2 }, { one:look().last, #one:take("raft_refused") })
  end)
end)

describe("a follower", function()
  local function start(args)
    local one = lab.start(3, args)
    one:append("n1", 1, 0, 0)
    return one
  end

  local function refuse(one, id, sent)
    one:tell(id, "raft_refused",
      { term = sent.term, session = sent.session, numbers = { sent.requests[1][1] } })
  end

  it("passes a refusal on as error 11", function()
    local one = start()
    local answer = change(one, "a")
    refuse(one, "n1", one:take_last("raft_forward"))
    assert.equal(11, answer.err.code)
  end)

  it("invariant 7: does not call a change refused that an earlier leader may have", function()
    local one = start()
    local answer = change(one, "a")
    local first = one:take_last("raft_forward")
    one:append("n2", 2, 0, 0)
    refuse(one, "n2", one:take_last("raft_forward"))
    one:append("n2", 2, 0, 0, lab.entries({ 1, { "n0", 1, 1, "a", first.session } },
      { 2, false }), 2)
    assert.equal(1, answer.reply.place)
  end)

  it("refuses at once when too many requests wait, and logs that", function()
    local one, codes = start({ "backlog=1100" }), {}
    for i = 1, 3 do
      codes[i] = (change(one, i).err or {}).code or false
    end
    assert.same({ { false, false, 11 }, 2 }, { codes, #one:take("raft_forward") })
    one:run(1)
    assert.matches("refused 1 requests", one.nodes:log("n0"))
  end)

  it("retries ever later, and not once it has the entry", function()
    local one = start({ "retry=0.1", "deadline=9", "election=20" })
    change(one, "a")
    one:run(2)
    local sent = one:take("raft_forward")
    assert.equal(6, #sent)
    one:append("n1", 1, 0, 0, lab.entries({ 1, { "n0", 1, 1, "a", sent[1].session } }))
    one:run(5)
    assert.same({}, one:take("raft_forward"))
  end)

  it("retries only once the leader has heard something that was sent later", function()
    local one = start({ "deadline=9", "election=20" })
    local function beat(stamp, echo)
      one:tell("n1", "raft_append", { term = 1, prev_index = 0, prev_term = 0,
        entries = lab.entries(), commit = 0, stamp = stamp, echo = echo })
    end
    beat(70)
    change(one, "a")
    beat(71, 70)
    one:run(2)
    assert.equal(1, #one:take("raft_forward"))
    beat(72, 71)
    one:run(2)
    assert.equal(1, #one:take("raft_forward"))
  end)

  it("tells the leader when a request expires, by the leader's clock", function()
    local one = start()
    one:tell("n1", "raft_append", { term = 1, prev_index = 0, prev_term = 0,
      entries = lab.entries(), commit = 0, stamp = 70 })
    one:run(0.2)
    change(one, "a")
    assert.near(71100, one:take_last("raft_forward").requests[1][2], 10)
  end)
end)

describe("a group", function()
  it("takes a burst long after a partition has made one request slow", function()
    local nodes = testing.start(lab.SCRIPT, { nodes = 3, strict = true })
    nodes:run(1)
    nodes:isolate("n1")
    assert.is_nil((nodes:ask("n1", { type = "change", value = 0 })))
    nodes:heal()
    nodes:run(35)
    for value = 1, 200 do
      nodes:tell("n1", { type = "change", value = value })
    end
    nodes:run(1)
    assert.equal(200, #nodes:ask("n1", { type = "read" }).list)
  end)
end)
