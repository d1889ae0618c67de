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
end)
