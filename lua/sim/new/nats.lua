--- Makes the files that `new nats` writes: the configuration of a NATS server for real machines,
--- and the logins of its users.

local assets = require "sim.base.assets"

local nats = {}

---@return string # 32 random hexadecimal digits
local function new_password()
  local source <close> = assert(io.open("/dev/urandom", "rb"))
  return ("%016x%016x"):format(string.unpack("i8i8", source:read(16)))
end

---@param address string
---@return boolean # true for a host name, an IPv4 address, or an IPv6 address in brackets
function nats.is_address(address)
  return (address:find("^%w[%w.-]*$") or address:find("^%[[%x:.]+%]$")) ~= nil
end

--- Returns the files for a server at this address, with new passwords.
---@param address string
---@return table<string, string> # the contents of each file, by its name
function nats.files(address)
  local values = { address = address, node = new_password(), client = new_password() }
  local template = assert(assets.read("lua/sim/new/templates/nats.conf"))
  local files = { ["nats.conf"] = template:gsub("{(%l+)}", values) }
  for _, user in ipairs({ "node", "client" }) do
    files[user .. ".env"] = ("NATS_URL=nats://%s:%s@%s:4222\n"):format(user, values[user], address)
  end
  return files
end

return nats
