--- Returns 16 random hexadecimal digits. `math.random` would give each process the same ones.
-- @module live.token

---@return string
return function()
  local source <close> = assert(io.open("/dev/urandom", "rb"))
  source:setvbuf("no")
  return ("%016x"):format((string.unpack("i8", source:read(8))))
end
