-- Follows the numbered procedures of the manual on three real nodes. A step's commands come from
-- its page, and must print the lines that the page shows, where `...` stands for any text.
--
-- Each machine is a folder, with its own etc, srv and var. This file stands in for systemctl,
-- journalctl and apt-get; a shell runs all other commands.

local isolation = dofile("tests/helpers/isolation.lua")
local shell = dofile("tests/helpers/shell.lua")

local IDS = { "n0", "n1", "n2" }
local OPTIONS, ARGUMENTS = shell.read("lua/docs/operations.md")
  :match("\nExecStart=hearsay live node ([^\n]*) %-%- hearsay node( [^\n]*)")

local SCRIPT = [[
local node = require "hearsay"
local items = {}
local group = require("hearsay.raft").start { durable = true, deadline = 4,
  apply = function(item) items[item] = true end,
  save = function() return items end, load = function(saved) items = saved end, %s }
node.on("add", function(msg)
  local ok, err = group:change(msg.body.item)
  return ok and { type = "add_ok" }, err
end)
node.on("read", function()
  local ok, err = group:read()
  return ok and { type = "read_ok", items = items, version = %d }, err
end)]]

local function steps_of(path, heading)
  local section = assert((shell.read(path) .. "\n#"):match("\n##+ " .. heading .. "\n(.-)\n#"))
  local steps = {}
  local numbered, count = section:gsub("\n%d+%. ", "\0")
  for text in (count > 0 and numbered or "\0" .. section):gmatch("\0([^\0]*)") do
    table.insert(steps, { commands = text:match("```sh\n(.-)```") or "",
      shown = text:match("```text\n(.-)```"), interrupts = text:find("Ctrl%-C"),
      stop = text:match("Stop if the status reports `(.-)`") })
  end
  return steps
end

local function has_lines(output, shown)
  for line in shown:gmatch("%S[^\n]*") do
    local pattern = line:gsub("%.%.%.", "\0"):gsub("%p", "%%%0"):gsub("\0", "[^\n]*")
    if not ("\n" .. output):find("\n" .. pattern .. "\n") then
      return false
    end
  end
  return true
end

local function on_machine(text)
  return (text:gsub("([ >\"])/(%l%l%l)%f[/ \0]", "%1./%2"))
end

local Operator = {}
Operator.__index = Operator

function Operator:path(machine, name)
  return self.sh:path(("%s/%s/%s"):format(self.cluster.name, machine, name or ""))
end

-- Writes a script to some machines. `raft` has options that replace those of SCRIPT.
function Operator:put(machines, name, version, raft)
  for machine in machines:gmatch("%S+") do
    shell.write(self:path(machine, "srv/" .. name), SCRIPT:format(raft or "", version))
  end
end

-- Sets a machine up, with the release in `tree`, or else today's.
function Operator:install(machine, tree)
  self.sh:run(("for f in etc srv var/backups; do mkdir -p %s$f; done"):format(self:path(machine)))
  shell.write(self:path(machine, "etc/hearsay.env"), "")
  self:put(machine, "service.lua", 1, self.raft)
  self:put(machine, "new.lua", 2)
  self.trees[machine] = tree or self.sh.root
end

function Operator:start(machine, options)
  options = options or shell.read(self:path(machine, "etc/hearsay.env")):match("LIVE_OPTIONS=(%C*)")
  self.cluster.tree = self.trees[machine]
  self.cluster.program = self.trees[machine] .. "/node"
    .. on_machine(ARGUMENTS)
  self.hosts[machine] = self.cluster:boot(machine,
    "--drain 0.3 " .. OPTIONS:gsub("%$LIVE_OPTIONS", options or ""))
  return self.hosts[machine]
end

