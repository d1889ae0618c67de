--- Writes a backup, whose format is in sim.data.archive. The file gets its name only once it is
--- complete and durable. Closing the writer before that removes the file.

local archives = require "sim.data.archive"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local live = require "live.core"
local stored = require "hearsay.stored"
local system = require "sim.base.system"
local tar = require "sim.data.tar"
local token = require "live.token"

---@class live.backups.Writer
---@field path string
---@field draft string the file's name until it is complete
---@field file file*
---@field time integer
---@field checksums table<string, string>
local Writer = {}
Writer.__index = Writer

local writers = {}

---@param self live.backups.Writer
---@param ok any
---@param why string?
local function need(self, ok, why)
  failure.need(ok, ("cannot write %s: %s"):format(self.path, why))
end

--- Adds a member.
---@param name string
---@param fill fun(write: fun(bytes: string)) passes the member's bytes to `write`
---@return sim.data.Member
function Writer:add(name, fill)
  local file, long_name, sum = self.file, archives.TOP .. name, 0
  local header_at = file:seek()
  need(self, file:write(tar.header(long_name, 0, self.time)))
  local member = { name = name, at = file:seek(), bytes = 0 }
  fill(function(bytes)
    need(self, file:write(bytes))
    sum, member.bytes = stored.checksum(sum, bytes), member.bytes + #bytes
  end)
  need(self, file:write(tar.padding(member.bytes)))
  need(self, file:seek("set", header_at))
  need(self, file:write(tar.header(long_name, member.bytes, self.time)))
  need(self, file:seek("end"))
  self.checksums[name] = archives.checksum_text(sum)
  return member
end

---@param name string
---@param text string
function Writer:add_text(name, text)
  self:add(name, function(write) write(text) end)
end

--- Checks a member that is a log, as a node would when it opens the file.
---@param member sim.data.Member
---@return string? damage
function Writer:find_damage(member)
  return select(2, stored.check_log(self.draft, member.at, member.bytes))
end

---@param manifest sim.data.Manifest
function Writer:finish(manifest)
  self:add_text(archives.MANIFEST, json.encode(manifest, true) .. "\n")
  self:add_text(archives.CHECKSUMS, json.encode(self.checksums, true) .. "\n")
  need(self, self.file:write(tar.END))
  need(self, live.sync_file(self.file))
  need(self, live.rename(self.draft, self.path))
end

function Writer:__close()
  self.file:close()
  os.remove(self.draft)
end

--- Begins a backup. Raises a failure if the file exists or cannot be written.
---@param path string
---@return live.backups.Writer
function writers.open(path)
  failure.need(not system.exists(path),
    path .. " exists, and a backup never replaces a file. Choose another name")
  local self = setmetatable({ path = path, draft = ("%s.part-%s"):format(path, token():sub(1, 8)),
    time = os.time(), checksums = {} }, Writer)
  local file, why = live.create_file(self.draft)
  need(self, file, why and why:match("[^:%s][^:]*$"))
  self.file = file
  need(self, file:write(tar.header(archives.TOP, 0, self.time)))
  self:add_text(archives.VERSION, archives.FORMAT .. "\n")
  return self
end

return writers
