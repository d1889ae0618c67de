--- Replaces {dir} with the folder of the server file.

local escape = require "sim.base.escape"
local system = require "sim.base.system"

---@class sim.ServerFolder
---@field real string the folder's absolute path
---@field seen string the path under which nodes see the folder
---@field is_used boolean true once {dir} has been replaced in some string
local Folder = {}
Folder.__index = Folder

local folder = {}

-- If the folder's path has characters that need quoting, {dir} becomes this symbolic link to the
-- folder. We cannot quote the path, because commands, scripts and configuration files all quote
-- differently.
local LINK = "/hearsay-dir"

local absolute = {} -- caches absolute paths, by the folder as the user wrote it

---@param path string the path of the server file
---@return sim.ServerFolder
function folder.of(path)
  local given = path:match("^.*/") or "."
  absolute[given] = absolute[given]
    or system.run(("CDPATH= cd -P -- %s && pwd"):format(escape.shell(given))) or given
  local real = absolute[given]
  return setmetatable({ real = real, seen = real:find("[^%w/._-]") and LINK or real,
    is_used = false }, Folder)
end

-- Whether a string looks like code that defines its own variable `dir`. In such code, Python's
-- f"{dir}/log" refers to that variable.
---@param text string
---@return boolean
local function has_own_variable(text)
  for line in text:gmatch("[^\n]+") do
    local rest = (" " .. line):match("[ \t(,;]dir *(.*)") or ""
    if (rest:find("^[=,)]") or rest:find("^in ")) and not rest:find("^= *[\"']?{dir}") then
      return true
    end
  end
  return false
end

--- Replaces {dir} in a string with the folder's path. It leaves the shell's ${dir} and Ruby's
--- #{dir} alone, and also a Python script that has f-strings and its own variable `dir`.
---@param text string
---@return string
function Folder:fill(text)
  if text:find("%f[%w]f[\"']") and has_own_variable(text) then
    return text
  end
  return (text:gsub("([$#]?){dir}", function(sigil)
    self.is_used = self.is_used or sigil == ""
    return sigil == "" and self.seen or nil
  end))
end

return folder
