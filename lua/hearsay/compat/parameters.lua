--- Parameters that the shipped scripts have only in earlier releases.
-- @module hearsay.compat.parameters

--- By script: the new name of each old parameter; false if it no longer changes anything.
local NAMES = {
  ["kafka_5a.lua"] = { segment = false },
  ["kafka_5b.lua"] = { linger = "window", commit = false },
  ["txn_gossiped_snapshots.lua"] = { interval = "window" },
  ["txn_last_writer_wins.lua"] = { timeout = "retry", cap = false },
  ["txn_root_pointer.lua"] = { linger = "window" },
}

--- By script: the parameters that select its old version, a module of hearsay.compat.
local OLD_VERSIONS = {
  ["broadcast_3c.lua"] = { policy = true },
  ["kafka_5c.lua"] = { acks = true, durable = true, keep = true, leap = true, most = true,
    segment = true },
}

--- For an old version it raises a function, which the host runs in place of the rest of the script.
---@param script string its path
---@param name string? a parameter that the script does not have
---@param ... string all arguments of the script
---@return string|false|nil # nil if it is not an old parameter either
return function(script, name, ...)
  local file, args = script:match("[^/@]*$"), { ... }
  if (OLD_VERSIONS[file] or {})[name] then
    error(function() require("hearsay.compat." .. file:gsub("%.lua$", ""))(table.unpack(args)) end)
  end
  return (NAMES[file] or {})[name]
end
