--- Reads the header of a binary to find out whether this machine can run it.

local format = require "sim.base.format"
local kinds = require "sim.base.kinds"
local obstacles = require "sim.program.obstacles"
local system = require "sim.base.system"

local HEADER = 20 -- bytes, enough to include the processor field of an ELF header
local FIRST_PAGE = 4096 -- bytes to read for the ELF segment table
local PT_INTERP = 3 -- the type of the segment that holds the loader's path
local CANNOT_EXECUTE, NOT_FOUND = 126, 127 -- exit statuses of a shell

-- The magic numbers of ELF, Mach-O, universal Mach-O and PE files.
local SYSTEMS = { ["\x7fELF"] = "Linux", ["\xcf\xfa\xed\xfe"] = "macOS",
  ["\xca\xfe\xba\xbe"] = "macOS", ["MZ\x90\0"] = "Windows" }
local ELF_PROCESSORS = { ["\x3e\0"] = "x86-64", ["\xb7\0"] = "arm64" }
local BY_UNAME = { Linux = "Linux", Darwin = "macOS", x86_64 = "x86-64", aarch64 = "arm64" }

---@class sim.Platform
---@field system string?
---@field processor string?

local binaries = {}

local host ---@type sim.Platform?

---@return sim.Platform
local function this_machine()
  if not host then
    local name, processor = (system.run("uname -sm") or ""):match("(%S+) (%S+)")
    host = { system = BY_UNAME[name], processor = BY_UNAME[processor] }
  end
  return host
end

--- Returns the platform that a file is built for. `system` is nil unless the file is machine code.
---@param path string
---@return sim.Platform
function binaries.platform(path)
  local file <close> = io.open(path, "rb")
  local header = file and not path:find("%.class$") and file:read(HEADER) or ""
  local name = SYSTEMS[header:sub(1, 4)]
  return { system = name, processor = name == "Linux" and ELF_PROCESSORS[header:sub(19)] or nil }
end

-- Returns the path of the dynamic loader that a 64-bit ELF file needs, such as musl's or Nix's.
---@param path string
---@return string?
local function loader_of(path)
  local file <close> = io.open(path, "rb")
  local head = file and file:read(FIRST_PAGE) or ""
  if #head < FIRST_PAGE or not head:find("^\x7fELF\2\1") then
    return nil
  end
  local first = string.unpack("<I4", head, 33) -- e_phoff
  local size, count = string.unpack("<I2I2", head, 55) -- e_phentsize, e_phnum
  for i = 0, count - 1 do
    local segment = head:sub(first + i * size + 1, first + i * size + 12)
    if #segment == 12 and string.unpack("<I4", segment) == PT_INTERP then
      return head:match("^([^\0]+)\0", string.unpack("<I4", segment, 9) + 1)
    end
  end
  return nil
end

--- Explains why a binary does not match this machine. Returns nil if it matches or is not a binary.
---@param path string
---@return string?
function binaries.why_foreign(path)
  local platform = binaries.platform(path)
  for _, aspect in ipairs({ "system", "processor" }) do
    local ours = platform[aspect] and this_machine()[aspect]
    if ours and ours ~= platform[aspect] then
      return ("is built for %s, and this is %s"):format(platform[aspect], ours)
    end
  end
  local loader = loader_of(path)
  return loader and not system.exists(loader)
    and ("is built for a system with the loader %s"):format(format.clean(loader)) or nil
end

-- Returns whether a foreign binary runs anyway. Linux may have an emulator, as under Docker Desktop
-- and WSL, and the only way to find out is to start the binary.
---@param path string
---@return boolean
local function is_emulated(path)
  return this_machine().system == "Linux" and binaries.platform(path).system ~= "macOS"
    and system.run(("command -v bash && { timeout 1 bash -c '\"$0\"' %s </dev/null >/dev/null "
      .. "2>&1; case $? in %d | %d) false; esac; }")
      :format(kinds.quote(path), CANNOT_EXECUTE, NOT_FOUND)) ~= nil
end

--- Raises a failure if a file is a binary that this machine cannot run.
---@param path string
function binaries.check(path)
  local why = binaries.why_foreign(path)
  obstacles.need(not why or is_emulated(path), path,
    ("%s %s, so it could not run. Build it here, or give its source")
      :format(kinds.quote(path), why))
end

return binaries
