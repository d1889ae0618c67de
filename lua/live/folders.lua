--- The data folders of a cluster on this machine.
--
--     store/live/CLUSTER/ID         the program's files
--     store/live/CLUSTER/ID.claim   {"disk": .., "bucket": ..}, locked while a host runs
--
-- `disk` is a random name for this copy of the node's data. The bucket with the id `bucket` has
-- recorded it (live.seat). Folders of 0.8.0 and earlier have no claim.
-- @module live.folders

local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local live = require "live.core"
local system = require "sim.base.system"

---@class live.Folder
---@field id string
---@field path string
---@field claim_path string
---@field disk? string
---@field bucket? string
---@field is_guess? boolean whether it is new, for data, and has its id only because that was free
---@field file? file* the claim, while we have its lock
local Folder = {}
Folder.__index = Folder

local folders = {}

--- The folder of a node, which need not exist.
---@param cluster string its name
---@param id string
---@return live.Folder
function folders.of(cluster, id)
  local path = ("store/live/%s/%s"):format(cluster, id)
  local folder = setmetatable({ id = id, path = path, claim_path = path .. ".claim" }, Folder)
  folder:read_claim()
  return folder
end

function Folder:read_claim()
  local claim = json.decode(system.read(self.claim_path) or "")
  if type(claim) == "table" and type(claim.disk) == "string" and claim.disk:find("^%x+$") then
    self.disk, self.bucket = claim.disk, claim.bucket
  end
end

--- Whether the node has run here. Another host may just have claimed the folder and then made it,
--- so this reads the claim again, after it has looked for the folder.
---@return boolean
function Folder:exists()
  local is_made = system.is_folder(self.path)
  self:read_claim()
  return self.disk ~= nil or is_made
end

---@return boolean
function Folder:has_data()
  return system.is_folder(self.path) and system.run("ls -A " .. kinds.quote(self.path)) ~= ""
end

--- Keeps other hosts of this machine away.
---@return boolean? is_locked false if another host has it; nil on an error
---@return string? why
function Folder:lock()
  if self.file then
    return true
  end
  system.run("mkdir -p " .. kinds.quote(self.path:match("^(.*)/")))
  local file, why = io.open(self.claim_path, "a")
  if not file then
    return nil, why
  elseif not live.lock(file) then
    file:close()
    return false
  end
  self.file = file
  self:read_claim()
  return true
end

function Folder:unlock()
  if self.file then
    if not self.disk then
      os.remove(self.claim_path)
    end
    self.file:close()
    self.file = nil
  end
end

--- Writes the claim if it has changed, and if we have its lock.
---@param disk string
---@param bucket string
---@return boolean? ok
---@return string? why
function Folder:claim(disk, bucket)
  if not self.file or disk == self.disk and bucket == self.bucket then
    return true
  end
  self.disk, self.bucket = disk, bucket
  local ok, why = live.rewrite(self.file, json.encode({ disk = disk, bucket = bucket }, true))
  return ok, why and ("%s: %s"):format(self.claim_path, why)
end

function Folder:make()
  system.run("mkdir -p " .. kinds.quote(self.path))
end

--- Removes the claim, and the folder if it is empty.
function Folder:give_up()
  os.remove(self.path)
  os.remove(self.claim_path)
end

function Folder:empty()
  system.run("rm -rf " .. kinds.quote(self.path))
  self:make()
end

return folders
