--- The format of a backup, and its reader. live.backups.writer writes it.
---
--- A backup is a tar file with these members in the folder hearsay-backup:
---
---     format              the version of this format, as a line of text. It comes first
---     services.jsonl      the values of the services, a line [name in the bucket, text] for each.
---                         A name may repeat, and then its last line counts
---     nodes/ID/script/..  the node's script, and the modules beside it that it requires
---     nodes/ID/data/..    the node's folder, as store/live/CLUSTER/ID has it
---     manifest.json       see sim.data.Manifest
---     checksums.json      for each other member, its CRC32C in hexadecimal

local failure = require "sim.base.failure"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local machine = require "hearsay.machine"
local stored = require "hearsay.stored"
local tar = require "sim.data.tar"

local PIECE_BYTES = 256 << 10

---@class sim.data.SavedNode
---@field machine string
---@field words string[] the script's name and its parameters, or the command of another program
---@field script? string the hash of the script, as the status shows it
---@field files integer how many files its folder had
---@field bytes integer their total length

---@class sim.data.SavedServices
---@field count integer the number of lines in services.jsonl
---@field largest_bytes integer the length of the longest value
---@field bucket string the id of the bucket
---@field timestamp integer lin-tso had given out no higher timestamp

---@class sim.data.Manifest
---@field time integer when the backup began, as from os.time
---@field cluster string
---@field release string
---@field ids string[] all nodes of the cluster
---@field nodes table<string, sim.data.SavedNode?> those that are in the backup
---@field services? sim.data.SavedServices nil if their values are missing
---@field gaps string[] a sentence for each part that is missing or damaged

---@class sim.data.Archive
---@field path string
---@field file file*
---@field members sim.data.Member[] with names that lack the top folder
---@field by_name table<string, sim.data.Member?>
---@field checksums table<string, string?>
---@field manifest sim.data.Manifest
local Archive = {}
Archive.__index = Archive

local archives = { FORMAT = 1, TOP = "hearsay-backup/", VERSION = "format",
  SERVICES = "services.jsonl", MANIFEST = "manifest.json", CHECKSUMS = "checksums.json" }

--- Returns the start of the names of a node's members.
---@param id string
---@param part "data"|"script"
---@return string
function archives.folder(id, part)
  return ("nodes/%s/%s/"):format(id, part)
end

---@param sum integer
---@return string
function archives.checksum_text(sum)
  return ("%08x"):format(sum)
end

---@param why string
function Archive:refuse(why)
  failure.raise(("%s is damaged: %s"):format(self.path, why))
end

--- Returns an iterator over the bytes of a member. It raises a failure after Ctrl-C.
---@param member sim.data.Member
---@param bytes? integer the length of each piece but the last
---@return fun(): string?
function Archive:pieces(member, bytes)
  local done = 0
  return function()
    if done == member.bytes then
      return nil
    end
    failure.need(machine.wait(0), "interrupted")
    self.file:seek("set", member.at + done)
    local piece, why = self.file:read(math.min(bytes or PIECE_BYTES, member.bytes - done))
    done = done + #(piece or self:refuse(why or "it is cut short"))
    return piece
  end
end

---@param name string
---@return string
function Archive:text(name)
  local member = self.by_name[name] or self:refuse(("it lacks %s"):format(name))
  ---@cast member sim.data.Member
  return self:pieces(member, member.bytes)() or ""
end

--- Raises a failure unless a member has its checksum.
---@param member sim.data.Member
function Archive:check(member)
  local sum = 0
  for piece in self:pieces(member) do
    sum = stored.checksum(sum, piece)
  end
  if self.checksums[member.name] ~= archives.checksum_text(sum) then
    self:refuse(("%s has a wrong checksum"):format(member.name))
  end
end

--- Raises a failure unless all members have their checksums.
function Archive:check_all()
  for _, member in ipairs(self.members) do
    if member.name ~= archives.CHECKSUMS then
      self:check(member)
    end
  end
end

--- Returns the files of a node's folder.
---@param id string
---@return {name: string, member: sim.data.Member}[] files with their paths in that folder
function Archive:files_of(id)
  local start = archives.folder(id, "data")
  return lists.map(self.members, function(member)
    return member.name:sub(1, #start) == start
      and { name = member.name:sub(#start + 1), member = member } or nil
  end)
end

--- Returns an iterator over the names and texts of the services' values, the oldest first.
---@return fun(): string?, string?
function Archive:values()
  local member = assert(self.by_name[archives.SERVICES])
  local next_piece, text, at = self:pieces(member), "", 1
  return function()
    local line_end = text:find("\n", at, true)
    while not line_end do
      local piece = next_piece()
      if not piece then
        return nil
      end
      text, at = text:sub(at) .. piece, 1
      line_end = text:find("\n", 1, true)
    end
    local pair = assert(json.decode(text:sub(at, line_end)))
    at = line_end + 1
    return pair[1], pair[2]
  end
end

function Archive:__close()
  self.file:close()
end

-- Raises a failure unless the file begins as a backup of a version that we know.
---@param self sim.data.Archive
local function check_format(self)
  failure.need(self.by_name[archives.VERSION], self.path .. " is not a backup of Hearsay. For one "
    .. "that was made without this command, see hearsay help operations#restore")
  local version = math.tointeger(tonumber(self:text(archives.VERSION)))
  if version and version > archives.FORMAT then
    failure.raise(("%s has format %d, and this release knows formats up to %d. Install the release "
      .. "that wrote it"):format(self.path, version, archives.FORMAT))
  end
end

--- Opens a backup, and checks that it has all its members. Of their contents, it checks only the
--- manifest. Raises a failure if the file cannot be used.
---@param path string
---@return sim.data.Archive
function archives.open(path)
  local file, why = io.open(path, "rb")
  local self = setmetatable({ path = path, file = failure.need(file, why), by_name = {} }, Archive)
  self.members, why = tar.list(self.file)
  for _, member in ipairs(self.members) do
    member.name = member.name:sub(#archives.TOP + 1)
    self.by_name[member.name] = member
  end
  check_format(self)
  if why then
    self:refuse(why)
  end
  local checksums = json.decode(self:text(archives.CHECKSUMS))
  self.checksums = type(checksums) == "table" and checksums
    or self:refuse(archives.CHECKSUMS .. " is not JSON")
  for name in pairs(self.checksums) do
    if not self.by_name[name] then
      self:refuse(("it lacks %s"):format(name))
    end
  end
  local manifest = self:text(archives.MANIFEST)
  self:check(assert(self.by_name[archives.MANIFEST]))
  self.manifest = assert(json.decode(manifest))
  return self
end

return archives
