--- Restarts the nodes that refuse requests after a disk error. Refusing is as safe as exiting, and
--- an operator would restart such a node too. This happens before the final reads, which then check
--- the node's data.

local answers = require "sim.record.answers"
local disks = require "sim.nemesis.disks"
local lists = require "sim.base.lists"
local probing = require "sim.run.recovery.probing"

-- Returns the last operation of each kind that was sent to a node. For a node that no client talks
-- to, such as a backend, it uses the operations of all nodes.
---@param run sim.Driver
---@param id string
---@return table<string, sim.Operation>
local function last_operations(run, id)
  local has_clients, last = lists.contains(run.opts.client_nodes, id), {}
  for _, op in ipairs(run.history) do
    if op.node == id or not has_clients then
      last[op.f] = op
    end
  end
  return last
end

-- Whether a node has shown that it works again after a disk failure. It must have synced since, and
-- must have got each kind of operation that the run has. Answers alone show too little, since a
-- request that changes nothing needs no disk.
---@param run sim.Driver
---@param disk sim.Disk
---@param failed_us integer
---@return boolean
local function works_again(run, disk, failed_us)
  local last = last_operations(run, disk.id)
  return disk:last_us({ "sync" }, { "works", "watched" }) > failed_us
    and not lists.find(probing.samples(run.history), function(sample)
      local op = last[sample.f]
      return not op or run.start_us + op.invoke_us < failed_us
    end)
end

-- Whether a node may be refusing requests because its disk failed. That is so if its last operation
-- of some kind went unanswered. Otherwise we assume so until it works again, provided that it has
-- ever synced. A node that never syncs may only have failed to write its log.
---@param run sim.Driver
---@param disk sim.Disk
---@param failed_us integer
---@return boolean
local function may_refuse(run, disk, failed_us)
  for _, op in pairs(last_operations(run, disk.id)) do
    if not answers.is_answered(run, op) then
      return true
    end
  end
  return run.world:activity(disk.id).syncs > 0 and not works_again(run, disk, failed_us)
end

---@param run sim.Driver
---@return boolean
local function attempt(run)
  for _, id in ipairs(run.opts.nodes) do
    local disk = run.cluster.disks[id] and disks.of(run.cluster, id)
    local failed_us = disk and disk:failed_us()
    if failed_us and may_refuse(run, disk, failed_us) then
      disk:restart()
    end
  end
  return true
end

return { attempt = attempt }
