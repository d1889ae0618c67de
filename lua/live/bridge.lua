--- `./live bridge`: stands for a node of the cluster in the bench, as a program that reads and
-- writes lines.
--
-- The bench's init tells the bridge which node it stands for. The bridge forwards client requests
-- to that node. It reports the node's messages to the bench, and the services' replies to the node.
-- The bench delivers those to other bridges, which drop them, since NATS has delivered them.
-- @module live.bridge

local clusters = require "live.cluster"
local json = require "hearsay.json"
local live = require "live.core"
local program = require "cli.program"
local names = require("sim.services").names

local bridge = {
  summary = "represent a node in " .. program.sim .. " test --live, which starts it",
  usage = { "[OPTIONS]" },
  about = { "Connects the simulator to one node of the cluster. The message init says which." },
  examples = { { "what " .. program.sim .. " runs", "bridge --cluster test" } },
  options = clusters.with_options({}),
  status = "0 it was asked to end, 254 bad options, 255 could not start",
}

-- The hosts greet each other for as long as they run. The bench must not count that for the nodes.
local function is_greeting(body)
  return body:find('"live_here"', 1, true)
    and (json.decode(body, false, true) or {}).type == "live_here"
end

function bridge.main(opts)
  local cluster, why = clusters.join(opts)
  local ok = cluster
  if ok then
    ok, why = cluster.connection:subscribe(cluster:subject("*"))
  end
  if ok then
    ok, why = cluster.connection:subscribe(cluster:private_subject("*"))
  end
  if not ok then
    return nil, why
  end
  local bench, id = live.parent()
  local is_server, clients = {}, {}
  for _, name in ipairs(names) do
    is_server[name] = true
  end

  local function take_line(line)
    local src, dest, body = live.envelope(line)
    local init = not id and json.decode(body)
    if init and init.type == "init" then
      id = dest
      for _, node in ipairs(init.node_ids) do
        is_server[node] = true
      end
      bench:feed(json.encode({ src = id, dest = src,
        body = { type = "init_ok", in_reply_to = init.msg_id } }))
    elseif id and not is_server[src] then
      clients[src] = true
      local is_sent, reason = cluster:send(dest, line, body)
      if not is_sent then
        io.stderr:write("dropped a request: ", reason, "\n")
      end
    end
  end

  local function take_message(text)
    local src, dest, body = live.envelope(text)
    if not src or is_greeting(body) then
      return
    elseif src == id and (is_server[dest] or clients[dest]) or dest == id and is_server[src]
      and not src:find("^n%d") then
      bench:feed(text)
    end
  end

  while cluster.connection:wait(1, bench) and not bench:ended() do
    for line in bench.out, bench do
      take_line(line)
    end
    for text, reply in cluster.connection.next, cluster.connection do
      if id and not reply then
        take_message(text)
      end
    end
  end
  return 0
end

return bridge
