-- Logs the longest CPU time from one request to the next, once a large dict is cleared.

local dict = require "hearsay.dict"
local durable = require "hearsay.durable"
local node = require "hearsay"

local items = durable.keep("items", dict.new())
local count, longest, last_at = 0, 0, 0

-- Leaves out the node's other threads, which sync and delete files while it serves.
local function cpu_seconds()
  local file <close> = assert(io.open("/proc/thread-self/schedstat"))
  return file:read("n") / 1e9
end

-- Adds 1,000 items of 52 bytes.
local function fill()
  for i = count + 1, count + 1000 do
    items:set(("user:%07d"):format(i), ("%040d"):format(i))
  end
  count = count + 1000
end

node.on("fill", function()
  fill()
  return { type = "fill_ok" }
end)

node.on("clear", function()
  last_at = cpu_seconds()
  items:clear()
  return { type = "clear_ok" }
end)

-- New items take the place of the old ones, which are freed in steps.
node.on("set", function(msg)
  if cpu_seconds() - last_at > longest then
    longest = cpu_seconds() - last_at
    node.log("pause %f", longest)
  end
  last_at = cpu_seconds()
  for i = 1, 20 do
    items:set(("%d:%d"):format(msg.body.msg_id, i), ("x"):rep(40))
  end
  return { type = "set_ok" }
end)