-- Runs one command, and returns its output and whether it succeeded.
function Operator:type(machine, line)
  if line == "systemctl start hearsay" or line == "systemctl enable --now hearsay" then
    self:start(machine)
  elseif line == "systemctl stop hearsay" or line == "systemctl disable --now hearsay" then
    assert(self.hosts[machine]:signal("TERM"):ended() == 0)
    self:after_stop(machine)
  elseif line == "systemctl start nats-server" then
    self.cluster:serve(self.nats_options)
  elseif line == "systemctl stop nats-server" then
    self.lab.stop(self.cluster.server)
  elseif line == "journalctl -u hearsay" then
    return self.hosts[machine]:log(), true
  elseif line == "apt-get install ./hearsay_*.deb" then
    self.trees[machine] = self.sh.root
  elseif line:find("^hearsay live node ") then -- it runs until Ctrl-C
    local options, arguments = line:match("node (.*) %-%- hearsay node( .*)")
    self.cluster.program = self.trees[machine] .. "/node" .. on_machine(arguments)
    self.foreground = self.cluster:boot(machine, options)
  else
    local command = on_machine(line)
    assert(not command:find("systemctl") and not command:find("apt%-get")
      and not command:find("[ >\"'=]/"), "this would leave the machine's folder: " .. line)
    local ran = self.sh:run(("export NATS_URL=%s; %s"):format(self.cluster.server.url,
      (command:gsub("^hearsay live", self.trees[machine] .. "/live"))),
      { cwd = self:path(machine), input = "yes\n" })
    return ran.out .. ran.err, ran.status == 0
  end
  return "", true
end

local function says_stop(step, output)
  return step.stop and output:gsub("%s+", " "):find(step.stop, 1, true)
end

-- Runs a step. One that shows output is repeated until it prints that, or the report at which the
-- page says to stop. Returns the output.
function Operator:take(step, machine)
  local id = machine:match("^n%d$") or "n0"
  if step.interrupts then
    self.foreground:signal("INT"):ended()
  end
  return self.lab.await(step.shown or step.commands, function()
    local output, has_failed = "", false
    for line in step.commands:gsub("n0", id):gmatch("%S[^\n]*") do
      local printed, ok = self:type(machine, line)
      assert(ok or step.shown, line .. "\n" .. printed)
      output, has_failed = output .. printed, has_failed or not ok
    end
    self.sh:write("step.out", output)
    if says_stop(step, output) then
      return output
    end
    return not has_failed and has_lines(output, ((step.shown or ""):gsub("n0", id))) and output
  end)
end

-- Follows a procedure. `where` has the machines for each step, or one text for all steps.
-- Returns the report at which the page says to stop, if it comes.
function Operator:follow(page, heading, where)
  for i, step in ipairs(steps_of("lua/docs/" .. page, heading)) do
    for machine in (type(where) == "table" and where[i] or where):gmatch("%S+") do
      local output = self:take(step, machine)
      if says_stop(step, output) then
        return step.stop
      end
    end
  end
end

function Operator:write(id)
  self.writes = self.writes + 1
  local item = "item " .. self.writes
  self.cluster:insist(id, { type = "add", item = item })
  self.acknowledged[item] = true
end

-- In a rolling procedure, the others must take a write while a node is down.
function Operator:after_stop(machine)
  if self.is_rolling then
    self:write(machine == "n0" and "n1" or "n0")
  end
end

-- Checks that each node has just the acknowledged writes, and runs this version of the script.
function Operator:check(assert, version)
  for _, id in ipairs(IDS) do
    local reply = self.cluster:insist(id, { type = "read" })
    assert.same(self.acknowledged, reply.items)
    assert.equal(version, reply.version)
  end
end

-- Starts the machines n0, n1, n2 and nats. The options are `is_rolling`, `tree` and `raft`.
return function(sh, lab, name, options)
  isolation.check()
  local self = setmetatable({ sh = sh, lab = lab, hosts = {}, trees = {}, acknowledged = {},
    writes = 0, is_rolling = options.is_rolling, raft = options.raft,
    nats_options = "-js -sd " .. sh:path(name .. "/nats/srv/nats-data") }, Operator)
  self.cluster = dofile("tests/live/machines.lua")(sh, lab).cluster(name,
    { server = self.nats_options })
  self:install("nats")
  for _, id in ipairs(IDS) do
    self:install(id, options.tree)
    self:start(id, "--id " .. id)
  end
  for _, id in ipairs(IDS) do
    self:write(id)
  end
  return self
end
