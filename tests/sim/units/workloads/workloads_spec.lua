-- sim.workloads: what clients ask, which answers they take, and how a workload is inferred.

local errors = require "hearsay.errors"
local json = require "hearsay.json"
local randoms = require "hearsay.random"
local workloads = require "sim.workloads"

-- An operation, its value, the request that it makes, and replies (without their right type) with
-- the result that the history keeps, "none" where the reply is malformed.
local cases = {
  { "echo", "echo", '"x"', '{"echo":"x","type":"echo"}', {
    ['"echo":"x"'] = '"x"', ['"echo":false'] = "false", ['"echo":null'] = "null", [""] = "none",
  } },
  { "unique-ids", "generate", "null", '{"type":"generate"}', {
    ['"id":5'] = "5", ['"id":[1]'] = "[1]", ['"id":null'] = "null", [""] = "none",
  } },
  { "broadcast", "broadcast", "7", '{"message":7,"type":"broadcast"}', {
    [""] = "true", ['"message":7'] = "none",
  } },
  { "broadcast", "read", "null", '{"type":"read"}', {
    ['"messages":[]'] = "[]", ['"messages":[1,2]'] = "[1,2]", ['"messages":null'] = "[]",
    ['"messages":{}'] = "none", [""] = "none",
  } },
  { "g-set", "add", "7", '{"element":7,"type":"add"}', { [""] = "true" } },
  { "g-set", "read", "null", '{"type":"read"}', {
    ['"value":[1,"a"]'] = '[1,"a"]', ['"value":null'] = "[]", ['"value":1'] = "none",
  } },
  { "g-counter", "add", "3", '{"delta":3,"type":"add"}', { [""] = "true" } },
  { "pn-counter", "read", "null", '{"type":"read"}', {
    ['"value":-7'] = "-7", ['"value":1.0'] = "none", ['"value":null'] = "none",
  } },
  { "lin-kv", "read", '{"key":3}', '{"key":3,"type":"read"}', {
    ['"value":5'] = "5", ['"value":null'] = "null", [""] = "none",
  } },
  { "lin-kv", "write", '{"key":3,"value":1}', '{"key":3,"type":"write","value":1}', {
    [""] = "true", ['"value":1'] = "none",
  } },
  { "lin-kv", "cas", '{"from":1,"key":3,"to":2}', '{"from":1,"key":3,"to":2,"type":"cas"}', {
    [""] = "true",
  } },
  { "kafka", "send", '{"key":"7","msg":3}', '{"key":"7","msg":3,"type":"send"}', {
    ['"offset":5'] = "5", ['"offset":5.0'] = "none", [""] = "none",
  } },
  { "txn-rw-register", "txn", '[["w",1,2],["r",7,null]]',
    '{"txn":[["w",1,2],["r",7,null]],"type":"txn"}', {
      ['"txn":[["w",1,2],["r",7,3]]'] = '[["w",1,2],["r",7,3]]', ['"txn":[["x",1,2]]'] = "none",
      ['"txn":[["r",1]]'] = "none", ['"txn":{}'] = "none",
    } },
  { "txn-list-append", "txn", '[["r",7,null]]', '{"txn":[["r",7,null]],"type":"txn"}', {
    ['"txn":[["r",7,[3]]]'] = '[["r",7,[3]]]', ['"txn":[["r",7,null]]'] = '[["r",7,null]]',
    ['"txn":[["r",7,3]]'] = "none",
  } },
}

local function decode(text)
  local v = assert(json.decode("[" .. text .. "]"))[1]
  return v ~= json.null and v or nil
end

describe("an operation makes a request and a result:", function()
  -- Does it, with a body or an error for an answer. Returns the result, the error and the request.
  local function perform(name, f, value, reply, err)
    local asked, result, failure
    workloads.perform(workloads.get(name), { f = f, value = value }, function(body, answer)
      assert.is_nil(asked)
      asked = json.encode(body, true)
      answer(reply, err)
    end, function(...) result, failure = ... end, {})
    return result, failure, asked
  end

  for _, case in ipairs(cases) do
    local name, f, value, request, replies = table.unpack(case)
    it(name .. " " .. f, function()
      for fields, expected in pairs(replies) do
        local body = ('{"type":"%s_ok"%s}'):format(f, fields ~= "" and "," .. fields or "")
        local result, failure, asked = perform(name, f, decode(value), decode(body))
        assert.equal(request, asked)
        if expected == "none" then
          assert.same({ workloads.MALFORMED, false }, { failure.name, failure.definite })
          assert.equal(("answered %s with "):format(f), failure.text:match("^answered %S+ with "))
        else
          assert.equal("[" .. expected .. "]", json.encode(json.array({ result }), true))
        end
      end
      local refusal = errors.new("abort")
      local result, failure = perform(name, f, decode(value), nil, refusal)
      assert.same({ nil, refusal }, { result, failure })
    end)
  end

  it("with several fields in the reply", function()
    local workload = { operations = { leader = {} }, checks = {} }
    workload.operations.leader.reply = { who = true, term = true }
    local kept
    workloads.perform(workload, { f = "leader" }, function(_, answer)
      answer({ type = "leader_ok", who = "n1", term = 3, msg_id = 1 })
    end, function(result) kept = result end)
    assert.same({ who = "n1", term = 3 }, kept)
  end)
end)

