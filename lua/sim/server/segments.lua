--- Converts addresses and bytes to the supervisor's format; see core/sim/supervisor/net/segment.h.

local segments = {}

--- Returns the IP address of the node at an index in the list of nodes.
---@param index integer the node's position, counting from 1
---@return string
function segments.address(index)
  return "127.1.0." .. index
end

--- Returns whether a journal comes from a run of real servers. A stored run has no engine object
--- that would say so, so this looks for a TCP handshake among the messages.
---@param journal string
---@return boolean
function segments.are_in(journal)
  return journal:find('"type":"tcp_syn"', 1, true) ~= nil
end

--- Percent-encodes bytes for the field `data` of a segment.
---@param bytes string
---@return string
function segments.escape(bytes)
  return (bytes:gsub("[\0-\9\11\12\14-\31%%\127-\255]", function(c)
    return ("%%%02X"):format(c:byte())
  end))
end

--- Decodes the field `data` of a segment into bytes.
---@param data string?
---@return string
function segments.unescape(data)
  return ((data or ""):gsub("%%(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
end

return segments
