-- #slow
-- Bugs that Maelstrom's load or checker misses, beside correct nodes that look similar.

local desk = dofile("tests/sim/findings/verdicts/workspace.lua")
local json = require "hearsay.json"
local lists = require "sim.base.lists"

-- It gets the name of its variant as an argument.
local STORE = [=[local node, json, variant = require "hearsay", require "hearsay.json", ...
local store = {}
node.on("txn", function(msg)
  local own = {}
  for _, op in ipairs(msg.body.txn) do
    if op[1] == "w" then
      own[op[2]] = op[3]
      if variant == "writes-through" then store[op[2]] = op[3] end
    else
      op[3] = variant == "repeats-reads" and own[op[2]] or store[op[2]] or json.null
    end
    if variant ~= "buffers" then node.sleep(0.002) end
  end
  for key, value in pairs(variant ~= "writes-through" and own or {}) do store[key] = value end
  return { type = "txn_ok", txn = msg.body.txn }
end)]=]

-- `%s` is the last offset of a poll that begins at `from`.
local LOG = [[local node = require "hearsay"
local logs, committed = {}, {}
node.on("send", function(msg)
  local log = logs[msg.body.key] or {}
  logs[msg.body.key], log[#log + 1] = log, msg.body.msg
  return { type = "send_ok", offset = #log - 1 }
end)
node.on("poll", function(msg)
  local msgs = {}
  for key, from in pairs(msg.body.offsets) do
    local log, found = logs[key] or {}, {}
    for i = from, math.min(#log - 1, %s) do found[#found + 1] = { i, log[i + 1] } end
    msgs[key] = found[1] and found
  end
  return { type = "poll_ok", msgs = msgs }
end)
node.on("commit_offsets", function(msg)
  for key, to in pairs(msg.body.offsets) do committed[key] = math.max(committed[key] or 0, to) end
  return { type = "commit_offsets_ok" }
end)
node.on("list_committed_offsets", function(msg)
  local offsets = {}
  for _, key in ipairs(msg.body.keys) do offsets[key] = committed[key] end
  return { type = "list_committed_offsets_ok", offsets = offsets }
end)]]

describe("a transaction that does not see its own write", function()
  local at = desk.open(teardown)
  at.sh:write("store.lua", STORE)

  local function test(variant)
    local ran = at:run("./sim test store.lua --challenge 6a --rate 300 --time-limit 2 --json "
      .. "--no-report -- " .. variant)
    return json.decode(ran.out), ran.status
  end

  it("is a defect, which keeps Maelstrom's results", function()
    local results, status = test("buffers")
    assert.same({ 1, "defect", true },
      { status, results["verdict-record"].kind, results["valid?"] })
    assert.matches("do not see their own write", results["verdict-record"].headline)
  end)

  it("fails a search", function()
    local ran = at:run("./sim explore --challenge 6a --seeds 3 --no-shrink store.lua -- buffers")
    assert.equal(1, ran.status)
    assert.matches("own write", ran.text)
  end)

  it("is not a transaction whose two reads of a key differ", function()
    assert.equal("VALID", test("repeats-reads")["verdict-record"].mark)
  end)

  it("is not a transaction that reads a newer write, which is no G0 either", function()
    local results = test("writes-through")
    assert.is_nil(results.workload["unread-writes"])
    assert.is_table(results.workload["interleaved-writes"])
    assert.not_matches("G0", results["verdict-record"].headline)
  end)
end)

describe("a search of a kafka node #full", function()
  local at = desk.open(teardown)

  local function explore(last_offset)
    at.sh:write("log.lua", LOG:format(last_offset))
    return json.decode(
      at:run("./sim explore log.lua --node-count 1 --seeds 50 --no-shrink --json").out)
  end

  it("finds a page limit that is applied to the offset", function()
    assert.matches("never polled", explore("99").failures[1]["verdict-record"].headline)
  end)

  it("judges every seed of a correct node with small pages", function()
    local found = explore("from + 4")
    local style = lists.find(found.styles, function(of) return of.name == "long log" end)
    assert.same({ 50, 1 }, { found["valid-count"], style.seeds })
  end)
end)
