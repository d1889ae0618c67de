local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local json = require "hearsay.json"

local entries = bench.entries
local TEXT = bench.snapshot_text({ "a", "b" })

local function after(index, term, list, commit)
  return { term = term, prev_index = index, prev_term = index > 0 and 1 or 0, entries = list,
    commit = commit }
end

describe("a Raft follower", function()
  it("invariant 2: acks after its sync, with the term that it has by then", function()
    local host = bench.follower({ durable = true })
    host.disk.sync_seconds = 0.01
    local _, call = host:append({ entries = entries(1, 1, 1) })
    assert.is_nil(call.result)
    host:append({ term = 2 })
    host:run(0.01)
    assert.same({ type = "raft_appended", version = 3, term = 2, match = 1, fingerprint = "a" },
      call.result)
    assert.same({ is_done = true }, select(2, host:append({ term = 2, msg_id = false })))
  end)

  it("invariant 3: refuses an old leader, and entries whose predecessor differs", function()
    local host, server = bench.start()
    host:append({ term = 2, entries = entries(1, 1, 2) })
    assert.same({ type = "raft_appended", term = 2 }, (host:append(after(2, 1, entries(1, 3, 3)))))
    assert.same({ type = "raft_appended", version = 3, term = 3, conflict = 1, fingerprint = "a" },
      (host:append({ term = 3, prev_index = 2, prev_term = 2, entries = entries(3, 3, 3) })))
    assert.equal(2, server.log:last())
  end)

  it("invariant 3: drops the waiting appends of an earlier leader", function()
    local host, server = bench.follower()
    host:append(after(1, 1, entries(1, 2, 2)))
    host:append({ term = 2, entries = { bench.entry(1, 1), bench.entry(2, 2) } })
    assert.equal(2, server.log:term_at(2))
  end)

  it("keeps appends that come early, in any order, but not without a bound", function()
    local host = bench.follower()
    for _, index in ipairs({ 3, 1, 9, 2 }) do
      assert.equal(0, host:append(after(index, 1, entries(1, index + 1, index + 1))).match)
    end
    for _ = 1, 256 do
      host:append(after(20, 1)) -- heartbeats take no room
    end
    assert.equal(4, host:append(after(0, 1, entries(1, 1, 1))).match)
    for _ = 1, 256 do
      host:append(after(20, 1, entries(1, 21, 21)))
    end
    assert.equal(9, host:append(after(4, 1, entries(1, 5, 9))).match)
  end)

  it("keeps no early append before it knows where the logs agree", function()
    local host = bench.start()
    host:append(after(1, 1, entries(1, 2, 2)))
    assert.equal(1, host:append(after(0, 1, entries(1, 1, 1))).match)
  end)

  it("invariant 6: applies what is committed, as far as its log matches this leader's", function()
    local host = bench.start()
    host:append(after(0, 1, entries(1, 1, 3), 1))
    assert.same({ 1 }, host.list)
    host:append(after(9, 2, nil, 3))
    assert.same({ 1 }, host.list)
    host:append(after(2, 2))
    assert.same({ 1, 2 }, host.list)
  end)

  it("takes the leader's RTT only from an append with a stamp", function()
    local host, server = bench.start()
    host:append({ stamp = 1, round_ms = 500 })
    host:append({})
    assert.equal(2, server.timing.election_timeout)
  end)

  it("invariant 10: installs a snapshot once it has all parts, in any order", function()
    local host, server = bench.start()
    assert.equal(0, host:part(5, TEXT, 0, 0).received)
    assert.equal(4, host:part(5, TEXT, 0, 4).received)
    assert.equal(4, host:part(5, TEXT, 0, 2).received)
    assert.equal(4, host:part(5, TEXT, 9).received)
    for _ = 1, 256 do
      host:part(5, TEXT, 9, 9) -- heartbeats take no room
    end
    assert.same({}, host.list)
    assert.equal(5, host:part(5, TEXT, 2, 9).match)
    assert.same({ { "a", "b" }, 5, 7 }, { host.list, server.commit, server:time() })
    assert.equal(5, host:part(3, TEXT).match)
  end)

  it("invariant 10: mixes no parts of two snapshots or leaders", function()
    local host, server = bench.start()
    assert.equal(0, host:part(5, "").received)
    host:part(5, TEXT, 0, 4)
    assert.equal(0, host:part(4, TEXT).received)
    assert.equal(0, host:part(6, TEXT, 4).received)
    assert.equal(6, host:part(5, TEXT, 4, 6).received)
    assert.equal(0, host:part(5, TEXT, 6, nil, 2).received)
    assert.equal(0, server.commit)
  end)

  it("invariant 10: begins anew if its own snapshot has replaced the draft", function()
    local host, server = bench.start()
    host:part(5, TEXT, 0, 4)
    server.log.snapshots:begin(1, 1, 0)
    assert.equal(0, host:part(5, TEXT, 4).received)
  end)

  it("drops a part of a snapshot that the leader has replaced", function()
    local host, server = bench.start()
    host:part(5, TEXT, 0, 4)
    host:part(4, TEXT, 0, 4)
    assert.same({}, server.follower.early)
  end)

  it("invariant 12: loads an installed snapshot although a later write fails", function()
    for _, is_stored in ipairs({ true, false }) do
      local host, server = bench.follower({ durable = true })
      host.expects_errors = true
      server.log[is_stored and "write" or "record"] = function(_, kind)
        assert(kind == "entries")
      end
      host:part(5, TEXT)
      assert.same(is_stored and { 5, { "a", "b" } } or { 0, {} }, { server.commit, host.list })
    end
  end)

  it("invariant 4: acks no append that contradicts its last committed entry", function()
    local host = bench.start()
    host:append(after(0, 1, entries(1, 1, 2), 2))
    host.expects_errors = true
    assert.is_nil((host:append(after(1, 2, entries(2, 2, 2)))))
    assert.matches("contradicts a committed entry", host.errors[1])
    assert.is_nil((host:append(after(1, 2, entries(2, 2, 1)))))
    assert.equal(1, host.server.log:term_at(2))
  end)

  it("invariant 10: stores nothing for a part without new bytes", function()
    local host = bench.follower({ durable = true })
    host:part(5, TEXT, 0, 4)
    host.disk.failures.insert = "full"
    assert.equal(4, host:part(5, TEXT, 0, 4).received)
  end)
end)

