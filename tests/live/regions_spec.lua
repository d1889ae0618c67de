-- #slow
-- The option --region of `live node`, and what the status says about the nodes' graphs.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local SCRIPT = [[
local gossip, node = require "hearsay.gossip", require "hearsay"
local seen
local graph = gossip.graph(... or function(ids, _, regions)
  local links = {}
  for _, id in ipairs(ids) do links[id] = {} end
  for _, id in ipairs(ids) do
    for _, other in ipairs(ids) do
      if other ~= id and regions[other] == regions[id] then table.insert(links[id], other) end
    end
  end
  seen = regions
  return links
end)
node.on("show", function()
  for _, id in ipairs(node.ids) do assert(node.region(id) == seen[id]) end
  return { type = "show_ok", regions = next(seen) and seen, neighbours = graph.neighbours }
end)
]]

local REGIONS = { n0 = "europe", n1 = "US East", n2 = "europe" }

describe("the regions of ./live", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  local program = machines.NODE .. " " .. sh:write("regional.lua", SCRIPT)
  after_each(lab.close)

  local function boot(cluster, id, region)
    return cluster:boot(id, ("--drain 0.1 --id %s %s")
      :format(id, region and "--region " .. shell.quote(region) or ""))
  end

  local function boot_all(cluster, regions)
    local hosts = {}
    for i, id in ipairs({ "n0", "n1", "n2" }) do
      hosts[i] = boot(cluster, id, regions[id])
    end
    for _, host in ipairs(hosts) do
      host:said(" runs\n")
    end
    return hosts
  end

  local function await_status(cluster, pattern)
    return lab.await(pattern, function()
      local ran = cluster:live("status")
      return ran.out:find(pattern) and ran
    end)
  end

  describe("with a graph file of another size", function()
    local function cluster_with(name, links)
      return machines.cluster(name, { program = ("%s %s/challenges/broadcast_3e.lua topology=%s")
        :format(machines.NODE, sh.root, sh:write(name .. ".txt", links)) })
    end

    it("are not healthy if gossip cannot reach a node", function()
      local cluster = cluster_with("small", "n0 n1\n")
      boot_all(cluster, {})
      assert.equal(1, await_status(cluster, "not healthy:.*gossip cannot reach all nodes").status)
    end)

    for name, links in pairs({ ids = "n0 n1\nn1 n2\nn2 n3\n", names = "a b\nb c\nc d\n" }) do
      it("name the option of real nodes if it has too many " .. name, function()
        local cluster = cluster_with(name, links)
        local host = boot(cluster, "n0")
        boot(cluster, "n1")
        boot(cluster, "n2")
        local log = host:said("did not answer init"):log()
        assert.matches("(see --nodes of hearsay live node)", log, 1, true)
        assert.not_matches("traceback", log)
      end)
    end
  end)

  it("reach each node's graph, also after a restart while the others are down", function()
    local cluster = machines.cluster("all", { program = program })
    local hosts = boot_all(cluster, REGIONS)
    for id in pairs(REGIONS) do
      assert.same(REGIONS, cluster:insist(id, { type = "show" }).regions)
    end
    assert.matches("\nregion US East: n1\nregion europe: n0 n2\n",
      await_status(cluster, "\nhealthy").out)
    assert.equal("US East", json.decode(cluster:live("status", "--json").out).nodes[2].region)

    machines.stop(hosts, "KILL")
    boot(cluster, "n2", "europe")
    assert.same({ "n0" }, cluster:insist("n2", { type = "show" }).neighbours)
  end)

  it("are noted as missing, and awaited when a stopped cluster gets them", function()
    local cluster = machines.cluster("later", { program = program })
    local hosts = boot_all(cluster, {})
    assert.matches("n0 notes: its graph asks for regions", await_status(cluster, "\nhealthy").out)
    machines.stop(hosts, "TERM")

    boot(cluster, "n0", REGIONS.n0):said("waits for the regions of n1 n2")
    await_status(cluster, "n0 is waiting: waits for the regions of n1 n2")
    boot(cluster, "n1", REGIONS.n1)
    boot(cluster, "n2", REGIONS.n2)
    assert.same(REGIONS, cluster:insist("n0", { type = "show" }).regions)
    assert.not_matches("notes", await_status(cluster, "\nhealthy").out)
  end)

  it("leave the cluster unhealthy until all nodes have built the same graph", function()
    local cluster = machines.cluster("rolling", { program = program })
    local hosts = boot_all(cluster, { n0 = REGIONS.n0, n1 = REGIONS.n1 })
    assert.equal(1, await_status(cluster, "%-%-region is missing on n2").status)

    local function restart(place)
      local id = "n" .. place - 1
      machines.stop({ hosts[place] }, "TERM")
      hosts[place] = boot(cluster, id, REGIONS[id]):said(" runs\n")
    end
    restart(3)
    assert.equal(1,
      await_status(cluster, "different graphs: %x+ on n0 n1; %x+ on n2. Restart n0 n1, ").status)
    hosts[3]:said("warning: n0 has built the graph")
    hosts[1]:said("warning: n2 has built the graph")
    restart(1)
    restart(2)
    await_status(cluster, "\nhealthy")
  end)

  it("run the example of gossip.md", function()
    local folder, commands = sh:path("page"), {}
    local page = dofile("tests/project/docs/page.lua")
    sh:run(("mkdir page && cd page && %s/sim new 3e --solution"):format(sh.root),
      { cwd = sh.folder })
    for _, block in ipairs(page.blocks(shell.read("lua/docs/gossip.md"))) do
      if block.name then
        sh:write("page/" .. block.name, block.text)
      end
      for options, words in block.text:gmatch("hearsay live node (.-) %-%- hearsay node ([^#]*)") do
        table.insert(commands, { options = options, words = words })
      end
    end
    local cluster = machines.cluster("example", {})
    for i, command in ipairs(commands) do
      cluster.program = ("%s %s/%s"):format(machines.NODE, folder, command.words)
      cluster:boot("machine" .. i, command.options)
    end
    local status = await_status(cluster, "\nhealthy").out
    local far = status:match("\nregion america: (n%d)\nregion europe: n%d n%d\n")
    cluster:insist(assert(far, status), { type = "broadcast", message = 7 })
    for id in pairs(REGIONS) do
      assert.same({ 7 }, lab.await("the value", function()
        local values = cluster:insist(id, { type = "read" }).messages
        return values[1] and values
      end))
    end
  end)

  it("need not be given to see that a node has another topology", function()
    local cluster = machines.cluster("named", { nodes = 2, program = program .. " ring" })
    boot(cluster, "n0")
    cluster.program = program .. " star"
    boot(cluster, "n1")
    assert.equal(1, await_status(cluster, "different graphs: ring on n0; star on n1").status)
  end)
end)
