-- How a host finds a server, secures its connection, and notices that the server is lost.

local shell = dofile("tests/cli/shell.lua")

describe("the connection to NATS", function()
  if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
    pending("skipped: there is no ./live or no nats-server")
    return
  end

  local sh = shell.open(teardown)
  local lab = dofile("tests/live/lab.lua")(sh)
  local machines = dofile("tests/live/machines.lua")(sh, lab)
  after_each(lab.close)

  sh:run(("cd %s && openssl req -x509 -newkey rsa:2048 -nodes -days 2 -subj /CN=localhost "
    .. "-addext subjectAltName=DNS:localhost -keyout key.pem -out cert.pem"):format(sh.folder))
  local TLS = (" --tls --tlscert %s --tlskey %s"):format(sh:path("cert.pem"), sh:path("key.pem"))
  local CA = " --ca " .. sh:path("cert.pem")
  local NO_TLS = "tls:// and --ca need a server that requires TLS"

  local SCRIPT = machines.NODE .. " " .. sh:write("node.lua", [[
    local node = require "hearsay"
    local text = ("x"):rep(500000)
    node.on_init(function()
      node.every(0.05, function() node.send("sink", { type = "data", text = text }) end)
    end)]])

  -- Starts a server, and a host whose node sends 10 MB a second.
  local function start(name, has_tls)
    local cluster = machines.cluster(name, { nodes = 1, program = SCRIPT,
      server = "-js -sd " .. sh:path(name .. "/js") .. (has_tls and TLS or "") })
    local options = has_tls and "--nats tls://localhost:" .. cluster.server.port .. CA or ""
    return cluster, cluster:boot("a", options):said(" runs\n")
  end

  it("sends nothing to a server without TLS if a URL or --ca asks for TLS", function()
    local place = "me:secret@127.0.0.1:" .. lab.serve("plain", "-V --user me --pass secret").port
    for _, words in ipairs({ "tls://%s", "TLS://%s", "nats://%s,tls://%s", "nats://%s" .. CA }) do
      local result = sh:run("./live ask n0 '{}' --nats " .. words:format(place, place))
      assert.matches(NO_TLS, result.err, 1, true)
    end
    assert.not_matches("CONNECT", sh:read("plain/log"))
  end)

  it("refuses a server that comes back without TLS", function()
    local cluster = start("back", true)
    lab.stop(cluster.server)
    lab.serve("bare", "-DV", cluster.server.port)
    lab.await("a try", function() return sh:read("bare/log"):find("Client connection closed") end)
    assert.not_matches("CONNECT", sh:read("bare/log"))
  end)
end)
