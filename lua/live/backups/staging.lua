--- Receives the files of a restore beside a node's folder, and then puts them in its place.
---
---     FOLDER                  the node's data
---     FOLDER.incoming         the files so far. The next restore removes any that are left
---     FOLDER.before-ATTEMPT   the data that a restore has replaced. Nothing removes it

local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local folders = require "hearsay.folders"
local live = require "live.core"
local system = require "sim.base.system"

local SYNC_BYTES = 4 << 20 -- a sync blocks the host, so it must not have more to write
local MAX_LINKS = 16

---@class live.backups.Staging
---@field path string the node's folder
---@field incoming string
---@field draft? {file: file*, unsynced_bytes: integer} the file that is being written
local Staging = {}
Staging.__index = Staging

local stagings = {}

-- If the folder is a link, the restored data belongs on the disk that it leads to.
---@param path string
---@return string
local function without_link(path)
  for _ = 1, MAX_LINKS do
    path = path:gsub("(.)/+$", "%1")
    local target = folders.read_link(path)
    if not target then
      break
    end
    path = target:find("^/") and target or (path:match("^.*/") or "") .. target
  end
  return path
end

---@param path string
local function make_folder(path)
  local ok, why = live.make_folder(path)
  failure.need(ok, ("cannot make %s: %s"):format(path, why))
end

-- A mount point cannot be renamed. It shows in that nothing can be moved into it.
---@param self live.backups.Staging
---@return boolean
local function can_swap(self)
  local probe = "/.restore-probe"
  make_folder(self.path)
  make_folder(self.incoming .. probe)
  return os.rename(self.incoming .. probe, self.path .. probe) and os.remove(self.path .. probe)
    and not ("/" .. self.path):find("/%.%.?$") or false
end

--- Removes the files that have come so far.
function Staging:discard()
  if self.draft then
    self.draft.file:close()
    self.draft = nil
  end
  system.run("rm -rf " .. escape.path(self.incoming))
end

--- Prepares for the files of a restore. Raises a failure if the folder could not be replaced.
---@param path string the node's folder
---@return live.backups.Staging
function stagings.begin(path)
  path = without_link(path)
  local self = setmetatable({ path = path, incoming = path .. ".incoming" }, Staging)
  self:discard()
  failure.need(not system.exists(self.incoming), "cannot remove " .. self.incoming)
  if not can_swap(self) then
    self:discard()
    failure.raise(("%s cannot be renamed, as when it is a mount point. Keep the data in a folder "
      .. "below it"):format(path))
  end
  return self
end

--- Adds the next bytes of a file. Once its last bytes have come, the file is durable.
---@param name string its path in the folder
---@param bytes string
---@param is_last boolean
function Staging:write(name, bytes, is_last)
  failure.need(not ("/" .. name .. "/"):find("/%.?%.?/"), name .. " is no name inside a folder")
  local path = self.incoming .. "/" .. name
  if not self.draft then
    make_folder(path:match("^(.*)/"))
    self.draft = { file = failure.need(live.create_file(path .. "+new")), unsynced_bytes = 0 }
  end
  local draft = assert(self.draft)
  local ok, why = draft.file:write(bytes)
  draft.unsynced_bytes = draft.unsynced_bytes + #bytes
  if ok and (is_last or draft.unsynced_bytes >= SYNC_BYTES) then
    draft.unsynced_bytes = 0
    ok, why = live.sync_file(draft.file)
  end
  failure.need(ok, ("cannot write %s: %s"):format(path, why))
  if is_last then
    draft.file:close()
    self.draft = nil
    failure.need(live.rename(path .. "+new", path))
  end
end

--- Sets the node's folder aside, and gives the new one its name. The program must not run.
---@param attempt string names this restore
---@return string? kept where the old folder is now; nil if it had no files
function Staging:swap(attempt)
  local kept = ("%s.before-%s"):format(self.path, attempt)
  local has_files = live.has_files(self.path)
  failure.need(live.rename(self.path, kept))
  failure.need(live.rename(self.incoming, self.path))
  if not has_files then
    system.run("rm -rf " .. escape.path(kept))
  end
  return has_files and kept or nil
end

return stagings
