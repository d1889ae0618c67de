--- Implements Base64 (RFC 4648), which JSON APIs use for binary data.

local streams = require "sim.server.protocols.stream"

local base64 = {}

local DIGITS = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/"

---@param bytes string
---@return string
function base64.encode(bytes)
  return (bytes:gsub("..?.?", function(part)
    local bits, text = (">I3"):unpack(part .. "\0\0"), ""
    for i = 0, #part do
      local at = (bits >> 18 - 6 * i & 63) + 1
      text = text .. DIGITS:sub(at, at)
    end
    return text .. ("="):rep(3 - #part)
  end))
end

--- Decodes Base64, with or without padding. Invalid input raises an error that ends the operation.
---@param text string
---@return string
function base64.decode(text)
  local digits = text:gsub("==?$", "")
  if digits:find("[^A-Za-z0-9+/]") or #digits % 4 == 1 then
    streams.malformed("Base64", "it has an invalid character or length", text)
  end
  return (digits:gsub("..?.?.?", function(part)
    local bits = 0
    for i = 1, #part do
      bits = bits | DIGITS:find(part:sub(i, i), 1, true) - 1 << 24 - 6 * i
    end
    return (">I3"):pack(bits):sub(1, #part - 1)
  end))
end

return base64
