--- The data folders of a cluster on this machine.
--
--     store/live/CLUSTER/ID         the program's files
--     store/live/CLUSTER/ID.claim   {"disk": .., "bucket": ..}, locked while a host runs
--
-- ID.claim is the claim file. It holds the disk id of this copy of the node's data, and the id of
-- the bucket that holds the claim. live.host explains these terms. If the services' data is in
-- another bucket, the field `origin` names that one (live.history). It is false if the node has
-- never used the services. A folder may lack its claim file: live.id_rules decides whether a host
-- may use it, and the host then writes the file.
--
-- Every program finds its folder in the environment variable HEARSAY_DATA.
--
-- A program with `--data DIR` keeps its files in DIR, so its folder here stays empty. If that
-- program is a script and the working directory is read-only, the claim files are in
-- DIR/.live/CLUSTER instead.
-- @module live.folders

local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local live = require "live.core"
local system = require "sim.base.system"

---@class live.Folder
---@field id string
---@field path string
---@field claim_path string
---@field data_path string where the program's files are: `path`, or where `--data DIR` puts them
---@field is_subfolder? boolean whether `data_path` is the script's own DIR/ID, and not its DIR
---@field disk? string the disk id in the claim file
---@field bucket? string the bucket id in the claim file
---@field origin? string the id of the bucket that has the services' data, by the claim file
---@field is_provisional? boolean true if the host took this id as a free id. The host gives it up
---   if another node's data shows that the cluster has run before
---@field replaces? string the machine that last held this id, if this machine had no folder for it
---@field file? table the claim file, while we have its lock; see live.files
local Folder = {}
Folder.__index = Folder

local folders = {}

---@class live.Root
---@field path string the directory that contains the nodes' folders
---@field keeps_data boolean whether the program's command names a folder for its data
---@field note? string a warning for the log
---@field own? string the DIR of `--data DIR`
---@field is_script? boolean whether the program keeps each node's files in a folder DIR/ID

---@param path string
---@return string
function folders.absolute(path)
  return path:find("^/") and path or ("%s/%s"):format(system.run("pwd") or ".", path)
end

-- Creates a folder, and checks that a file can be written in it.
---@param path string
---@return string? why the error; nil if the folder is writable
local function why_unwritable(path)
  local is_made, why = live.make_folder(path)
  if is_made then
    local probe = path .. "/.probe"
    local file
    file, why = io.open(probe, "a")
    if file then
      file:close()
      os.remove(probe)
      return nil
    end
  end
  return ("cannot write to %s: %s"):format(folders.absolute(path),
    assert(why):match("[^:%s][^:]*$"))
end

-- Finds out from a program's arguments where it keeps its data.
---@param args string[]
---@return {uses_ours: boolean?, own: string?, is_script: boolean?}
local function data_of(args)
  local data = {}
  for i, word in ipairs(args) do
    data.uses_ours = data.uses_ours or word:find("{data}", 1, true) ~= nil
    if word == "--data" then
      data.own = data.own or args[i + 1] or ""
    else
      data.own = data.own or word:match("^%-%-data=(.*)")
    end
    data.is_script = data.is_script or word:find("%.lua$") ~= nil
  end
  return data
end

--- Chooses where the folders and claim files of a cluster are.
---@param cluster string the cluster's name
---@param args string[] the program and its arguments
---@return live.Root?
---@return string? why the error, if the program's data folder cannot be written
function folders.root(cluster, args)
  local data, path = data_of(args), "store/live/" .. cluster
  if data.uses_ours or not data.own then
    return { path = path, keeps_data = data.uses_ours == true }
  end
  local function root_at(place)
    return { path = place, keeps_data = true, own = data.own ~= "" and data.own or nil,
      is_script = data.is_script or nil }
  end
  local beside_data = data.is_script and data.own ~= "" and data.own .. "/.live/" .. cluster
  if beside_data and system.is_folder(beside_data) then
    return root_at(beside_data)
  end
  local why = why_unwritable(path)
  if not why then
    return root_at(path)
  elseif not beside_data then
    return { path = path, keeps_data = false,
      note = why .. "; so it cannot note which id its data has. Give --id at each start" }
  end
  why = why_unwritable(data.own)
  return not why and root_at(beside_data) or nil, why
