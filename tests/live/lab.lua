-- Servers and nodes for the specs of ./live. Each server listens on 127.0.0.1.
--
--     local lab = dofile("tests/live/lab.lua")(sh)
--     local server = lab.serve("name", "-js")

local json = require "hearsay.json"
local machine = require "hearsay.machine"
local shell = dofile("tests/helpers/shell.lua")

return function(sh)
  local lab = {}
  local started = sh:path("started") -- the ids of processes

  -- Runs a command in the background, with its output in a file. Returns its process id.
  function lab.spawn(command, file)
    return shell.output(("%s >>%s 2>&1 & echo $! | tee -a %s"):format(command, sh:path(file),
      started)):match("%d+")
  end

  -- Waits until a function returns a true value, and returns that.
  function lab.await(what, look)
    local deadline = os.time() + (tonumber(os.getenv("PATIENCE")) or 300)
    while os.time() < deadline do
      local found = look()
      if found then
        return found
      end
      machine.wait(0.1)
    end
    error(what .. " did not happen:\n"
      .. shell.output("cd " .. sh.folder .. "; tail *.out | cut -c 1-500"))
  end

  -- Starts a server, on a free port unless one is given. Returns {url, port, pid}.
  function lab.serve(name, options, port)
    local folder = sh:path(name)
    sh:run(("mkdir -p %s; rm -f %s/*.ports"):format(folder, folder))
    local pid = lab.spawn(("nats-server -a 127.0.0.1 -p %s --ports_file_dir %s %s"):format(
      port or -1, folder, options or ""), name .. "/log")
    local url = lab.await("the start of " .. name, function()
      local ports = json.decode(sh:run("cat " .. folder .. "/*.ports").out)
      return ports and ports.nats[1]
    end)
    return { url = url, port = url:match("%d+$"), pid = pid }
  end

  --- Whether the server knows `sync_interval`, which NATS 2.9 does not.
  lab.can_sync = not shell.output("nats-server --version"):find("v2.9.", 1, true)

  -- Runs `new nats` in a new folder. Returns the configuration for this server's release, and each
  -- user's login.
  function lab.configure(name)
    sh:run(("mkdir %s && cd %s && %s/sim new nats"):format(name, name, sh.root),
      { cwd = sh.folder })
    local text = sh:read(name .. "/nats.conf"):gsub("sync_interval: always", function(line)
      return lab.can_sync and line or ""
    end)
    return text, { node = sh:read(name .. "/node.env"):match("//(.*@)"),
      client = sh:read(name .. "/client.env"):match("//(.*@)") }
  end

  -- Starts a server with that configuration. Returns a server as `serve` does for each user, and
  -- the path of the unchanged configuration as `shipped`.
  function lab.serve_configured(name)
    local text, logins = lab.configure(name)
    local server = lab.serve(name, "-c " .. sh:write(name .. "/test.conf",
      (text:gsub("nats%-data", sh:path(name .. "/js")))))
    local found = { shipped = sh:path(name .. "/nats.conf") }
    for user, login in pairs(logins) do
      found[user] = { url = server.url:gsub("//", "//" .. login), port = server.port,
        pid = server.pid }
    end
    return found
  end

  -- Starts a cluster of servers with JetStream, and waits until it has a leader.
  function lab.serve_cluster(name, count, options)
    local servers, routes = {}, {}
    for i = 1, count do -- JetStream wants the routes in advance, so these servers find free ports
      servers[i] = lab.serve(name .. i)
      routes[i] = servers[i].url
    end
    for i = 1, count do
      lab.stop(servers[i])
    end
    for i = 1, count do
      servers[i] = lab.serve(name .. i, ("-js -sd %s -n s%d --cluster_name c --cluster %s "
        .. "--routes %s %s"):format(sh:path(name .. i), i, routes[i], table.concat(routes, ","),
        options or ""))
    end
    lab.await("a leader", function()
      return sh:run("cat " .. sh:path(name) .. "?/log").out:find("new metadata leader")
    end)
    return servers
  end

  -- Kills a server, and waits until its port is free.
  function lab.stop(server)
    sh:run("kill -9 " .. server.pid)
    lab.await("the end of a server", function()
      return sh:run("./live ask n0 '{}' --nats " .. server.url).err:find("No server available")
    end)
  end

  function lab.close()
    sh:run(("for signal in INT TERM CONT; do kill -$signal $(cat %s); done"):format(started))
    os.remove(started)
  end

  return lab
end
