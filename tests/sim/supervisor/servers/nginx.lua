-- nginx with the settings of Debian's nginx.conf, as a set: WebDAV stores a file for each element.
local server = require "sim.server"

local function call(node, method, path, body)
  local reply, status = node:http(8080, method, path, body)
  return status < 300 and reply or server.fail("crash", tostring(status))
end

return {
  workload = "g-set",
  nodes = { 1 },
  packages = { nginx = "nginx" },
  files = { ["nginx.conf"] = [[
    daemon off;
    worker_processes auto;
    pid /run/nginx.pid;
    events { worker_connections 768; }
    http {
      sendfile on;
      tcp_nopush on;
      gzip on;
      server { listen 8080; root /node/set; dav_methods PUT; autoindex on; autoindex_format json; }
    }]] },
  programs = { "mkdir -p set /var/lib/nginx /var/log/nginx; exec nginx -c /node/nginx.conf" },
  ready = function(node) return call(node, "GET", "/") end,
  operations = {
    add = function(node, request) call(node, "PUT", "/" .. request.element, "here") end,
    read = function(node)
      local elements = server.array()
      for i, file in ipairs(call(node, "GET", "/")) do
        elements[i] = tonumber(file.name)
      end
      return { value = elements }
    end,
  },
}
