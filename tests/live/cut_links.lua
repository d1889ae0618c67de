--- Runs four services on three hosts, each with its own server of NATS, and cuts the links between
--- the hosts: make test-cut-links. The status must name each cut, and be healthy again once the
--- link is back. In the end every node must have every acknowledged write.
--
--     tests/live/hosts run ./node --lua tests/live/cut_links.lua

if not os.execute("tests/live/hosts check") then
  os.exit(1)
end

local json = require "hearsay.json"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")

local PATIENCE = 120 -- seconds to wait for anything
local HOSTS = { 1, 2, 3 } -- host 1 runs n0
local SERVERS = "nats://10.77.0.1:4222,nats://10.77.0.2:4222,nats://10.77.0.3:4222"

local root = shell.output("pwd")
local folder = shell.output("mktemp -d /run/cut-links.XXXXXX") -- it ends with the namespace

---@class tests.live.Service
---@field name string the name of its cluster
---@field script string its path
---@field write fun(value: integer): table
---@field has fun(ask: fun(body: table): table, value: integer): boolean
---@field acknowledged integer[]

-- Saves a script of the tutorial, and returns its path.
---@param name string
---@return string
local function from_tutorial(name)
  local source = shell.read("lua/docs/tutorial.md"):match("\n```lua " .. name .. "\n(.-)```")
  local file <close> = assert(io.open(folder .. "/" .. name, "w"))
  assert(file:write(source))
  return folder .. "/" .. name
end

---@param name string
---@param script string
---@return tests.live.Service
local function broadcast(name, script)
  return { name = name, script = script, acknowledged = {},
    write = function(value) return { type = "broadcast", message = value } end,
    has = function(ask, value)
      return lists.find(ask({ type = "read" }).messages or {},
        function(found) return found == value end) ~= nil
    end }
end

---@type tests.live.Service[]
local services = {
  broadcast("gossip", root .. "/challenges/broadcast_3e.lua"),
  broadcast("retry", from_tutorial("retry.lua")), -- it needs the topology message
  { name = "log", script = from_tutorial("log.lua"), acknowledged = {},
    write = function(value) return { type = "send", key = "k" .. value, msg = value } end,
    has = function(ask, value)
      local key = "k" .. value
      local records = (ask({ type = "poll", offsets = { [key] = 0 } }).msgs or {})[key] or {}
      return records[1] ~= nil and records[1][2] == value
    end },
  { name = "raft", script = root .. "/challenges/lin_kv.lua", acknowledged = {},
    write = function(value) return { type = "write", key = value, value = value } end,
    has = function(ask, value) return ask({ type = "read", key = value }).value == value end },
}

---@param service tests.live.Service
---@param host integer
---@return string
local function log_of(service, host)
  return ("%s/%s-%d.log"):format(folder, service.name, host)
end

-- Runs a command of ./live at the server of one host, and returns its output as JSON.
---@param service tests.live.Service
---@param host integer
---@param command string
---@param words string
---@return table
local function live(service, host, command, words)
  return json.decode(shell.output(("./live %s --nats nats://10.77.0.%d:4222 --cluster %s %s "
    .. "2>/dev/null || true"):format(command, host, service.name, words))) or {}
end

---@param service tests.live.Service
---@param host integer
---@param body table
---@return table
local function ask(service, host, body)
  return live(service, host, "ask", ("--timeout 2 n%d '%s'"):format(host - 1, json.encode(body)))
end

-- Waits until a function returns true. After a timeout, prints its second result and exits.
---@param what string
---@param look fun(): boolean, string?
local function await(what, look)
  local began = os.time()
  repeat
    local is_done, detail = look()
    if is_done then
      print(("ok   %s, after %d s"):format(what, os.time() - began))
      return
    elseif os.time() > began + PATIENCE then
      print(("FAIL %s\n%s"):format(what, detail or ""))
      print(shell.output("tail " .. folder .. "/*.log"))
      os.exit(1)
    end
  until not os.execute("sleep 0.5")
  os.exit(1)
end

-- Waits until the status of each service, through the first host's server, has these problems.
---@param what string
---@param patterns string[] none if it must be healthy
local function await_status(what, patterns)
  for _, service in ipairs(services) do
    await(("%s: %s"):format(service.name, what), function()
      local status = live(service, 1, "status", "--json")
      local text = table.concat(status.problems or {}, "\n")
      local is_expected = status.is_healthy == (patterns[1] == nil)
      for _, pattern in ipairs(patterns) do
        is_expected = is_expected and text:find(pattern) ~= nil
      end
      return is_expected, text
    end)
  end
end

local last_value = 0

-- Offers each node a write. A node that is cut off may refuse it, but one of them must take one.
local function write_everywhere()
  for _, service in ipairs(services) do
    local before = #service.acknowledged
    await(service.name .. ": takes writes", function()
      for _, host in ipairs(HOSTS) do
        last_value = last_value + 1
        local body = service.write(last_value)
        if ask(service, host, body).type == body.type .. "_ok" then
          table.insert(service.acknowledged, last_value)
        end
      end
      return #service.acknowledged > before
    end)
  end
end

---@param service tests.live.Service
---@return boolean
---@return string?
local function has_all_writes(service)
  for _, host in ipairs(HOSTS) do
    for _, value in ipairs(service.acknowledged) do
      if not service.has(function(body) return ask(service, host, body) end, value) then
        return false, ("n%d lacks %d"):format(host - 1, value)
      end
    end
  end
  return true
end

-- Whether each node has only ever used the server on its own host.
---@param service tests.live.Service
---@return boolean
local function uses_own_servers(service)
  for _, host in ipairs(HOSTS) do
    local used = shell.output(("grep -o 'connected to .*\\|lost its connection' %s")
      :format(log_of(service, host)))
    if used ~= ("connected to nats://10.77.0.%d:4222"):format(host) then
      return false
    end
  end
  return true
end

---@param verb "cut"|"mend"
---@param links string[]
local function change(verb, links)
  for _, link in ipairs(links) do
    assert(os.execute(("tests/live/hosts %s %s"):format(verb, link)))
  end
end

for _, service in ipairs(services) do
  for _, host in ipairs(HOSTS) do
    assert(os.execute(("mkdir -p %s/h%d && cd %s/h%d && %s/tests/live/hosts on %d %s/live node "
      .. "--nats %s --cluster %s --id n%d -- %s/node %s >%s 2>&1 &"):format(folder,
      host, folder, host, root, host, root, SERVERS, service.name, host - 1, root,
      service.script, log_of(service, host))))
  end
end
await_status("starts", {})
write_everywhere()

for _, fault in ipairs({
  { name = "one cut link", links = { "2 3" },
    shows = { "n1 cannot hear n2", "n2 cannot hear n1" } },
  { name = "a host that is cut off", links = { "1 3", "2 3" }, shows = { "n2 is unreachable" } },
}) do
  change("cut", fault.links)
  await_status("shows " .. fault.name, fault.shows)
  write_everywhere()
  change("mend", fault.links)
  await_status("is healthy again", {})
end

for _, service in ipairs(services) do
  await(("%s: all nodes have all %d writes"):format(service.name, #service.acknowledged),
    function() return has_all_writes(service) end)
  await(service.name .. ": each node has kept its own host's server",
    function() return uses_own_servers(service) end)
end
