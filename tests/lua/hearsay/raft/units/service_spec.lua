-- A durable server that starts on another service's data.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local disk_of = bench.disk_of

-- Starts a server with the script `code` on the disk of another. `setup` may have its `name`.
local function start(earlier, code, setup)
  return (bench.start({ durable = true, name = (setup or {}).name },
    { stored = earlier and earlier.disk.stored,
      before = function(host) host.script, host.expects_errors = code, true end }))
end

local function waits(host)
  return host.server.machine:why_unavailable() ~= nil
end

describe("invariant 19: a Raft server", function()
  local function refusal(earlier, code, name)
    return start(earlier, code, { name = name }).errors[1]
  end

  it("starts on named data only under that name", function()
    local host = start(nil, "old", { name = "a" })
    assert.matches('service "a", and this script is "b"', refusal(host, "old", "b"))
    assert.matches("this script has no name", refusal(host, "old"))
    assert.is_nil(refusal(host, "new", "a"))
  end)

  it("also starts with the script from before the name", function()
    local function used(host)
      host:run(1.1)
      return host
    end
    local named = used(start(used(start(nil, "old")), "new", { name = "a" }))
    assert.truthy(refusal(named, "other"))
    assert.is_nil(refusal(used(start(named, "newer", { name = "a" })), "old"))
  end)
end)

describe("invariant 19: a Raft server with a new disk", function()
  -- Starts a server of the service "a". Its peers answer its survey with a service and a term.
  local function join(theirs, term, setup)
    setup = setup or {}
    local host, server = bench.start({ durable = not setup.has_no_disk, name = "a" },
      bench.NEW_DISK)
    server.log.is_copy = setup.is_copy
    server.rejoin:begin()
    function host.answer(service)
      for _, request in ipairs(host:await("raft_survey")) do
        host:reply(request, { term = term, last = { term = term, index = 0 }, is_whole = true,
          service = service })
      end
    end
    host.answer(theirs)
    return host, server
  end

  local function owner(host)
    return table.remove(host.disk.stored:entries("service"))[2].name
  end

  it("joins peers of its own service, or without a name", function()
    assert.truthy(select(2, join("a", 0)).log.vote_barrier)
    assert.truthy(select(2, join(nil, 0)).log.vote_barrier)
  end)

  it("neither joins nor serves until its peers run its service", function()
    local host, server = join("b", 0)
    assert.is_false(server.log.vote_barrier)
    assert.matches('runs the service "a", but n1 runs "b"', host.not_serving)
    host:run(0.4)
    assert.same({}, host:take("raft_survey")) -- it asks again after an election timeout
    host.answer("a")
    assert.truthy(server.log.vote_barrier)
    assert.is_false(waits(host))
  end)

  it("gives its log to the other service only if that has a leader's entries to send", function()
    assert.equal("b", owner(join("b", 1)))
    assert.equal("a", owner(join("b", 0)))
    assert.equal("a", owner(join("b", 1, { is_copy = true })))
    assert.matches("runs the service", join("b", 1, { has_no_disk = true }).not_serving)
  end)

  it("records that only once", function()
    local host = join("b", 1)
    local before = disk_of(host)
    host.sent = {}
    host.answer("b")
    assert.equal(before, disk_of(host))
  end)
end)
