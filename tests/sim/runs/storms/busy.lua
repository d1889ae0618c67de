-- A correct echo server whose nodes also send very many or very large messages, in the way that the
-- parameter `way` chooses. `bytes` is the size of the data in its large messages.
local node = require "hearsay"
local settings = node.parameters({ bytes = 0, way = { "heartbeats", "lazy heartbeats", "ping-pong",
  "window", "lazy windows", "swaps", "token", "timer", "bursts", "transfer", "stream", "walk" },
}, ...)
local data = ("x"):rep(settings.bytes)

local function successor()
  for i, id in ipairs(node.ids) do
    if id == node.id then
      return node.ids[i % #node.ids + 1]
    end
  end
end

local function beat_all()
  for _, peer in ipairs(node.peers) do
    node.send(peer, { type = "beat", data = data })
  end
end

local function open_window()
  for _ = 1, 50 do
    node.send(successor(), { type = "beat" })
  end
end

node.on("swap", function() return { type = "swap_ok", data = data } end)
node.on("beat", function(msg) node.send(msg.src, { type = "beat", data = data }) end)
node.on("token", function() node.send(successor(), { type = "token", data = data }) end)
node.on("chunk", function() return { type = "chunk_ok" } end)
node.on("note", function() end)
node.on("ping", function(msg) node.send(msg.src, { type = "ping", round = msg.body.round + 1 }) end)
node.on("walk", function(msg)
  if msg.body.left > 0 then
    node.send(successor(), { type = "walk", left = msg.body.left - 1 })
  end
end)

local AT_START = {
  heartbeats = beat_all,
  window = open_window,
  swaps = function()
    while true do
      node.rpc(successor(), { type = "swap", data = data })
    end
  end,
  token = function()
    if node.id == node.ids[1] then
      node.send(successor(), { type = "token", data = data })
    end
  end,
  timer = function()
    node.every(0.001, function()
      for _ = 1, 20 do
        node.send(successor(), { type = "note", data = data })
      end
    end)
  end,
}

local requests = 0

local AT_REQUEST = {
  ["lazy heartbeats"] = function() return requests == 1 and beat_all() end,
  ["lazy windows"] = function() return requests == 1 and open_window() end,
  ["ping-pong"] = function() node.send(successor(), { type = "ping", round = 0 }) end,
  walk = function() node.send(successor(), { type = "walk", left = 5000 }) end,
  bursts = function()
    for _ = 1, 60000 do
      node.send(successor(), { type = "note" })
    end
  end,
  transfer = function() -- equal chunks, each after the acknowledgement of the one before
    for _ = 1, 200 do
      node.rpc(successor(), { type = "chunk", data = data })
    end
  end,
  stream = function() -- all chunks at once
    for _ = 1, 200 do
      node.send(successor(), { type = "note", data = data })
    end
  end,
}

node.after(0.3, AT_START[settings.way] or function() end)

node.on("echo", function(msg)
  requests = requests + 1
  node.spawn(AT_REQUEST[settings.way] or function() end)
  return { type = "echo_ok", echo = msg.body.echo }
end)