end

--- Returns the folder of a node. It need not exist on disk.
---@param root live.Root
---@param id string
---@return live.Folder
function folders.of(root, id)
  local path = root.path .. "/" .. id
  local own = root.own and root.is_script and root.own .. "/" .. id or root.own
  local folder = setmetatable({ id = id, path = path, claim_path = path .. ".claim",
    data_path = own or path, is_subfolder = own and root.is_script }, Folder)
  folder:read_claim()
  return folder
end

function Folder:read_claim()
  local claim = json.decode(system.read(self.claim_path) or "")
  if type(claim) == "table" and type(claim.disk) == "string" and claim.disk:find("^%x+$") then
    self.disk, self.bucket = claim.disk, claim.bucket
    self.origin = claim.origin ~= false and (claim.origin or claim.bucket) or nil
  end
end

--- Returns whether the node has run on this machine. Another host may just have written the claim
--- file and then created the folder. So we look for the folder first, and then read the claim file
--- again.
---@return boolean
function Folder:exists()
  local is_made = system.is_folder(self.path)
  self:read_claim()
  return self.disk ~= nil or is_made
end

--- Returns the folder's path in a form that stays right if the program changes its directory.
---@return string
function Folder:absolute_path()
  return folders.absolute(self.path)
end

--- Returns whether the folder under store/live has files. That proves that the program has run,
--- since nothing else writes there.
---@return boolean
function Folder:has_data()
  return live.has_files(self.path)
end

--- Returns whether the program would find files when it starts. This proves less than has_data,
--- since anybody may have put files into the DIR of `--data DIR`.
---@return boolean
function Folder:may_have_data()
  return live.has_files(self.data_path)
end

--- Creates the folder, and checks that a file can be written in it.
---@return string? why the error; nil if the folder is writable
function Folder:why_unwritable()
  return why_unwritable(self.path)
end

--- Locks the claim file, so that no other host on this machine uses the folder.
---@return boolean? is_locked false if another host holds the lock; nil if the file cannot be
---   written
function Folder:lock()
  if self.file then
    return true
  end
  live.make_folder(self.path:match("^(.*)/"))
  local file = live.lock(self.claim_path)
  if not file then
    return file
  end
  self.file = file
  self:read_claim()
  return true
end

--- Releases the lock. It also removes the claim file if that holds no claim, since `lock` may have
--- created it.
function Folder:unlock()
  if self.file then
    if not self.disk then
      os.remove(self.claim_path)
    end
    self.file:close()
    self.file = nil
  end
end

--- Writes the claim file, if we hold its lock and its content has changed.
---@param disk string
---@param bucket string
---@param origin? string by default, the origin stays as it is
---@return boolean? ok
---@return string? why
function Folder:write_claim(disk, bucket, origin)
  origin = origin or self.origin
  if not self.file or disk == self.disk and bucket == self.bucket and origin == self.origin then
    return true
  end
  self.disk, self.bucket, self.origin = disk, bucket, origin
  local claim = { disk = disk, bucket = bucket }
  if origin ~= bucket then
    claim.origin = origin or false
  end
  local ok, why = self.file:replace(json.encode(claim, true))
  return ok, why and ("%s: %s"):format(self.claim_path, why)
end

function Folder:make()
  live.make_folder(self.path)
end

--- Removes the claim file, and the folder if it is empty.
function Folder:give_up()
  os.remove(self.path)
  os.remove(self.claim_path)
end

function Folder:empty()
  system.run("rm -rf " .. kinds.quote(self.path))
  self:make()
end

return folders
