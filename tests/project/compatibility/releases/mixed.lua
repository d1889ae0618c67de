-- Today's host replaces one of the release's, and joins the other. Once the version has changed,
-- the status names the upgrade.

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
  release:expect(status.is_healthy, "the cluster is not healthy")
  if release:output("old", "./sim --version") == release:output("new", "./sim --version") then
    return "a node keeps its id and folder, starts alone, and joins the release's node"
  end
  cluster:await("b", "an upgrade is under way")
  release:expect(status.upgrade, "status does not name the upgrade")
  return "a node keeps its id and folder, starts alone, and names the upgrade"
end
