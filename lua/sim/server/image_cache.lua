--- Caches the disk images that `prepare` makes, so that later commands can reuse them. Only the
--- user can read the cache's folder.
---
--- An entry is one file. It holds a checksum, the size of the input list, the input list, and the
--- image. The inputs are the real files that the image depends on. An entry is valid only if its
--- checksum matches and no input has changed.
---
--- Commands need no lock, because an entry is renamed into place once complete, and a reader works
--- on a copy. Any failure here only means that `prepare` runs again.

local assets = require "sim.base.assets"
local escape = require "sim.base.escape"
local images = require "hearsay.images"
local lists = require "sim.base.lists"
local system = require "sim.base.system"

---@class sim.ImageCache
---@field folder string
---@field max_bytes integer the limit on the total size of all entries
---@field max_entries integer
local Cache = {}
Cache.__index = Cache

local image_cache = {}

local HEADER = "<i8I4"
local CHUNK_BYTES = 1 << 18
local MAX_BYTES, MAX_ENTRIES = 1 << 30, 200

--- Opens the cache. Returns nil if its folder cannot be created or belongs to another user.
---@param folder string? default: ~/.cache/hearsay/prepared
---@return sim.ImageCache?
function image_cache.open(folder)
  local home = assets.user_cache()
  folder = folder or home and home .. "/prepared"
  if not folder or not system.run(('f=%s; mkdir -p "$f" && test -O "$f" && chmod 700 "$f"')
    :format(escape.shell(folder))) then
    return nil
  end
  return setmetatable({ folder = folder, max_bytes = MAX_BYTES, max_entries = MAX_ENTRIES }, Cache)
end

---@param inputs string[] see TURN_NOTE_INPUT in core/sim/turn/turn.h
---@return boolean
local function are_unchanged(inputs)
  for _, input in ipairs(inputs) do
    local aspect, stamp, path = input:match("^(%l+) (%-?%d+) (.+)$")
    if not path or images.stamps(path)[aspect] ~= tonumber(stamp) then
      return false
    end
  end
  return true
end

-- Copies the rest of `from` to `to`. Returns `checksum` updated with the copied bytes, or nil on
-- failure.
---@param from file*
---@param to file*
---@param checksum integer
---@return integer?
local function copy(from, to, checksum)
  while true do
    local chunk, why = from:read(CHUNK_BYTES)
    if not chunk then
      return not why and to:flush() and checksum or nil
    elseif not to:write(chunk) then
      return nil
    end
    checksum = images.hash(chunk, checksum)
  end
end

---@private
---@param key string
---@return string
function Cache:path_of(key)
  return ("%s/%016x.image"):format(self.folder, images.hash(key, 0))
end

--- Copies the cached image for a key into the empty file `image`. Returns false if there is no
--- valid entry. The caller must then discard the file, which may be partly written.
---@param key string
---@param image file*
---@return boolean is_valid
function Cache:load(key, image)
  local path = self:path_of(key)
  local entry <close> = io.open(path, "rb")
  local header = entry and entry:read(HEADER:packsize())
  if not entry or not header or #header < HEADER:packsize() then
    return false
  end
  local checksum, list_bytes = HEADER:unpack(header)
  local list = list_bytes < entry:seek("end") and entry:seek("set", #header)
    and entry:read(list_bytes)
  if not list or not are_unchanged(lists.matches(list, "[^\n]+"))
    or copy(entry, image, images.hash(key .. list, 1)) ~= checksum then
    return false
  end
  system.run("touch -c " .. escape.shell(path))
  return true
end

-- Removes the least recently used entries until the cache fits its limits. A temporary file left by
-- a killed command counts as an entry.
---@private
function Cache:trim()
  local names = system.run("QUOTING_STYLE=literal ls -t " .. escape.shell(self.folder)) or ""
  local bytes = 0
  for count, name in ipairs(lists.matches(names, "%x+%.image%S*")) do
    local path = self.folder .. "/" .. name
    local entry <close> = io.open(path, "rb")
    bytes = bytes + (entry and entry:seek("end") or 0)
    if count > self.max_entries or bytes > self.max_bytes then
      os.remove(path)
    end
  end
end

---@param path string
---@param key string
---@param list string the inputs, one per line
---@param image file*
---@return boolean is_whole
local function write_entry(path, key, list, image)
  local entry <close> = io.open(path, "wb")
  if not entry or not entry:write(HEADER:pack(0, 0), list) or not image:seek("set") then
    return false
  end
  local checksum = copy(image, entry, images.hash(key .. list, 1))
  return (checksum and entry:seek("set") and entry:write(HEADER:pack(checksum, #list))
    and entry:flush()) ~= nil
end

--- Stores an image, unless it is too large or one of its input files has changed since it was made.
---@param key string everything that determines the image, other than its input files
---@param image file*
---@param inputs string[]
function Cache:save(key, image, inputs)
  local path, list = self:path_of(key), table.concat(inputs, "\n")
  if HEADER:packsize() + #list + image:seek("end") > self.max_bytes
    or not are_unchanged(inputs) then
    return
  end
  local draft = system.run("mktemp " .. escape.shell(path .. ".XXXXXX"))
  if draft and not (write_entry(draft, key, list, image) and os.rename(draft, path)) then
    os.remove(draft)
  end
  self:trim()
end

return image_cache
