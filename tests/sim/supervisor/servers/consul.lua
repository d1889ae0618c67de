-- Consul's key-value store, with consistent reads, or with those of its default mode.
local server = require "sim.server"

local settings = server.parameters({ reads = { "consistent", "default" } }, ...)
local MODE = settings.reads == "consistent" and "?consistent" or ""

local function kv(node, method, path, body)
  local reply, status = node:http(8500, method, "/v1/kv/" .. path, body and tostring(body))
  if status ~= 200 then
    server.fail(status == 404 and "key_does_not_exist" or "crash", tostring(reply))
  end
  return reply
end

local function get(node, key)
  local entry = kv(node, "GET", key .. MODE)[1]
  return tonumber(server.unbase64(entry.Value)), entry.ModifyIndex
end

return {
  workload = "lin-kv",
  nodes = { 3, 5 },
  packages = { consul = "consul" },
  files = { ["consul.json"] = '{"disable_update_check":true,"performance":{"raft_multiplier":1}}' },
  programs = function(_, nodes)
    return { "consul agent -server -config-file consul.json -data-dir data -bind {ip} -client {ip} "
      .. "-retry-interval 1s -bootstrap-expect " .. #nodes
      .. server.each(nodes, " -retry-join {ip}") }
  end,
  ready = function(node) return kv(node, "PUT", "ready", 1) end,
  operations = {
    read = function(node, request) return { value = (get(node, request.key)) } end,
    write = function(node, request) kv(node, "PUT", request.key, request.value) end,
    cas = function(node, request)
      local value, index = get(node, request.key)
      if value ~= request.from or not kv(node, "PUT", request.key .. "?cas=" .. index, request.to)
      then
        server.fail("abort")
      end
    end,
  },
}
