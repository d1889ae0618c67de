--- The key `restore` in the bucket, which says how far the latest restore has come. live.restore
--- writes it, and explains its states. The hosts read it (live.backups.hold).

local json = require "hearsay.json"

local KEY = "restore"

---@class live.backups.Record
---@field attempt string names one run of the command
---@field state "stopping"|"replacing"|"over"
---@field kept? string the backup of the replaced data, from the state "replacing" on

local records = {}

--- Reads the record.
---@param bucket live.Bucket
---@return live.backups.Record|false|nil record false if there has been no restore; nil on an error
---@return any revision 0 if there is no record; or the error
function records.read(bucket)
  local text, revision = bucket:get(KEY)
  if text then
    return json.decode(text) or false, revision
  elseif revision then
    return nil, revision
  end
  return false, 0
end

--- Writes the record, unless it has changed. Returns as Bucket:put.
---@param bucket live.Bucket
---@param record live.backups.Record
---@param revision integer
---@return integer|false|nil revision
---@return string? why
function records.write(bucket, record, revision)
  local written, why = bucket:put(KEY, json.encode(record, true), revision)
  return written, why
end

return records
