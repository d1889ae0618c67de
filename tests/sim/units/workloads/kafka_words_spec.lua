-- The sentences for workload kafka.

local history = dofile("tests/sim/units/checkers/history.lua")
local kafka = require "sim.checkers.kafka"
local kafka_history = dofile("tests/sim/units/checkers/kafka_history.lua")
local kafka_events = require "sim.workloads.kafka_events"
local lists = require "sim.base.lists"
local words = require("sim.diagnosis.words").kafka

describe("the words on workload kafka", function()
  local function check(text)
    return kafka.check(kafka_history.parse(text))
  end

  local function says(expected, text)
    local result = check(text)
    result["realtime-lag"] = nil
    assert.equal(expected, history.say("kafka", result))
  end

  it("praise", function()
    assert.equal(
      "2 messages acknowledged, and every one polled: none lost, none twice, all in order",
      words.good(check "n1 send a 1 @0\nn1 send a 2 @1\nn2 poll a 0:1 1:2"))
  end)

  it("give the lag", function()
    local lines = {}
    local page = { row = function(_, label, said) lines[#lines + 1] = label .. ": " .. said end,
      run = { history = {}, faults = {} } }
    words.note(check "n2 assign a\nn1 send a 1 @0\nn2 poll\nn2 poll\nn2 poll a 0:1", page)
    words.note(check "", page)
    assert.same({ "Lag of polls: median 19 ms, p99 19 ms, max 19 ms" }, lines)
  end)

  it("name lost and unseen messages", function()
    says('1 message lost, 2 messages never polled\n'
      .. 'Lost: message 1 of key "a": the send of process 1 at n1 at 0.010 s got offset 0; no poll '
      .. 'shows it, though the poll of process 3 at n3 at 0.040 s shows offset 1.\n'
      .. 'Never polled: message 1 of key "a".\n: message 7 of key "b".',
      "n1 send a 1 @0\nn1 send a 2 @1\nn2 send b 7 @0\nn3 poll a 1:2")
  end)

  it("name three keys of unseen messages, and eight messages of each", function()
    local lines = {}
    for i = 1, 9 do
      lines[i] = ("n1 send a %d @%d"):format(i, i)
    end
    lines[10] = "n1 send b 1 @0\nn1 send c 1 @0\nn1 send d 1 @0"
    says('12 messages never polled\n'
      .. 'Never polled: messages 1, 2, 3, 4, 5, 6, 7, 8, .. of key "a".\n'
      .. ': message 1 of key "b".\n: message 1 of key "c"; ..',
      table.concat(lines, "\n"))
  end)

  it("name messages that are where they should not be", function()
    says('1 message at several offsets\nDuplicate: message 1 of key "a" is at offsets 0, 4.',
      "n1 send a 1 @0\nn2 poll a 4:1")
    says('1 offset with several messages\nInconsistent: offset 0 of key "a" holds the '
      .. 'different messages 1, 2.',
      "n1 send a 1 @0\nn2 send a 2 info\nn3 poll a 0:1\nn4 poll a 0:2")
    says('\n'
      .. 'Never sent: message 9 of key "a": shown at offset 4 by the poll of process 2 at n2 at '
      .. '0.020 s.', "n1 send a 1 @0\nn2 poll a 0:1 4:9")
    says('1 message polled whose send failed\n'
      .. 'Aborted read: message 1 of key "a": the send of process 1 at n1 at 0.010 s failed, and '
      .. 'yet the poll of process 2 at n2 at 0.020 s shows it.', "n1 send a 1 fail\nn2 poll a 0:1")
    says('1 message polled before it was sent\n'
      .. 'Too early: message 1 of key "a": shown by the poll of process 2 at n2 at 0.010 s, before '
      .. 'the send of process 1 at n1 at 0.020 s began.', "n2 poll a 0:1\nn1 send a 1 @0")
    says('1 message polled before its own process sent it\n'
      .. 'Too early: message 1 of key "a": shown by the poll of process 1 at n1 at 0.010 s, before '
      .. 'the send of process 1 at n1 at 0.020 s began.', "n1 poll a 0:1\nn1 send a 1 @0")
  end)

  local SENT = "n1 send a 1 @0\nn2 send a 2 @1\nn3 send a 3 @2\nn9 poll a 0:1 1:2 2:3\n"

  it("claim no skip where the offsets are inconsistent", function()
    local result = check(SENT:gsub("n9[^\n]*", "n4 send a 4 @3") .. "n5 poll a 1:1\nn5 poll a 3:3")
    local wrong = {}
    words.bad(result, wrong)
    assert.equal(1, result["poll-skip"].count) -- as in Jepsen
    assert.matches("at several offsets", table.concat(wrong, ", "))
    assert.not_matches("skip", table.concat(wrong, ", "))
  end)

  it("tell of polls and sends out of order", function()
    says('1 poll that skips messages\n'
      .. 'Skipped: key "a": process 5 at n5 polled message 1 at 0.050 s and then, at 0.060 s, '
      .. 'message 3, skipping 2.', SENT .. "n5 poll a 0:1\nn5 poll a 2:3")
    says('1 gap within polls\n'
      .. 'Gap: key "a": the poll of process 5 at n5 at 0.050 s shows message 1 and then 3, '
      .. 'skipping 2.', SENT .. "n5 poll a 0:1 2:3")
    says('1 poll that goes back\n'
      .. 'Out of order: key "a": '
      .. 'process 5 at n5 polled message 2 at 0.050 s and then, at 0.060 s, message '
      .. '1, which is 1 message before it.', SENT .. "n5 poll a 1:2\nn5 poll a 0:1")
    says('1 backward step within a poll\n'
      .. 'Out of order: key "a": the poll of process 5 at n5 at 0.050 s shows message 2 and then '
      .. '2, the same again.', SENT .. "n5 poll a 1:2 1:2")
    says('1 send that goes back\n'
      .. 'Out of order: key "a": process 1 at n1 sent message 1 at 0.010 s and then, at 0.020 s, '
      .. 'message 2, which is 2 messages before it.',
      "n1 send a 1 @5\nn1 send a 2 @0\nn3 send a 3 @3\nn9 poll a 0:2 3:3 5:1")
  end)

  it("tell of committed offsets, by the name of the message", function()
    local list = "the list_committed_offsets of process 5 at n5 at "
    says('\nCommitted: key "a": ' .. list .. '0.070 s lists offset 9; the highest that had been '
      .. 'committed is 1.\n: key "a": ' .. list .. '0.050 s lists offset 2; nothing had been '
      .. 'committed, and list_committed_offsets must leave such keys out.',
      SENT .. "n5 assign a list a=2\nn5 poll a 0:1 1:2 commit a=1\nn5 assign a list a=9")
    says('\nCommitted: key "a": ' .. list .. '0.060 s lists offset 1, and ' .. list
      .. '0.070 s lists none.',
      SENT .. "n5 poll a 0:1 1:2 commit a=1\nn5 assign a list a=1\nn5 assign a")
  end)
end)

describe("the timeline of an error of kafka", function()
  local function texts(find, text, ...)
    return lists.map(find(kafka_history.parse(text), "a", ...), function(event)
      return event.text
    end)
  end

  for said, polls in pairs({
    ["from offset 0 returns nothing"] = "n2 poll",
    ["from offset 0 returns message 9 at offset 1"] = "n2 poll a 1:9",
    ["from offset 0 returns offsets 0 to 2, without 1"] = "n2 poll a 0:8 2:9\nn2 poll",
    ["from offset 1 returns only offset 2"] = "n2 poll a 0:8\nn2 poll a 2:9",
  }) do
    it("has the send, and a poll that " .. said, function()
      assert.same({ "n1 acknowledges message 7 with offset 1", "a poll at n2 " .. said },
        texts(kafka_events.of_unseen, "n2 assign a\nn1 send a 7 @1\n" .. polls, 7))
    end)
  end

  it("has no poll that came before the send, or that asked for other keys", function()
    assert.same({ "n1 acknowledges message 7 with offset 1" }, texts(kafka_events.of_unseen,
      "n2 assign a\nn2 poll\nn1 send a 7 @1\nn2 assign b\nn2 poll", 7))
  end)

  it("has both sends of an offset, also a send without a reply", function()
    assert.same({ "n1 acknowledges message 1 with offset 0",
      "a client sends message 2 to n2, and gets no offset" },
      texts(kafka_events.of_shared_offset, "n1 send a 1 @0\nn2 send a 2 info", { 2, 1 }, 0))
  end)

  it("has the poll that shows a message at another offset than its send got", function()
    assert.same({ "n1 acknowledges message 1 with offset 1",
      "n1 acknowledges message 2 with offset 2", "a poll at n2 returns message 2 at offset 1" },
      texts(kafka_events.of_shared_offset,
        "n1 send a 1 @1\nn1 send a 2 @2\nn2 poll a 0:1 1:2", { 1, 2 }, 1))
  end)
end)
