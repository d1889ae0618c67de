-- #slow
-- A run has the same finding in every command, and is told only a cause that it proves.

local desk = dofile("tests/sim/findings/verdicts/workspace.lua")
local diagnoses = dofile("tests/sim/findings/verdicts/diagnoses.lua")
local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local lists = require "sim.base.lists"

local SCRIPTS = {}

SCRIPTS["hangs.lua"] = [[
  local count = 0
  node.on("echo", function(msg)
    count = count + 1
    if node.id ~= "n1" or count < 3 then return { type = "echo_ok", echo = msg.body.echo } end
  end)]]

SCRIPTS["loops.lua"] = 'node.on("echo", function() while true do end end)'

SCRIPTS["refuses.lua"] = [[
  local code, until_s, count = math.tointeger((...)), tonumber(select(2, ...) or 1e9), 0
  node.on("generate", function()
    count = count + 1
    if count % 10 == 1 or node.now() > until_s then
      return { type = "generate_ok", id = node.id .. " " .. count }
    end
    return { type = "error", code = code }
  end)]]

SCRIPTS["repeats_one.lua"] = [[
  local count = 0
  node.on("generate", function()
    count = count + 1
    return { type = "generate_ok", id = count == 30 and 1 or count }
  end)]]

-- Each node adds every delta to one key, so the sum is too high in spite of stale reads.
SCRIPTS["overcounts.lua"] = [[
  local function sum()
    return (node.rpc("seq-kv", { type = "read", key = 0 }, 1) or {}).value or 0
  end
  node.on("add", function(msg)
    node.rpc("seq-kv", { type = "write", key = 0, value = sum() + msg.body.delta }, 1)
    for _, id in ipairs(msg.src:find("^c") and node.peers or {}) do
      node.rpc(id, { type = "add", delta = msg.body.delta }, 1)
    end
    return { type = "add_ok" }
  end)
  node.on("read", function() return { type = "read_ok", value = sum() } end)]]

SCRIPTS["tells.lua"] = [[
  local prefix, values = ..., json.array()
  node.on("topology", function() return { type = "topology_ok" } end)
  node.on("broadcast", function(msg)
    table.insert(values, msg.body.message)
    for _, id in ipairs(node.peers) do
      local value = msg.body.message
      node.send(id, { type = "tell", value = prefix and prefix .. value or value })
    end
    return { type = "broadcast_ok" }
  end)
  node.on("tell", function(msg)
    table.insert(values, tonumber(tostring(msg.body.value):match("%d+")))
  end)
  node.on("read", function() return { type = "read_ok", messages = values } end)]]

SCRIPTS["beats.lua"] = [[
  local bug, heard, is_late = ..., {}, {}
  node.on_init(function()
    node.every(1, function()
      for _, id in ipairs(node.peers) do node.send(id, { type = "beat" }) end
    end)
  end)
  node.on("beat", function(msg) heard[msg.src] = node.now() end)
  node.on("members", function()
    local late, none = json.array({ bug == "self" and node.id or nil }), json.array()
    for _, id in ipairs(node.peers) do
      local age = node.now() - (heard[id] or node.now())
      is_late[id] = age > 3 or bug == "premature" and (is_late[id] or age > 0.8)
      if is_late[id] then table.insert(late, bug == "unknown-id" and id .. ":80" or id) end
    end
    if bug == "only-suspected" then late, none = none, late end
    if bug ~= "mute" or not late[1] or node.id == "n0" then
      return { type = "members_ok", suspect = none, dead = late }
    end
  end)]]

local at = desk.open(teardown)
for name, text in pairs(SCRIPTS) do
  at.sh:write(name, 'local json, node = require "hearsay.json", require "hearsay"\n' .. text)
end

local function sim(arguments)
  return at:run("./sim " .. arguments)
end

-- The mark, the code and the exit status of a command, and its JSON.
local function outcome(command, arguments)
  local ran = sim(("%s --json %s"):format(command, arguments))
  local data = assert(json.decode(ran.out), ran.err)
  local record = (data.challenges and data.challenges[1] or data[1] or data)["verdict-record"]
  return { record.mark, record.kind, ran.status }, data
end

local function test(arguments)
  return outcome("test --no-report", arguments)
end

describe("the mark", function()
  it("of a hung node is !", function()
    for _, command in ipairs({ "test", "test --strict", "compare --seeds 1" }) do
      assert.same({ "DOUBT", "hung", 0 }, (outcome(command, "hangs.lua --time-limit 30")))
    end
    assert.matches("\n ! WARNING", sim("check").out)
  end)

  it("of requests that mostly fail without faults is !", function()
    for _, code in ipairs({ 11, 13 }) do
      assert.same({ "DOUBT", "mostly fails", 0 }, (test("refuses.lua -- " .. code)))
      local found, totals = outcome("explore", "refuses.lua --seeds 3 -- " .. code)
      assert.same({ "DOUBT", "doubt", 0 }, found)
      assert.matches("^[89]%d%%", totals.doubt)
    end
  end)

  it("is plain if they fail only at the start, or under faults", function()
    assert.same({ "VALID", "valid", 0 }, (test("refuses.lua --time-limit 30 -- 11 22")))
    assert.same({ "VALID", "valid", 0 }, (test("refuses.lua --nemesis pause -- 11")))
  end)

  it("of an endless loop has one code, with and without --strict", function()
    for _, strict in ipairs({ "", " --strict" }) do
      local found, results = test("loops.lua --node-count 1" .. strict)
      assert.same({ "INVALID", "endless loop", 1 }, found)
      assert.is_nil(results.defects)
    end
  end)
end)

