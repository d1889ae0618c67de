-- Runs the three seeded tests of verdicts at length:
--
--     make test-combinations [COUNT=300] [SEED=1]
--     make test-faults [COUNT=300] [SEED=1]
--     make test-checkers [COUNT=300] [SEED=1] [ONLY=text]
--
-- A combination or a canary depends only on its seed. The faulty nodes are drawn from all whose
-- names have the text; a large COUNT takes them all. VERBOSE=1 prints a line for each.

local canaries = dofile("tests/sim/findings/verdicts/canaries.lua")
local combinations = dofile("tests/sim/findings/verdicts/combinations.lua")
local workspace = dofile("tests/sim/findings/verdicts/workspace.lua")
local faulty_nodes = dofile("tests/sim/findings/verdicts/faulty_nodes.lua")

local function setting(name, default)
  local text = os.getenv(name) or ""
  return text ~= "" and text or default
end

local COUNT, SEED = tonumber(setting("COUNT", 300)), tonumber(setting("SEED", 1))
local SHRUNK = tonumber(setting("SHRUNK", 8)) -- one faulty node in so many

local at, passed, failed = workspace.open(), 0, 0

local function try(name, test, ...)
  local is_done, outcome = pcall(test, at, ...)
  if is_done then
    passed = passed + 1
  else
    failed = failed + 1
  end
  if not is_done or setting("VERBOSE") then
    print(("%s %s: %s"):format(is_done and "ok  " or "FAIL", name, outcome))
    io.stdout:flush()
  end
  at:clear()
end

local BY_SEED = { combinations = combinations, canaries = canaries }

if BY_SEED[arg[1]] then
  for seed = SEED, SEED + COUNT - 1 do
    try("SEED=" .. seed, BY_SEED[arg[1]].try, seed, false)
  end
else
  for i, faulty in ipairs(faulty_nodes.draw(COUNT, SEED, setting("ONLY", ""))) do
    try(faulty_nodes.name(faulty), faulty_nodes.try, faulty, SEED, (i - 1) % SHRUNK == 0)
  end
end
at:close()
print(("%d passed, %d failed"):format(passed, failed))
os.exit(failed == 0 and passed > 0)
