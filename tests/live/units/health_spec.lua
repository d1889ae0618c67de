local worlds = dofile("tests/live/units/world.lua")

describe("the health of a live cluster", function()
  local world = worlds.new()

  -- Judges three ready nodes. `facts` has further fields for some of them.
  local function judge(facts)
    local nodes = {}
    for i, id in ipairs({ "n0", "n1", "n2" }) do
      nodes[i] = { node_id = id, state = "ready", is_ready = true, release = "1.0.0" }
      for name, value in pairs(facts[id] or {}) do
        nodes[i][name] = value
      end
    end
    return world:require("live.health").judge({ cluster = "demo", nodes = nodes })
  end

  it("is good with a slow disk, an earlier reconnect, and hosts that lack the facts", function()
    assert.is_true(judge({ n0 = { unheard = {}, sync_age_seconds = 4, reconnects = 3,
      is_memory_full = false } }).is_healthy)
  end)

  it("is bad at the limit of tasks, and if --topology is missing on one program", function()
    assert.matches("^n1 refuses requests",
      judge({ n1 = { has_too_many_tasks = true } }).problems[1])
    assert.same({ "--topology is missing on n2" },
      judge({ n0 = { graph = "total" }, n1 = { graph = "total" } }).problems)
  end)

  it("is bad while replies wait as long as a client does, and for 10 s after that", function()
    local vitals = world:require("live.vitals").new()
    local function is_healthy(now)
      return judge({ n0 = { sync_age_seconds = vitals:longest_wait(now) } }).is_healthy
    end
    vitals:note_wait(100, 5)
    assert.is_false(is_healthy(120))
    vitals:note_wait(121, 3)
    assert.same({ false, true }, { is_healthy(130), is_healthy(132) })
  end)

  it("blames the hosts that wait for an id, but only while a node is missing", function()
    local function problems(node)
      return world:require("live.health").judge({ cluster = "demo", nodes = { node },
        waiting = { { machine = "vm", why = "its data" } } }).problems
    end
    assert.same({ "a host on vm waits for its data", "n0 is unreachable" },
      problems({ node_id = "n0", state = "unreachable" }))
    assert.same({}, problems({ node_id = "n0", state = "ready", is_ready = true }))
  end)

  it("names a NATS server by its peer id if the leader knows no name", function()
    assert.same({ "s1", "with the peer id oOm1" }, world:require("live.stream_rules")
      .absent_servers({ cluster = { replicas = { { name = "s1", offline = true },
        { name = "Server name unknown at this time (peerID: oOm1)", offline = true } } } }))
  end)

  it("takes a peer for a stranger only if it runs another script", function()
    local n0 = { script = "a", strangers = { "n1" } }
    assert.is_true(judge({ n0 = n0, n1 = { script = "a" } }).is_healthy)
    assert.is_false(judge({ n0 = n0, n1 = { script = "b" } }).is_healthy)
  end)

  it("names both ends of a cut link", function()
    local problems = judge({ n1 = { unheard = { "n2" } }, n2 = { unheard = { "n1" } } }).problems
    assert.matches("^n1 cannot hear n2: check .*\nn2 cannot hear n1: ",
      table.concat(problems, "\n"))
  end)

  it("lists a node that nobody reaches only once", function()
    local problems = judge({ n0 = { unheard = { "n2" } }, n1 = { unheard = { "n2" } },
      n2 = { state = "unreachable", is_ready = false } }).problems
    assert.same({ "n2 is unreachable: check that its host runs, and can reach NATS" }, problems)
  end)

  it("is bad with a full memory or a hung sync, on the screen and for Prometheus", function()
    local found = judge({ n0 = { is_memory_full = true }, n1 = { sync_age_seconds = 9 },
      n2 = { reconnects = 3, unheard = {} } })
    local views = world:require("live.status_views")
    assert.matches("n2 has lost its connection to NATS 3 times\n\nnot healthy:\n"
      .. "  n0 refuses new data.*%-%-max%-memory\n"
      .. "  n1 has waited 9 s for a sync: check its disk\n$", views.screen(found))
    for _, sample in ipairs({ 'healthy{cluster="demo"} 0',
      'memory_full{cluster="demo",node="n0"} 1',
      'sync_age_seconds{cluster="demo",node="n1"} 9',
      'reconnects_total{cluster="demo",node="n2"} 3',
      'unheard_peers{cluster="demo",node="n2"} 0' }) do
      assert.matches(sample .. "\n", views.prometheus(found), 1, true)
    end
  end)
end)
