--- The fault disk-error. It finds programs that ignore an error, or that retry a failed sync.

local disks = require "sim.nemesis.disks"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

local FAILING = { write = { "overwrite", "append" }, sync = { "sync" } }

---@type sim.Fault
return {
  help = "writes or syncs fail with `EIO`; a failed sync discards the unsynced writes",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  calls = { "write", "sync" },
  stopped = "killed", erases_memory = true,
  effect = { verb = "failed", noun = "call", idle = "the nodes made no such call meanwhile" },
  begin = function(cluster, random, nodes, _, kind)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local window = disks.open(cluster, group,
      { calls = FAILING[kind], outcome = "fails", excuses = true })
    return ("%ss fail at %s"):format(kind, who), function() window:close() end, nil, nil,
      window:details()
  end,
  shrink = { simpler = false, nodes_of = disks.nodes_of },
}
