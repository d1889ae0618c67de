--- Records in the bucket which nodes keep data on their disks.
--
-- Every program is offered a folder, so its command does not show whether it keeps data. The host
-- finds that out once the program has written a file, and then writes its disk id to the key
-- `data.ID`. A host without a folder reads these keys before it takes an id: see invariants 6 and 9
-- of live.host. The key has one of these values:
--
--     DISK        the node has had data on this disk. Another disk may hold the id by now
--     lost.DISK   an operator has given up the data that this disk had
--     empty       a test has erased the data
-- @module live.keepers

local claims = require "live.claim"

local RETRY = 5 -- seconds until a failed write is repeated; the write blocks the host
local LOST = "lost."

---@class live.Record what the bucket says about a node's data
---@field has_had_data boolean whether the node has had data, which nobody has given up
---@field is_current boolean whether the id's last holder has that data
---@field is_released boolean whether any host may take the id, since its data was given up
---@field revision integer

---@class live.Keeper
---@field claim live.Claim
---@field recorded_in? string the id of the bucket that has our record
---@field next_try number
local Keeper = {}
Keeper.__index = Keeper

local keepers = {}

---@param claim live.Claim
---@return live.Keeper
function keepers.new(claim)
  return setmetatable({ claim = claim, next_try = 0 }, Keeper)
end

--- Writes the record if the folder has data and the bucket lacks the record. Call it only while the
--- lease is valid.
---@param now number
---@param folder live.Folder
---@param has_caught_up boolean whether the program serves, and does not lag. Until then, the files
---   of a replacement do not count as the cluster's data
function Keeper:tick(now, folder, has_caught_up)
  local claim = self.claim
  local bucket_id = claim.bucket.id
  if self.recorded_in == bucket_id or now < self.next_try
    or folder.replaces and not has_caught_up or not folder:may_have_data() then
    return
  elseif claim.bucket:put("data." .. claim.id, claim.disk) then
    self.recorded_in = bucket_id
  else
    self.next_try = now + RETRY
  end
end

--- Withdraws the record, after the host has emptied the folder on purpose.
function Keeper:forget()
  self.recorded_in = nil
  self.claim.bucket:put("data." .. self.claim.id, "")
end

---@param bucket live.Bucket
---@param id string
---@param holder live.Holder the id's last holder
---@return live.Record?
---@return string? why the error of JetStream
function keepers.read(bucket, id, holder)
  local text, revision = bucket:get("data." .. id)
  if not text and revision then
    return nil, revision
  end
  text = text or ""
  return { has_had_data = text:find("^%x+$") ~= nil, is_current = text == holder.disk,
    is_released = text == LOST .. (holder.disk or ""), revision = revision or 0 }
end

-- Reads the last holder of an id, and its record.
---@param claim live.Claim
---@param id string
---@return {holder: live.Holder, record: live.Record}?
---@return string? why the error of JetStream
local function look_up(claim, id)
  local holder, why = claim:holder(id)
  if not holder then
    return nil, why
  end
  local record, reason = keepers.read(claim.bucket, id, holder)
  return record and { holder = holder, record = record }, reason
end

--- Returns whether a node that starts empty can fetch the cluster's data: at least half of the
--- nodes that have had data run, and still have it. With fewer, the folders are more likely missing
--- than lost, and the nodes that remain may lack acknowledged writes.
---@param claim live.Claim
---@param ids string[] the ids of all nodes
---@return boolean?
---@return string? why the error of JetStream
function keepers.can_replace(claim, ids)
  local keeping, running = 0, 0
  for _, id in ipairs(ids) do
    local found, why = look_up(claim, id)
    if not found then
      return nil, why
    elseif found.record.has_had_data then
      keeping = keeping + 1
    end
    if found.record.is_current and claim:probe(found.holder.name) == "here" then
      running = running + 1
    end
  end
  return 2 * running >= keeping
end

--- Gives up the data of these nodes. It changes nothing if one of them runs.
---@param bucket live.Bucket
---@param ids string[]
---@return boolean? ok
---@return string? why
function keepers.release(bucket, ids)
  local claim, by_id = claims.new(bucket), {}
  for _, id in ipairs(ids) do
    local found, why = look_up(claim, id)
    if not found then
      return nil, why
    end
    local presence = claim:probe(found.holder.name)
    if presence == "here" or presence == "draining" then
      return nil, ("%s runs, on %s; name only nodes that lack their data")
        :format(id, found.holder.machine)
    end
    by_id[id] = found
  end
  for id, found in pairs(by_id) do
    local revision, why = bucket:put("data." .. id, LOST .. (found.holder.disk or ""),
      found.record.revision)
    if not revision then
      return nil, why or id .. " has just started with its data"
    end
  end
  return true
end

return keepers
