-- A set in two replicas of an application and a database, with one ordinary mistake. app.py and
-- db.py describe them.
local server = require "sim.server"

local settings = server.parameters({
  writes = { "plain", "leased", "transactions" },
  mistake = { "none", "no-fencing", "open-transaction", "last-write-wins", "rotation", "rewrite",
    "late-reply", "breaker", "leaked-slot", "request-ids", "write-behind", "cache-clock" },
}, ...)

local function ask(node, line)
  local link = node:connect(8000)
  link:send(line .. "\n")
  local reply = link:line()
  return reply:match("^ok(.*)") or server.fail("crash", reply)
end

local function role(name, count)
  return { name = name, count = count, clients = name == "app", env = { PATH = "/usr/bin:$PATH" },
    programs = { ("exec python3 -S {dir}/%s.py {ip} %s %s"):format(name, settings.mistake,
      settings.writes) } }
end

return {
  workload = "g-set",
  roles = { role("app", settings.writes == "transactions" and 1 or 2), role("db", 1) },
  operations = {
    add = function(node, request) ask(node, "add " .. request.element) end,
    read = function(node)
      local all = server.array()
      for number in ask(node, "read"):gmatch("%d+") do
        table.insert(all, tonumber(number))
      end
      return { value = all }
    end,
  },
}
