-- A node that has a disk uses it by default, and never ignores what it has stored.

local json = require "hearsay.json"
local testing = require "hearsay.testing"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)
local talk = dofile("tests/helpers/talk.lua")(sh)

local BROADCAST = { { type = "broadcast", message = 7 }, { type = "read" }, "messages", { 7 } }
local COUNTER = { { type = "add", delta = 7 }, { type = "read" }, "value", 7 }
local REGISTER = { { type = "txn", txn = { { "w", 1, 7 } } },
  { type = "txn", txn = { { "r", 1, json.null } } }, "txn", { { "r", 1, 7 } } }

-- For each solution: a write, a read, and the field and the value that the read must return.
local SOLUTIONS = {
  broadcast_3a = BROADCAST, broadcast_3b = BROADCAST, broadcast_3c = BROADCAST,
  txn_6a = REGISTER, txn_6b = REGISTER, txn_6c = REGISTER,
  broadcast_3d = BROADCAST, broadcast_3e = BROADCAST, g_counter_4 = COUNTER, pn_counter = COUNTER,
  g_set = { { type = "add", element = 7 }, { type = "read" }, "value", { 7 } },
  kafka_5a = { { type = "send", key = "k", msg = 7 }, { type = "poll", offsets = { k = 0 } },
    "msgs", { k = { { 0, 7 } } } },
  lin_kv = { { type = "write", key = 1, value = 7 }, { type = "read", key = 1 }, "value", 7 },
  txn_list_append = { { type = "txn", txn = { { "append", 1, 7 } } },
    { type = "txn", txn = { { "r", 1, json.null } } }, "txn", { { "r", 1, { 7 } } } },
}

for name, case in pairs(SOLUTIONS) do
  local path, write, read, field, expected = "challenges/" .. name .. ".lua", table.unpack(case)

  describe(name, function()
    it("keeps its data through a restart if it has a disk, and else opens no file", function()
      local nodes = testing.start(path, { disk = true, strict = true })
      nodes:run(2)
      assert(nodes:ask("n0", write))
      nodes:restart("n0")
      nodes:run(2)
      assert.same(expected, assert(nodes:ask("n0", read))[field])
      assert.same({}, testing.start(path):files("n0"))
    end)

    it("does not start with durable=false beside its data", function()
      local function answer_to_init(words)
        local input = json.encode({ src = "c0", dest = "n0",
          body = { type = "init", msg_id = 1, node_id = "n0", node_ids = { "n0" } } }) .. "\n"
          .. json.encode({ src = "c0", dest = "n0", body = write }) .. "\n"
        return json.decode(sh:run(("./node --data %s %s %s"):format(sh:path(name), path, words),
          { input = input }).out:match("[^\n]+")).body
      end
      assert.equal("init_ok", answer_to_init("durable=false").type)
      assert.equal("init_ok", answer_to_init("").type)
      assert.matches("has stored data in .*, but `durable` is off",
        answer_to_init("durable=false").text)
    end)
  end)
end

describe("node.has_disk", function()
  local script = 'local node = require "hearsay"\n'
    .. 'node.on("echo", function() return { type = "echo_ok", echo = node.has_disk } end)'

  local function of_process(options)
    return talk.to(options .. " " .. sh:write("echo.lua", script),
      { talk.message({ type = "echo", msg_id = 2 }) }).replies[1].body.echo
  end

  it("follows --data and --no-disk in a process", function()
    local data = "--data " .. sh:path("data")
    assert.same({ false, true, false },
      { of_process(""), of_process(data), of_process(data .. " --no-disk") })
  end)

  it("is true with HEARSAY_DATA, where 5c names its durable form", function()
    local ran = sh:run("HEARSAY_DATA=" .. sh:path("data") .. " ./node challenges/kafka_5c.lua")
    assert.matches("run challenges/variants/kafka_5c_durable.lua", ran.err, 1, true)
    assert.are_not.equal(0, ran.status)
    ran = sh:run("./node --data " .. sh:path("data") .. " challenges/kafka_5c.lua durable=false")
    assert.matches("run challenges/variants/kafka_5c_durable.lua", ran.err, 1, true)
  end)

  it("follows the argument durable, which no script needs to declare", function()
    local path = sh:write("declares.lua", script .. " node.parameters({ window = 1 }, ...)")
    for _, is_on in ipairs({ true, false }) do
      local nodes = testing.start(path, { disk = not is_on, args = { durable = is_on } })
      assert.equal(is_on, nodes:ask("n0", { type = "echo" }).echo)
    end
  end)

  it("makes synced_log store logs that have no name", function()
    local nodes = testing.start(sh:write("unnamed.lua", [[
      local logs = require("hearsay.synced_log").new()
      require("hearsay").on("add", function() return { type = "ok", at = logs:append("k", 1) } end)
    ]]), { disk = true })
    assert.equal(0, nodes:ask("n0", { type = "add" }).at)
    nodes:restart("n0")
    assert.equal(1, nodes:ask("n0", { type = "add" }).at)
  end)
end)

describe("the simulator #slow", function()
  local function output(words)
    local line = ("cd %s && $OLDPWD/sim %s"):format(sh:path("."), words)
    return (sh:run(line).out:gsub("[%s\\]+", " "))
  end

  it("gives scripts a disk if a fault restarts them, and names it in the command", function()
    local test = "test challenges/broadcast_3e.lua --node-count 2 --time-limit 3 --seed 1 "
      .. "--faults kill:n0+n1@2-2.5"
    assert.matches("✔ VALID", output(test))
    assert.matches("INVALID.* %-%-disk", output(test .. " durable=false"))
  end)

  it("finds a bug that needs a disk and no fault, and shrinks the faults away", function()
    local script = sh:write("twice.lua", [[
      local node, sum, disk = require "hearsay", 0, nil
      node.on_init(function()
        disk = node.has_disk and assert(require("hearsay.log").open("adds"))
        sum = disk and disk:committed("sum") or 0
      end)
      node.on("add", function(msg)
        sum = sum + msg.body.delta * (disk and 2 or 1)
        if disk then disk:commit("sum", sum) end
        return { type = "add_ok" }
      end)
      node.on("read", function() return { type = "read_ok", value = sum } end)]])
    local command = output("explore " .. script .. " -w g-counter --node-count 1 --seeds 5")
      :match(".*(sim test .*)") or ""
    assert.matches(" %-%-disk", command)
    assert.not_matches("kill", command)
  end)
end)
