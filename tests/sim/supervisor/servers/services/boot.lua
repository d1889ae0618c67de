-- The mistake needs two faults at once: the app restarts while its database is down.
local server = require "sim.server"
local p = server.parameters({ bug = { "yes", "no" } }, ...)

return {
  workload = "unique-ids",
  roles = {
    { name = "app", programs = { "exec python3 -S {dir}/boot.py " .. p.bug .. " {ip}" } },
    { name = "db", clients = false,
      programs = { "exec redis-server --protected-mode no --appendonly yes --appendfsync always "
        .. "--hz 1" } },
  },
  operations = {
    generate = function(node)
      local connection = node:connect(8000)
      local id = connection:line()
      connection:close()
      return { id = id }
    end,
  },
}
