-- A value shows only once Raft's timer for it has fired. So each snapshot has pending timers.
local json = require "hearsay.json"
local node = require "hearsay"
local raft = require "hearsay.raft"

local fired = json.array()
local group

group = raft.start {
  apply = function(op)
    if op.fire then
      table.insert(fired, op.fire)
    else
      group:schedule(tostring(op.add), 1.5, { fire = op.add })
    end
    return { type = "add_ok", time = group:time() }
  end,
  save = function() return fired end,
  load = function(saved) fired = saved end,
  durable = true, snapshot = 5,
}

node.on("add", function(msg)
  return group:change({ add = msg.body.element })
end)

node.on("read", function()
  local ok, err = group:read()
  return ok and { type = "read_ok", value = fired }, err
end)
