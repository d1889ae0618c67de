-- A set that refuses reads during a job that comes about once a minute. A search finds no fault.
--: $ ./sim explore node_slow_job.lua -w g-set --seeds 22 --threads 1 --no-shrink >/dev/null 2>&1
local errors = require "hearsay.errors"
local node = require "hearsay"

local values, is_busy = require("hearsay.seen").new(), false

local function rebuild_index()
  is_busy = true
  node.sleep(15)
  is_busy = false
end

node.on_init(function()
  node.every(60, rebuild_index, 0.02)
  node.every(2, function()
    for _, id in ipairs(node.peers) do
      node.send(id, { type = "all", values = values })
    end
  end)
end)

node.on("all", function(msg) values:merge(msg.body.values) end)
node.on("add", function(msg)
  values:add(msg.body.element)
  return { type = "add_ok" }
end)
node.on("read", function()
  if is_busy then
    return nil, errors.new("temporarily_unavailable")
  end
  return { type = "read_ok", value = values }
end)
