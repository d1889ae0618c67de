-- Stored data of older formats: log_migration and snapshot_migration.

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")
local journals = require "hearsay.log"
local json = require "hearsay.json"

-- Opens a journal with these records. Returns the log and its host.
local function open(records)
  local stored = journals.new()
  for _, record in ipairs(records) do
    stored:append("raft", record)
  end
  local host = bench.host(3, stored)
  return host:open_log(true), host
end

local function text_of(log)
  local pieces = {}
  for piece in log.snapshots:pieces_of(log.snapshot) do
    table.insert(pieces, piece)
  end
  return table.concat(pieces)
end

describe("Raft's log of version 1", function()
  local function old(session, number, floor, value)
    return { 2, { "n1", session, number, floor, value } }
  end

  -- The operations after the snapshot, with "-" for an entry that has none.
  local function operations(log)
    local list = {}
    for _, entry in ipairs(log:slice(log.snapshot.index + 1, log:last())) do
      table.insert(list, entry[2] and entry[2][4] or "-")
    end
    return table.concat(list)
  end

  local function snapshot(index, term)
    return { "snapshot", index, term, json.encode({ state = { "s" },
      sessions = { n1 = { session = 2, floor = 3, done = { { 4, "result" } } } } }) }
  end

  it("keeps each change that was applied, and empties the duplicates", function()
    local log = open({ { "start", 1 }, snapshot(4, 2), { "term", 2, "n1" }, { "entries", 5, {
      old(2, 4, 1, "x"), old(2, 2, 1, "x"), old(1, 9, 1, "x"), old(2, 3, 1, "a"), old(2, 2, 1, "x"),
      old(2, 3, 1, "x"), old(2, 7, 6, "b"), old(2, 5, 1, "x"), { 2, false }, old(3, 1, 1, "c"),
      old(2, 8, 1, "x") } } })
    assert.same({ 2, "n1", "---a--b--c-" }, { log.term, log.vote, operations(log) })
    assert.same({ 2, { "n1", 8, 0, "a" } }, log:entry_at(8))
    assert.equal('{"origins":{},"state":["s"]}', text_of(log))
  end)

  it("replaces entries, and is continued by records of later versions", function()
    local log = open({ { "start", 1 },
      { "entries", 1, { old(1, 1, 1, "a"), old(1, 2, 1, "x"), old(1, 3, 1, "x") } },
      { "entries", 2, { old(1, 2, 1, "b") } },
      { "version", 2 }, { "entries", 3, { { 2, { "n1", 7, 1, "c" } } } },
      { "version", 3 }, { "entries", 4, { bench.entry(2, 1, "d") } } })
    assert.same({ 0, false, "abcd" }, { log.term, log.vote, operations(log) })
  end)

  it("keeps the entries after a snapshot only if they agree with it", function()
    local three = { "entries", 1, { old(2, 5, 1, "x"), old(2, 6, 1, "x"), old(2, 7, 1, "a") } }
    for _, case in ipairs({
      { "a", three, snapshot(2, 2) },
      { "", three, snapshot(2, 3) },
      { "", three, snapshot(5, 2) },
      { "", three, { "entries", 2, json.array() }, snapshot(2, 2) },
      { "", three, snapshot(2, 2), snapshot(1, 3), { "entries", 1, json.array() } },
    }) do
      assert.equal(case[1], operations(open({ { "start", 1 }, table.unpack(case, 2) })))
    end
  end)
end)

describe("Raft's log of version 2", function()
  it("is stored in today's version, with its whole snapshot", function()
    local text = ("0123456789"):rep(300000)
    local _, host = open({ { "version", 2 }, { "term", 2, "n1" }, { "snapshot", 4, 1, text } })
    assert.same({ "version", 3 }, host.disk.stored:entries("raft", 0, 1)[1][2])
    local log = bench.host(3, host.disk.stored):open_log(true)
    assert.same({ 2, "n1", 4, true }, { log.term, log.vote, log:last(), text_of(log) == text })
  end)

  it("uses a later snapshot of today, if a crash has kept the old records", function()
    local log = open({ { "version", 2 }, { "snapshot", 4, 1, "old" }, { "version", 3 },
      { "snapshot", 6, 2, { offset = 3, size = 5, time_us = 7 } } })
    assert.same({ index = 6, term = 2, offset = 3, size = 5, time_us = 7 }, log.snapshot)
  end)
end)

describe("a Raft snapshot of version 2", function()
  -- Reads a text that is stored in pieces. Returns the head, and the input of `clear` and `add`.
  local function read(text, bytes, is_map)
    local host, calls = bench.host(), {}
    local snapshots = host:require("hearsay.raft.protocol.snapshots").new(journals.new())
    local snapshot = snapshots:begin(1, 1, 0)
    for at = 1, #text, bytes do
      snapshots:add(text:sub(at, at + bytes - 1))
    end
    local function note(_, value) table.insert(calls, value) end
    local state = { is_map = is_map, clear = note, add = note }
    local snapshot_text = host:require("hearsay.raft.machine.snapshot_text")
    local call = host:call(snapshot_text.read, snapshots, snapshot, state,
      function() return true end)
    host:run(1)
    return call.result, calls
  end

  it("has one part, whatever the size of its pieces", function()
    local text = '{"origins":{"n1":{"applied":{"6":true},"floor":5}},"state":[{"a":1}]}'
    for _, bytes in ipairs({ 1, 7, 1000 }) do
      for _, is_map in ipairs({ false, true }) do
        local head, calls = read(text, bytes, is_map)
        assert.same({ { "n1", 0, 0, 5, { 6 } } }, head.sessions)
        assert.same({ true, '[{"a":1}]' }, calls)
      end
    end
  end)

  it("has no part if `save` returned nil", function()
    assert.same({ false }, select(2, read('{"origins":{}}', 1000, false)))
  end)

  it("has its state after origins of any length", function()
    for length = 65480, 65500 do -- the first read ends before, in or after the key "state"
      local id = ("n"):rep(length)
      local text = ('{"origins":{"%s":{"applied":{},"floor":1}},"state":7}'):format(id)
      assert.same({ true, "7" }, select(2, read(text, 65536, false)))
    end
  end)

  it("keeps a map's value whole, even if it is longer than several parts", function()
    local state = ('{"k":"%s"}'):format(("x"):rep(200000))
    local _, calls = read('{"origins":{},"state":' .. state .. "}", 4096, true)
    assert.same({ true, state }, calls)
  end)

  it("is split into small parts only for a map", function()
    local state = {}
    for i = 1, 6000 do
      state[tostring(i)] = i % 3 == 0 and { a = i, b = { 'x,"y":', i } } or (i .. ',"'):rep(9)
    end
    state["8large"] = {}
    for i = 1, 20000 do
      state["8large"]["k" .. i] = i
    end
    local expected = json.encode(state, true)
    local text = '{"origins":{},"state":' .. expected .. "}"
    assert.same({ true, expected }, select(2, read(text, 4096, false)))
    local _, calls = read(text, 4096, true)
    local merged = {}
    for i = 2, #calls do
      for key, value in pairs(json.decode(calls[i])) do
        merged[key] = value
      end
    end
    assert.same({ true, true, expected }, { calls[1], #calls > 4, json.encode(merged, true) })
  end)
end)
