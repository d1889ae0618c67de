-- How a durable server notices that its log is a copy.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local function start(earlier, setup)
  return bench.start({ durable = true, election = 10, snapshot = 5 },
    { stored = earlier and earlier.disk.stored, before = setup })
end

local function stamp_of(host)
  return host.stamp_file:committed("stamp")
end

-- Opens the stamps of a log that has one stamp, beside a file that has another.
local function open(in_log, in_file, owner)
  local host = bench.host()
  host.disk:append("stamp", { number = in_log, owner = owner or "n0" })
  host.stamp_file:commit("stamp", in_file)
  return host, host:require("hearsay.raft.protocol.stamps").open(host.disk)
end

describe("the stamps of a Raft log", function()
  it("match if the log is this server's, and at most one stamp ahead", function()
    local function is_copy(...) return select(2, open(...)).is_copy end
    assert.same({ false, false }, { is_copy(5, 5), is_copy(6, 5) })
    assert.same({ true, true, true }, { is_copy(4, 5), is_copy(7, 5), is_copy(5, 5, "n1") })
  end)

  it("go on above both numbers in a copy, and repeat one that a crash has cut off", function()
    for _, case in ipairs({ { 2, 5, 6 }, { 9, 5, 10 }, { 6, 5, 6 } }) do
      local host, stamps = open(case[1], case[2])
      assert.is_true(host:call(stamps.sync, stamps, 1).result)
      assert.same({ case[3], 1, 0 },
        { stamp_of(host), host.disk.stored:count("stamp"), host.disk.unsynced })
    end
  end)

  it("are due after a change, at most once a second unless the server hurries", function()
    local host, stamps = open(5, 5)
    assert.same({ false, true }, { stamps:is_due(0), stamps:is_due(1) })
    host:call(stamps.sync, stamps, 1)
    assert.is_false(stamps:is_due(2))
    host:run(1)
    assert.same({ false, true }, { stamps:is_due(1), stamps:is_due(2) })
    host:call(stamps.sync, stamps, 2)
    stamps:hurry()
    assert.same({ 7, true }, { stamp_of(host), stamps:is_due(3) })
  end)

  it("never get ahead in raft.stamp, and stay due, if the disk fails", function()
    for _, case in ipairs({ { "disk", "append", 5 }, { "disk", "sync", 5 },
      { "stamp_file", "sync", 6 } }) do
      local host, stamps = open(5, 5)
      host[case[1]].failures[case[2]] = "full"
      local call = host:call(stamps.sync, stamps, 1)
      assert.same({ "full", case[3], true }, { call.err, stamp_of(host), stamps:is_due(1) })
    end
  end)

  it("do not go back if an earlier sync ends late", function()
    local host, stamps = open(5, 5)
    host.stamp_file.sync_seconds = 0.1
    host:call(stamps.sync, stamps, 1)
    host.stamp_file.sync_seconds = 0
    host:call(stamps.sync, stamps, 2)
    host:run(2)
    assert.is_false(stamps:is_due(2))
  end)

  it("keep raft.stamp small", function()
    for bytes, compactions in pairs({ [64 << 10] = 0, [65 << 10] = 1 }) do
      local host, stamps = open(5, 5)
      host.stamp_file.bytes = bytes
      host:call(stamps.sync, stamps, 1)
      assert.equal(compactions, host.stamp_file.compactions)
    end
  end)

  it("say why raft.stamp cannot be opened, and what to do if it is damaged", function()
    local function refusal(damage)
      local host = bench.host()
      host.modules["hearsay.log"].open = function() return nil, "no access", damage end
      return select(2, pcall(host:require("hearsay.raft.protocol.stamps").open, host.disk))
    end
    assert.equal("no access", refusal())
    assert.matches("^a bad record%. Move it away", refusal("a bad record"))
  end)
end)

describe("a durable Raft server", function()
  it("stamps each kind of change, and nothing else", function()
    local host, server = start()
    local log = server.log
    -- Returns how many stamps a change causes.
    local function stamps_for(change, ...)
      host:run(1)
      local before = stamp_of(host)
      change(log, ...)
      host:call(log.sync, log)
      return stamp_of(host) - before
    end
    host:call(log.sync, log)
    assert.same({ 1, 1, 1, 1, 1, 0, 0 }, {
      stamps_for(log.set_term, 1, "n1"),
      stamps_for(log.set_vote_barrier, { term = 0, index = 0 }),
      stamps_for(log.merge, 0, bench.entries(1, 1, 1)),
      stamps_for(log.append, bench.entry(1, 2), 30),
      stamps_for(log.append, bench.entry(1, 3), math.maxinteger),
      stamps_for(log.write, "kept", 1),
      stamps_for(log.replace, "other", true),
    })
  end)

  it("counts a sync with a stamp as any other", function()
    local host, server = start()
    host.disk.failures.sync = "full"
    assert.is_nil((host:append({})))
    assert.equal("full", server.log.failure)
    host.disk.failures.sync = nil
    assert.equal(0, host:append({}).match)
    assert.is_false(server.log.failure)
    host.disk.sync = error
    assert.equal(0, host:append({}).match)
  end)

  local function as_copy(host) host.stamp_file:commit("stamp", 99) end

  it("rejoins if its log is a copy, and remembers that through snapshots and restarts", function()
    local first = bench.commit(start(), 1)
    assert.is_nil(start(first):append({}).is_joining)
    local host = start(first, as_copy)
    assert.same({ true, 1 }, { host:append({}).is_joining, host:count("raft.log is a copy") })
    assert.equal(0, start(host, function(own) own.stamp_file:commit("stamp", 200) end)
      :count("raft.log is a copy"))
    host = bench.commit(start(host), 5)
    assert.equal(5, host.server.log.snapshot.index)
    host = start(host)
    assert.is_true(host:deliver("n1", "raft_survey", {}).result.is_whole)
    host:run(2.1)
    assert.equal(1, host:count("this log is a copy, so this node cannot vote"))
  end)

  it("takes an empty log beside a stamp for a new disk, and not for a copy", function()
    assert.is_nil(select(2, start(nil, as_copy)).log.is_copy)
  end)
end)
