local testing = require "hearsay.testing"

describe("the lock example", function()
  it("keeps a lease although a shorter renewal comes later", function()
    local nodes = testing.start("challenges/examples/lock.lua", { nodes = 1, strict = true })
    local function ask(kind, seconds, token)
      return nodes:ask("n0", { type = kind, name = "a", seconds = seconds, token = token })
    end
    local token = ask("acquire", 1).token
    assert(ask("renew", 6, token) and ask("renew", 1, token))
    nodes:run(5.5)
    assert.is_nil(ask("acquire", 1))
    nodes:run(1)
    assert(ask("release", nil, ask("acquire", 60).token) and ask("acquire", 1))
    nodes:run(1.1)
    assert.truthy(ask("acquire", 1))
  end)

  it("replays earlier renewals as they were applied", function()
    local function start(extend)
      return testing.start("challenges/examples/lock.lua", { args = { extend = extend } })
    end
    local before, nodes = start(false), start(true)
    assert(before:ask("n0", { type = "acquire", name = "a", seconds = 8 }))
    assert(before:ask("n0", { type = "renew", name = "a", seconds = 1, token = 1 }))
    before:run(2)
    assert.equal(2, before:ask("n0", { type = "acquire", name = "a", seconds = 60 }).token)
    nodes:kill("n0")
    nodes:file("n0", "raft.log", before:file("n0", "raft.log"))
    nodes:start("n0")
    nodes:run(2)
    assert(nodes:ask("n0", { type = "release", name = "a", token = 2 }))
  end)
end)
