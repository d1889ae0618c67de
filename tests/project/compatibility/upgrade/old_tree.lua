-- Builds the last release, and prints its folder. Prints nothing in a copy without the git history.
local releases = dofile("tests/project/compatibility/releases/release.lua")

local commit = releases.last()
if releases.is_in_history(commit) or releases.has_history() then
  print(releases.build(commit))
end
