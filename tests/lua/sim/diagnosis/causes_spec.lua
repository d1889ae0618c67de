-- Why a value was lost.

local causes = require "sim.diagnosis.losses"

local START = 1000000

local function event(time_us, kind, id, src, dest, body)
  return ('{"time":%d,"event":"%s","id":%d,"message":{"src":"%s","dest":"%s","body":%s}}\n')
    :format(START + time_us, kind, id, src, dest, body)
end

-- Clients gave n0 the values 3 and 7. Value 7 was acknowledged by n0 at 5 s and missing at n1
-- at 20 s. `rest` is the journal after the requests; by default n0 sends the value to n1 at 5 s,
-- and it does not arrive.
local function cause(faults, rest, warnings, history)
  return (causes.find({
    drops = faults.drops,
    journal = event(500000, "recv", 0, "c1", "n0", '{"type":"broadcast","message":3}')
      .. event(4000000, "recv", 1, "c1", "n0", '{"type":"broadcast","message":7}')
      .. (rest or event(5000000, "send", 2, "n0", "n1", '{"values":[3,7]}')),
    faults = faults, warnings = warnings, start_us = START, problems = {}, workload = "broadcast",
    history = history or {},
    opts = { nodes = { "n0", "n1", "n2" } },
  }, { element = 7, known = { node = "n0", time = 5000000000 },
    ["last-absent"] = { node = "n1", time = 20000000000 } }))
end

-- The record of drops, in which the messages 2 to 5 were dropped at one time.
local function dropped(reason, time_us)
  local lines = {}
  for id = 2, 5 do
    table.insert(lines, ('{"time":%d,"id":%d,"reason":"%s"}\n'):format(START + time_us, id, reason))
  end
  return table.concat(lines)
end

-- A list of one fault. With a reason, it has dropped the messages that do not arrive.
local function fault(name, changes, reason)
  changes.fault, changes.from_us, changes.to_us = name, 3000000, 7400000
  return { changes, drops = reason and dropped(reason, 7000000) }
end

local function delivered(time_us, id, src, dest, body)
  return event(time_us, "send", id, src, dest, body) .. event(time_us, "recv", id, src, dest, body)
end

