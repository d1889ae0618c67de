-- #host
-- hearsay.clock.lamport.

local json = require "hearsay.json"
local lamport = require "hearsay.clock.lamport"
local randoms = require "hearsay.random"

describe("a Lamport clock", function()
  it("orders what could have caused each other, and gives no stamp twice", function()
    for seed = 1, 10 do
      local random, clocks, events, seen = randoms.stream(seed, "clock"), {}, {}, {}
      for i = 1, 4 do
        clocks[i] = { clock = lamport.new(), id = "n" .. i }
      end
      for _ = 1, 100 do
        local here = clocks[random:upto(4)]
        local cause = events[random:upto(#events + 1)] -- a message from it arrives, or none does
        if cause then
          assert(here.clock:receive(cause))
        end
        local stamp = here.clock:stamp(here.id)
        for _, before in ipairs({ cause, here.last }) do
          assert.equal(-1, lamport.compare(before, stamp))
          assert.equal(1, lamport.compare(stamp, before))
        end
        assert.is_nil(seen[json.encode(stamp)])
        seen[json.encode(stamp)], here.last = true, stamp
        events[#events + 1] = stamp
      end
    end
  end)

  it("returns the time of an event, and of the receipt of a time or a stamp", function()
    local clock = lamport.new()
    assert.same({ 1, 6, 7, 10 },
      { clock:tick(), clock:receive(5), clock:receive(2), (clock:receive({ 9, "n1" })) })
  end)

  it("compares times first, then ids", function()
    assert.equal(-1, lamport.compare({ 2, "n9" }, { 10, "n1" }))
    assert.equal(-1, lamport.compare({ 2, "n1" }, { 2, "n2" }))
    assert.equal(0, lamport.compare({ 2, "n1" }, { 2, "n1" }))
  end)

  it("refuses what is not a stamp, and stands as it stood", function()
    local clock = lamport.new()
    for _, text in ipairs({ "-1", "1.5", "[]", '[1]', '[-1,"n0"]', '[1.5,"n0"]', '["1","n0"]',
      '[1,"n0",2]', '[4611686018427387904,"n0"]' }) do
      local ok, err = clock:receive(json.decode(text))
      assert.is_nil(ok, text)
      assert.equal("malformed_request", err.name)
    end
    assert.same({ 1, "n0" }, clock:stamp("n0"))
  end)
end)
