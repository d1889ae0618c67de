-- Why a value was lost.

local loss_timeline = require "sim.diagnosis.loss_timeline"

local START = 1000000

local function event(time_us, kind, id, src, dest, body)
  return ('{"time":%d,"event":"%s","id":%d,"message":{"src":"%s","dest":"%s","body":%s}}\n')
    :format(START + time_us, kind, id, src, dest, body)
end

-- Clients gave n0 the values 3 and 7. Value 7 was acknowledged by n0 at 5 s and missing at n1
-- at 20 s. `rest` is the journal after the requests; by default n0 sends the value to n1 at 5 s,
-- and it does not arrive. The result leaves out the acknowledgement and the read.
local function cause(faults, rest, warnings, history)
  local text = loss_timeline.text({
    drops = faults.drops,
    journal = event(500000, "recv", 0, "c1", "n0", '{"type":"broadcast","message":3}')
      .. event(4000000, "recv", 1, "c1", "n0", '{"type":"broadcast","message":7}')
      .. (rest or event(5000000, "send", 2, "n0", "n1", '{"values":[3,7]}')),
    faults = faults, warnings = warnings, start_us = START, problems = {}, workload = "broadcast",
    history = history or {},
    opts = { nodes = { "n0", "n1", "n2" } },
  }, { element = 7, known = { node = "n0", time = 5000000000 },
    ["last-absent"] = { node = "n1", time = 20000000000 } })
  return (text:gsub("^value 7 ", ""):gsub(" At 5.000 s, n0 acknowledges the value%.", "")
    :gsub("%. At 20.000 s, a read at n1 does not have it", ""))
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
  local ONCE = "At 5.000 s, n0 acknowledges the value, and sends it to n1, only once; "
  local UNEXPLAINED = "never reached n1. " .. ONCE .. "it does not arrive"
  local BY_NETWORK = "never reached n1. " .. ONCE .. "the network drops it"
  local UNKNOWN, UNSENT = "is missing at n1", "was never sent to n1"
  local KILLED = ". At 6.000 s, n0 is killed, and loses its memory"
  local HEALS = ". At 7.400 s, the partition heals"
  local VALUE = '{"type":"news","values":[7]}'

  it("its node was killed or crashed before it passed it on", function()
    for _, name in ipairs({ "kill", "crash" }) do
      local killed = { fault = name, from_us = 6000000, to_us = 7000000, silenced = { "n0" } }
      assert.equal(UNSENT .. KILLED, cause({ killed }, ""))
      assert.equal(UNEXPLAINED .. KILLED, cause({ killed }))
      killed.from_us = 4000000
      assert.equal(UNSENT, cause({ killed }, ""))
    end
  end)

  it("the one message that carried it was dropped", function()
    assert.equal("never reached n1. At 3.000 s, a partition separates n0 from n1. " .. ONCE
      .. "the partition drops it" .. HEALS,
      cause(fault("partition", { cut = { n1 = { "n0" } } }, "partition")))
    assert.equal("never reached n1. At 3.000 s, n1 is killed. " .. ONCE
      .. "n1 is down and misses it. At 7.400 s, n1 restarts",
      cause(fault("kill", { silenced = { "n1" } }, "receiver-down")))
    assert.equal(BY_NETWORK, cause(fault("peer-loss", {}, "loss-fault")))
  end)

  it("of the recorded reason, and not of another fault at that time", function()
    assert.equal(BY_NETWORK,
      cause(fault("partition", { cut = { n1 = { "n0" } } }, "network-loss")))
  end)

  it("a message did not arrive, in a run without a record of drops", function()
    assert.equal(UNEXPLAINED, cause(fault("partition", { cut = { n1 = { "n0" } } })))
    assert.equal(UNEXPLAINED, cause(fault("peer-loss", {})))
  end)

  it("a message was dropped, although no fault struck its link", function()
    for _, faults in ipairs({ {}, fault("partition", { cut = { n0 = { "n1" } } }),
      fault("kill", { silenced = { "n2" } }), fault("loss", { struck = { "n2" } }) }) do
      assert.equal(UNEXPLAINED, cause(faults))
    end
  end)

  it("of something unknown, if the journal lacks the later messages", function()
    assert.equal(UNKNOWN, cause(fault("loss", {}), nil, { { kind = "journal" } }))
  end)

  it("its senders gave up", function()
    assert.equal('never reached n1. At 3.000 s, a partition separates n2 from n1. At 5.000 s, n2 '
      .. 'hears of it via "news" from n0. '
      .. 'At 5.000 s, n0 also sends it to n1; the partition drops '
      .. "it. At 6.000 s, n2 sends it to n1. At 7.000 s, n2 sends it for the 2nd and last time; "
      .. "the partition drops both" .. HEALS,
      cause(fault("partition", { cut = { n1 = { "n0", "n2" } } }, "partition"),
      event(5000000, "send", 2, "n0", "n1", VALUE) .. delivered(5000000, 3, "n0", "n2", VALUE)
      .. event(6000000, "send", 4, "n2", "n1", VALUE)
      .. event(7000000, "send", 5, "n2", "n1", VALUE)))
  end)

  it("it never reached the node that would have passed it on", function()
    assert.equal(UNSENT .. ". At 3.000 s, a partition separates n0 from n2. "
      .. ONCE:gsub("n1", "n2") .. "the partition drops it" .. HEALS,
      cause(fault("partition", { cut = { n2 = { "n0" } } }, "partition"),
      delivered(1000000, 2, "n2", "n1", '{"values":[]}')
      .. event(5000000, "send", 3, "n0", "n2", VALUE)))
  end)

  it("it was never sent, although a digest has its number", function()
    for _, digest in ipairs({ "[0,7,7,7]", "[8,7,7,7]", "[7,912837465,7,5]" }) do
      assert.equal(UNKNOWN,
        cause({}, delivered(5000000, 2, "n0", "n1", '{"digest":' .. digest .. "}")))
    end
  end)

  it("it was never sent, although a counter in a dropped message has its number", function()
    assert.equal(UNKNOWN, cause(fault("partition", { cut = { n1 = { "n0" } } }, "partition"),
      event(5000000, "send", 2, "n0", "n1", '{"value":7}')
      .. event(6000000, "send", 3, "n0", "n1", '{"value":8}')))
  end)

  it("the node that got it lost it", function()
    local got = delivered(5000000, 2, "n0", "n1", VALUE)
    local gets = UNKNOWN .. '. At 5.000 s, n1 hears of it via "news" from n0'
    assert.equal(gets .. ', in {"type":"news","values":[7]}', cause({}, got))
    assert.equal(gets .. ". At 6.000 s, n1 is killed, and loses its memory",
      cause({ { fault = "kill", from_us = 6000000, to_us = 7000000, silenced = { "n1" } } }, got))
  end)

  it("nobody was told, whatever other numbers the messages have", function()
    local other = delivered(5000000, 3, "n0", "n1", '{"msg_id":7,"values":[3]}')
    assert.equal(UNKNOWN, cause({}, other)) -- nothing shows that values travel as numbers
    assert.equal(UNSENT, cause({}, other, nil, {
      { f = "broadcast", node = "n0", value = 3 },
      { f = "read", node = "n1", outcome = "ok", final = true, result = { 3 }, invoke_us = 0,
        complete_us = 0 } }))
    assert.equal(UNSENT, cause({}, delivered(5000000, 2, "n0", "n2", VALUE)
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
    assert.matches("only once; it queues for 16.000 s on a full link$",
      cause(fault("partition", { cut = { n1 = { "n0" } } }), queued(16000000)))
    assert.matches("^reached n1 too late. At 21.000 s, n1 hears .* from n0, after it queued for "
      .. "16.000 s on a full link$",
      cause({}, queued(16000000) .. event(21000000, "recv", 2, "n0", "n1", '{"values":[7]}')))
  end)

  it("is not the cause if the message left during a partition", function()
    assert.matches("the partition drops it", cause({ { fault = "partition", from_us = 9000000,
      to_us = 12000000, cut = { n1 = { "n0" } } }, drops = dropped("partition", 10000000) },
      queued(5000000)))
  end)
end)
