--- Finds a node id for a host that is starting. The host takes the id that --id names, or else the
-- id of a data folder on this machine, or else a free id. This module locks the folders, talks to
-- NATS, and explains refusals. live.id_rules makes the decisions.
-- @module live.choice

local folders = require "live.folders"
local history = require "live.history"
local id_rules = require "live.id_rules"
local keepers = require "live.keepers"
local lists = require "sim.base.lists"
local peers = require "live.peers"

---@class live.Refusal
---@field text string the explanation for the operator
---@field may_retry? boolean whether a later try may succeed
---@field lacks_data? boolean whether the node has had data that this machine lacks
---@field is_fatal? boolean whether other ids would fail in the same way

---@class live.Choice
---@field claim live.Claim
---@field root live.Root
---@field keeps_data boolean whether the program's command names a folder, or this machine has data
---@field has_keepers boolean whether the bucket says that one of `ids` has data; see live.keepers
---@field is_for_tests? boolean whether tests may erase the node, so that it may also start empty
---@field ids string[] the ids to choose from
---@field all_ids string[] the ids of all nodes
---@field records table<string, live.Record> for each of `ids`, whether it has had data
---@field folders table<string, live.Folder> the local folder of each id, which need not exist
---@field holders table<string, live.Holder> the last holder of each id, according to the bucket
local Choice = {}
Choice.__index = Choice

local choice = {}

--- Collects the facts about an id that live.id_rules needs.
---@param id string
---@return live.IdFacts
function Choice:observe(id)
  local folder = self.folders[id]
  local exists = folder:exists() -- this comes first, since it reads the claim file again
  return { id = id, exists = exists, has_data = exists and folder:may_have_data(),
    disk = folder.disk, is_same_bucket = folder.bucket == self.claim.bucket.id,
    holder = self.holders[id] }
end

--- Explains why a folder's data may not be used: another disk has held its id, or may have.
---@param folder live.Folder
---@param holder live.Holder
---@return live.Refusal
local function out_of_date(folder, holder)
  if not folder.disk then
    return { text = ("%s is missing or damaged, so %s may be out of date: %s last ran on %s. "
      .. "If that folder has its latest data, give --id %s"):format(folder.claim_path,
      folder.data_path, folder.id, holder.machine, folder.id) }
  end
  return { text = ("%s was replaced, by %s, so %s is out of date. To take the id back, move that "
    .. "folder's files away and give --id %s; to use its data anyway, as after a start with wrong "
    .. "ids, delete %s and give --id %s"):format(
    folder.id, holder.machine, folder.data_path, folder.id, folder.claim_path, folder.id) }
end

---@param id string
---@param outcome live.Outcome
---@param detail string?
---@return live.Refusal
local function refusal_for(id, outcome, detail)
  if outcome == "taken" then
    return { text = ("%s is taken, by %s"):format(id, detail) }
  elseif outcome == "failed" then
    return { text = "JetStream: " .. detail, may_retry = true }
  end
  return { text = ("%s on %s, which %s"):format(id, detail,
    outcome == "draining" and "drains" or "does not answer"), may_retry = true }
end

-- Explains why we cannot use a folder that another host on this machine has locked.
---@param id string
---@return live.Refusal
function Choice:busy(id)
  local holder = self.holders[id]
  local presence = self.claim:probe(holder.name)
  if presence == "gone" then
    return { text = self.folders[id].path .. ", which another host on this machine has locked",
      may_retry = true }
  elseif presence == "here" then
    return refusal_for(id, "taken", holder.machine)
  end
  return refusal_for(id, presence --[[@as live.Outcome]], holder.machine)
end

-- Claims an id in the bucket, and then records that in the claim file.
---@param folder live.Folder
---@param decision live.IdDecision
---@return live.Folder?
---@return live.Refusal?
function Choice:acquire(folder, decision)
  local outcome, detail = self.claim:take(folder.id, self.holders[folder.id], decision.disk,
    decision.may_evict == true)
  if outcome ~= "ours" then
    folder:unlock()
    return nil, refusal_for(folder.id, outcome, detail)
  end
  local ok, why = folder:write_claim(self.claim.disk, self.claim.bucket.id)
  if self.keeps_data and not ok then
    return nil, { text = why, is_fatal = true }
  end
  folder:make()
  return folder
end

