--- The sizes that follow from the longest line that the node's transport carries.

local cluster = require "hearsay.internal.cluster"

local DEFAULT_BYTES = 64 << 20 -- the longest line that a node accepts
local ENVELOPE = 512 -- bytes reserved for the fields of a message other than its items

local line = {}

--- Returns the bytes of the longest line.
---@return integer
function line.max_bytes()
  return cluster.max_line or DEFAULT_BYTES
end

--- Returns the bytes of the largest item that fits into a message.
---@return integer
function line.capacity()
  local bytes = line.max_bytes()
  return math.max(bytes - ENVELOPE, bytes // 2)
end

return line
