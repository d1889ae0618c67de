-- The demo of dqlite, as a set: it has a key for each element.
local server = require "sim.server"

local largest = -1

local function call(node, method, key, body)
  local reply = node:http(8001, method, "/" .. key, body)
  if reply:find("^Error") and not reply:find("no rows") then
    server.fail("crash", reply)
  end
  return reply
end

return {
  workload = "g-set",
  nodes = { 3 },
  packages = { ["dqlite-demo"] = "go-dqlite" },
  programs = function(node, nodes)
    local join = node.index > 1 and " --join " .. nodes[1].ip .. ":9001" or ""
    return { "dqlite-demo --dir data --api {ip}:8001 --db {ip}:9001" .. join }
  end,
  ready = function(node) return call(node, "PUT", "ready", "1") end,
  operations = {
    add = function(node, request)
      largest = math.max(largest, request.element)
      call(node, "PUT", request.element, "1")
    end,
    read = function(node)
      local elements = server.array()
      for element = 0, largest do
        if call(node, "GET", element):find("^1") then
          table.insert(elements, element)
        end
      end
      return { value = elements }
    end,
  },
}
