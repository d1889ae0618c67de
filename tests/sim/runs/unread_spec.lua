-- #full
-- Processes that stop reading their input, and slow ones that must not be mistaken for them.

local shell = dofile("tests/helpers/shell.lua")
local watch = require "hearsay.machine"
local worlds = require "hearsay.world"

local PATIENCE = 0.5 -- seconds
local BYTES = 300000 -- more than a pipe holds

-- A world with one process that is sent a large message.
local function send(script)
  local world = worlds.new({ seed = 1, real_time = true, patience = PATIENCE })
  assert(world:add_node("n0", { "sh", "-c", script }))
  world:add("c0", "client", function() end)
  world:send("c0", "n0", { type = "large", text = ("x"):rep(BYTES) })
  return world
end

describe("a process", function()
  local sh = shell.open(teardown)

  -- A command that waits until the spec writes a file.
  local function await(name)
    return ("until [ -e %s ]; do sleep 0.02; done; "):format(shell.quote(sh:path(name)))
  end

  it("that stops reading is told, with how much waits", function()
    local world = send("sleep 61")
    while not world:warning("n0") do
      assert(world:run(0.1))
    end
    local waiting = world:warning("n0")
      :match("^it does not read its input: (%d+) bytes are waiting$")
    assert(tonumber(waiting) > 0 and tonumber(waiting) < BYTES + 100, waiting)
  end)

  it("may take as long as it likes for reading when there is nothing left to read", function()
    local world = send("cat >/dev/null; sleep 61")
    assert(world:run(2 * PATIENCE))
    assert.is_nil((world:warning("n0")))
  end)

  it("may read little at a time", function()
    local world = send("while head -c 30000 >/dev/null; do sleep 0.1; done")
    assert(world:run(4 * PATIENCE))
    assert.is_nil((world:warning("n0")))
  end)

  it("is not blamed while it is paused", function()
    local world = send(await("paused") .. "cat >/dev/null")
    world:pause("n0")
    sh:write("paused", "")
    assert(world:run(2 * PATIENCE))
    assert.is_nil((world:warning("n0")))
    world:resume("n0")
    assert(world:run(2 * PATIENCE))
    assert.is_nil((world:warning("n0")))
  end)

  it("gets no second message before it has read the first, however slowly it starts", function()
    local world = worlds.new({ seed = 1, real_time = true })
    assert(world:add_node("n0", { "sleep", "61" }))
    world:add("c0", "client", function() end)
    world:send("c0", "n0", { type = "init" })
    world:send("c0", "n0", { type = "second" })
    assert(world:run(1.5))
    assert.equal(1, world:counts().clients.received)
  end)

  it("has the clock of this machine, which no fault moves", function()
    assert.has_error(function() send("sleep 61"):skew("n0", 1) end)
  end)

  it("has answered in time also when the bench itself stood still", function()
    local world, answer = worlds.new({ seed = 1, real_time = true }), nil
    assert(world:add_node("n0", { "sh", "-c", "read line; " .. await("still")
      .. [[echo '{"src":"n0","dest":"c0","body":{"type":"ok"}}'; touch "$0"; sleep 61]],
      sh:path("answered") }))
    world:add("c0", "client", function(body) answer = body.type end)
    world:send("c0", "n0", { type = "question" })
    local at_timeout
    world:after(1, function() at_timeout = answer end)
    world:after(0.01, function()
      sh:write("still", "")
      watch.wait(1.5)
      sh:run(await("answered"))
    end)
    assert(world:run(1.1))
    assert.equal("ok", at_timeout)
  end)
end)
