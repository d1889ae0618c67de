-- The folders and seats that the release's hosts left are there for today's. A cluster of both is
-- named as an upgrade or as mixed, once the version has changed. The check starts its own server.

local json = require "hearsay.json"
local live_releases = require "live.releases"
local releases = dofile("tests/project/compatibility/releases/release.lua")

local AWAIT = "for i in $(seq 600); do %s && exit; sleep 0.1; done; tail */log; exit 1"

-- Counts its starts in its folder, which needs nothing of either release's library.
local PROGRAM = [[
echo start >>"$1/starts"
read -r line
echo '{"src":"n","dest":"live","body":{"type":"init_ok","in_reply_to":1}}'
while read -r line; do :; done]]

return function(release)
  if not release:read("lua/live/node.lua") then
    return "skipped: the release has no ./live"
  end
  for _, side in ipairs({ "old", "new" }) do
    if release:run(side, "[ -x live ] && command -v nats-server").status ~= 0 then
      return "skipped: there is no ./live or no nats-server"
    end
  end
  local folder = release:output("old", "mkdir -p hosts/a hosts/b; cd hosts; pwd"):match("[^\n]+")
  local function run(side, command)
    return release:output(side, ("live=$PWD/live; cd '%s'; %s"):format(folder, command))
  end
  local _ <close> = setmetatable({}, { __close = function()
    release:run("old", ("kill -9 $(cat '%s'/*.pid)"):format(folder))
  end })
  release:output("old", ("cat >'%s/program.sh'"):format(folder), PROGRAM)
  run("old", "nats-server -a 127.0.0.1 -p -1 --ports_file_dir . -js -sd values >log 2>&1 & "
    .. "echo $! >nats.pid; " .. AWAIT:format("grep -qs nats *.ports"))
  local nats = " --nats " .. json.decode(run("old", "cat *.ports")).nats[1]
  local function boot(side, machine, id)
    run(side, ("cd %s; : >log; $live node --nodes 2%s -- sh ../program.sh {data} >log 2>&1 & "
      .. "echo $! >../%s.pid; cd ..; "):format(machine, nats, machine)
      .. AWAIT:format(("grep -q ' %s ' %s/log"):format(id, machine)))
  end
  local function await(machine, text)
    run("new", AWAIT:format(("grep -q '%s' %s/log"):format(text, machine)))
  end

  boot("old", "a", "n0")
  boot("old", "b", "n1")
  await("a", "n0 runs")
  await("b", "n1 runs")
  run("old", "kill -9 $(cat a.pid b.pid); rm a.pid b.pid")
  boot("new", "b", "n1")
  await("b", "n1 runs")
  release:same("2", run("new", "wc -l <b/store/live/demo/n1/starts"):match("%d+"),
    "starts in the folder of n1")
  boot("old", "a", "n0")
  await("a", "n0 runs")
  local function get_status()
    return json.decode(run("new", "$live status --timeout 60 --json" .. nats .. " || :"))
  end
  if release:output("old", "./sim --version") == release:output("new", "./sim --version") then
    release:expect(get_status().is_healthy, "a cluster of one version is not healthy")
    return "a node keeps its id and folder, starts alone, and joins the release's node"
  end
  local status = get_status()
  if release.commit == table.remove(releases.list())
    or live_releases.can_mix({ status.nodes[1].release, status.nodes[2].release }) then
    await("b", "an upgrade is under way")
    release:expect(status.is_healthy and status.upgrade, "status does not name a healthy upgrade")
    return "a node keeps its id and folder, starts alone, and names the upgrade"
  end
  await("b", "mixed releases")
  release:expect(not status.is_healthy and status.problems[1]:find("^mixed releases"),
    "status does not name mixed releases")
  return "a node keeps its id and folder, starts alone, and names the other release"
end
