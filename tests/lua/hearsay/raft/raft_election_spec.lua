-- #slow
-- The rules of Raft's elections, each with one real server among others that the test plays.

local lab = dofile("tests/lua/hearsay/raft/raft_lab.lua")

local ELECTION = 0.5 -- the default

describe("a server that hears no leader", function()
  it("asks whether it would be elected, and begins no term before", function()
    local one = lab.start(5)
    one:run(5)
    local asked = one:take("raft_vote")
    assert(#asked > 4)
    for _, body in ipairs(asked) do
      assert.same({ 1, true }, { body.term, body.is_trial })
    end
    assert.equal(0, one:look().term)
  end)

  it("waits for one to one and a half time-outs", function()
    for seed = 1, 10 do
      local one = lab.start(3, nil, { seed = seed })
      one:append("n1", 1, 0, 0)
      one:take()
      one:run(ELECTION - 0.01)
      assert.same({}, one:take("raft_vote"))
      one:run(ELECTION / 2 + 0.01)
      assert(one:take("raft_vote")[1])
    end
  end)

  it("stands when a majority would elect it, and leads when a majority does", function()
    local one = lab.start(5)
    one:run(0.003)
    local trials = one:take("raft_vote")
    one:answer(trials[1], { term = 0, is_granted = true })
    one:answer(trials[1], { term = 0, is_granted = true }) -- counts once
    one:answer(trials[2], { term = 0, is_granted = false })
    assert.same({}, one:take("raft_vote"))
    one:answer(trials[3], { term = 0, is_granted = true })
    local votes = one:take("raft_vote")
    assert.same({ 4, false, "n0" }, { #votes, votes[1].is_trial, one:look().vote })
    one:answer(trials[4], { term = 0, is_granted = true }) -- a pre-vote is no vote
    one:answer(votes[1], { term = 1, is_granted = true })
    assert.is_false(one:look().is_leader)
    one:answer(votes[2], { term = 1, is_granted = true })
    assert.is_true(one:look().is_leader)
  end)

  it("does not lead with votes that come after another leader or a newer term", function()
    for _, interrupt in ipairs({
      function(one) one:append("n2", 1, 0, 0) end,
      function(one) one:vote("n2", 2, 0, 0) end,
    }) do
      local one = lab.start(3)
      one:run(0.003)
      one:answer(one:take("raft_vote")[1], { term = 0, is_granted = true })
      local vote = one:take("raft_vote")[1]
      interrupt(one)
      one:answer(vote, { term = 1, is_granted = true })
      assert.is_false(one:look().is_leader)
    end
  end)
end)

describe("a candidate on a slow network", function()
  -- The seconds from winning a pre-vote to the next one, when answers take 0.3 s.
  local function wait_of(seed)
    local one = lab.start(3, nil, { seed = seed })
    local function next_trial()
      local asked
      one:take()
      repeat
        one:run(0.02)
        asked = one:take_last("raft_vote", "n1")
      until asked and asked.is_trial
      return asked
    end
    for try = 1, 4 do
      local trial = next_trial()
      one:run(0.3)
      one:answer(trial, { term = 0, is_granted = try == 4 })
    end
    local began = one.nodes:now()
    next_trial()
    return one.nodes:now() - began
  end

  it("tries again after a random time, so that rivals do not stay in step", function()
    local least, most = math.huge, 0
    for seed = 1, 8 do
      local wait = wait_of(seed)
      least, most = math.min(least, wait), math.max(most, wait)
    end
    assert(least > 0.8 and most - least > 0.4, least .. " to " .. most)
  end)
end)

describe("a vote", function()
  it("invariant 1: goes to one candidate in a term, and not to a term that is over", function()
    local one = lab.start(3)
    assert.is_true(one:vote("n1", 2, 0, 0).is_granted)
    assert.is_false(one:vote("n2", 2, 0, 0).is_granted)
    assert.is_true(one:vote("n1", 2, 0, 0).is_granted)
    assert.is_true(one:vote("n2", 3, 0, 0).is_granted)
    local late = one:vote("n2", 2, 0, 0)
    assert.same({ false, 3 }, { late.is_granted, late.term })
  end)

  it("invariant 4: does not go to a candidate whose log ends earlier", function()
    local one = lab.start(3)
    one:append("n1", 2, 0, 0, lab.entries({ 1, false }, { 2, false }))
    assert.is_false(one:vote("n2", 3, 9, 1).is_granted)
    assert.is_false(one:vote("n2", 4, 1, 2).is_granted)
    assert.is_true(one:vote("n2", 5, 2, 2).is_granted)
    assert.is_true(one:vote("n2", 6, 1, 3).is_granted)
  end)

  it("is not promised while a leader is heard, and a promise changes no term", function()
    local one = lab.start(3)
    one:append("n1", 1, 0, 0)
    assert.is_false(one:vote("n2", 2, 0, 0, true).is_granted)
    one:run(ELECTION)
    assert.is_true(one:vote("n2", 2, 0, 0, true).is_granted)
    assert.same({ 1, false }, { one:look().term, one:look().vote })
  end)

  it("is not promised by a leader", function()
    assert.is_false(lab.leader(3):vote("n2", 2, 9, 1, true).is_granted)
  end)
end)

describe("a leader", function()
  it("steps down when it hears no majority for a time-out", function()
    local one = lab.leader(3)
    for _ = 1, 10 do
      one:run(0.11)
      one:confirm("n1")
    end
    assert.is_true(one:look().is_leader)
    one:run(ELECTION + 0.11)
    assert.is_false(one:look().is_leader)
  end)

  it("steps down for a newer term, however it hears of it", function()
    for _, tell in ipairs({
      function(one) one:vote("n1", 2, 0, 0) end,
      function(one) one:append("n1", 2, 0, 0) end,
      function(one) one:answer(one:take_last("raft_append", "n1"), { term = 2 }) end,
    }) do
      local one = lab.leader(3)
      tell(one)
      assert.same({ false, 2 }, { one:look().is_leader, one:look().term })
    end
  end)

  it("sends no append after it was deposed in the same batch of messages", function()
    for seed = 1, 10 do
      local one = lab.leader(3, nil, { seed = seed })
      local append = one:take_last("raft_append", "n1")
      one.nodes:pause("n0")
      one:send("n1", "raft_appended", { in_reply_to = append.msg_id, term = 1, conflict = 1 })
      one:run(0.005)
      one:tell("n2", "raft_vote", { term = 2, is_trial = false, last_index = 1, last_term = 1 })
      one.nodes:resume("n0")
      one:run(0.05)
      assert.equal(2, one:look().term)
      for _, body in ipairs(one:take("raft_append")) do
        assert.equal(1, body.term)
      end
    end
  end)
end)
