-- What Raft states for the simulator: of its replicas (agreement), and of its protocol (facts).

local bench = dofile("tests/lua/hearsay/raft/units/bench.lua")

local entries, entry = bench.entries, bench.entry

describe("a Raft replica in the simulator", function()
  local function replica(options, before)
    local host, server = bench.follower(options, { before = function(own, ...)
      own.node.is_checked = true
      if before then
        before(own, ...)
      end
    end })
    return host, server
  end

  local function first(host) host.node.ids = { "n0", "n1", "n2" } end

  local function commit(host, count, list)
    local last = host.server.log:last()
    host:append({ prev_index = last, prev_term = last > 0 and 1 or 0, commit = last + count,
      entries = list or entries(1, last + 1, last + count) })
  end

  -- The statements whose names match a pattern.
  local function stated(host, pattern)
    local found = {}
    for _, statement in ipairs(host.replicas) do
      if statement.name:find(pattern) then
        table.insert(found, statement)
      end
    end
    return found
  end

  local function indexes(host)
    local list = {}
    for i, statement in ipairs(stated(host, "^the state")) do
      list[i] = statement.name:match("%d+")
    end
    return table.concat(list, " ")
  end

  it("states each result and state, with what a finding shows", function()
    local host = replica({}, first)
    commit(host, 2, { entry(1, 1, "a"), { 1, false } })
    assert.equal(3, #host.replicas)
    local result, state, tables = table.unpack(host.replicas)
    assert.same({ "result 1 of entry 1", 1, '"a"', "result", "1" },
      { result.name, result.entry, result.operation, result.what, result.text })
    assert.same({ "the state after entry 1", "state", '["a"]' },
      { state.name, state.what, state.text })
    assert.matches("^the tables %x+ after entry 1", tables.name)
    commit(host, 1, { entry(1, 2, "b") })
    assert.are_not.equal(state.hash, stated(host, "^the state")[2].hash)
    assert.is_nil(host.replicas[4].has_loaded)
    commit(host, 1, { entry(1, 3, ("x"):rep(500)) })
    assert.matches('^"x+%.%.$', table.remove(host.replicas).operation)
    host:part(5, bench.snapshot_text({}))
    commit(host, 1)
    assert.is_true(table.remove(host.replicas).has_loaded)
  end)

  it("shows the first 400 bytes of a state in parts, and marks what it leaves out", function()
    local function shown(first_bytes)
      local state = { clear = function() end, add = function() end }
      function state.parts()
        local parts = { ("x"):rep(first_bytes - #'""'), 1 }
        return function() return table.remove(parts, 1) end
      end
      local host = replica({}, function(own, options)
        first(own)
        options.state, options.save, options.load = state, nil, nil
      end)
      commit(host, 1)
      return stated(host, "^the state")[1].text:sub(-2)
    end
    assert.same({ "\n1", ".." }, { shown(398), shown(400) })
  end)

  it("states the checksum of a map, and what was scheduled", function()
    local host, server
    host, server = replica({ apply = function() server:schedule("a", 9, 1) end }, bench.MAP.before)
    commit(host, 2, { entry(1, 1), { 1, false } })
    assert.matches("^true %(and schedules 1", host.replicas[1].text)
    local sums = stated(host, "^the checksum")
    assert.same({ 1, "1", "state's checksum", "0" },
      { #sums, sums[1].operation, sums[1].what, sums[1].text })
    host = replica({ save = function() return { 1 } end })
    commit(host, 2, { entry(1, 1), { 1, false, 0, true } })
    assert.same({ 0, 0 }, { #stated(host, "^the checksum"), #stated(host, "^the tables") })
  end)

  it("compares states ever less often, and a large one rarely", function()
    local host = replica({ save = function() return 1 end }, first)
    commit(host, 72)
    assert.matches("^1 2 3 .* 15 16 18 20 .* 62 64 68 72$", indexes(host))
    host = replica({ save = function() return ("x"):rep(100) end }, first)
    commit(host, 9)
    assert.equal("1 4 8", indexes(host))
    host = replica({ save = function() return 1 end }, first)
    host.server.machine.guards.agreement.period = 4
    commit(host, 6)
    assert.equal("4 5 6", indexes(host))
    host = replica({ save = function() return 1 end }, first)
    host.server.machine.guards.agreement.entries = 1 << 20
    commit(host, 64)
    assert.equal("1 32 64", indexes(host))
  end)

  it("compares no state that cannot be saved, is too large, or is being saved", function()
    for _, saved in ipairs({ print, ("x"):rep(4 << 20) }) do
      local saves = 0
      local host = replica({ save = function()
        saves = saves + 1
        return saved
      end })
      commit(host, 3)
      assert.same({ "", 2 }, { indexes(host), saves })
    end
    local host, server = replica()
    server.machine.reader = coroutine.running()
    commit(host, 1)
    assert.equal("", indexes(host))
  end)

  it("reloads its state after 1, 2, 4 .. changes, unless it is the first server", function()
    local function loads(before, is_alone, applied)
      local list = {}
      local host
      host = replica({ load = function(saved)
        table.insert(list, #saved)
        host.list = saved
      end }, before)
      local agreement = host.server.machine.guards.agreement
      agreement.period, agreement.entries = 64, applied or 0
      host:append({ entries = entries(1, 1, 5) })
      host.node.peers = is_alone and {} or host.node.peers
      host.server:commit_to(5)
      assert.same({}, host.reported)
      return table.concat(list, " "), host.replicas[#host.replicas].has_loaded
    end
    assert.same({ "1 2 4", true }, { loads() })
    assert.same({ "" }, { loads(first) })
    assert.same({ "" }, { loads(function(host) host.cluster.skips_reloads = true end) })
    assert.equal("1 2 4", (loads(function(host) host.node.ids = { "n0" } end, true)))
    assert.same({ "" }, { loads(nil, false, 511) })
  end)

  it("takes a snapshot after a reload, unless its state is a map", function()
    local function snapshots(before)
      local host, server = replica({ apply = function() end }, before)
      local list = {}
      for i = 1, 5 do
        commit(host, 1)
        list[i] = server.log.snapshot.index
      end
      return table.concat(list, " ")
    end
    assert.same({ "1 2 2 4 4", "0 0 0 0 0", "0 0 0 0 0" },
      { snapshots(), snapshots(first), snapshots(bench.MAP.before) })
  end)

  it("lets `save` group its values in any way", function()
    local function hash(saved)
      local host = replica({ save = function() return saved end }, first)
      commit(host, 1)
      return stated(host, "^the state")[1].hash
    end
    assert.equal(hash({ { 1, 2 }, { 3 } }), hash({ { 1, 3 }, { 2 } }))
  end)

  it("counts a map's key whose value is empty", function()
    local host, server = replica({ apply = function() end }, bench.MAP.before)
    server.options.state:set("k", {})
    commit(host, 1)
    assert.are_not.equal(0, stated(host, "^the state")[1].hash)
  end)

  it("states each reload, with the first fields that `load` misses", function()
    local function missing(saved, may_watch)
      local host = replica({ save = function() return saved end, load = function(part)
        for _, key in ipairs({ 1, "\xff", "a", "b", "c", "d", "e", "f", "g" }) do
          local _ = part ~= 5 and part[key]
        end
      end }, function(own) own.watch.is_possible = may_watch end)
      commit(host, 1)
      assert.same({ 1, 1, 1, {} }, { #host.declared.reload, host.latest("reload").entry,
        host:count("tries `save` and `load` after entry 1"), host.reported })
      return (host.latest("incomplete reload") or {}).missing
    end
    assert.same({ "b", "c", "d", "e", "f" }, missing({ a = 1 }, true))
    assert.same({}, { missing({ a = 1 }, false), missing({ 1 }, true), missing(5, true) })
  end)

  it("leaves no metatable on the table that `load` has got", function()
    local loaded
    local host = replica({ save = function() return { a = 1 } end,
      load = function(part) loaded = part end }, function(own) own.watch.is_possible = true end)
    commit(host, 1)
    assert.same({ { a = 1 } }, { loaded, getmetatable(loaded) })
  end)

  it("reports a `load` that appends, or raises", function()
    local host
    host = replica({ load = function(saved) table.insert(host.list, saved[1]) end })
    commit(host, 1)
    assert.same({ 1, 1 }, { #host.reported, host:count("but [1] became [1,1]", host.reported) })
    host = replica({ load = function() host.list = { ("x"):rep(8 << 20) } end })
    commit(host, 1)
    assert.same({}, host.reported) -- a state of that size is not compared
    assert.is_nil(host.server.machine:why_unavailable())
    host = replica({ load = error })
    commit(host, 4)
    assert.same({ 1, "1" }, { #host.reported, indexes(host) })
  end)

  it("stops for a shortage in `load`, and only skips a comparison for one in `save`", function()
    local host, server
    host, server = replica({ load = function() host.shortages = host.shortages + 1 end })
    commit(host, 1)
    assert.matches("not enough memory", server.machine:why_unavailable())
    for failing = 2, 5 do
      local saves = 0
      host, server = replica({ save = function()
        saves = saves + 1
        host.shortages = host.shortages + (saves == failing and 1 or 0)
        return host.list
      end })
      commit(host, 2)
      assert.same({ 0, 2, "2" },
        { host:count("`load` must", host.reported), server.machine.applied, indexes(host):sub(-1) })
      assert.equal((failing < 5 and 1 or 2), #stated(host, "^the tables"))
    end
  end)

  it("reports an `apply` that waits", function()
    local host
    host = replica({ apply = function(operation) host.time = host.time + (operation - 1) end })
    host:run(0.1)
    commit(host, 1)
    assert.same({}, host.reported)
    commit(host, 1)
    assert.equal(1, host:count("`apply` must not wait", host.reported))
  end)

  it("notes where the script reads the clock: in `apply`, else in `save`, not in `load`", function()
    local function note(callers, code)
      local host, read = nil, load(code or "local node = ...\nnode.now()", "=script")
      local function reader(name)
        return function(value)
          if callers:find(name) then
            read(host.node)
          end
          return name == "save" and 1 or value
        end
      end
      host = replica({ apply = reader("apply"), save = reader("save"), load = reader("load") })
      local now = host.node.now
      commit(host, 2)
      assert.same({ now, {} }, { host.node.now, host.reported })
      local last = table.remove(host.replicas)
      return { last.reader, last.input, last.place }
    end
    assert.same({ "apply", "the clock", "script:2" }, note("apply save"))
    assert.same({ "save", "the clock", "script:2" }, note("save"))
    assert.same({}, note("load"))
    assert.same({ "apply", "the clock", "a `return`" }, note("apply", "return (...).now()"))
    assert.same({}, note("apply", "pcall((...).now)"))
    assert.same({}, note("apply", "assert(coroutine.wrap((...).now)())"))
  end)

  it("leaves a function alone that the script has replaced", function()
    local host
    host = replica({ apply = function() host.node.wall_time = print end })
    commit(host, 1)
    assert.equal(print, host.node.wall_time)
  end)
end)

describe("Raft's facts", function()
  it("name what a leader stores, counts, commits and applies, once each", function()
    local host = bench.start({ durable = true }, bench.CHECKED)
    host:append({ entries = entries(1, 1, 1) })
    host:elect()
    host:ack("n2", { match = 1 })
    host:ack("n1")
    host:forward(1, "a")
    host:serve(0.3, "n1")
    assert.same({ 1, "n0" },
      { #host.declared["replaceable file"], host.latest("replaceable file").id })
    for fact, count in pairs({
      ["stored the entries of term 1 1"] = 1, ["stored the entries of term 2 3"] = 1,
      ["term 2 2 n0"] = 1, ["term 2 3 n1"] = 1, ["counted"] = 4, ["term 2 commits anything"] = 1,
      ["term 2 commits entry"] = 2, ["term 1 commits entry 2 false"] = 1,
      ["the term before entry 3 of term 2 2"] = 1,
      ["applies request 1 of n1 1 3"] = 1, ["applies request"] = 2, ["the leader of term 2 n0"] = 1,
    }) do
      assert.same({ fact, count }, { fact, host:count(fact, host.facts) })
    end
  end)

  it("name an entry that replaces another at the same index", function()
    local host = bench.start({ durable = true }, bench.CHECKED)
    host:append({ entries = entries(1, 1, 1) })
    host:append({ term = 2, entries = entries(2, 1, 1) })
    assert.equal(2, host:count("stored the", host.facts))
  end)

  it("are not stated outside the simulator, nor of a disk that does not count", function()
    local function count(host, ...)
      local sum = 0
      for _, text in ipairs({ ... }) do
        sum = sum + host:count(text, host.facts) + #(host.declared[text] or {})
      end
      return sum
    end
    assert.equal(0, count(bench.leader({ durable = true }), "stored", "counted", "replaceable file",
      "commits anything", "committed entry", "the term before"))
    assert.equal(0, count(bench.leader({}, bench.CHECKED), "stored", "counted", "survived fault",
      "replaceable file"))
    local host, server = bench.start({ durable = true }, { before = function(own)
      own.node.is_checked, own.cluster.is_first_start = true, false
    end })
    host:append({})
    assert.equal(0, count(host, "stored"))
    server.log:set_vote_barrier({ term = 1, index = 1 })
    host:append({})
    assert.same({ 1, 0 }, { count(host, "stored"), count(host, "replaceable file") })
  end)
end)

describe("Raft's checks of its invariants", function()
  local function reports(rule, fn)
    it("report a breach of: " .. rule, function()
      local host, server = bench.leader({}, { count = 4, before = bench.CHECKED.before })
      host:read()
      host:serve(0.04, "n1", "n2")
      host.expects_errors = true
      fn(host, server)
      assert.matches(rule, host.errors[1])
    end)
  end

  reports("a committed entry is on a majority", function(host, server)
    server.quorum = 2
    host:change("a")
    host:serve(0.04, "n1")
  end)

  reports("a read is confirmed only by a majority", function(host, server)
    function server.replication.confirmed() return math.huge end
    host:read()
    host:run(0.04)
  end)

  reports("a leader only appends", function(host, server)
    server.replication.released = 9
    host:run(0.1)
  end)

  reports("the time never goes back", function(host, server)
    server.log.clock:set(0)
    host:change("a")
    host:serve(0.04, "n1", "n2")
  end)

  reports("the commit index never goes back", function(_, server)
    server:restore({ index = 0, term = 9, time_us = 0, offset = 0, size = 0 })
  end)

  it("state each applied entry, and the terms that a new leader has skipped", function()
    local host = bench.start({ durable = true }, bench.CHECKED)
    host:append({ term = 50, entries = bench.entries(1, 7, 7), commit = 1 })
    host:elect()
    for fact, count in pairs({ ["committed entry 1 1"] = 1, ["applied at entry 1 7"] = 1,
      ["commits anything false"] = 16 }) do
      assert.equal(count, host:count(fact, host.facts), fact)
    end
    assert.same({ "new-disk", "low-memory" }, host.declared["survived fault"])
  end)
end)
