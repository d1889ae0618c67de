-- #slow
-- The topology message on real nodes.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("the topology message of ./live", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  local FLOOD = machines.NODE .. " " .. sh:write("flood.lua", [[
    local node = require "hearsay"
    local values, neighbours = require("hearsay.seen").new(), {}
    node.on("topology", function(msg)
      neighbours = msg.body.topology[node.id]
      return { type = "topology_ok" }
    end)
    node.on("broadcast", function(msg)
      if values:add(msg.body.message) then
        for _, id in ipairs(neighbours) do
          node.spawn(function() repeat until node.rpc(id, msg.body, 0.5) end)
        end
      end
      return { type = "broadcast_ok" }
    end)
    node.on("read", function()
      return { type = "read_ok", messages = values, neighbours = neighbours }
    end)]])

  -- Logs its input, and answers init and topology.
  local FOREIGN = "sh " .. sh:write("foreign.sh", [[
    while read -r line; do
      echo "got $line" >&2
      case $line in
      *'"type":"init"'*) body='"type":"init_ok","in_reply_to":1' ;;
      *'"type":"topology"'*) body='"type":"topology_ok","in_reply_to":4' ;;
      *) continue ;;
      esac
      echo '{"src":"n0","dest":"live","body":{'$body'}}'
    done]])

  it("comes to a script that has loaded its state from a service, on a new cluster", function()
    local cluster = machines.cluster("loads", { nodes = 1, program = machines.NODE .. " "
      .. sh:write("loads.lua", [[local node, count = require "hearsay", nil
        node.on_init(function() count = assert(require("hearsay.kv").lin:read("count", 7)) end)
        node.on("topology", function() return { type = "topology_ok" } end)
        node.on("read", function() return { type = "read_ok", value = count } end)]]) })
    cluster:boot_all({ "a" })
    assert.equal(7, cluster:insist("n0", { type = "read" }).value)
  end)

  it("gives a script with a handler all its peers, at each start", function()
    local cluster = machines.cluster("script", { program = FLOOD })
    local hosts = cluster:boot_all({ "a", "b", "c" })
    cluster:insist("n0", { type = "broadcast", message = 7 })
    lab.await("the value", function()
      return cluster:insist("n2", { type = "read" }).messages[1]
    end)
    hosts.n1:signal("INT"):ended()
    cluster:boot(hosts.n1.machine)
    assert.same({ "n0", "n2" }, cluster:insist("n1", { type = "read" }).neighbours)
  end)

  it("has the graph of --topology, and the status shows nodes that differ in it", function()
    local cluster = machines.cluster("named", { program = FLOOD })
    local hosts = cluster:boot_all({ "a", "b", "c" }, "--topology line")
    assert.same({ "n1" }, cluster:insist("n0", { type = "read" }).neighbours)
    hosts.n1:signal("INT"):ended()
    cluster:boot(hosts.n1.machine, "--topology ring"):id()
    assert.matches("different graphs: line on n0 n2; ring on n1", cluster:live("status").out)
  end)

  it("goes to another program only with --topology", function()
    local cluster = machines.cluster("foreign", { program = FOREIGN, nodes = 1 })
    local host = cluster:boot("a"):said(" runs\n")
    cluster:live("ask", [[--timeout 0.1 n0 '{"type":"read"}']])
    assert.not_matches("topology", host:said('"read"'):log())
    host:signal("INT"):ended()
    host = cluster:boot("a", "--topology grid"):said('"topology"')
    assert.matches('"topology":{"n0":[]}', host:log(), 1, true)
    lab.await("health", function() return cluster:live("status").status == 0 end)
  end)

  it("is a problem if the program refuses it", function()
    local cluster = machines.cluster("refused", { nodes = 1,
      program = machines.NODE .. " " .. sh.root .. "/challenges/echo_1.lua" })
    cluster:boot("a", "--topology grid")
    cluster:insist("n0", { type = "echo", echo = 1 })
    assert.matches("^n0 reports: its program answered `topology` with error 10",
      json.decode(cluster:live("status", "--json").out).problems[1])
  end)

  it("refuses an unknown graph", function()
    for _, name in ipairs({ "rign", "random:x" }) do
      local ran = sh:run("timeout 20 ./live node --topology " .. name .. " -- true")
      assert.equal(254, ran.status, ran.err)
      assert.matches("--topology", ran.err, 1, true)
    end
  end)
end)
