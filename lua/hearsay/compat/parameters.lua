--- Parameters that the shipped scripts have only in earlier releases.
-- @module hearsay.compat.parameters

local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local node = require "hearsay"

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

--- By script: today's way to get what its old parameters gave.
local TODAY = {
  ["broadcast_3c.lua"] = "challenges/broadcast_3d.lua with policy= and topology=given",
  ["kafka_5c.lua"] = "challenges/variants/kafka_5c_durable.lua, on a new data folder",
}

-- Tells the log, and the simulator: see sim.diagnosis.old_programs.
---@param script string its path
---@param file string
---@param name string of the parameter
local function announce(script, file, name)
  local program = "lua/hearsay/compat/" .. file
  local text = ("the old parameter %s= runs %s in place of this script. Today's way is %s")
    :format(name, program, TODAY[file])
  node.log("hearsay: note " .. text)
  dispatch.declare("old program for " .. script:gsub("^@", ""),
    json.encode({ file = file, program = program, text = text }, true))
end

--- For an old version it raises a function, which the host runs in place of the rest of the script.
---@param script string its path
---@param name string? a parameter that the script does not have
---@param ... string all arguments of the script
---@return string|false|nil # nil if it is not an old parameter either
return function(script, name, ...)
  local file, args = script:match("[^/@]*$"), { ... }
  if (OLD_VERSIONS[file] or {})[name] then
    announce(script, file, name --[[@as string]])
    error(function() require("hearsay.compat." .. file:gsub("%.lua$", ""))(table.unpack(args)) end)
  end
  return (NAMES[file] or {})[name]
end
