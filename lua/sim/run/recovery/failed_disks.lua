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

-- Whether a node may be refusing requests because its disk failed. That is so if its last operation
-- of some kind went unanswered. If the run has no operations, or has a kind that the node has not
-- got since the failure, we assume so if the node has ever synced. A node that never syncs may only
-- have failed to write its log.
---@param run sim.Driver
---@param id string
---@param failed_us integer the time of the disk failure, since the load began
---@return boolean
local function may_refuse(run, id, failed_us)
  local last, samples = last_operations(run, id), probing.samples(run.history)
  local is_untried = samples[1] == nil
  for _, sample in ipairs(samples) do
    local op = last[sample.f]
    if op and not answers.is_answered(run, op) then
      return true
    end
    is_untried = is_untried or not op or op.invoke_us < failed_us
  end
  return is_untried and run.world:activity(id).syncs > 0
end

---@param run sim.Driver
return function(run)
  for _, id in ipairs(run.cluster.disks and run.opts.nodes or {}) do
    local disk = run.cluster.disks[id] and disks.of(run.cluster, id)
    local failed_us = disk and disk:failed_us()
    if failed_us and may_refuse(run, id, failed_us - run.start_us) then
      disk:restart()
    end
  end
end
