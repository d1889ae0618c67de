local worlds = dofile("tests/live/units/world.lua")

describe("the peers of live", function()
  local world, peers, release, greetings

  local function tick(seconds, epoch)
    world:pass(seconds)
    peers:tick(world.now, epoch or 1, world:require("live.folders").of({ path = "store" }, "n0"))
  end

  local function receive(src, body)
    body.release = body.release or release
    peers:receive_greeting(src, body)
  end

  -- Whom the host has greeted since the last call.
  local function greeted()
    local ids = {}
    for i, greeting in ipairs(greetings) do
      ids[i] = greeting.dest
    end
    greetings = {}
    return table.concat(ids, " ")
  end

  before_each(function()
    world, greetings = worlds.new(), {}
    local module = world:require("live.peers")
    release = module.RELEASE
    peers = module.new(world:claim("n0"), { "n0", "n1", "n2" }, world.log, function(dest, body)
      table.insert(greetings, { dest = dest, body = body })
    end)
  end)

  it("invariant 7: form the cluster only when all have met, and record that once", function()
    tick(0)
    receive("n1", {})
    tick(1)
    assert.same({ false }, { peers.is_formed, world.values.formed })
    receive("n2", { formed = 3 })
    tick(0)
    assert.same({ true, "3" }, { peers.is_formed, world.values.formed })
    assert.same({ "waits for n1 n2", "waits for n2", "starts: all nodes are here" }, world.said)
    local revision = world.revision
    tick(1)
    assert.equal(revision, world.revision)
  end)

  it("invariant 7: wait for nobody once the cluster has formed", function()
    world:put("formed", "3")
    tick(0)
    assert.same({ "starts: the cluster has run before" }, world.said)
    assert.same({ type = "live_here", is_answer = false, release = release, formed = 3 },
      greetings[1].body)
  end)

  it("greet the missing hosts once a second", function()
    tick(0)
    assert.equal("n1 n2", greeted())
    tick(0.5)
    assert.equal("", greeted())
    tick(0.5)
    assert.equal("n1 n2", greeted())
    assert.same({ "waits for n1 n2" }, world.said)
  end)

  it("greet all others once in each epoch of a formed cluster", function()
    world:put("formed", "3")
    for _, epoch in ipairs({ 1, 1, 2 }) do
      tick(1, epoch)
    end
    assert.equal("n1 n2 n1 n2", greeted())
  end)

  describe("of a formed cluster", function()
    -- Lets time pass, in which the listed hosts only answer, as those of any release do. Returns
    -- the number of greetings.
    local function run(seconds, answering)
      local count = 0
      for _ = 1, seconds * 4 do
        tick(0.25)
        for id in greeted():gmatch("%S+") do
          count = count + 1
          if answering:find(id) then
            receive(id, { is_answer = true })
          end
        end
      end
      return count
    end

    before_each(function()
      world:put("formed", "3")
      run(1, "n1 n2")
    end)

    it("greet each host once in four seconds, and hear those that answer", function()
      assert.equal(30, run(60, "n1 n2"))
      assert.same({}, peers.hearing:unheard())
    end)

    it("find a silent host within 10 s, but not within 6 s, until it answers", function()
      run(6, "n1")
      assert.same({}, peers.hearing:unheard())
      run(4, "n1")
      assert.same({ "n2" }, peers.hearing:unheard())
      run(20, "n1")
      run(2, "n1 n2")
      assert.same({}, peers.hearing:unheard())
      assert.same({ "cannot hear n2", "hears n2 again" }, { table.unpack(world.said, 2) })
    end)

    it("blame nobody for the time in which this host was frozen", function()
      tick(300)
      assert.same({}, peers.hearing:unheard())
    end)
  end)

  it("answer a greeting, but not an answer or a stranger", function()
    receive("n1", {})
    assert.is_true(greetings[1].body.is_answer)
    receive("n2", { is_answer = true })
    receive("n3", {})
    assert.equal("n1", greeted())
  end)

  it("believe a host which says that a cluster of this size has formed", function()
    receive("n1", { formed = 5 })
    assert.is_false(peers.is_formed)
    receive("n1", { formed = 3 })
    receive("n1", { formed = 3, is_forgotten = true })
    assert.same({ "starts: the cluster has formed" }, world.said)
    assert.is_nil(peers.earlier_member)
  end)

  it("note a host whose data shows an earlier start", function()
    receive("n1", { formed = 3, is_forgotten = true })
    assert.equal("n1", peers.earlier_member)
  end)

  it("take data as proof of an earlier start that NATS has forgotten", function()
    world:folder("n0", { data = true })
    tick(0)
    assert.same({ true, true }, { peers.is_formed, greetings[1].body.is_forgotten })
  end)

  it("wait if the cluster has formed with another size", function()
    world:folder("n0", { data = true })
    world:put("formed", "5")
    tick(0)
    assert.is_false(peers.is_formed)
  end)

  it("invariant 7: do not wait for a minority that has run by itself", function()
    local function size(count)
      return world:require("live.peers").formed_size(peers.claim, count)
    end
    world:put("formed", "6")
    world.failures["get formed"] = "timeout"
    receive("n1", { formed = 3 })
    tick(0)
    world.failures = {}
    tick(0)
    assert.matches("warning: the cluster had 6 nodes", world.said[2])
    assert.same({ 3, 6, 3 }, { size(3), size(6), size(7) })
    world.failures["get left.6"] = "timeout"
    assert.same({ nil, "timeout" }, { size(6) })
    world:put("formed", "4")
    assert.equal(4, size(6))
  end)

  it("forget the earlier size if a majority has formed the cluster", function()
    world:put("formed", "5")
    receive("n1", { formed = 3 })
    tick(0)
    assert.same({ "3" }, { world.values.formed, world.values["left.5"] })
  end)

  it("read `formed` until one read succeeds", function()
    world:put("formed", "3")
    world.failures["get formed"] = "timeout"
    tick(0)
    assert.is_false(peers.is_formed)
    world.failures = {}
    tick(0)
    assert.is_true(peers.is_formed)
  end)

  it("do not take the data of this start for that of an earlier one", function()
    tick(0)
    world:folder("n0", { data = true })
    tick(0)
    assert.is_false(peers.is_formed)
  end)

  it("warn once of another release", function()
    receive("n1", { release = "99.0.0" })
    receive("n1", { release = "99.0.0" })
    assert.same({ "warning: mixed releases may lose data: n1 runs 99.0.0, and this node "
      .. release }, world.said)
  end)

  it("greet all others again when the script has built another graph", function()
    world:put("formed", "3")
    tick(0)
    greeted()
    peers:set_graph("ring")
    tick(0)
    assert.same({ "ring", "n1 n2" }, { greetings[1].body.graph, greeted() })
    peers:set_graph("ring")
    peers:set_graph(nil)
    tick(0)
    assert.same({ "ring", "" }, { peers.graph, greeted() })
  end)

  it("warn once of a host that has built another graph", function()
    receive("n1", { graph = "star" })
    peers:set_graph("ring")
    for _, graph in ipairs({ "ring", 5, "star", "star" }) do
      receive("n1", { graph = graph })
    end
    assert.equal(1, #world.said)
    assert.matches("^warning: n1 has built the graph star, and this node ring", world.said[1])
  end)

  it("record their region only in a formed cluster, and then wait for the others'", function()
    peers = world:require("live.peers").new(peers.claim, peers.ids, world.log, peers.send, "eu")
    tick(0)
    assert.is_nil(world.values["region.n0"])
    receive("n1", { formed = 3, region = "us" })
    tick(0)
    assert.same({ "eu", false }, { world.values["region.n0"], peers:are_known() })
    receive("n2", { region = "eu" })
    assert.is_true(peers:are_known())
    assert.same({ n0 = "eu", n1 = "us", n2 = "eu" }, peers.regions:all())
  end)

  it("ignore a greeting without a release", function()
    peers:receive_greeting("n1", { formed = 3 })
    assert.same({ { "n1", "n2" }, false, {} }, { peers:missing(), peers.is_formed, greetings })
  end)

  it("take the next release for an upgrade", function()
    local later = release:gsub("%.(%d+)%.", function(minor) return "." .. minor + 1 .. "." end)
    receive("n1", { release = later })
    assert.same({ ("an upgrade is under way: n1 runs %s, and this node %s"):format(later,
      release) }, world.said)
  end)

  it("count a cluster of 0.8.0 as formed if each id has a claim", function()
    local function size() return { world:require("live.peers").formed_size(peers.claim, 3) } end
    world:hold("n1")
    assert.same({ 0 }, size())
    world:hold("n2", "d2")
    assert.same({ 3 }, size())
    world:hold("n1", "d1")
    assert.same({ 0 }, size())
    world.failures["get seat.n1"] = "timeout"
    assert.same({ nil, "timeout" }, size())
  end)
end)
