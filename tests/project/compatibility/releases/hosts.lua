-- The folders and claims that the release's hosts left are there for today's. Each node keeps its
-- id and its folder, and can start alone.

local machines = dofile("tests/project/compatibility/releases/machines.lua")

local hosts = {}

function hosts.lacks(release)
  return release:lacks_live()
end

function hosts.write(release)
  local cluster <close> = machines.open(release)
  cluster:boot_both("old")
end

function hosts.read(release)
  for starts = 2, 3 do
    local cluster <close> = machines.open(release)
    cluster:boot("new", "b", "n1") -- first, since a host without a folder would take n0
    cluster:await("b", "n1 runs")
    cluster:boot("new", "a", "n0")
    cluster:await("a", "n0 runs")
    release:same(starts, cluster:starts("a", "n0"), "starts in the folder of n0")
    release:same(starts, cluster:starts("b", "n1"), "starts in the folder of n1")
    release:expect(cluster:status().is_healthy, "the cluster is not healthy")
  end
  return "2 nodes keep their ids and folders through 2 restarts"
end

return hosts
