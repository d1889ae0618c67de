--- Chooses the id of a host: the one that it was given, that of a folder on this machine, or a free
--- one. A program that keeps data never gets an id that would hide data, or revive old data.
-- @module live.choice

local folders = require "live.folders"
local lists = require "sim.base.lists"
local peers = require "live.peers"

---@class live.Place
---@field folder live.Folder
---@field holder live.Holder

---@class live.Refusal
---@field text string
---@field may_retry? boolean
---@field is_final? boolean whether other ids would fail in the same way

---@class live.Choice
---@field claim live.Claim
---@field places live.Place[] one for each id
---@field keeps_data boolean
local Choice = {}
Choice.__index = Choice

local choice = {}

-- Whether another copy of the node's data has held the id since this one.
---@param place live.Place
---@return boolean
function Choice:is_replaced(place)
  local folder, disk = place.folder, place.holder.disk
  return disk ~= nil and disk ~= folder.disk
    and (folder.disk == nil or folder.bucket == self.claim.bucket.id)
end

---@param place live.Place
---@return live.Refusal
local function out_of_date(place)
  local folder = place.folder
  if not folder.disk then
    return { text = ("%s is missing or damaged, so %s may be out of date: %s last ran on %s. "
      .. "If that folder has its latest data, give --id %s"):format(folder.claim_path, folder.path,
      folder.id, place.holder.machine, folder.id) }
  end
  return { text = ("%s was replaced, by %s, so %s is out of date. To take the id back, empty that "
    .. "folder and give --id %s; to use its data anyway, delete %s and give --id %s"):format(
    folder.id, place.holder.machine, folder.path, folder.id, folder.claim_path, folder.id) }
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

-- Explains a folder that another host has locked.
---@param place live.Place
---@return live.Refusal
function Choice:in_use(place)
  local presence = self.claim:probe(place.holder.name)
  if presence == "gone" then
    return { text = place.folder.path .. ", which another host on this machine has locked",
      may_retry = true }
  elseif presence == "here" then
    return refusal_for(place.folder.id, "taken", place.holder.machine)
  end
  return refusal_for(place.folder.id, presence --[[@as live.Outcome]], place.holder.machine)
end

-- Locks the folder of an id, and takes the id.
---@param place live.Place
---@param is_named? boolean whether --id names it
---@return live.Folder?
---@return live.Refusal?
function Choice:try(place, is_named)
  local folder, holder = place.folder, place.holder
  local is_locked = folder:lock() -- nil if only the data itself can be written, as on a volume
  local why = self.keeps_data and is_locked == nil and folder:why_unwritable()
  if why then
    return nil, { text = why, is_final = true }
  elseif self.keeps_data and is_locked == false then
    return nil, self:in_use(place)
  elseif self.keeps_data and self:is_replaced(place) and folder:has_data()
    and (folder.disk or not is_named) then
    folder:unlock()
    return nil, out_of_date(place)
  end
  local disk = is_locked ~= false and not self:is_replaced(place) and folder.disk or nil
  local outcome, detail = self.claim:take(folder.id, holder, disk,
    is_named or disk ~= nil and disk == holder.disk)
  if outcome ~= "ours" then
    folder:unlock()
    return nil, refusal_for(folder.id, outcome, detail)
  end
  local ok, reason = folder:write_claim(self.claim.disk, self.claim.bucket.id)
  if self.keeps_data and not ok then
    return nil, { text = reason, is_final = true }
  end
  folder:make()
  return folder
end

-- Up to 0.8.0 a machine could take another id at each start, and got a folder for each. Several
-- such folders are unambiguous only if the whole cluster has run here.
---@param unclaimed live.Place[]
---@return live.Refusal?
function Choice:ambiguity(unclaimed)
  local is_spread = lists.find(self.places, function(place)
    return not place.folder:exists()
      or (place.holder.machine or self.claim.machine) ~= self.claim.machine
  end)
  if #unclaimed < 2 or not self.keeps_data or not is_spread then
    return nil
  end
  local paths = lists.map(unclaimed, function(place) return place.folder.path end)
  return { text = ("this machine has the folders %s; say with --id which node this is")
    :format(table.concat(paths, ", ")) }
end

