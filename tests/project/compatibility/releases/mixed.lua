-- Today's host replaces one of the release's. The two releases talk on different subjects, so the
-- status must explain a mixed cluster, and the cluster is healthy once both are upgraded.

local machines = dofile("tests/project/compatibility/releases/machines.lua")

return function(release)
  if release:lacks_live() then
    return "skipped: " .. release:lacks_live()
  end
  local cluster <close> = machines.open(release)
  cluster:boot_both("old")
  cluster:kill("a")
  cluster:kill("b")
  cluster:boot("new", "b", "n1")
  cluster:await("b", "n1 runs")
  release:same(2, cluster:starts("b", "n1"), "starts in the folder of n1")
  cluster:boot("old", "a", "n0")
  cluster:await("a", "n0 runs")
  local status = cluster:status()
  release:expect(not status.is_healthy and status.problems[1]:find("Stop all nodes", 1, true),
    "the status does not explain the mixed cluster")
  cluster:kill("a")
  cluster:boot("new", "a", "n0")
  cluster:await("a", "n0 runs")
  release:expect(cluster:status().is_healthy, "the upgraded cluster is not healthy")
  return "a node keeps its id and folder, starts alone, and the status explains a mixed cluster"
end
