-- A cluster for the specs of ./live, with a server of its own. Each machine is a folder.
--
--     local machines = dofile("tests/live/machines.lua")(sh, lab)
--     local cluster = machines.cluster("name", { nodes = 3, program = machines.durable("lin_kv") })
--     local host = cluster:boot("a", "--id n0")

local json = require "hearsay.json"

return function(sh, lab)
  local machines = { NODE = sh.root .. "/node" }

  function machines.durable(script)
    return ("%s --data {data} %s/challenges/%s.lua durable=true"):format(machines.NODE, sh.root,
      script)
  end

  local Host = {}
  Host.__index = Host

  function Host:log()
    return sh:read(self.file) or ""
  end

  function Host:said(text)
    lab.await(text, function() return self:log():find(text, 1, true) end)
    return self
  end

  -- Waits until its program runs, and returns its id.
  function Host:id()
    return self:said(" runs\n"):log():match("(n%d+) runs\n")
  end

  function Host:signal(name)
    sh:run(("kill -%s %s"):format(name, self.pid))
    return self
  end

  -- Waits for its end. Returns its exit status and its last words.
  function Host:ended()
    self:said("\nstatus ")
    return tonumber(self:log():match("\nstatus (%d+)")), self:log():match("hearsay: ([^\n]*)\n")
  end

  function Host:program_pid()
    return sh:run(("ps -A -o ppid= -o pid= -o args= | grep '^ *%s ' | grep -v ' services '")
      :format(self.pid)).out:match("%d+ +(%d+)")
  end

  local Cluster = {}
  Cluster.__index = Cluster

  function Cluster:serve(options)
    self.server = lab.serve(self.name, options or "-js -sd " .. sh:path(self.name .. "/js"),
      self.server and self.server.port)
  end

  -- Starts a host on a machine. `options` override those of the cluster. Most servers of the tests
  -- do not sync, so today's hosts accept that, unless the cluster has `needs_syncs`.
  function Cluster:boot(machine, options)
    if not self.needs_syncs and (self.tree or sh.root) == sh.root then
      options = "--allow-unsynced " .. (options or "")
    end
    self.boots = self.boots + 1
    local file = ("%s-%s-%d.out"):format(self.name, machine, self.boots)
    local folder = sh:path(self.name .. "/" .. machine)
    lab.spawn("sh " .. sh:write(file .. ".sh", ([[
      mkdir -p %s && cd %s || exit
      NATS_URL=%s %s %s/live node --nodes %d %s -- %s &
      echo $! >>%s
      echo "pid $!"
      wait $!
      printf '\nstatus %%d\n' $?]]):format(folder, folder, self.server.url, self.prefix,
      self.tree or sh.root, self.nodes, options or "", self.program, sh:path("started"))), file)
    local host = setmetatable({ file = file }, Host)
    host.pid = lab.await("a start", function() return host:log():match("pid (%d+)\n") end)
    return host
  end

  -- Boots machines at once, and waits until all run. Returns the hosts, also by their ids.
  function Cluster:boot_all(names, options)
    local hosts = {}
    for i, name in ipairs(names) do
      hosts[i] = self:boot(name, options)
      hosts[i].machine = name
    end
    for _, host in ipairs(hosts) do
      hosts[host:id()] = host
    end
    return hosts
  end

  function Cluster:live(command, words)
    return sh:run(("NATS_URL=%s ./live %s %s"):format(self.server.url, command, words or ""))
  end

  function Cluster:ask(id, body)
    return json.decode(self:live("ask", ("%s '%s'"):format(id, json.encode(body))).out) or {}
  end

  -- Repeats a request until it succeeds.
  function Cluster:insist(id, body)
    return lab.await("a " .. body.type, function()
      local reply = self:ask(id, body)
      return reply.type == body.type .. "_ok" and reply
    end)
  end

  -- Speaks the protocol of NATS itself, and returns what the server sends up to a pattern,
  -- or up to its `count`th match.
  function Cluster:raw(text, last, count)
    local user, password = self.server.url:match("//(%w+):(%w+)@")
    sh:write("raw", ("CONNECT %s\r\n%sPING\r\n"):format(
      json.encode({ verbose = false, user = user, pass = password }), text))
    return sh:run(("timeout 120 bash -c 'exec 3<>/dev/tcp/127.0.0.1/%s; cat %s >&3; "
      .. "grep -a -m %d -B 99999 %s <&3'"):format(self.server.port, sh:path("raw"), count or 1,
      last or "PONG")).out
  end

  -- Publishes a message; with an inbox, returns the reply.
  function Cluster:publish(subject, text, inbox)
    return self:raw(("SUB %s 1\r\nPUB %s %s %d\r\n%s\r\n"):format(inbox or "none", subject,
      inbox or "", #text, text), inbox and "^{")
  end

  function machines.stop(hosts, signal)
    for _, host in ipairs(hosts) do
      host:signal(signal)
    end
    for _, host in ipairs(hosts) do
      host:ended()
    end
  end

  function machines.cluster(name, options)
    local cluster = setmetatable({ name = name, boots = 0, nodes = options.nodes or 3,
      program = options.program, prefix = options.prefix or "",
      needs_syncs = options.needs_syncs }, Cluster)
    if options.on then -- a server that runs already
      cluster.server = options.on
    else
      cluster:serve(options.server)
    end
    return cluster
  end

  return machines
end