-- Takes the id of a folder on this machine. Returns nothing if none binds this host.
---@return live.Folder?
---@return live.Refusal?
function Choice:take_own()
  local claimed, filled, empty, replaced = {}, {}, {}, {}
  for _, place in ipairs(self.places) do
    local folder = place.folder
    if folder:exists() and not self:is_replaced(place) then
      table.insert(folder.disk and claimed or folder:has_data() and filled or empty, place)
    elseif self.keeps_data and folder:has_data() then
      table.insert(replaced, place)
    end
  end
  local ambiguity = self:ambiguity(filled[1] and filled or empty)
  local binding
  for _, group in ipairs({ claimed, filled, empty, replaced }) do
    if group == filled and ambiguity then
      return nil, binding or ambiguity
    end
    for _, place in ipairs(group) do
      if place.folder:lock() ~= false then -- or another node of this machine has it
        local folder, refusal = self:try(place)
        if folder or self.keeps_data and refusal and (refusal.may_retry or refusal.is_final) then
          return folder, refusal
        elseif self.keeps_data and place.folder:has_data() then
          binding = binding or refusal
        end
      end
    end
  end
  return nil, binding
end

-- Looks at an id that only --id may take, and lists it if its holder is away.
---@param place live.Place
---@param vacant string[]
---@return live.Refusal? refusal if the host of our own folder is about to leave it
function Choice:look_at(place, vacant)
  if place.folder:exists() and not self:is_replaced(place) then
    return self:in_use(place)
  elseif self.claim:probe(place.holder.name) ~= "here" then
    table.insert(vacant, place.folder.id)
  end
  return nil
end

-- Takes an id that was never held. Without data to lose, one whose holder is gone will do.
-- If the cluster has formed with these ids, all were held, even if NATS has forgotten by whom.
---@param size integer with which the cluster has formed, or 0
---@return live.Folder?
---@return live.Refusal?
function Choice:take_free(size)
  local passing, vacant = nil, {}
  for _, was_held in ipairs({ false, true }) do
    for _, place in ipairs(self.places) do
      if (place.holder.name ~= nil) == was_held then
        local folder, refusal
        if self.keeps_data and (was_held and size > 0 or size == #self.places) then
          refusal = self:look_at(place, vacant)
        else
          folder, refusal = self:try(place)
          place.folder.is_provisional = self.keeps_data
        end
        if folder or refusal and refusal.is_final then
          return folder, refusal
        elseif refusal and refusal.may_retry then
          passing = refusal
        end
      end
    end
  end
  if not passing and vacant[1] then
    return nil, { text = ("the cluster %s has run before, and there is no folder of it in %s. "
      .. "Start in the directory that has it; or, to replace a machine and its data, give --id "
      .. "with one of: %s"):format(self.claim.cluster.name,
      self.places[1].folder.path:match("^(.*)/"), table.concat(vacant, " ")) }
  end
  return nil, passing or { text = ("the cluster %s has its %d nodes"):format(
    self.claim.cluster.name, #self.places) }
end

---@param wanted string?
---@return live.Folder?
---@return live.Refusal?
function Choice:take(wanted)
  if wanted then
    return self:try(self.places[1], true)
  end
  local folder, refusal = self:take_own()
  if folder or refusal then
    return folder, refusal
  end
  local size, why = peers.formed_size(self.claim, #self.places)
  if not size then
    return nil, { text = "JetStream: " .. why, may_retry = true }
  end
  return self:take_free(size)
end

--- Claims an id, for waiting.retry.
---@param claim live.Claim
---@param ids string[] of all nodes
---@param root live.Root
---@param wanted string? the id that --id names
---@return live.Folder? folder of the id, locked
---@return string? why
---@return boolean? may_retry
function choice.take(claim, ids, root, wanted)
  local ok, why, may_retry = claim:listen()
  if not ok then
    return nil, why, may_retry
  end
  local self = setmetatable({ claim = claim, places = {}, keeps_data = root.keeps_data }, Choice)
  for i, id in ipairs(wanted and { wanted } or ids) do
    local holder
    why = claim.bucket:check()
    if not why then
      holder, why = claim:holder(id)
    end
    if not holder then
      claim.bucket:recheck_later()
      return nil, "JetStream: " .. why, true
    end
    self.places[i] = { folder = folders.of(root, id), holder = holder }
  end
  local folder, refusal = self:take(wanted)
  return folder, refusal and refusal.text, refusal and refusal.may_retry
end

return choice
