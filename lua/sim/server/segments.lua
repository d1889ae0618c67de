--- Addresses and bytes as the supervisor writes them: see core/supervisor/net/segment.h.

local segments = {}

--- The address of the node at a place in the list of nodes.
---@param index integer from 1
---@return string
function segments.address(index)
  return "127.1.0." .. index
end

--- Whether a journal is that of real servers, whose messages have only bytes. A stored run has no
--- engine that would tell.
---@param journal string
---@return boolean
function segments.are_in(journal)
  return journal:find('"type":"tcp_syn"', 1, true) ~= nil
end

--- Turns bytes into the field `data`.
---@param bytes string
---@return string
function segments.escape(bytes)
  return (bytes:gsub("[\0-\9\11\12\14-\31%%\127-\255]", function(c)
    return ("%%%02X"):format(c:byte())
  end))
end

--- The reverse.
---@param data string?
---@return string
function segments.unescape(data)
  return ((data or ""):gsub("%%(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
end

return segments
