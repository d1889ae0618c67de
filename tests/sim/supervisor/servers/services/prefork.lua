-- Redis, and a role whose child processes crash. Build it first: cc -o prefork prefork.c
local server = require "sim.server"
return { workload = "g-set",
  roles = { server.redis({ clients = true }),
    { name = "worker", clients = false, programs = { "{dir}/prefork" } } },
  operations = {
    add = function(node, request) node:resp(6379, "SADD", "s", request.element) end,
    read = function(node)
      local all = server.array()
      for i, element in ipairs(node:resp(6379, "SMEMBERS", "s")) do all[i] = tonumber(element) end
      return { value = all }
    end } }
