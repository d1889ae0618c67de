-- Starts a durable Raft group with frequent snapshots. `change` passes its `op` to `apply`, and
-- `show` returns the state.
local node = require "hearsay"
local raft = require "hearsay.raft"

return function(options)
  options.durable, options.snapshot, options.deadline = true, options.snapshot or 3, 4
  local group = raft.start(options)
  node.on("change", function(msg)
    local result, err = group:change(msg.body.op)
    if result == nil then return nil, err end
    return { type = "change_ok", result = result }
  end)
  node.on("show", function()
    assert(group:read())
    return { type = "show_ok", state = options.save() }
  end)
  return group
end
