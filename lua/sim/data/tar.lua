--- Encodes and reads the headers of a tar file, in the POSIX format that every `tar` unpacks.
---
--- A member is a header of one block, and then its bytes, padded to whole blocks. A name that does
--- not fit into the header goes into an extended header before it. Two empty blocks end the file.

local BLOCK = 512
local NAME_BYTES = 100
local MAX_OCTAL = (1 << 33) - 1 -- a larger size is written in binary
local MAX_EXTENDED = 64 << 10
local FILE, FOLDER, EXTENDED = "0", "5", "x"
local SUM_AT, BLANK_SUM = 149, (" "):rep(8)

---@class sim.data.Member
---@field name string
---@field at integer the position of its first byte
---@field bytes integer

local tar = { END = ("\0"):rep(2 * BLOCK) }

--- Returns the zeros that follow a member of this length.
---@param bytes integer
---@return string
function tar.padding(bytes)
  return ("\0"):rep(-bytes % BLOCK)
end

---@param block string
---@param text string 8 bytes
---@return string
local function with_sum(block, text)
  return block:sub(1, SUM_AT - 1) .. text .. block:sub(SUM_AT + #text)
end

---@param block string
---@return integer
local function sum_of(block)
  local sum = 0
  for _, byte in ipairs({ with_sum(block, BLANK_SUM):byte(1, -1) }) do
    sum = sum + byte
  end
  return sum
end

---@param name string
---@param kind string
---@param bytes integer
---@param time integer
---@return string
local function block_of(name, kind, bytes, time)
  local size = bytes <= MAX_OCTAL and ("%011o"):format(bytes) or (">I4I8"):pack(1 << 31, bytes)
  local block = ("c100c8c8c8c12c12c8c1c100c6c249"):pack(name:sub(1, NAME_BYTES),
    kind == FOLDER and "0000700" or "0000600", "0000000", "0000000", size, ("%011o"):format(time),
    BLANK_SUM, kind, "", "ustar", "00")
  return with_sum(block, ("%06o\0 "):format(sum_of(block)))
end

--- Returns the header of a member that only its owner may read. Its length depends only on the
--- name, so it can be overwritten once the member's length is known.
---@param name string that of a folder ends with a slash
---@param bytes integer
---@param time integer when it was last changed, as from os.time
---@return string
function tar.header(name, bytes, time)
  local block = block_of(name, name:find("/$") and FOLDER or FILE, bytes, time)
  if #name <= NAME_BYTES then
    return block
  end
  local rest = (" path=%s\n"):format(name)
  local record = #rest + #tostring(#rest + #tostring(#rest)) .. rest -- it counts its own digits
  return block_of("extended", EXTENDED, #record, time) .. record .. tar.padding(#record) .. block
end

---@param block string
---@return string? name nil if the block is no valid header
---@return string kind
---@return integer bytes
local function parse(block)
  local size = block:sub(125, 136)
  local bytes = size:byte() == 0x80 and (">i8"):unpack(size, 5) or tonumber(size:match("%d*"), 8)
  if not bytes or bytes < 0 or tonumber(block:match("^%d*", SUM_AT), 8) ~= sum_of(block) then
    return nil, "", 0
  end
  return block:sub(1, NAME_BYTES):match("^[^\0]*"), block:sub(157, 157), bytes
end

--- Lists the files in a tar file. It reads only their headers.
---@param file file*
---@return sim.data.Member[] members those before any damage
---@return string? why what is wrong with the rest
function tar.list(file)
  local members, at, long_name = {}, 0, nil
  while true do
    local block = file:seek("set", at) and file:read(BLOCK) or ""
    if #block < BLOCK then
      return members, "it is cut short"
    elseif not block:find("[^\0]") then
      return members
    end
    local name, kind, bytes = parse(block)
    if not name or kind == EXTENDED and bytes > MAX_EXTENDED then
      return members, ("the header at byte %d is damaged"):format(at)
    elseif kind == FILE then
      table.insert(members, { name = long_name or name, at = at + BLOCK, bytes = bytes })
    end
    long_name = kind == EXTENDED and (file:read(bytes) or ""):match("^%d+ path=(.*)\n$") or nil
    at = at + BLOCK + bytes + #tar.padding(bytes)
  end
end

return tar
