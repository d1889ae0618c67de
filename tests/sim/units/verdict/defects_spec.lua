-- #slow
-- sim.verdict.detect.defects: what a run proves although Maelstrom accepts it, and near misses.
-- tests/sim/findings/verdicts has many more wrong programs.

local bench = dofile("tests/helpers/bench.lua")
local verdicts = require "sim.show.verdict"
local lists = require "sim.base.lists"

-- Runs a script that Maelstrom accepts. Returns the kinds of its defects, and all that is said.
local function defects_of(script, options)
  local run = bench.run(script, options)
  assert.is_true(run.results["valid?"], bench.verdict(run))
  local rows = lists.map(verdicts.of(run).rows, function(row)
    return row.label .. ": " .. row.text
  end)
  return lists.map(run.results.defects or {}, function(defect) return defect.kind end),
    bench.verdict(run) .. "\n" .. table.concat(rows, "\n")
end

describe("a register", function()
  local STORE = [[
    local data = {}
    local function refuse(name) return nil, errors.new(name) end
    node.on("write", function(msg)
      data[msg.body.key] = msg.body.value
      return { type = "write_ok" }
    end)
    node.on("read", function(msg)
      local value = data[msg.body.key]
      if value == nil or node.random(4) == 1 and %s then return %s end
      return { type = "read_ok", value = value }
    end)
    node.on("cas", function(msg)
      if data[msg.body.key] ~= msg.body.from or node.random(2) == 1 and %s then
        return refuse("%s")
      end
      data[msg.body.key] = msg.body.to
      return { type = "cas_ok" }
    end)
  ]]
  local MISSING, NULL = 'refuse("key_does_not_exist")', '{ type = "read_ok", value = json.null }'
  local FAILED, BUSY = "precondition_failed", "temporarily_unavailable"

  for _, case in ipairs({
    { "forgets keys", "a key that was written does not exist", true, MISSING, false, FAILED },
    { "reads null", "a key that was written does not exist", true, NULL, false, FAILED },
    { "refuses a cas that matches", "a cas is refused although", false, MISSING, true, FAILED },
    { "is right", false, false, MISSING, false, FAILED },
    { "reads null before the first write", false, false, NULL, false, FAILED },
    { "is only busy", false, true, ('refuse("%s")'):format(BUSY), true, BUSY },
  }) do
    it(("that %s has %s defect"):format(case[1], case[2] and "a" or "no"), function()
      local kinds, text = defects_of(STORE:format(table.unpack(case, 3)),
        "--node-count 1 --concurrency 4 --rate 50 --time-limit 4")
      assert.same({ case[2] and "observations" or nil }, kinds)
      assert.matches(case[2] or "^VALID", text)
    end)
  end
end)

describe("a counter", function()
  local COUNTER = [[
    local sum = 0
    node.on("add", function(msg)
      sum = sum + msg.body.delta
      %s
      return { type = "add_ok" }
    end)
    node.on("read", function() %s return { type = "read_ok", value = sum } end)
  ]]
  local OPTIONS = "-w g-counter --node-count 1 --rate 20 --time-limit 2"

  it("has a defect if a read shows more than was added", function()
    assert.same({ "impossible reads" }, (defects_of(COUNTER:format("",
      'if node.now() % 1 < 0.5 and sum < 20 then return { type = "read_ok", value = 999 } end'),
      OPTIONS)))
  end)

  it("has a defect if it counts adds that it refused", function()
    assert.same({ "refused adds" }, (defects_of(COUNTER:format(
      'if msg.body.delta == 3 then return nil, errors.new("abort") end', ""), OPTIONS)))
  end)

  it("is only unchecked if its final read fails", function()
    local kinds, text = defects_of(COUNTER:format("",
      'if node.now() - started > 5 then return nil, errors.new("abort") end')
      :gsub("local sum = 0", "local sum, started = 0, node.now()"), OPTIONS)
    assert.same({}, kinds)
    assert.matches("but no final read succeeded.*\nNot checked: the final state of 1 node, "
      .. "because the last read at n0 ended with the error", text)
  end)
end)

describe("a log", function()
  local LOG = [[
    local logs, committed = {}, {}
    node.on("send", function(msg)
      local log = logs[msg.body.key] or {}
      logs[msg.body.key], log[#log + 1] = log, { #log, msg.body.msg }
      return { type = "send_ok", offset = #log - 1 }
    end)
    node.on("poll", function(msg)
      local msgs = {}
      for key, offset in pairs(msg.body.offsets) do
        local log = logs[key] or {}
        msgs[key] = log[offset + 1] and { table.unpack(log, offset + 1) }
      end
      return { type = "poll_ok", msgs = msgs }
    end)
    node.on("commit_offsets", function(msg)
      for key, offset in pairs(msg.body.offsets) do committed[key] = offset end
      return { type = "commit_offsets_ok" }
    end)
    node.on("list_committed_offsets", function()
      return %s
    end)
  ]]
  local LIST = '{ type = "list_committed_offsets_ok", offsets = %s }'
  local OPTIONS = "--node-count 1 --rate 100 --time-limit 20 --max-writes-per-key 1000"

  it("has a defect if it never lists what was committed", function()
    assert.same({}, (defects_of(LOG:format(LIST:format("committed")), OPTIONS)))
    local kinds, text = defects_of(LOG:format(LIST:format("{}")), OPTIONS)
    assert.same({ "lost commits" }, kinds)
    assert.matches("n0 acknowledged the commit of offset %d+ at .*, and lists none at", text)
  end)

  it("has a warning if it refuses all lists, and is stuck with --recovery", function()
    local script = LOG:format('nil, errors.new("abort")')
    assert.matches("no list_committed_offsets succeeded", select(2, defects_of(script, OPTIONS)))
    assert.matches("n0 is stuck: no assign succeeds",
      bench.verdict(bench.run(script, "--node-count 1 --time-limit 2 --recovery 5")))
  end)
end)

describe("a second reply", function()
  it("is no defect if the network has copied a message", function()
    local script = [[
      node.on("echo", function(msg) node.send(node.peers[1], { type = "do", request = msg }) end)
      node.on("do", function(msg)
        node.send(msg.src, { type = "done", request = msg.body.request })
      end)
      node.on("done", function(msg)
        node.reply(msg.body.request, { type = "echo_ok", echo = msg.body.request.body.echo })
      end)
    ]]
    local kinds, text = defects_of(script, "--node-count 2 --time-limit 5 --faults duplicate@0-5")
    assert.same({}, kinds)
    assert.matches("Second replies", text)
  end)
end)
