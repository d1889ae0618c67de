-- The files of a small gossip experiment, for the specs of networks and comparisons.

local experiments = {}

local HANDLERS = [[
node.on("topology", function() return { type = "topology_ok" } end)
node.on("broadcast", function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)
node.on("read", function() return { type = "read_ok", messages = spread.values } end)
]]

--- Returns a broadcast script that has these parameters, written as a Lua table.
function experiments.script(parameters)
  return ([[
local node = require "hearsay"
local spread = require("hearsay.gossip").start(node.parameters(%s, ...))
]]):format(parameters) .. HANDLERS
end

local FILES = {
  ["gossip.lua"] = experiments.script('{ policy = "batch", topology = "star", window = 0.2 }'),
  ["links.csv"] = "source,target,latency\na,b,400\nb,c,400\n",
  ["sites.csv"] = "rtt,eu,us,asia\neu,2,80,200\nus,82,4,140\nasia,200,140,6\n",
  ["sites.json"] = [=[{"regions": ["eu", "us", "asia"],
    "round_trip": [[2, 80, 200], [82, 4, 140], [200, 140, 6]] }]=],
  ["hubs.lua"] = [[
return function(ids, _, regions, count)
  local graph, hubs_of, all = {}, {}, {}
  for _, id in ipairs(ids) do
    local hubs = hubs_of[regions[id] ] or {}
    local is_hub = #hubs < (count or 1)
    graph[id], hubs_of[regions[id] ] = {}, hubs
    for _, hub in ipairs(is_hub and all or hubs) do
      table.insert(graph[id], hub)
      table.insert(graph[hub], id)
    end
    if is_hub then
      table.insert(hubs, id)
      table.insert(all, id)
    end
  end
  return graph
end
]],
  -- It floods along the topology message. With the first argument "own", it takes topology=star.
  ["flood.py"] = [[
#!/usr/bin/env python3
import json, sys
me, near, seen = None, [], set()
def send(dest, body): print(json.dumps({"src": me, "dest": dest, "body": body}), flush=True)
for line in sys.stdin:
    msg = json.loads(line); body = msg["body"]; reply = {"type": body["type"] + "_ok"}
    if body["type"] == "init": me, ids = body["node_id"], body["node_ids"]
    elif body["type"] == "topology":
        near = body["topology"][me]
        if sys.argv[1:] == ["own", "topology=star"]: near = ids[1:] if me == ids[0] else ids[:1]
    elif body["type"] == "read": reply["messages"] = sorted(seen)
    elif body["message"] not in seen:
        seen.add(body["message"])
        for other in near:
            if other != msg["src"]: send(other, {"type": "broadcast", "message": body["message"]})
    if "msg_id" in body: send(msg["src"], dict(reply, in_reply_to=body["msg_id"]))
]],
}

--- Writes the files into the folder of a shell (see shell.lua). Returns a function that runs ./sim
--- there, with some words and perhaps an input.
function experiments.prepare(sh)
  for name, text in pairs(FILES) do
    sh:write(name, text)
  end
  sh:run("chmod +x flood.py", { cwd = sh.folder })
  return function(words, input)
    return sh:run(sh.root .. "/sim " .. words, { cwd = sh.folder, input = input })
  end
end

return experiments
