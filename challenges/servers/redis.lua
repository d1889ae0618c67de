-- One Redis as a linearizable store. With fsync=everysec a power failure loses writes.
local server = require "sim.server"

local settings = server.parameters({ fsync = { "always", "everysec", "no" }, flags = "" }, ...)

local CAS = [[local v = redis.call("GET", KEYS[1])
  if not v then return -1 elseif v ~= ARGV[1] then return 0 end
  redis.call("SET", KEYS[1], ARGV[2]) return 1]]

-- Redis answers with an error, such as LOADING, only if it has not run the command.
local function redis(node, ...)
  local reply, why = node:resp(6379, ...)
  return reply == nil and server.fail("temporarily_unavailable", why) or reply
end

return {
  workload = "lin-kv",
  nodes = { 1 },
  packages = { ["redis-server"] = "redis-server" },
  programs = {
    "redis-server --protected-mode no --save '' --appendonly yes --appendfsync " .. settings.fsync
      .. (settings.flags ~= "" and " " .. settings.flags or ""),
  },
  ready = function(node) return redis(node, "PING") end,
  operations = {
    read = function(node, request)
      local text = redis(node, "GET", request.key) or server.fail("key_does_not_exist")
      return { value = tonumber(text) }
    end,
    write = function(node, request)
      redis(node, "SET", request.key, request.value)
    end,
    cas = function(node, request)
      local result = redis(node, "EVAL", CAS, 1, request.key, request.from, request.to)
      if result ~= 1 then
        server.fail(result == 0 and "precondition_failed" or "key_does_not_exist")
      end
    end,
  },
}
