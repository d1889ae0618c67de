-- What a stored map tells the output gate about its changes and its reads.

local lab = dofile("tests/lua/hearsay/crdt/map_units/lab.lua")

local NOT_IN_LOG = math.maxinteger

local function start()
  return lab.start({ is_durable = true, is_gated = true })
end

-- The position of the log on which the result of a method depends.
local function needs(host, method, key)
  host.gate.read = nil
  host.map[method](host.map, key)
  return host.gate.read
end

local function records(host)
  return host.disk.stored:count("data")
end

describe("a map behind the output gate", function()
  it("appends its own changes before a message leaves, and holds that message", function()
    local host = start()
    host.map:put("a", 1)
    host.gate.on_send()
    assert.same({ 1, 1 }, { records(host), host.gate.held })
    host.gate.on_send()
    assert.same({ 1, 1 }, { records(host), host.gate.held })
  end)

  it("holds no message for the changes of a peer", function()
    local host = start()
    host.map:apply(lab.delta(lab.writer("b")), 0)
    host.gate.on_send()
    assert.equal(0, records(host))
    host:run(lab.TURN)
    assert.same({ 1, 0 }, { records(host), host.gate.held })
  end)

  it("lets the read of a key depend only on the last change of that key", function()
    local host = start()
    host.map:put("a", 1)
    host.gate.on_send()
    host.map:put("b", 1)
    assert.same({ 1, NOT_IN_LOG, 0, NOT_IN_LOG }, { needs(host, "get", "a"),
      needs(host, "get", "b"), needs(host, "get", "c"), needs(host, "value") })
    host.gate.on_send()
    assert.same({ 1, 2, 2, 2 }, { needs(host, "get", "a"), needs(host, "get", "b"),
      needs(host, "value"), needs(host, "keys", "a") })
  end)

  it("lets every read depend on a merge", function()
    local host = start()
    host.map:merge(lab.writer("b"):state())
    assert.equal(NOT_IN_LOG, needs(host, "get", "a"))
    host.gate.on_send()
    assert.equal(1, needs(host, "get", "a"))
  end)

  it("forgets a key once its change is on disk, and not before", function()
    local host = start()
    host.map:put("a", 1)
    host:run(4 * lab.TURN)
    assert.equal(1, needs(host, "get", "a"))
    host.gate.synced = 1
    host:run(lab.TURN)
    assert.equal(0, needs(host, "get", "a"))
  end)

  it("differs from one without the gate, which tells it nothing", function()
    local host = lab.start({ is_durable = true })
    host.map:put("a", 1)
    host:run(lab.TURN)
    assert.same({ 0 }, { host.gate.held, host.gate.on_send, needs(host, "get", "a") })
  end)
end)
