-- #slow
-- What a story says of messages is true. The faulty scripts of the stored screens run under seeded
-- faults, and each row is checked against the text of the journal and of the record of drops.

local bench = dofile("tests/helpers/bench.lua")
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local recording = require "sim.run.recording"
local shortened = dofile("tests/sim/units/show/shortened.lua")
local sorted = require "hearsay.sorted"
local story = require "sim.show.story"

local SCRIPTS = { entries = "g-counter", flag = "g-set", forward = "broadcast", gap = "g-set",
  local_read = "lin-kv", once = "broadcast", paused = "broadcast", rounds = "txn-rw-register",
  skip = "g-counter", stale = "lin-kv", tick = "broadcast", tie = "txn-rw-register",
  version = "broadcast" }
local FAULTS = { "--nemesis partition", "--nemesis pause --latency 20", "--loss 0.2",
  "--nemesis kill,pause --latency 200", "--nemesis loss,duplicate,reorder --latency 50" }

-- The messages of a run, each with `is_lost` or `has_arrived`, or with neither.
local function messages_of(run)
  local all, by_id = {}, {}
  for line in run.journal:gmatch("[^\n]+") do
    local event = json.decode(line)
    if event.event == "send" then
      event.message.sent = (event.time - run.start_us) * 1000
      all[#all + 1], by_id[event.id] = event.message, event.message
    else
      by_id[event.id].has_arrived = true
    end
  end
  for line in run.drops:gmatch("[^\n]+") do
    local message = by_id[json.decode(line).id]
    message.is_lost = not message.has_arrived
  end
  return all, by_id
end

-- Checks one text of an event, and counts the claims that it has checked.
local function check(text, event, messages, counts)
  local function has_sent(dest, test)
    return lists.find(messages, function(message)
      return message.sent == event.time and message.src == event.node
        and (message.dest == dest or dest == "anyone") and test(message)
    end)
  end
  local callee = text:match("to (%S+) times out .*; it arrived, but the reply is lost")
  if callee then
    assert(lists.find(messages, function(message)
      return message.src == callee and message.dest == event.node and message.is_lost
        and message.body.in_reply_to and message.sent <= event.time
    end), text)
    return
  end
  local lost = text:match("which is lost for ([nad%d, ]+)")
    or text:match("to (n%d[nad%d, ]*), which is lost") or text:find("is lost") and "anyone" or ""
  for dest in lost:gmatch(lost == "anyone" and ".+" or "n%d+") do
    assert(has_sent(dest, function(message) return message.is_lost end), text)
    counts.lost = counts.lost + 1
  end
  for dest in (text:match("waits for the paused ([nad%d, ]+)") or ""):gmatch("n%d+") do
    assert(has_sent(dest, function(one) return not (one.is_lost or one.has_arrived) end), text)
    counts.waiting = counts.waiting + 1
  end
  for name, at in text:gmatch("[{ ]([%w_]+)=()[%[{]") do
    local shown = text:match("^%b[]", at) or text:match("^%b{}", at)
    assert(lists.find(messages, function(message)
      return (message.src == event.node or message.dest == event.node)
        and message.body[name] ~= nil and shortened.is_part_of(shown, message.body[name])
    end), text)
    counts.cut = counts.cut + (shown:find("..", 1, true) and 1 or 0)
  end
end

local function check_story(name, options, counts)
  local first = bench.run(("tests/sim/runs/stories/%s.lua"):format(name), options)
  local _ <close> = first.world
  local run = assert(recording.repeat_run(first))
  local _ <close> = run.world
  local messages, by_id = messages_of(run)
  for _, event in ipairs(first.decision.cause and story.build(run, true) or {}) do
    for _, arrow in ipairs(event.arrows or {}) do
      assert.equal(by_id[arrow.id].is_lost or false, arrow.drop ~= nil)
    end
    check(event.text, event, messages, counts)
    for _, line in ipairs(event.lines or {}) do
      check(line.values or not line["is-source"] and line.text or "", event, messages, counts)
    end
  end
end

describe("the rows of a story", function()
  local function check_seeds(from, to)
    local counts = { lost = 0, waiting = 0, cut = 0 }
    for seed = from, to do
      check_story("paused", "-w broadcast --node-count 3 --time-limit 3 --rate 20 --loss 0.1 "
        .. "--faults pause:n1@0-3 --strict --seed " .. seed, counts)
      for at, name in ipairs(sorted.keys(SCRIPTS)) do
        local options = ("-w %s --node-count 3 --time-limit 3 --rate 20 --nemesis-interval 1 "
          .. "--strict %s --seed %d"):format(SCRIPTS[name], FAULTS[(seed + at) % #FAULTS + 1], seed)
        local is_true, why = pcall(check_story, name, options, counts)
        assert(is_true, ("%s.lua %s: %s"):format(name, options, why))
      end
    end
    assert(counts.lost > 0 and counts.waiting > 0 and counts.cut > 0, "a property was not tried")
  end

  it("call only dropped messages lost, and show only entries that a value has", function()
    check_seeds(1, 1)
  end)

  it("do so for many more seeds #full", function()
    check_seeds(2, 3 * #FAULTS)
  end)
end)
