-- Two machines of a cluster, "a" and "b", and their NATS server. Their files are in hosts/ of the
-- old side. Closing the object kills all of their processes.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local AWAIT = "for i in $(seq 600); do %s && exit; sleep 0.1; done; tail */log; exit 1"

-- Counts its starts in its folder, which needs nothing of either release's library.
local PROGRAM = [[
echo start >>"$1/starts"
read -r line
echo '{"src":"n","dest":"live","body":{"type":"init_ok","in_reply_to":1}}'
while read -r line; do :; done]]

local Machines = {}
Machines.__index = Machines

local machines = {}

--- Starts the server, but no host.
function machines.open(release)
  local self = setmetatable({ release = release, folder = release.folders.old .. "/hosts" },
    Machines)
  release:output("old", "mkdir -p hosts/a hosts/b && cat >hosts/program.sh", PROGRAM)
  self:run("old", "nats-server -a 127.0.0.1 -p -1 --ports_file_dir . -js -sd values >log 2>&1 & "
    .. "echo $! >nats.pid; " .. AWAIT:format("grep -qs nats *.ports"))
  self.nats = " --nats " .. json.decode(self:run("old", "cat *.ports")).nats[1]
  return self
end

--- Runs a command in hosts/, and returns its output. `$live` is the ./live of that side.
function Machines:run(side, command)
  return self.release:output(side,
    ("live=$PWD/live; cd %s; %s"):format(shell.quote(self.folder), command))
end

--- Waits until a machine's log has a text.
function Machines:await(machine, text)
  self:run("new", AWAIT:format(("grep -q '%s' %s/log"):format(text, machine)))
end

--- Starts a side's host on a machine, and waits until it names this node id.
function Machines:boot(side, machine, id)
  self:run(side, ("cd %s; : >log; $live node --nodes 2%s -- sh ../program.sh {data} >log 2>&1 & "
    .. "echo $! >../%s.pid"):format(machine, self.nats, machine))
  self:await(machine, (" %s "):format(id))
end

--- Starts both hosts of a side, and waits until their programs run.
function Machines:boot_both(side)
  self:boot(side, "a", "n0")
  self:boot(side, "b", "n1")
  self:await("a", "n0 runs")
  self:await("b", "n1 runs")
end

function Machines:kill(machine)
  self:run("new", ("kill -9 $(cat %s.pid); rm %s.pid"):format(machine, machine))
end

--- How often the program has started in a node's folder.
function Machines:starts(machine, id)
  return #shell.lines(self:run("new", ("cat %s/store/live/demo/%s/starts"):format(machine, id)))
end

--- The output of today's `./live status --json`.
function Machines:status()
  return json.decode(self:run("new", "$live status --timeout 60 --json" .. self.nats .. " || :"))
end

-- The server is stopped last and gently, so that its files are complete.
function Machines:__close()
  self:run("new", "nats=$(cat nats.pid); rm nats.pid; kill -9 $(cat *.pid); rm -f *.pid; "
    .. "kill $nats; " .. AWAIT:format("! ls *.ports"))
end

return machines