-- Makes a host wait if too few nodes have their data for it to be a replacement.
---@param path string where it has looked for its data
---@param id? string its id, if that is known. A vacant id may belong to a machine that is only down
---@return live.Refusal?
function Choice:missing_cluster(path, id)
  local can_replace, why = keepers.can_replace(self.claim, self.all_ids)
  if can_replace then
    return nil
  elseif why then
    return { text = "JetStream: " .. why, may_retry = true, lacks_data = true }
  end
  local name = self.claim.cluster.name
  local last_resort = id and ", or run " .. history.command(name, id) or ""
  return { may_retry = true, lacks_data = true, text = ("its data: the cluster %s has run before, "
    .. "but %s has none of it. Check the volume, the working directory, --cluster and --id. If "
    .. "this disk is lost, start the other nodes first; this one can then replace itself, with "
    .. "--id. Only if most disks are lost, see hearsay help clusters#lost-data%s")
    :format(name, path, last_resort) }
end

-- Refuses an id that has had data if this machine has none, unless the node can fetch the data from
-- its peers: see invariant 9 of live.host.
---@param folder live.Folder
---@return live.Refusal?
function Choice:missing_data(folder)
  local id, holder = folder.id, self.holders[folder.id]
  if self.is_for_tests or not self.records[id].has_had_data or folder:may_have_data() then
    return nil
  elseif self.claim:probe(holder.name) == "here" then
    return refusal_for(id, "taken", holder.machine)
  end
  return self:missing_cluster(folders.absolute(folder.data_path), id)
end

-- Locks the folder of an id, and claims the id if the rules allow that.
---@param id string
---@param is_named boolean whether --id names it
---@return live.Folder?
---@return live.Refusal?
function Choice:try(id, is_named)
  local folder, keeps_data = self.folders[id], self.keeps_data
  local is_locked, unwritable = folder:lock(), nil
  if keeps_data and is_locked == nil then -- the folder may be a volume in a read-only directory
    unwritable = folder:why_unwritable()
  end
  local facts = self:observe(id)
  local decision = id_rules.decide(facts, { keeps_data = keeps_data,
    is_named = is_named, is_busy = is_locked == false, is_unwritable = unwritable ~= nil })
  if decision.action == "unwritable" then
    return nil, { text = unwritable, is_fatal = true }
  elseif decision.action == "busy" then
    return nil, self:busy(id)
  elseif decision.action == "out_of_date" then
    folder:unlock()
    return nil, out_of_date(folder, self.holders[id])
  end
  local refusal = self:missing_data(folder)
  if refusal then
    folder:unlock()
    return nil, refusal
  end
  if (keeps_data or self.has_keepers or self.records[id].is_released) and not facts.exists then
    folder.replaces = facts.holder.machine
  end
  return self:acquire(folder, decision)
end

---@param ambiguous live.IdFacts[]
---@return live.Refusal
function Choice:ambiguity(ambiguous)
  local paths = lists.map(ambiguous, function(facts) return self.folders[facts.id].path end)
  return { text = ("this machine has the folders %s; say with --id which node this is")
    :format(table.concat(paths, ", ")) }
end

-- Tries to take the id of a folder on this machine. Returns neither a folder nor a refusal if this
-- machine has no data that lacks a host. The caller may then take a free id.
---@return live.Folder?
---@return live.Refusal?
function Choice:take_own()
  local keeps_data, first_refusal = self.keeps_data, nil
  local all = lists.map(self.ids, function(id) return self:observe(id) end)
  local order, ambiguous = id_rules.own_order(all, keeps_data, self.claim.machine)
  for _, facts in ipairs(order) do
    if self.folders[facts.id]:lock() ~= false then -- skip folders that other hosts have locked
      local folder, refusal = self:try(facts.id, false)
      if not refusal then
        return folder
      elseif refusal.lacks_data then -- another folder on this machine may have the data to fetch
        first_refusal = first_refusal or refusal
      elseif keeps_data and (refusal.may_retry or refusal.is_fatal) then
        return nil, refusal
      elseif keeps_data and facts.has_data then
        first_refusal = first_refusal or refusal
      end
    end
  end
  return nil, first_refusal or ambiguous and self:ambiguity(ambiguous)
end

