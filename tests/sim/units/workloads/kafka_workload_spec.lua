-- #slow
-- Workload kafka: what its clients do, and when.

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local randoms = require "hearsay.random"
local workloads = require "sim.workloads"

local kafka = workloads.get("kafka")

describe("a client of workload kafka", function()
  local process

  before_each(function() process = { id = 0 } end)

  -- Does an operation while a node gives the replies, one after the other: the JSON text of a field
  -- with its name in front, or the name of an error. Returns the operation with its outcome, and
  -- the texts of the requests.
  local function perform(f, value, ...)
    local op, asked, ended, replies = { f = f, value = value }, {}, 0, { ... }
    workloads.perform(kafka, op, function(body, answer)
      asked[#asked + 1] = json.encode(body, true)
      local reply = assert(table.remove(replies, 1), "an unexpected request")
      if reply:find("^%l[%l_]+$") then
        return answer(nil, errors.new(reply))
      end
      answer(assert(json.decode(('{"type":"%s_ok"%s}'):format(body.type, reply))))
    end, function(result, err)
      ended = ended + 1
      op.result, op.error = result, err
    end, process)
    assert.same({ 1, 0 }, { ended, #replies })
    return op, asked
  end

  local LISTED, REFUSED = ',"offsets":{}', "temporarily_unavailable"

  local function assign(...)
    return perform("assign", { keys = json.array({ ... }) }, LISTED)
  end

  -- A poll that shows some messages, and the commit after it.
  local function poll(msgs, ...)
    return perform("poll", nil, ',"msgs":' .. msgs, ...)
  end

  -- What the next poll asks for.
  local function positions()
    local _, asked = poll("{}")
    return asked[1]:match('^{"offsets":(.*),"type":"poll"}$')
  end

  it("polls nothing before it is assigned to anything", function()
    assert.equal("{}", positions())
    local op = poll("{}")
    assert.same({ f = "poll", result = {} }, op)
  end)

  it("begins at 0 in new logs, whatever is committed", function()
    local op, asked = perform("assign", { keys = json.array({ "7", "8" }) }, ',"offsets":{"7":3}')
    assert.same({ '{"keys":["7","8"],"type":"list_committed_offsets"}' }, asked)
    assert.same({ ["7"] = 3 }, op.result)
    assert.equal('{"7":0,"8":0}', positions())
  end)

  it("goes on behind what it was shown, and commits it", function()
    assign("7", "8", "9")
    local op, asked = poll('{"7":[[0,1],[4,2]],"8":[],"9":[[6,1],[2,2]]}', "")
    assert.equal('{"offsets":{"7":4,"9":6},"type":"commit_offsets"}', asked[2])
    assert.same({ { ["7"] = 4, ["9"] = 6 }, 2 }, { op.commit, #op.result["7"] })
    assert.equal('{"7":5,"8":0,"9":7}', positions())
  end)

  it("does not go back, and polls what it was shown without asking", function()
    assign("7")
    poll('{"7":[[4,1]]}', "")
    poll('{"5":[[0,1]],"7":[[1,2]]}', "")
    assert.equal('{"5":1,"7":5}', positions())
  end)

  it("stays where it is when its poll fails, and moves on when its commit does", function()
    assign("7")
    perform("poll", nil, REFUSED)
    assert.equal('{"7":0}', positions())
    local op = poll('{"7":[[4,1]]}', REFUSED)
    assert.same({ REFUSED, nil, { ["7"] = 4 } }, { op.error.name, op.result, op.commit })
    assert.equal('{"7":5}', positions())
  end)

  it("keeps its place in logs that stay assigned, and gives up others", function()
    assign("7", "8")
    poll('{"7":[[4,1]]}', "")
    perform("assign", { keys = json.array({ "7", "9" }) }, REFUSED)
    assert.equal('{"7":5,"8":0}', positions())
    assign("7", "9")
    assert.equal('{"7":5,"9":0}', positions())
    assign("9")
    assign("7", "9")
    assert.equal('{"7":0,"9":0}', positions())
  end)

  it("seeks to the beginning without a word to the node", function()
    assign("7")
    poll('{"7":[[4,1]]}', "")
    local op = perform("assign", { keys = json.array({ "7", "8" }), seek_to_beginning = true })
    assert.is_true(op.result)
    assert.equal('{"7":0,"8":0}', positions())
  end)

  it("gives up when it is to", function()
    local op = perform("crash")
    assert.same({ false, true }, { op.error.definite, op.planned })
  end)

  for _, case in ipairs {
    { "poll", ',"msgs":{"7":[5]}' }, { "poll", ',"msgs":{"7":[[5,1,1]]}' },
    { "poll", ',"msgs":{"7":[["5",1]]}' }, { "poll", ',"msgs":{"7":[[4,1]]}', ',"a":1' },
    { "assign", "" }, { "assign", ',"offsets":{"7":null}' },
  } do
    it("takes no such reply: " .. case[#case], function()
      local op = perform(case[1], { keys = json.array({ "7" }) }, table.unpack(case, 2))
      assert.equal(workloads.MALFORMED, op.error.name)
    end)
  end

  it("takes null for a log without messages, and messages of any type", function()
    assert.same({ ["7"] = {} }, poll('{"7":null}').result)
    assert.equal('{"7":0}', positions())
    assert.equal(2, #poll('{"7":[[0,"a"],[1,null]]}', "").result["7"])
  end)
end)

describe("the load of workload kafka", function()
  local OPTS = { concurrency = 4, max_writes_per_key = 16 }

  local function generator(opts)
    return kafka.generator(setmetatable(opts or {}, { __index = OPTS }),
      randoms.stream(1, "workload"))
  end

  local function send(key, offset)
    return { f = "send", outcome = "ok", value = { key = key, msg = 1 }, result = offset }
  end

  local function poll(key, offset)
    return { f = "poll", outcome = "ok", result = { [key] = { { offset, 1 } } } }
  end

  -- Where a key takes no more, a send is drawn anew, and may become a poll.
  it("is sends and polls half and half, and one assign in 64", function()
    local generate, counts = generator(), { send = 0, poll = 0, assign = 0, crash = 0 }
    for _ = 1, 64000 do
      local f = generate(nil, 1)
      counts[f] = counts[f] + 1
    end
    assert.is_true(math.abs(counts.assign - 1000) < 160, "assigns: " .. counts.assign)
    local drawn = counts.send * 17 // 16
    assert.is_true(math.abs(drawn - counts.poll) < 1000, "sends: " .. counts.send)
  end)

  it("has each client give up every 30 s", function()
    local generate, crashes = generator(), 0
    for ms = 0, 3600 * 1000, 10 do
      crashes = crashes + (generate(nil, ms * 1000) == "crash" and 1 or 0)
    end
    local expected = 4 * 3600 / 30
    assert.is_true(math.abs(crashes - expected) < 80, "crashes: " .. crashes)
  end)

  -- The keys of the next n assigns, each as "3 7 10".
  local function assigns(generate, n)
    local list = {}
    while #list < n do
      local f, value = generate(nil, 1)
      if f == "assign" then
        assert.is_true(json.is_array(value.keys))
        list[#list + 1] = table.concat(value.keys, " ")
      end
    end
    return list
  end

  local function count(list, pattern)
    local found = 0
    for _, text in ipairs(list) do
      found = found + (text:find(pattern) and 1 or 0)
    end
    return found
  end

  it("assigns one key, and at times all that were sent to and not polled", function()
    local generate, observe = generator()
    assert.equal(300, count(assigns(generate, 300), "^%d+$"))
    observe(send("100000", 3))
    observe(send("99999", 0))
    local list = assigns(generate, 300)
    local both = count(list, "^%d+ 99999 100000$")
    assert.equal(300, both + count(list, "^%d+$"))
    assert.is_true(math.abs(both - 100) < 40, "of 300: " .. both)
    observe(poll("100000", 2))
    assert.is_true(count(assigns(generate, 30), "100000") > 0)
    observe(poll("100000", 3))
    observe({ f = "poll", outcome = "info" })
    list = assigns(generate, 300)
    assert.equal(0, count(list, "100000"))
    assert.is_true(count(list, "^%d+ 99999$") > 0)
    observe(poll("99999", 0))
    assert.equal(30, count(assigns(generate, 30), "^%d+$"))
    observe(send("99999", 1))
    assert.is_true(count(assigns(generate, 30), "99999") > 0)
  end)

  describe("ends with polls of everything", function()
    local HISTORY = {
      { f = "send", outcome = "ok", value = { key = "10", msg = 1 }, result = 7 },
      { f = "send", outcome = "ok", value = { key = "10", msg = 2 }, result = 5 },
      { f = "send", outcome = "info", value = { key = "11", msg = 1 } },
      { f = "poll", outcome = "ok", result = { ["9"] = { { 3, 1 }, { 1, 2 } } } },
      { f = "poll", outcome = "fail" },
    }

    local function final(history)
      return kafka.final(OPTS, history, randoms.stream(1, "final"))
    end

    it("by each client until it was shown the end of each log", function()
      local generate, observe = final(HISTORY)
      for index = 0, 1 do
        -- What the client does next, after a poll if it had one.
        local function after(msgs, outcome)
          if outcome then
            observe({ f = "poll", outcome = outcome, worker = index, result = msgs })
          end
          local f, value, wait = generate({ index = index })
          assert(not wait or wait >= 0 and wait < 0.4)
          return (f or "") .. (value and json.encode(value, true) or wait and " later" or "")
        end
        assert.equal("crash", after())
        assert.equal('assign{"keys":["9","10"],"seek_to_beginning":true}', after())
        assert.equal("poll", after())
        assert.equal("poll later", after({ ["9"] = { { 1, 2 } }, ["10"] = { { 7, 1 } } }, "ok"))
        assert.equal("poll later", after(nil, "info"))
        assert.equal("poll later", after({ ["10"] = { { 7, 1 } }, ["77"] = { { 7, 1 } } }, "ok"))
        assert.equal("", after({ ["9"] = { { 3, 1 } } }, "ok"))
      end
    end)

    it("0.2 s apart on average", function()
      local generate = final(HISTORY)
      local worker, sum = { index = 0 }, 0
      for _ = 1, 3 do
        generate(worker)
      end
      for _ = 1, 1000 do
        sum = sum + select(3, generate(worker))
      end
      assert.is_true(math.abs(sum - 200) < 20, "sum: " .. sum)
    end)

    it("unless there was nothing", function()
      local generate = final({ { f = "poll", outcome = "ok", result = {} } })
      assert.is_nil((generate({ index = 0 })))
    end)
  end)
end)