describe("a value is lost because", function()
  local ONCE = "n0 sent it to n1 once, at 5.000 s, %s, and not again before the run ended"
  local CUT = "during a partition from 3.000 s to 7.400 s"
  local VALUE = '{"type":"news","values":[7]}'

  it("its node was killed or crashed before it passed it on", function()
    for _, name in ipairs({ "kill", "crash" }) do
      local killed = { fault = name, from_us = 6000000, to_us = 7000000, silenced = { "n0" } }
      assert.equal("n0 was killed at 6.000 s", cause({ killed }, ""))
      assert.equal("n0 sent it to n1 once, at 5.000 s, without success, and was killed at 6.000 s",
        cause({ killed }))
      killed.from_us = 4000000
      assert.equal("no message between nodes contains it", cause({ killed }, ""))
    end
  end)

  it("the one message that carried it was dropped", function()
    assert.equal(ONCE:format(CUT),
      cause(fault("partition", { cut = { n1 = { "n0" } } }, "partition")))
    assert.equal(ONCE:format("while n1 was down from 3.000 s to 7.400 s"),
      cause(fault("kill", { silenced = { "n1" } }, "receiver-down")))
    assert.equal(ONCE:format("when the fault peer-loss lost it"),
      cause(fault("peer-loss", {}, "loss-fault")))
  end)

  it("of the recorded reason, and not of another fault at that time", function()
    assert.equal(ONCE:format("when the network lost it"),
      cause(fault("partition", { cut = { n1 = { "n0" } } }, "network-loss")))
  end)

  it("a message did not arrive, in a run without a record of drops", function()
    local faults = fault("partition", { cut = { n1 = { "n0" } } })
    assert.equal(ONCE:format(CUT), cause(faults))
    faults[1].from_us = 5100000 -- the message may have met it, or not
    assert.equal(ONCE:format("without success"), cause(faults))
    assert.equal(ONCE:format("without success"), cause(fault("peer-loss", {})))
  end)

  it("a message was dropped, although no fault struck its link", function()
    for _, faults in ipairs({ {}, fault("partition", { cut = { n0 = { "n1" } } }),
      fault("kill", { silenced = { "n2" } }), fault("loss", { struck = { "n2" } }) }) do
      assert.equal(ONCE:format("without success"), cause(faults))
    end
  end)

  it("of something unknown, if the journal lacks the later messages", function()
    assert.is_nil(cause(fault("loss", {}), nil, { { kind = "journal" } }))
  end)

  it("its senders gave up", function()
    assert.equal("n2 sent it to n1 2 times, last at 7.000 s, " .. CUT .. ", and not again "
      .. "before the run ended; the messages from n0 did not arrive either",
      cause(fault("partition", { cut = { n1 = { "n0", "n2" } } }, "partition"),
      event(5000000, "send", 2, "n0", "n1", VALUE) .. delivered(5000000, 3, "n0", "n2", VALUE)
      .. event(6000000, "send", 4, "n2", "n1", VALUE)
      .. event(7000000, "send", 5, "n2", "n1", VALUE)))
  end)

  it("it never reached the node that would have passed it on", function()
    assert.equal("nobody sent it to n1; n0 sent it to n2 once, at 5.000 s, " .. CUT
      .. ", and not again before the run ended",
      cause(fault("partition", { cut = { n2 = { "n0" } } }, "partition"),
      delivered(1000000, 2, "n2", "n1", '{"values":[]}')
      .. event(5000000, "send", 3, "n0", "n2", VALUE)))
  end)

  it("it was never sent, although a digest has its number", function()
    for _, digest in ipairs({ "[0,7,7,7]", "[8,7,7,7]", "[7,912837465,7,5]" }) do
      assert.is_nil(cause({}, delivered(5000000, 2, "n0", "n1", '{"digest":' .. digest .. "}")))
    end
  end)

  it("it was never sent, although a counter in a dropped message has its number", function()
    assert.is_nil(cause(fault("partition", { cut = { n1 = { "n0" } } }, "partition"),
      event(5000000, "send", 2, "n0", "n1", '{"value":7}')
      .. event(6000000, "send", 3, "n0", "n1", '{"value":8}')))
  end)

  it("the node that got it lost it", function()
    local got = delivered(5000000, 2, "n0", "n1", VALUE)
    assert.equal('n1 got that number from n0 at 5.000 s, in {"type":"news","values":[7]}',
      cause({}, got))
    assert.equal("n1 got it from n0 at 5.000 s, and was killed at 6.000 s",
      cause({ { fault = "kill", from_us = 6000000, to_us = 7000000, silenced = { "n1" } } }, got))
  end)

  it("nobody was told, whatever other numbers the messages have", function()
    local other = delivered(5000000, 3, "n0", "n1", '{"msg_id":7,"values":[3]}')
    assert.is_nil(cause({}, other)) -- nothing shows that values travel as numbers
    assert.equal("no message between nodes contains it", cause({}, other, nil, {
      { f = "broadcast", node = "n0", value = 3 },
      { f = "read", node = "n1", outcome = "ok", final = true, result = { 3 }, invoke_us = 0,
        complete_us = 0 } }))
    assert.equal("no message to n1 contains it", cause({}, delivered(5000000, 2, "n0", "n2", VALUE)
      .. delivered(5000000, 3, "n0", "n1", '{"version": 7}')
      .. delivered(6000000, 4, "n0", "n1", '{"version": 8}')))
  end)
end)

describe("a full link", function()
  local function queued(wait_us)
    return (event(5000000, "send", 2, "n0", "n1", '{"values":[7]}')
      :gsub('"message"', ('"queued":%d,%%0'):format(wait_us)))
  end

  it("is the cause if the message had not left by the time of the read", function()
    assert.equal("n0 sent it to n1 once, at 5.000 s, but n0's link was full, with a queue of "
      .. "16.000 s", cause(fault("partition", { cut = { n1 = { "n0" } } }), queued(16000000)))
    assert.equal("n1 got it from n0 at 21.000 s, too late: n0's link was full, with a queue of "
      .. "16.000 s",
      cause({}, queued(16000000) .. event(21000000, "recv", 2, "n0", "n1", '{"values":[7]}')))
  end)

  it("is not the cause if the message left during a partition", function()
    assert.matches("during a partition", cause({ { fault = "partition", from_us = 9000000,
      to_us = 12000000, cut = { n1 = { "n0" } } }, drops = dropped("partition", 10000000) },
      queued(5000000)))
  end)
end)
