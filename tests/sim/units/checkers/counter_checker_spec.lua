-- The checker of the workloads g-counter and pn-counter: which final reads are possible.

local counter = require "sim.checkers.counter"
local history = dofile("tests/sim/units/checkers/history.lua")
local randoms = require "hearsay.random"
local value = require "sim.base.value"

local SEED = 20261121

-- Judges a history in words: "+3" is an acknowledged add, "?3" one with an unknown outcome, "!3"
-- one that failed, "=3" a read before the end, and "3" a final read.
local function check(text)
  local h, ms = history.new(), 0
  for kind, number in text:gmatch("([+?!=]?)(%-?%d+)") do
    ms = ms + 10
    if kind == "+" then
      h:did(ms, "n1", "add", tonumber(number))
    elseif kind == "?" then
      h:info(h:invoke(ms, "n1", "add", tonumber(number)), ms + 1)
    elseif kind == "!" then
      h:fail(h:invoke(ms, "n1", "add", tonumber(number)), ms + 1)
    else
      h:did(ms, "n2", "read", nil, tonumber(number)).final = kind == ""
    end
  end
  return counter.check(h.ops)
end

describe("a counter", function()
  for _, case in ipairs({
    { "+4 +-5 +0 -1 -1", true }, { "+3 +2 5 3", false }, { "+3 +2 5 8", false },
    { "+3 =17 3", true }, -- reads before the end may show anything
    { "+3 !2 3", true }, { "+3 !2 5", false },
    { "+10 ?3 ?-5 10 13 5 8", true, "[[5,5],[8,8],[10,10],[13,13]]" },
    { "+10 ?3 ?-5 10 9", false }, { "+10 ?3 ?-5 11", false }, { "+10 ?3 ?-5 14", false },
    { "?1 ?1 ?3 ?-2 0", true, "[[-2,5]]" }, { "?0 0", true, "[[0,0]]" },
    { "+3 =4", true }, { "+3", true }, -- as in Maelstrom
  }) do
    it(("is %s after %s"):format(case[2], case[1]), function()
      local result = check(case[1])
      assert.equal(case[2], result["valid?"])
      assert.equal(case[3] or value.text(result.acceptable), value.text(result.acceptable))
    end)
  end

  it("has the reads and counts in its result", function()
    assert.same({
      ["valid?"] = false, ["acknowledged-count"] = 2, ["acknowledged-sum"] = 5,
      ["indefinite-count"] = 1, acceptable = value.array({ value.array({ 5, 6 }) }),
      ["final-reads"] = value.array({ 5, 3 }), ["error-count"] = 1,
      errors = value.array({ { value = 3, node = "n2", process = 2, time = 51000000 } }),
    }, check("+3 +2 ?1 5 3"))
  end)

  it("may have what trying every subset finds (seed " .. SEED .. ")", function()
    local random = randoms.stream(SEED, "counter")
    for _ = 1, 300 do
      local words, sums = {}, { [0] = true }
      for i = 1, random:upto(9) do
        local delta, is_known, after = random:upto(41) - 21, random:upto(3) == 1, {}
        words[i] = (is_known and "+" or "?") .. delta
        for sum in pairs(sums) do
          after[sum + delta] = true
          after[sum] = after[sum] or not is_known or nil
        end
        sums = after
      end
      local acceptable = {}
      for _, interval in ipairs(check(table.concat(words, " ")).acceptable) do
        for sum = interval[1], interval[2] do
          assert.is_nil(acceptable[sum])
          acceptable[sum] = true
        end
      end
      assert.same(sums, acceptable)
    end
  end)

  it("is judged quickly when thousands of adds have an unknown outcome", function()
    local result = check(("?-5 ?-4 ?-3 ?-2 ?-1 ?0 ?1 ?2 ?3 ?4 "):rep(500) .. "-3000")
    assert.same({ true, "[[-7500,5000]]" }, { result["valid?"], value.text(result.acceptable) })
  end)
end)

describe("the words on counters", function()
  local words = require("sim.diagnosis.words")["g-counter"]

  it("praise", function()
    assert.equal("the final read shows the sum of 1 acknowledged add", words.good(check("+3 3")))
    assert.matches("not checked: no final read succeeded", words.good(check("+3 =3")))
    assert.equal("all 2 final reads show the sum of 2 acknowledged adds and up to 1 with an "
      .. "unknown outcome", words.good(check("+3 +2 ?-2 3 3")))
  end)

  it("name the sums that there may be, and the first eight reads that are wrong", function()
    assert.equal("1 of 2 final reads wrong\n"
      .. "Expected: 7, the sum of 2 acknowledged adds.\nWrong: n2 had 3 at 0.041 s.",
      history.say("g-counter", check("+3 +4 7 3")))
    local said = history.say("g-counter", check("+3000 ?1 ?-10 1 2 3 4 5 6 7 8 9"))
    assert.matches("9 of 9 final reads wrong\nExpected: 2,990 to 2,991 or 3,000 to 3,001, the sum "
      .. "of 1 acknowledged add and up to 2 with an unknown outcome.\n"
      .. "Wrong: n2 had 1 at 0.041 s.\n"
      .. ": n2 had 2 at 0.051 s.", said, 1, true)
    assert.matches(": n2 had 8 at 0.111 s.\n: and 1 more", said, 1, true)
  end)
end)
