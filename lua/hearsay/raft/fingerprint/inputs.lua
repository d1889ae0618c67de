-- Hashes what a script has read from outside: environment variables and files.

local digest = require "hearsay.digest"
local hashes = require "hearsay.raft.machine.hashes"
local host = require "hearsay.host"
local sorted = require "hearsay.sorted"

local PIECE = 65536 -- bytes of a file that are read at once

---@class raft.Inputs
---@field hash integer
---@field names string[] The variables and the files that exist. The others do not count.
local Inputs = {}
Inputs.__index = Inputs

local inputs = {}

---@return raft.Inputs
function inputs.new()
  return setmetatable({ hash = 0, names = {} }, Inputs)
end

---@param text string
function Inputs:add_text(text)
  self.hash = hashes.pair(self.hash, digest.bytes(text))
end

---@param names table<string, true>
function Inputs:add_variables(names)
  for _, name in ipairs(sorted.keys(names)) do
    local is_allowed, value = pcall(os.getenv, name) -- the sandbox has no environment
    if is_allowed and value then
      table.insert(self.names, "$" .. name)
      self:add_text(name .. "=" .. value)
    end
  end
end

--- Adds the contents of a file. Its folder does not count, since each machine may have another.
---@param path string
function Inputs:add_file(path)
  local file <close> = io.open(path, "rb")
  if file then
    table.insert(self.names, path:match("[^/]*$"))
    self:add_text(self.names[#self.names])
    for piece in file:lines(PIECE) do
      host.next_slice()
      self:add_text(piece)
    end
  end
end

return inputs
