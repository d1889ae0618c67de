--- The `disk-error` fault makes writes or syncs fail. It finds programs that ignore an error, or
--- that retry a failed sync.

local disks = require "sim.nemesis.disks"
local files = require "sim.nemesis.files"
local record = require "sim.nemesis.record"
local targets = require "sim.nemesis.targets"

local FAILING = { write = { "overwrite", "append" }, sync = { "sync" } }

---@type sim.Fault
return {
  help = "writes or syncs fail with `EIO`; a failed sync never writes its pages",
  strikes = "disks", takes_nodes = true, is_special = true, engines = record.VIRTUAL,
  calls = { "write", "sync" }, takes_file = true,
  stopped = "killed", erases_memory = true,
  effect = { verb = "failed", noun = "call", idle = "the nodes made no such disk call" },
  begin = function(cluster, random, nodes, _, kind)
    local group, who = targets.chosen_or_drawn(cluster.nodes, random, nodes)
    local call, file = files.split(assert(kind))
    local window = disks.open(cluster, group,
      { calls = FAILING[call], file = file, outcome = "fails", excuses = true })
    return window:results(function(names)
      return ("%ss%s fail at %s"):format(call, names and " of " .. names or "", who)
    end)
  end,
  shrink = { simpler = false, nodes_of = disks.nodes_of },
}
