-- A durable server keeps a copy of the applied entries that a leader replaces.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local journals = require "hearsay.log"

-- A server that has applied three entries, and takes a snapshot after so many.
local function applied(snapshot)
  local host = bench.follower({ durable = true, snapshot = snapshot })
  for last = 1, 3 do
    bench.commit(host, last):run(0.01)
  end
  return host
end

local function overwrite(host, index, is_contradicted)
  host.server.machine.guards:before_overwrite(index, is_contradicted)
  return host
end

local function restart(host, copies)
  return (bench.start({ durable = true }, { stored = host.disk.stored,
    before = function(later) later.copies = copies end }))
end

local function text_of(host, key)
  local pieces = {}
  for i, entry in ipairs(host.copies:entries(key)) do
    pieces[i] = entry[2]
  end
  return table.concat(pieces)
end

local function is_reported(host)
  return (host.problems["raft health"] or ""):find("the leader has replaced changes") ~= nil
end

describe("applied entries that a leader replaces", function()
  it("are copied with their snapshot before they go, and reported", function()
    local host = overwrite(applied(2), 2)
    assert.same({ 1, 2 }, host:copy("replaced 3"))
    assert.same({ index = 3, value = 3 }, host:copy("entries 3"))
    assert.same({ true, true }, { host.has_closed_copies, is_reported(host) })
  end)

  it("need no copy of a snapshot if there is none", function()
    local host = overwrite(applied(100), 0)
    assert.same({ "entries 3" }, host.copies:keys())
    assert.equal(3, select(2, text_of(host, "entries 3"):gsub('"index"', "")))
  end)

  it("include those of a snapshot that the server has not applied itself", function()
    local host = bench.follower({ durable = true })
    host:part(5, bench.snapshot_text({}))
    host.server.machine.guards.history.applied = 0
    assert.matches("^{}\n$", text_of(overwrite(host, 4), "entries 5"))
  end)

  it("do not include later ones, unless the leader contradicts the state", function()
    assert.same({}, overwrite(applied(100), 3).copies:keys())
    assert.is_true(is_reported(overwrite(applied(100), 3, true)))
  end)

  it("are reported after a restart, until their copy is removed", function()
    local host = overwrite(applied(100), 0)
    assert.is_true(is_reported(restart(host, host.copies)))
    assert.is_false(is_reported(restart(host, journals.new())))
  end)

  it("are reported without a copy only until a restart", function()
    local host = applied(100)
    host.is_full = true
    overwrite(host, 0)
    assert.matches("There is no copy: .*the disk is full", host.problems["raft health"])
    host.copies:append("entries 3", "an incomplete copy")
    assert.is_false(is_reported(restart(host, host.copies)))
  end)

  it("are noted in the journal once", function()
    local host = overwrite(applied(100), 0)
    local last = host.disk.stored:last("checked")
    host.server.machine.guards.rescue:keep_replaced(3)
    assert.equal(last, host.disk.stored:last("checked"))
  end)
end)