describe("a workload is inferred from what a script handles:", function()
  local UNKNOWN = "cannot tell the workload from what the script handles "
  local OWN = "To write a workload for your own service:\n  ./sim new workload mine.lua"
  for types, expected in pairs({
    ["echo"] = "echo", ["generate hello"] = "unique-ids", ["topology broadcast read"] = "broadcast",
    ["cas read write request_vote"] = "lin-kv",
    ["send poll commit_offsets list_committed_offsets"] = "kafka",
    ["topology broadcast"] = UNKNOWN .. "(topology, broadcast): name it with -w.\n" .. OWN,
    ["brodcast read"] = UNKNOWN .. "(brodcast, read): did you mean broadcast in place of brodcast?",
    [""] = UNKNOWN .. "(nothing): a node registers handlers with node.on, and a server file must "
      .. "require sim.server. Otherwise name it with -w. If this file is itself a workload, name "
      .. "the node's script first, and this file after -w",
    ["add push read"] = UNKNOWN .. "(add, push, read): name it with -w: g-set, g-counter or "
      .. "pn-counter.\n" .. OWN,
    ["txn"] = UNKNOWN .. "(txn): name it with -w: txn-rw-register or txn-list-append.\n" .. OWN,
  }) do
    it(types, function()
      local list = {}
      for word in types:gmatch("%S+") do
        list[#list + 1] = word
      end
      local name, message = workloads.infer(list, "mine.lua")
      assert.equal(expected, name or message)
    end)
  end
end)

describe("the load of", function()
  -- How often each operation is drawn: "read", or the name and the value.
  local function draw(name, count)
    local generate = workloads.get(name).generator({}, randoms.stream(1, "workload"))
    local counts = {}
    for _ = 1, count do
      local f, value = generate({ index = 0, process = { id = 0 } }, 0)
      local key = value and f .. " " .. value or f
      counts[key] = (counts[key] or 0) + 1
    end
    return counts
  end

  local function assert_even(counts, expected, name, low, high)
    for value = low, high do
      local key = name .. value
      assert.near(expected, counts[key], 5 * expected ^ 0.5)
      counts[key] = nil
    end
    assert.is_nil(next(counts))
  end

  it("echo is texts with a number from 0 to 127", function()
    assert_even(draw("echo", 12800), 100, "echo Please echo ", 0, 127)
  end)

  for name, add in pairs({ broadcast = "broadcast ", ["g-set"] = "add " }) do
    it(name .. " is 0, 1, 2, .. and as many reads", function()
      local counts = draw(name, 4000)
      local reads = counts.read
      assert.near(2000, reads, 130)
      counts.read = nil
      assert_even(counts, 1, add, 0, 4000 - reads - 1)
    end)
  end

  it("counters is -5 to 4 and as many reads, of which g-counter draws none below 0", function()
    for name, case in pairs({ ["pn-counter"] = { -5, 5000 }, ["g-counter"] = { 0, 6667 } }) do
      local least, reads = table.unpack(case)
      local counts = draw(name, 10000)
      assert.near(reads, counts.read, 200)
      counts.read = nil
      assert_even(counts, (10000 - reads) / (5 - least), "add ", least, 4)
    end
  end)
end)

describe("broadcast", function()
  it("tells every node the whole topology first, with lists that are arrays", function()
    local setup = workloads.get("broadcast").setup
    assert.equal('{"topology":{"a":["b"],"b":["a"]},"type":"topology"}',
      json.encode(setup({ topology = "line", nodes = { "a", "b" } })("b"), true))
    assert.equal('{"topology":{"n0":[]},"type":"topology"}',
      json.encode(setup({ topology = "tree4", nodes = { "n0" } })("n0"), true))
  end)
end)

describe("the final phase of sets and counters", function()
  it("is one read of each worker", function()
    for _, name in ipairs({ "broadcast", "g-set", "g-counter", "pn-counter" }) do
      local final = workloads.get(name).final({}, {})
      assert.same({ "read", nil, "read", nil }, { final({ index = 1 }), final({ index = 1 }),
        final({ index = 0 }), (final({ index = 1 })) })
    end
  end)
end)
