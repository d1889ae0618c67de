-- The lag of polls in workload kafka: how long messages existed before a poll showed them.

local kafka = require "sim.checkers.kafka"
local kafka_history = dofile("tests/sim/units/checkers/kafka_history.lua")

local function check(text)
  return kafka.check(kafka_history.parse((text:gsub(";", "\n"))))
end

describe("the lag of polls", function()
  -- The i-th operation begins at 10 * i ms and takes 1 ms.
  for _, case in ipairs({
    { 0, "n1 send a 1 @0; n2 assign a; n2 poll a 0:1; n1 send a 2 @1; n2 poll a 1:2" },
    { 40 - 21, "n2 assign a; n1 send a 1 @0; n2 poll; n2 poll; n2 poll a 0:1" },
    -- Time without polls does not count, nor without the log.
    { 0, "n1 send a 1 @0; n2 poll; n2 poll; n2 assign a; n2 poll a 0:1" },
    { 0, "n1 send a 1 @0; 9000-9001 n2 assign a; 9010-9011 n2 poll a 0:1" },
    { 0, "n2 assign a; n2 poll; n2 assign b; n1 send a 1 @0; n2 poll; n2 assign a; n2 poll a 0:1" },
    -- A poll shows the message before its send is acknowledged.
    { 40 - 21, "5-90 n1 send a 1 @0; 20-21 n3 poll a 0:1; n2 assign a; 40-41 n2 poll; "
      .. "50-51 n2 poll a 0:1" },
    -- The process that waits longest counts.
    { 60 - 31, "n2 assign a; n3 assign a; n1 send a 1 @0; n2 poll; n3 poll; n3 poll; "
      .. "n3 poll a 0:1; n2 poll a 0:1" },
    { 0, "n2 assign a; n1 send a 1 @0; n2 poll a 0:1; n2 poll; n2 poll a 0:1" },
    -- The process ends, or leaves the log, before it sees the message.
    { 40 - 21, "n2 assign a; n1 send a 1 @0; n3 poll a 0:1; n2 poll" },
    { 40 - 21, "n2 assign a; n1 send a 1 @0; n3 poll a 0:1; n2 poll; n2 assign b" },
    { 0, "n1 send a 1 @0; n2 poll; n2 assign a; n3 poll a 0:1" },
    { 0, "n2 assign a; 20-29 n1 send a 1 @0; 24-30 n2 poll; n3 poll a 0:1" },
    { 30 - 21, "n2 assign a; n1 send a 1 @0; n2 poll; n2 assign b a; n2 poll a 0:1" },
  }) do
    it(("is %d ms for %s"):format(case[1], case[2]), function()
      assert.equal(case[1], check(case[2])["realtime-lag"]["1"])
    end)
  end

  it("names the worst poll", function()
    assert.same({ lag = 0, time = 0 }, check("n1 send a 1 @0")["worst-realtime-lag"])
    assert.same({ lag = 0.019, time = 0.04, process = 2, key = "a" },
      check("n2 assign a; n1 send a 1 @0; n2 poll; n2 poll; n2 poll a 0:1")["worst-realtime-lag"])
  end)

  it("is a distribution over messages, if any was shown", function()
    assert.same({ ["0"] = 0, ["0.5"] = 0, ["0.95"] = 9, ["0.99"] = 9, ["1"] = 9 },
      check("n2 assign a; n1 send a 1 @0; n2 poll a 0:1; n1 send a 2 @1; n2 poll; n2 poll a 1:2; "
        .. "n1 send a 3 @2; n2 poll a 2:3")["realtime-lag"])
    assert.is_nil(check("n1 send a 1 info; n2 poll")["realtime-lag"])
  end)
end)
