--- Takes a *cut* of a node's folder: its files as they are at one instant, which can then be read
--- for any length of time while the program goes on. A cut has what a kill would have left.
---
--- That needs no copy, since a log only grows. A compaction renames a new file over the log, so a
--- file that we have opened stays whole. Only the header changes in place, and we keep that in
--- memory. The program is paused while we note the lengths, so that its files fit together.
---
--- Any other file may be overwritten in place. We can only check afterwards that it has not been.

local failure = require "sim.base.failure"
local files = require "sim.data.files"
local live = require "live.core"
local machine = require "hearsay.machine"
local system = require "sim.base.system"

local HEADER_BYTES, PADDED_VERSION = 40, 5 -- see core/store/wal_format.c
local ZEROS = ("\0"):rep(4096) -- records have no such run of zeros
local TAIL_BYTES = 64 -- of the padding, which we keep since a record may itself end in zeros
local MAX_PASSES = 20

---@class live.backups.CutFile
---@field name string its path in the folder
---@field file file*
---@field is_log boolean
---@field header string its first bytes
---@field synced_bytes integer the file never gets shorter than this
---@field data_bytes integer after these bytes, the cut has zeros
---@field bytes integer its length in the cut
---@field stamp? integer of a file that is no log; see machine.stamp

---@class live.backups.Cut
---@field path string the folder
---@field files live.backups.CutFile[]
local Cut = {}
Cut.__index = Cut

local cuts = {}

-- A draft of a log does not count. Without raft.stamp, Raft knows that its log is a copy.
---@param name string
---@return boolean
local function is_left_out(name)
  return name:find("%+new$") ~= nil or name:match("[^/]*$") == "raft.stamp"
end

---@param path string
---@return string[]
local function list(path)
  local names = {}
  for _, name in ipairs(system.is_folder(path) and files.below(path) or {}) do
    if not is_left_out(name) then
      table.insert(names, name)
    end
  end
  return names
end

---@param file file*
---@param at integer
---@param bytes integer
---@return string # shorter at the end of the file
local function read_at(file, at, bytes)
  file:seek("set", at)
  local text, why = file:read(bytes)
  return text or failure.need(not why and "", why)
end

-- Returns where the records of a log end, and its padding begins. O(log of the padding).
---@param file file*
---@param low integer the records reach at least this far
---@param high integer the length of the file
---@return integer
local function end_of_records(file, low, high)
  while high - low > #ZEROS do
    local middle = (low + high) // 2
    if read_at(file, middle, #ZEROS):find("^\0*$") then
      high = middle
    else
      low = middle + 1
    end
  end
  return low + #(read_at(file, low, high - low):match("^.*[^\0]") or "")
end

---@param self live.backups.Cut
---@param name string
local function add_file(self, name)
  local path = self.path .. "/" .. name
  local stamp, file = machine.stamp(path), failure.need(live.open_file(path))
  file:setvbuf("no")
  local header, bytes = read_at(file, 0, HEADER_BYTES), file:seek("end")
  local found = { name = name, file = file, header = header, is_log = files.is_log(header),
    synced_bytes = bytes, data_bytes = bytes, bytes = bytes }
  table.insert(self.files, found)
  if not found.is_log then
    found.stamp = stamp
  elseif #header == HEADER_BYTES and ("<I4"):unpack(header, 9) == PADDED_VERSION then
    local first_slot, _, second_slot = ("<i8I4i8"):unpack(header, 17)
    found.synced_bytes = math.min(math.max(first_slot, second_slot, HEADER_BYTES), bytes)
    found.data_bytes = end_of_records(file, found.synced_bytes, bytes)
    found.bytes = math.min(found.data_bytes + TAIL_BYTES, bytes)
  end
end

function Cut:close()
  for _, found in ipairs(self.files) do
    found.file:close()
  end
  self.files = {}
end

-- Opens all files anew, and returns a text that differs if any of them has changed.
---@param self live.backups.Cut
---@return string
local function pass(self)
  self:close()
  local marks = {}
  for i, name in ipairs(list(self.path)) do
    add_file(self, name)
    local found = self.files[i]
    marks[i] = ("%s %d %d %s"):format(name, found.data_bytes, found.stamp or 0, found.header)
  end
  return table.concat(marks, "\n")
end

-- A pause takes a moment to begin, so we look until two passes agree.
---@param self live.backups.Cut
---@return true
local function settle(self)
  local last, why
  for _ = 1, MAX_PASSES do
    local marks
    marks, why = failure.catch(pass, self) -- a file may be gone between the listing and its opening
    if marks and marks == last then
      return true
    end
    last = marks
  end
  self:close()
  return failure.raise(why or "another process keeps changing its files") --[[@as any]]
end

--- Takes a cut. Raises a failure if a file cannot be read.
---@param path string the folder, which need not exist
---@param process table? the program, if it runs; see live.core
---@return live.backups.Cut
function cuts.take(path, process)
  local self = setmetatable({ path = path, files = {} }, Cut)
  local _ <close> = process and setmetatable({}, { __close = function() process:pause(false) end })
  if process then
    process:pause(true)
  end
  settle(self)
  return self
end

--- Returns a part of a file. Raises a failure if it cannot be read.
---@param number integer the file's place in `files`
---@param at integer
---@param max_bytes integer
---@return string
function Cut:read(number, at, max_bytes)
  local found = self.files[number]
  local after = math.min(at + max_bytes, found.bytes)
  local text = found.header:sub(at + 1, after)
  local from = at + #text
  text = text .. read_at(found.file, from, math.max(math.min(after, found.data_bytes) - from, 0))
  failure.need(at + #text >= math.min(after, found.synced_bytes),
    found.name .. " became shorter during the copy")
  return text .. ("\0"):rep(after - at - #text) -- a log may drop changes that it has not synced
end

--- Returns the name of a file that may have been read in an inconsistent state, or nil.
---@param may_add_files boolean whether new files are known to be harmless, as a script's logs are
---@return string?
function Cut:changed_file(may_add_files)
  local is_known = {}
  for _, found in ipairs(self.files) do
    is_known[found.name] = true
    if found.stamp and found.stamp ~= machine.stamp(self.path .. "/" .. found.name) then
      return found.name
    end
  end
  for _, name in ipairs(may_add_files and {} or list(self.path)) do
    if not is_known[name] then
      return name
    end
  end
  return nil
end

return cuts