describe("a Raft follower's ack", function()
  it("names the version of the protocol", function()
    local host = bench.follower()
    assert.same({ type = "raft_appended", term = 1, match = 2, version = 3, fingerprint = "a" },
      (host:append({ entries = entries(1, 1, 2), commit = 2 })))
    assert.same({ 1, 2 }, host.list)
  end)
end)

describe("a Raft follower's clock", function()
  it("invariant 11: catches up with a leader that has its whole log", function()
    local host, server = bench.follower()
    host:append({ entries = { bench.entry(1, 1, 1, 100) }, time_us = 500 })
    host:append({ time_us = 300 })
    assert.equal(500, server.log.clock:now_us())
    host:append({ term = 2, time_us = 900 })
    assert.equal(500, server.log.clock:now_us())
  end)
end)

describe("a message of Raft", function()
  it("has entries, requests and reads only of the right shape", function()
    local codec = bench.host():require("hearsay.raft.protocol.codec")
    for name, texts in pairs({
      is_entry = { "5", "[-1,false]", "[1,5]", '[1,["n",1,1,1,1,1]]', '[1,["n",1,1,1,-1]]',
        "[1,[0,1,1,1]]", '[1,["n",-1,1,1]]', '[1,["n",1,-1,1]]', "[1,false,-1]" },
      is_request = { "5", "[-1,1]", '[1,"a"]' },
      is_read = { "5", "[-1,1]", "[1,-1]" },
    }) do
      for _, text in ipairs(texts) do
        assert.is_false(codec[name](json.decode(text)), text)
      end
    end
  end)

  it("is refused if it is malformed, or not from a server of the group", function()
    local host = bench.follower()
    for expected, fields in pairs({
      ["a server of the group"] = { from = "c1" },
      ['the group, got "n0"'] = { from = "n0" },
      ["each of the entries"] = { entries = { { 1, { "n1", 1 } } } },
      ["each of the reads"] = { reads = { { 1 } } },
      ['"part" to be'] = { part = { offset = 0 } },
    }) do
      assert.matches(expected, select(2, host:append(fields)).err.text, 1, true)
    end
    assert.matches("each of the requests", host:deliver("n1", "raft_forward",
      { requests = { json.array() } }).err.text)
    assert.matches("each of the ids", host:deliver("n1", "raft_compare", { ids = { 1 } }).err.text)
    assert.is_nil(host:deliver("n1", "raft_survey", { reads = { 1 }, part = {} }).err)
  end)
end)
