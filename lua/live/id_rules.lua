--- Pure functions that decide which id a host may take, and with which data. They enforce
-- invariants 5 and 6 of live.host. live.choice collects the facts, and acts on the decisions.
-- @module live.id_rules

local lists = require "sim.base.lists"

---@class live.IdFacts what a host knows about one id
---@field id string
---@field exists boolean whether this machine has a folder or a claim file for the id
---@field has_data boolean whether `exists` is true, and the program would find files at its start
---@field disk? string the disk id in the claim file; nil if that file is missing or damaged
---@field is_same_bucket boolean whether the claim file names the current bucket
---@field holder live.Holder the last holder of the id, according to the bucket

---@class live.Situation
---@field keeps_data boolean whether the program stores data
---@field is_named boolean whether --id names the id
---@field is_busy boolean whether another host on this machine has locked the folder
---@field is_unwritable boolean whether neither the claim file nor the folder can be written

---@class live.IdDecision
---@field action "claim"|"unwritable"|"busy"|"out_of_date" all but "claim" are reasons to refuse
---@field disk? string the disk id to put in the claim; nil to generate a new disk id
---@field may_evict? boolean whether the id may be taken from a holder that does not answer

local id_rules = {}

--- Returns whether another disk has held the id since this folder did, so that the folder's data is
--- out of date. The bucket proves that only if it is the bucket that the claim file names. If there
--- is no claim file, any disk id in the bucket counts as another disk.
---@param facts live.IdFacts
---@return boolean
function id_rules.is_replaced(facts)
  if facts.holder.disk == nil or facts.holder.disk == facts.disk then
    return false
  end
  return facts.disk == nil or facts.is_same_bucket
end

--- Whether this machine has a folder for the id that was not replaced.
---@param facts live.IdFacts
---@return boolean
function id_rules.is_own(facts)
  return facts.exists and not id_rules.is_replaced(facts)
end

--- Decides whether a host may claim an id, and how.
---@param facts live.IdFacts
---@param situation live.Situation
---@return live.IdDecision
function id_rules.decide(facts, situation)
  local is_replaced = id_rules.is_replaced(facts)
  -- An operator accepts old data by deleting its claim file and giving --id.
  local is_accepted = situation.is_named and facts.disk == nil
  if situation.keeps_data then
    if situation.is_unwritable then
      return { action = "unwritable" }
    elseif situation.is_busy then
      return { action = "busy" }
    elseif is_replaced and facts.has_data and not is_accepted then
      return { action = "out_of_date" }
    end
  end
  if situation.is_busy or is_replaced or facts.disk == nil then
    return { action = "claim", may_evict = situation.is_named }
  end
  return { action = "claim", disk = facts.disk,
    may_evict = situation.is_named or facts.disk == facts.holder.disk }
end

-- Returns whether every node has a folder on this machine, and no node last ran on another machine.
---@param all live.IdFacts[]
---@param machine string
---@return boolean
local function is_all_local(all, machine)
  for _, facts in ipairs(all) do
    if not facts.exists or (facts.holder.machine or machine) ~= machine then
      return false
    end
  end
  return true
end

--- Returns the ids that have a folder on this machine, in the order in which to try them: folders
--- with a claim file, then folders with data, then empty folders. Replaced folders with data come
--- last, so that the host can say why it refuses them.
--
-- This also migrates the folders of release 0.8.0 and earlier, which have no claim file until a
-- host takes them. In those releases a machine could take a different id at each start, and each id
-- left a folder. If there are several such folders, we cannot know which is current, unless the
-- whole cluster has run on this machine.
---@param all live.IdFacts[] the facts about each id of the cluster
---@param keeps_data boolean
---@param machine string the name of this machine
---@return live.IdFacts[] order the folders to try
---@return live.IdFacts[]? ambiguous the folders among which only --id can choose
function id_rules.own_order(all, keeps_data, machine)
  local claimed, filled, empty, replaced = {}, {}, {}, {}
  for _, facts in ipairs(all) do
    local is_own = id_rules.is_own(facts)
    if is_own and facts.disk then
      table.insert(claimed, facts)
    elseif is_own then
      table.insert(facts.has_data and filled or empty, facts)
    elseif keeps_data and facts.has_data then
      table.insert(replaced, facts)
    end
  end
  local unclaimed = filled[1] and filled or empty
  if keeps_data and #unclaimed > 1 and not is_all_local(all, machine) then
    return claimed, unclaimed
  end
  local order = {}
  for _, group in ipairs({ claimed, filled, empty, replaced }) do
    lists.append(order, group)
  end
  return order
end

--- Returns whether a host needs --id to take an id for which it has no folder. It does if the id
--- may have data on another machine. Every id of a formed cluster has had a holder, even if the
--- bucket no longer names that holder.
---@param holder live.Holder
---@param cluster {keeps_data: boolean, size: integer, formed_size: integer} `formed_size` is 0
---   until the cluster has formed
---@return boolean
function id_rules.needs_name(holder, cluster)
  local was_held = holder.name ~= nil and cluster.formed_size > 0
  return cluster.keeps_data and (was_held or cluster.formed_size == cluster.size)
end

return id_rules
