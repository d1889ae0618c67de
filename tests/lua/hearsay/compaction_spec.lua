-- #slow
-- Compaction of logs on disk.

local durable_lab = dofile("tests/lua/hearsay/durable_lab.lua")
local randoms = require "hearsay.random"

local start, ask, send = durable_lab.start, durable_lab.ask, durable_lab.send
local NAME = durable_lab.NAME

describe("a log on disk", function()
  it("gives up what is not retained, for good, and begins reads behind it", function()
    local nodes = start()
    for i = 0, 20 do
      ask(nodes, "append", { key = "k", value = i })
    end
    assert.equal(5, ask(nodes, "retain", { key = "k", offset = 5 }).offset)
    assert.equal(5, ask(nodes, "retain", { key = "k", offset = 3 }).offset)
    local reply = ask(nodes, "read")
    assert.same({ k = 5 }, reply.starts)
    assert.equal(16, #reply.keys.k)
    assert.equal(5, reply.keys.k[1][1])
    assert.is_false(ask(nodes, "insert", { key = "k", offset = 4, value = "late" }).is_new)
    assert.is_true(ask(nodes, "sync").ok)
    nodes:restart("n0")
    assert.same(reply, ask(nodes, "read"))
    -- Behind the end: the next one goes there.
    ask(nodes, "retain", { key = "k", offset = 100 })
    assert.equal(100, ask(nodes, "append", { key = "k", value = 1 }).offset)
  end)

  it("is written again by itself, and takes no more space than twice what it needs", function()
    local nodes, most, record = start({ sync_time = 1 }), 0, 24 + 1 + 52
    for i = 0, 9999 do
      ask(nodes, "append", { key = "k", value = ("v"):rep(50) })
      ask(nodes, "retain", { key = "k", offset = i - 20 < 0 and 0 or i - 20 })
      if i % 50 == 0 then
        nodes:run(0.01)
      end
      most = math.max(most, #nodes:file("n0", NAME))
    end
    assert.is_true(most > 500 * record and most < 1000 * record, most)
    assert.is_true(ask(nodes, "compact").ok)
    -- The header, the start offset, the entries.
    assert.equal(40 + 25 + 21 * record, #nodes:file("n0", NAME))
    assert.same({ NAME }, nodes:files("n0"))
    nodes:restart("n0")
    assert.equal(21, #ask(nodes, "read").keys.k)
  end)

  it("is killed while it is written again, at any time", function()
    for seed = 1, 60 do
      local nodes = start({ seed = seed, sync_time = 5 })
      local random = randoms.stream(seed, "kills")
      local offset, synced, start_offset = -1, -1, 0
      for _ = 1, 4 do
        for _ = 1, 30 + random:upto(100) do
          offset = ask(nodes, "append", { key = "k", value = ("v"):rep(50) }).offset
          if random:upto(10) == 1 then
            assert.is_true(ask(nodes, "sync").ok)
            synced = offset
          elseif random:upto(10) == 1 then
            start_offset = math.max(start_offset, offset - 15)
            ask(nodes, "retain", { key = "k", offset = start_offset })
          elseif random:upto(30) == 1 then
            send(nodes, "compact")
          end
          nodes:run(random:upto(4) / 1000)
        end
        nodes:restart("n0")
        assert.is_nil(ask(nodes, "open").error)
        local entries = ask(nodes, "read").keys.k
        local first = ask(nodes, "read").starts.k
        assert.is_true(first <= start_offset)
        assert.is_true(entries[#entries][1] >= synced and entries[#entries][1] <= offset)
        assert.equal(entries[#entries][1] - first + 1, #entries) -- without a gap
        offset, start_offset, synced = entries[#entries][1], first, entries[#entries][1]
        assert.is_true(ask(nodes, "sync").ok)
      end
    end
  end)
end)
