--- Records in the bucket which nodes keep data on their disks.
--
-- Every program is offered a folder, so its command does not show whether it keeps data. The host
-- finds that out once the program has written a file, and then writes its disk id to the key
-- `data.ID`. A host without a folder reads these keys before it takes a free id: see invariant 6 of
-- live.host. A record lapses when another disk takes the id.
-- @module live.keepers

local RETRY = 5 -- seconds until a failed write is repeated; the write blocks the host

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
function Keeper:tick(now, folder)
  local claim = self.claim
  local bucket_id = claim.bucket.id
  if self.recorded_in == bucket_id or now < self.next_try or not folder:has_data() then
    return
  elseif claim.bucket:put("data." .. claim.id, claim.disk) then
    self.recorded_in = bucket_id
  else
    self.next_try = now + RETRY
  end
end

--- Returns whether the last holder of any of these ids has data on its disk.
---@param claim live.Claim
---@param ids string[]
---@param holders table<string, live.Holder> by id
---@return boolean?
---@return string? why the error of JetStream
function keepers.any(claim, ids, holders)
  for _, id in ipairs(ids) do
    local disk, why = claim.bucket:get("data." .. id)
    if not disk and why then
      return nil, why
    elseif disk and disk == holders[id].disk then
      return true
    end
  end
  return false
end

return keepers
