-- Gets the servers and libraries that the published bugs need. The tests cannot do so themselves,
-- since they run in scripts/isolated. ONLY and QUICK choose the bugs, as in main.lua. With the
-- argument `shrunk`, this takes only the bugs that published_spec.lua runs.

local servers = dofile("tests/sim/findings/published/servers.lua")

local ONLY = os.getenv("ONLY") or ""
local IS_QUICK = (os.getenv("QUICK") or "") ~= ""

for _, bug in ipairs(dofile("tests/sim/findings/published/bugs.lua")) do
  if arg[1] == "shrunk" then
    if bug.shrunk then
      servers.install(bug)
    end
  elseif bug.name:find(ONLY, 1, true) and (bug.style or bug.direct or not IS_QUICK) then
    servers.install(bug)
    if bug.control and not IS_QUICK then
      servers.install(setmetatable(bug.control, { __index = bug }))
    end
  end
end
