--- Pure functions that decide which id a host may take, and with which data. They hold invariants 5
-- and 6 of live.host. live.choice collects the facts, and acts on the results.
-- @module live.id_rules

local lists = require "sim.base.lists"

---@class live.IdFacts what a host knows about one id
---@field id string
---@field exists boolean whether this machine has a folder or a claim file for the id
---@field has_data boolean whether it exists, and the program would find files at its start
---@field disk? string the disk id in the claim file; nil if that file is missing or damaged
---@field is_same_bucket boolean whether the claim file names today's bucket
---@field holder live.Holder the last one, according to the bucket

---@class live.Situation
---@field keeps_data boolean whether the program stores data
---@field is_named boolean whether --id names the id
---@field is_busy boolean whether another host on this machine has locked the folder
---@field is_unwritable boolean whether neither the claim file nor the folder can be written

---@class live.IdDecision
---@field action "claim"|"unwritable"|"busy"|"out_of_date" all but "claim" are reasons to refuse
---@field disk? string the disk id to claim with; nil for a new one
---@field may_evict? boolean whether the id may be taken from a holder that does not answer

local id_rules = {}

--- Whether the bucket shows that another disk has held the id since this folder did. A bucket that
-- the claim file does not name cannot show that. Without a claim file, any disk in the bucket does.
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

-- Whether every node has a folder on this machine, and none has last run on another.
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

--- Orders the ids that have a folder on this machine: those with a claim file, those with data, and
-- empty ones. Replaced folders with data come last, so that the host can say why it refuses them.
--
-- Up to 0.8.0 a machine could take another id at each start, and got a folder without a claim file
-- each time. Several such folders are ambiguous, unless the whole cluster has run on this machine.
---@param all live.IdFacts[] one for each id of the cluster
---@param keeps_data boolean
---@param machine string the name of this machine
---@return live.IdFacts[] order in which to try them
---@return live.IdFacts[]? ambiguous the folders among which only --id can choose
function id_rules.own_order(all, keeps_data, machine)
  local claimed, filled, empty, replaced = {}, {}, {}, {}
  for _, facts in ipairs(all) do
    if id_rules.is_own(facts) then
      table.insert(facts.disk and claimed or facts.has_data and filled or empty, facts)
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

--- Whether a host needs --id to take an id for which it has no folder, since the id may have data
-- elsewhere. All ids of a formed cluster were held, even if the bucket no longer says by whom.
---@param holder live.Holder
---@param cluster {keeps_data: boolean, size: integer, formed_size: integer} the last is 0 at first
---@return boolean
function id_rules.needs_name(holder, cluster)
  local was_held = holder.name ~= nil and cluster.formed_size > 0
  return cluster.keeps_data and (was_held or cluster.formed_size == cluster.size)
end

return id_rules
