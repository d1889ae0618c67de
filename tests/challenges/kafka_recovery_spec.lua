-- For which peers a node of durable 5c waits when it starts. restarts_spec.lua tests its fetching.

local kafka_lab = dofile("tests/helpers/kafka_lab.lua")
local testing = require "hearsay.testing"

local SCRIPT = "challenges/variants/kafka_5c_durable.lua"

describe("a starting node of durable 5c", function()
  local nodes, backup

  local function send(id, message, key)
    local reply, err = nodes:ask(id, { type = "send", key = key or "k", msg = message })
    nodes:run(1)
    return reply, err
  end

  local function start_with(id, file)
    nodes:kill(id)
    nodes:file(id, "kafka.log", file)
    nodes:start(id)
  end

  local function assert_refuses(why)
    nodes:run(10)
    for _, body in ipairs({ { type = "send", key = "k", msg = "refused" },
      { type = "poll", offsets = { k = 0 } },
      { type = "list_committed_offsets", keys = { "k" } } }) do
      local _, err = nodes:ask("n0", body)
      assert.equal(11, err.code)
      assert.matches(why, err.text)
    end
  end

  local function assert_all_show(messages)
    nodes:run(5)
    for _, id in ipairs(nodes.ids) do
      assert.same(messages, (kafka_lab.poll(nodes, id, "k")))
    end
  end

  before_each(function()
    nodes = testing.start(SCRIPT, { nodes = 3, latency = 10, strict = false })
    assert(send("n0", 1))
    backup = nodes:file("n0", "kafka.log")
  end)

  it("serves with a majority, if its disk is intact", function()
    nodes:kill("n2")
    for message = 2, 3 do
      nodes:restart("n0")
      nodes:run(4)
      assert(send("n0", message))
      assert.same({ 1 }, (kafka_lab.poll(nodes, "n0", "k")))
    end
    nodes:start("n2")
    assert_all_show({ 1, 2, 3 })
  end)

  it("refuses a poll rather than hide all its old messages", function()
    nodes:kill(nodes.ids)
    nodes:start({ "n0", "n1" })
    nodes:run(4)
    assert(send("n0", 2))
    assert.equal(11, select(2, nodes:ask("n0", { type = "poll", offsets = { k = 0 } })).code)
  end)

  it("does not serve alone", function()
    nodes:isolate("n0")
    nodes:restart("n0")
    assert_refuses("n1, n2, or a majority")
  end)

  it("catches up before its first send, if its disk is empty", function()
    start_with("n0", false)
    assert(send("n0", 2))
    assert_all_show({ 1, 2 })
  end)

  for _, disk in ipairs({ "empty", "old" }) do
    it(("waits for all peers if its disk is %s, also after a restart"):format(disk), function()
      assert(send("n0", 2))
      nodes:kill("n2")
      start_with("n0", disk == "old" and backup)
      assert_refuses("empty or old disk, and must first hear from n2")
      nodes:isolate("n1")
      nodes:restart("n0")
      assert_refuses("empty or old disk")
      nodes:heal()
      nodes:start("n2")
      nodes:run(3)
      assert(send("n0", 3))
      assert_all_show({ 1, 2, 3 })
    end)
  end

  it("takes an empty disk for a first start only if Maelstrom's init proves it #slow", function()
    local shell = dofile("tests/helpers/shell.lua")
    for id, reply in pairs({ ['"id":0,'] = "send_ok", [""] = "must first hear from n1" }) do
      local lines = shell.output(([[d=$(mktemp -d); printf '%%s\n' '%s' '%s' |
        ./node --data "$d" %s; rm -r "$d"]]):format("{" .. id .. '"src":"c0","dest":"n0","body":{'
        .. '"type":"init","msg_id":1,"node_id":"n0","node_ids":["n0","n1"]}}',
        '{"src":"c1","dest":"n0","body":{"type":"send","msg_id":1,"key":"k","msg":1}}', SCRIPT))
      assert.matches(reply, lines)
    end
  end)

  it("lets the others poll while it fetches messages that they all have", function()
    assert(send("n1", 2))
    nodes.world:hold("n0", "n1", "all", "fetch")
    nodes.world:hold("n0", "n2", "all", "fetch")
    start_with("n0", backup)
    assert(send("n1", 3))
    assert.same({ 1, 2, 3 }, (kafka_lab.poll(nodes, "n1", "k")))
  end)

  describe("whose last message only n2 has", function()
    before_each(function()
      nodes:kill("n1")
      assert(send("n0", 2))
      nodes:kill({ "n0", "n2" })
      nodes:file("n0", "kafka.log", backup)
    end)

    it("waits for n2 while that runs, however late its snapshot is", function()
      local hold = nodes.world:hold("n2", "n0", "all", "replicate")
      nodes:start(nodes.ids)
      assert_refuses("hear from n2")
      nodes.world:release(hold)
      assert_all_show({ 1, 2 })
    end)

    it("logs the repeated offset on all nodes, if n2 was down", function()
      nodes:start({ "n0", "n1" })
      nodes:run(4)
      pcall(send, "n0", "other")
      nodes:start("n2")
      nodes:run(5)
      for _, id in ipairs(nodes.ids) do
        assert.matches('n0 has given out offset 6 of "k" twice', nodes:log(id))
      end
      start_with("n2", false) -- the manual's repair
      assert_all_show({ 1, "other" })
    end)
  end)
end)