-- Returns the ids in the order in which to try them: first those that no host has ever held.
---@return string[]
function Choice:free_order()
  local unheld = lists.filter(self.ids, function(id) return self.holders[id].name == nil end)
  lists.append(unheld, lists.filter(self.ids, function(id) return self.holders[id].name ~= nil end))
  return unheld
end

-- Explains why there is no free id. While an id is vacant the host waits, since a restore or
-- `start-empty` may release that id.
---@param vacant string[] the ids that an operator could take over with --id
---@param formed_size integer
---@return live.Refusal
function Choice:no_free_id(vacant, formed_size)
  local name = self.claim.cluster.name
  if not vacant[1] then
    return { text = ("the cluster %s has its %d nodes"):format(name, #self.ids) }
  elseif formed_size > #self.ids then
    return { text = ("the cluster %s has %d nodes, and %s has no folder of the first %d. Give "
      .. "--nodes %d. With --id this node would start empty; if most machines are lost, see "
      .. "hearsay help clusters"):format(name, formed_size, self.root.path, #self.ids,
        formed_size) }
  end
  local ids = table.concat(vacant, " ")
  return self:missing_cluster(folders.absolute(self.root.path))
    or { may_retry = true, text = ("an id: the cluster %s has run before, and there is no folder "
      .. "of it in %s. Start in the directory that has it, or give another service its own "
      .. "--cluster. To replace a machine and its data, give --id with one of: %s")
      :format(name, self.root.path, ids) }
end

-- Takes an id that has no running holder, and no data on another machine.
---@param formed_size integer see peers.formed_size
---@return live.Folder?
---@return live.Refusal?
function Choice:take_free(formed_size)
  local cluster = { keeps_data = self.keeps_data or self.has_keepers, size = #self.ids,
    formed_size = formed_size }
  local temporary, vacant = nil, {}
  for _, id in ipairs(self:free_order()) do
    local folder, refusal
    if self.records[id].is_released or not id_rules.needs_name(self.holders[id], cluster) then
      folder, refusal = self:try(id, false)
    elseif id_rules.is_own(self:observe(id)) then
      refusal = self:busy(id) -- its host has the lock, but may be about to end
    elseif self.claim:probe(self.holders[id].name) ~= "here" then
      table.insert(vacant, id)
    end
    if folder then
      folder.is_provisional = true
      return folder
    elseif refusal and refusal.is_fatal then
      return nil, refusal
    elseif refusal and refusal.may_retry then
      temporary = refusal
    end
  end
  return nil, temporary or self:no_free_id(vacant, formed_size)
end

---@param wanted string?
---@return live.Folder?
---@return live.Refusal?
function Choice:take(wanted)
  if wanted then
    return self:try(wanted, true)
  end
  local folder, refusal = self:take_own()
  if folder or refusal then
    return folder, refusal
  end
  local size, why = peers.formed_size(self.claim, #self.ids)
  if not size then
    return nil, { text = "JetStream: " .. why, may_retry = true }
  end
  return self:take_free(size)
end

--- Chooses an id and claims it. Returns its results in the form that waiting.retry expects.
---@param claim live.Claim
---@param ids string[] the ids of all nodes
---@param root live.Root
---@param wanted string? the id that --id names
---@param is_for_tests? boolean whether the host has --allow-faults
---@return live.Folder? folder the locked folder of the claimed id
---@return string? why
---@return boolean? may_retry
function choice.take(claim, ids, root, wanted, is_for_tests)
  local ok, why, may_retry = claim:listen()
  if not ok then
    return nil, why, may_retry
  end
  local self = setmetatable({ claim = claim, root = root, ids = wanted and { wanted } or ids,
    all_ids = ids, keeps_data = root.keeps_data, has_keepers = false, folders = {}, holders = {},
    records = {}, is_for_tests = is_for_tests }, Choice)
  for _, id in ipairs(self.ids) do
    self.holders[id], why = claim:checked_holder(id)
    if not why then
      self.records[id], why = keepers.read(claim.bucket, id, self.holders[id])
    end
    if why then
      return nil, "JetStream: " .. why, true
    end
    self.folders[id] = folders.of(root, id)
    self.keeps_data = self.keeps_data or self.folders[id]:has_data()
    self.has_keepers = self.has_keepers or self.records[id].is_current
  end
  local folder, refusal = self:take(wanted)
  return folder, refusal and refusal.text, refusal and refusal.may_retry
end

return choice
