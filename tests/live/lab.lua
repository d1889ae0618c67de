-- Servers and nodes for the specs of ./live. Each server listens on 127.0.0.1.
--
--     local lab = dofile("tests/live/lab.lua")(sh)
--     local server = lab.serve("name", "-js")

local json = require "hearsay.json"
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
      os.execute("sleep 0.1")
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