describe("a failure detector", function()
  local RUN = "beats.lua -w membership --node-count 4 --time-limit 20 "
    .. "--faults partition:n0+n1@5-10,crash:n2@15-16 -- "

  it("passes if it is right", function()
    assert.same({ "VALID", "valid", 0 }, (test(RUN .. "right")))
  end)

  for _, kind in ipairs({ "mute", "only-suspected", "self", "premature", "unknown-id" }) do
    it("fails as " .. kind .. ", and as nothing else", function()
      local found, results = test(RUN .. kind)
      assert.same({ "INVALID", "history", 1 }, found)
      assert.same({ [kind] = results.workload.counts[kind] or "some" }, results.workload.counts)
      assert.not_matches("Maelstrom", at.sh:read("store/latest/screen.txt"))
    end)
  end
end)

describe("challenge", function()
  it("runs three seeds of a cheap one at least, and says what the time has cut", function()
    local line = "1 challenges/echo_1.lua --for 0.001 --threads 1"
    local result = select(2, outcome("challenge", line)).challenges[1]
    assert.same({ 3, 7 }, { result["seed-count"], result["skipped-count"] })
    assert.matches("Time ran out with 7 seeds left", sim("challenge " .. line).text)
  end)
end)

describe("a diagnosis", function()
  it("does not blame a stale read for a sum that is too high", function()
    local _, results = test("overcounts.lua --challenge 4")
    assert.is_true(results.workload.errors[1].value > results.workload["acknowledged-sum"])
    assert.is_nil(at:stored("run.json").stale_reads)
  end)

  it("follows a lost value only if it can follow those that arrived", function()
    assert.matches("never reached n%d%. .*sends it to n%d",
      sim("test tells.lua --challenge 3c --json").text)
    local text = sim("test tells.lua --challenge 3c --json -- v").text
    assert.matches("is missing at n%d%.", text)
    assert.not_matches("sends it to", text)
    assert.not_matches("never sent", text)
  end)

  it("does not miss a newline that comes in a second write", function()
    if lab.obstacle() then
      return pending(lab.obstacle())
    end
    at.sh:write("apart.py", table.concat({ "import json, os, time",
      "def send(dest, **body):",
      "  os.write(1, json.dumps(dict(src='n0', dest=dest, body=body)).encode())",
      "  time.sleep(0.3); os.write(1, b'\\n')",
      "init = json.loads(input())",
      "send(init['src'], type='init_ok', in_reply_to=init['body']['msg_id'])",
      "while True: send('lin-kv', type='read', key=1, msg_id=1)" }, "\n"))
    test(("--bin '%s apart.py' -w echo --node-count 1 --time-limit 1 --virtual-time"):format(
      lab.python))
    assert.equal("unanswered", at:stored("history.jsonl").error.cause.kind)
  end)

  it("has the words by which the saboteurs look for it", function()
    local source = at.sh:run("cat lua/sim/*/*.lua lua/sim/show/*/*.lua").out
    for _, diagnosis in ipairs(diagnoses.ALL) do
      assert.is_truthy(source:find(diagnosis[1], 1, true), diagnosis[1])
    end
  end)
end)

describe("a story", function()
  it("has the whole witness among many operations, and ends with it", function()
    test("repeats_one.lua --node-count 1 --rate 20 --time-limit 5 --strict")
    local story = lists.filter(at:stored("run.json").story, function(event)
      return event.kind ~= "state" and event.kind ~= "note"
    end)
    local witness = lists.filter(story, function(event)
      return event.lines and lists.find(event.lines, function(line)
        return (line.values or line.text):find("^replies .*{id=1}$")
      end)
    end)
    assert.equal(2, #witness)
    assert.same({ witness[2], "broken" }, { story[#story - 1], story[#story].kind })
  end)

  it("shows where two long fields differ, and a field that is missing", function()
    local words = require("sim.show.story.fields").describer({})
    assert.matches('xxA", no term}$', words({ kind = "m", body = { data = ("x"):rep(99) .. "A" } },
      { kind = "m", body = { data = ("x"):rep(99) .. "B", term = 1 } }))
  end)
end)

describe("the headline of an own workload", function()
  it("is its first error", function()
    at.sh:write("own.lua", [[return { operations = { generate = {} },
      generator = function() return function() return "generate" end end,
      check = function() return { ["valid?"] = false, errors = { "too late", "b" } } end }]])
    local record = select(2, test("repeats_one.lua -w own.lua"))["verdict-record"]
    assert.same({ "too late (and 1 more error)", "hearsay" }, { record.headline, record.policy })
  end)
end)
