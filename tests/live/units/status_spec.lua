local json = require "hearsay.json"
local worlds = dofile("tests/live/units/world.lua")

describe("live status", function()
  -- Returns its output and exit status. A node that is not listed does not answer.
  local function status_of(releases, opts, subjects, failures)
    local world, answers, out = worlds.new(), {}, nil
    world.failures = failures or {}
    for id, release in pairs(releases) do
      table.insert(answers, json.encode({ type = "live_status_ok", node_id = id, is_ready = true,
        node_ids = { "n0", "n1", "n2" }, state = "ready", release = release or nil,
        subjects = (subjects or {})[id] }))
    end
    local connection = world.modules["live.core"].connect()
    connection.next = function() return table.remove(answers) end
    world.modules["live.core"].connect = function() return connection end
    world.globals.io.stdout = { write = function(_, text) out = text end }
    opts.cluster, opts.nats, opts.timeout = "demo", "nats://fake", 2
    local status = assert(world:require("live.status").main(opts))
    return out, status
  end

  it("shows consecutive releases as a healthy upgrade", function()
    local mix = { n0 = "0.11.0", n1 = "0.10.0", n2 = "0.10.0" }
    local out, status = status_of(mix, {})
    assert.equal(0, status)
    assert.matches("\nan upgrade is under way: 0.11.0 on n0; 0.10.0 on n1 n2\n\nhealthy\n$", out)
    assert.equal("0.11.0 on n0; 0.10.0 on n1 n2",
      json.decode((status_of(mix, { json = true }))).upgrade)
    assert.matches('hearsay_healthy{cluster="demo"} 1', (status_of(mix, { prometheus = true })))
  end)

  it("is not healthy during an upgrade while a node is down", function()
    local out, status = status_of({ n0 = "0.11.0", n2 = "0.10.0" }, {})
    assert.equal(1, status)
    assert.matches("under way.*not healthy:\n  n1 is unreachable: check [^\n]*\n$", out)
  end)

  it("names no upgrade for one release", function()
    local out, status = status_of({ n0 = "0.11.0", n1 = "0.11.0", n2 = "0.11.0" }, {})
    assert.equal(0, status)
    assert.not_matches("upgrade", out)
  end)

  it("warns of releases that cannot mix", function()
    local out, status = status_of({ n0 = "0.11.0", n1 = "0.10.0", n2 = "0.12.0" }, {})
    assert.equal(1, status)
    assert.matches("mixed releases may lose data: 0.11.0 on n0", out)
    assert.not_matches("upgrade", out)
  end)

  it("explains a cluster whose releases talk on different subjects", function()
    local out, status = status_of({ n0 = "0.18.0", n1 = "0.17.0", n2 = "0.17.0" }, {},
      { n0 = "hearsay-nodes" })
    assert.equal(1, status)
    assert.matches("not healthy:\n  n0 cannot talk to n1 n2, .* Stop all nodes", out)
    assert.not_matches("under way", out)
  end)

  it("says that NATS needs a restart after a full disk, if it ignores writes", function()
    local out, status = status_of({ n0 = "1.0.0", n1 = "1.0.0", n2 = "1.0.0" }, {}, nil,
      { ["put ready"] = "Timeout" })
    assert.equal(1, status)
    assert.matches("has been full, make room and restart that server", out)
  end)

  it("does not count an answer without a release", function()
    local out, status = status_of({ n0 = "1.0.0", n1 = false, n2 = "1.0.0" }, {})
    assert.equal(1, status)
    assert.matches("n1 is unreachable", out)
  end)
end)
