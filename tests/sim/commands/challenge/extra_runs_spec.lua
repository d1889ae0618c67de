-- #full
-- Bugs that the command of a challenge does not show, and their correct twins.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local BACKOFF = [[local values, cap = require("hearsay.seen").new(), tonumber((...))
  local function deliver(peer, value)
    local pause = 0.2
    while not node.rpc(peer, { type = "copy", value = value }) and cap do
      node.sleep(pause)
      pause = math.min(2 * pause, cap)
    end
  end
  node.on("broadcast", function(msg)
    values:add(msg.body.message)
    for _, peer in ipairs(node.peers) do node.spawn(deliver, peer, msg.body.message) end
    return { type = "broadcast_ok" }
  end)
  node.on("copy", function(msg) values:add(msg.body.value) return { type = "copy_ok" } end)
  node.on("topology", function() return { type = "topology_ok" } end)
  node.on("read", function() return { type = "read_ok", messages = values } end)]]

local IDS = [[local last, count, how = 0, 0, ...
  node.on("generate", function()
    local ms = math.floor(node.wall_time() * 1000)
    if how == "monotonic" then ms = math.max(ms, last) end
    last, count = ms, ms == last and count + 1 or 0
    return { type = "generate_ok", id = ("%s %d %d"):format(node.id, ms, count) }
  end)]]

-- "skips" stores no add that comes during a write. "slow" makes many round trips for a read, and
-- "late" for a write.
local COUNTER = [[local kv, how = require("hearsay.kv").lin, ...
  local own, stored, is_writing = 0, 0, false
  local function dawdle(trips) for _ = 1, trips do kv:read("other", 0) end end
  local function store()
    repeat
      dawdle(how == "late" and 400 or 0)
      stored = own
      kv:write(node.id, stored)
    until how == "skips" or stored == own
    is_writing = false
  end
  node.on("add", function(msg)
    own = own + msg.body.delta
    if not is_writing then is_writing = true node.spawn(store) end
    return { type = "add_ok" }
  end)
  node.on("read", function()
    dawdle(how == "slow" and 150 or 0)
    local sum = 0
    for _, id in ipairs(node.ids) do sum = sum + kv:read(id, 0) end
    return { type = "read_ok", value = sum }
  end)]]

-- The first node has the logs. Commits are "local", in "seq-kv", or "polled": shared, but ignored
-- for a log that nobody has polled. With "cached", a node lists the first commit that it has read.
local KAFKA = [[local logs, seq, how = require("hearsay.log").new(), require("hearsay.kv").seq, ...
  local polled, cache = {}, {}
  local function on(name, is_shared, fn)
    node.on(name, function(msg)
      if is_shared and node.id ~= node.ids[1] then return node.rpc(node.ids[1], msg.body) end
      local reply = { type = name .. "_ok" }
      fn(msg.body, reply)
      return reply
    end)
  end
  on("send", true, function(body, reply) reply.offset = logs:append(body.key, body.msg) end)
  on("poll", true, function(body, reply)
    reply.msgs = {}
    for key, from in pairs(body.offsets) do
      local entries, count = logs:read(key, from)
      reply.msgs[key], polled[key] = count > 0 and entries or nil, true
    end
  end)
  on("commit_offsets", how == "polled", function(body)
    for key, offset in pairs(body.offsets) do
      if how == "seq-kv" or how == "cached" then seq:write(key, offset) end
      if how == "local" or polled[key] then logs:commit(key, offset) end
    end
  end)
  on("list_committed_offsets", how == "polled", function(body, reply)
    reply.offsets = {}
    for _, key in ipairs(body.keys) do
      if how == "seq-kv" then reply.offsets[key] = seq:read(key)
      elseif how == "cached" then
        cache[key] = cache[key] or seq:read(key)
        reply.offsets[key] = cache[key]
      else reply.offsets[key] = logs:committed(key) end
    end
  end)]]

describe("beyond the command of a challenge,", function()
  local sh = shell.open(teardown)

  local function sim(command, script, argument)
    local path = sh:write("node.lua", 'local node = require "hearsay"\n' .. script)
    return sh:run(("./sim %s %s -- %s"):format(command, shell.quote(path), argument))
  end

  local function explore(options, ...)
    local ran = sim("explore --json --no-shrink " .. options, ...)
    local found = assert(json.decode(ran.out), ran.err)
    return found["verdict-record"].mark, found
  end

  it("a search ends a long partition with the load", function()
    local mark, found = explore("--seeds 50", BACKOFF, "30")
    assert.same({ "INVALID", "last partition" }, { mark, found.failures[1].style })
    assert.equal("VALID", (explore("--seeds 50", BACKOFF, "5")))
  end)

  it("a search makes clocks repeat their readings for unique ids", function()
    local mark, found = explore("--seeds 40", IDS, "plain")
    assert.equal("INVALID", mark)
    assert.matches("stutter", found.failures[1].command)
    assert.equal("VALID", (explore("--seeds 40", IDS, "monotonic")))
    assert.equal("VALID", (explore("--seeds 40 --without skew", IDS, "plain")))
  end)

  it("a search of 3d and 3e has partitions", function()
    for _, name in ipairs({ "3d", "3e" }) do
      local mark, found = explore("--seeds 1 --challenge " .. name, BACKOFF, "once")
      assert.equal("INVALID", mark)
      assert.matches("partition", found.failures[1].command)
    end
  end)

  it("a search doubts a loss that needs latency", function()
    local mark, found = explore("--seeds 80 --challenge 4", COUNTER, "skips")
    assert.same({ "DOUBT", "history" }, { mark, found.doubts[1].kind })
    assert.matches("%-%-latency [1-9]", found.doubts[1].command)
    assert.matches("ms; the challenge has none$", found.doubts[1].text)
  end)

  for _, how in ipairs({ "slow", "late" }) do
    it("a search accepts a node that latency only makes " .. how, function()
      local _, found = explore("--seeds 40 --challenge 4 --rate 5 --time-limit 2", COUNTER, how)
      assert.same({ {}, {} }, { found.failures, found.doubts })
    end)
  end

  it("challenge 5b doubts commits that stay at one node, and prints that run", function()
    local ran = sim("challenge 5b --seeds 1", KAFKA, "local")
    assert.equal(0, ran.status)
    assert.matches("^ ! 5b.*committed%s+offsets.*%-%-converge", ran.out)
    assert.not_matches("agree", ran.out)
  end)

  it("a node that keeps listing an old commit is noticed", function()
    local ran = sim("test --challenge 5b --time-limit 2 --converge --json --no-report --store "
      .. shell.quote(sh:path("store")), KAFKA, "cached")
    assert.matches('"code":"different commits"', ran.out)
  end)

  it("challenge 5b accepts a node that ignores commits of logs that nobody has polled", function()
    assert.matches("^ ✔ 5b.*agree", sim("challenge 5b --seeds 1", KAFKA, "polled").out)
  end)

  it("different commits leave a test valid, and stale reads of seq-kv are none", function()
    local test = "test --node-count 3 --rate 50 --converge --strict --json --no-report --store "
      .. shell.quote(sh:path("store"))
    for how, kind in pairs({ ["local"] = "different commits", ["seq-kv"] = "valid" }) do
      local ran = sim(test, KAFKA, how)
      assert.same({ 0, kind }, { ran.status, json.decode(ran.out)["verdict-record"].kind })
    end
  end)
end)
