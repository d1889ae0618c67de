--- Handles parameters that the shipped scripts had only in earlier releases.
-- @module hearsay.compat.parameters

local dispatch = require "hearsay.dispatch"
local json = require "hearsay.json"
local node = require "hearsay"

--- For each script, the new name of each old parameter, or false if the parameter is ignored.
local NAMES = {
  ["kafka_5a.lua"] = { segment = false },
  ["kafka_5b.lua"] = { linger = "window", commit = false },
  ["txn_gossiped_snapshots.lua"] = { interval = "window" },
  ["txn_last_writer_wins.lua"] = { timeout = "retry", cap = false },
  ["txn_root_pointer.lua"] = { linger = "window" },
}

--- For each script, the parameters that only its old version understands. Passing any of them runs
--- that old version, which is a module of hearsay.compat.
local OLD_VERSIONS = {
  ["broadcast_3c.lua"] = { policy = true },
  ["kafka_5c.lua"] = { acks = true, durable = true, keep = true, leap = true, most = true,
    segment = true },
}

--- For each script, what to run instead of passing the old parameters. The note in the log quotes
--- this advice.
local TODAY = {
  ["broadcast_3c.lua"] = "challenges/broadcast_3d.lua with policy= and topology=given",
  ["kafka_5c.lua"] = "challenges/variants/kafka_5c_durable.lua, on a new data folder",
}

-- Reports that an old version of a script is running instead of the current one. The report goes to
-- the node's log and to the simulator (sim.diagnosis.old_programs).
---@param script string the script's path
---@param file string
---@param name string the old parameter
local function announce(script, file, name)
  local program = "lua/hearsay/compat/" .. file
  local text = ("the old parameter %s= runs %s in place of this script. Today's way is %s")
    :format(name, program, TODAY[file])
  node.log("hearsay: note " .. text)
  dispatch.declare("old program for " .. script:gsub("^@", ""),
    json.encode({ file = file, program = program, text = text }, true))
end

--- Looks up a parameter that the current script does not have. If the parameter requires the
--- script's old version, this raises an error whose value is a function. The runtime catches that
--- error, and runs the function instead of the rest of the script.
---@param script string the script's path
---@param name string? a parameter that the script does not have
---@param ... string all arguments of the script
---@return string|false|nil # the new name, false to ignore the parameter, or nil if it is unknown
return function(script, name, ...)
  local file, args = script:match("[^/@]*$"), { ... }
  if (OLD_VERSIONS[file] or {})[name] then
    announce(script, file, name --[[@as string]])
    error(function() require("hearsay.compat." .. file:gsub("%.lua$", ""))(table.unpack(args)) end)
  end
  return (NAMES[file] or {})[name]
end
