--- Reads a stream of bytes that arrives in pieces of any size. The parsers of replies read from it.

local errors = require "hearsay.errors"

---@class sim.Stream
---@field private more fun(may_end: boolean?): string?
---@field private buffer string
---@field private at integer the position of the first unread byte in the buffer
local Stream = {}
Stream.__index = Stream

local stream = {
  MAX_BYTES = 64 << 20, -- the limit for a line or a single read
  MAX_DEPTH = 64, -- the limit for nesting in a reply
}

--- Raises an error that ends the operation, because the server's reply violates its protocol.
---@param protocol string
---@param what string
---@param bytes string? the offending bytes, to quote in the error
function stream.malformed(protocol, what, bytes)
  local quoted = bytes and (': "%s"'):format(bytes:sub(1, 60):gsub("[^ -~]", function(c)
    return ("\\x%02x"):format(c:byte())
  end))
  error(errors.new("crash", ("the reply is not %s: %s%s"):format(protocol, what, quoted or "")), 0)
end

--- Creates a stream. `more` waits for the next piece and returns it. At the end of the stream,
--- `more` returns nil if `may_end` is true, and otherwise raises an error.
---@param more fun(may_end: boolean?): string?
---@return sim.Stream
function stream.new(more)
  return setmetatable({ more = more, buffer = "", at = 1 }, Stream)
end

-- Buffers more pieces until `is_enough` returns true. `is_enough` gets the latest piece and the
-- total number of unread bytes.
---@private
---@param is_enough fun(piece: string, count: integer): any
---@param may_end boolean?
function Stream:fill(is_enough, may_end)
  local pieces = { self.buffer:sub(self.at) }
  local count = #pieces[1]
  local _ <close> = setmetatable({}, { __close = function()
    self.buffer, self.at = table.concat(pieces), 1
  end })
  repeat
    if count > stream.MAX_BYTES then
      stream.malformed("within the size limit", "more than 64 MiB at once")
    end
    local piece = self.more(may_end)
    pieces[#pieces + 1], count = piece, count + #(piece or "")
  until not piece or is_enough(piece, count)
end

--- Returns the next `count` bytes, and waits for them if necessary.
---@param count integer
---@return string
function Stream:read(count)
  if math.type(count) ~= "integer" or count < 0 then
    error("read: expected a number of bytes, got " .. tostring(count), 0)
  elseif #self.buffer - self.at + 1 < count then
    self:fill(function(_, unread) return unread >= count end)
  end
  self.at = self.at + count
  return self.buffer:sub(self.at - count, self.at - 1)
end

--- Returns the next line, without its "\n" or "\r\n".
---@return string
function Stream:line()
  if not self.buffer:find("\n", self.at, true) then
    self:fill(function(piece) return piece:find("\n", 1, true) end)
  end
  local line = self:read(self.buffer:find("\n", self.at, true) - self.at + 1)
  return line:sub(1, line:sub(-2) == "\r\n" and -3 or -2)
end

--- Returns all bytes up to the end of the stream.
---@return string
function Stream:rest()
  self:fill(function() return false end, true)
  return self:read(#self.buffer)
end

return stream
