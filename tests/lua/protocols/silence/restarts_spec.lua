-- #slow
-- #split full 3
-- No value is stranded after a restart or a failover. The storms of silence_spec.lua restart a node
-- without a disk only if it takes no add, while these restart any node (restart_trial.lua). If all
-- nodes run after a storm, they must also stop sending, unless their policy never rests. SEEDS sets
-- the number of seeds in the full tier.

local sorted = require "hearsay.sorted"
local subjects = dofile("tests/lua/protocols/silence/restart_subjects.lua")
local trial = dofile("tests/lua/protocols/silence/restart_trial.lua")

local FEW_SEEDS = 2
local MORE_SEEDS = tonumber(os.getenv("SEEDS")) or 53

---@param subject silence.RestartSubject
---@param first integer
---@param count integer
local function try_seeds(subject, first, count)
  local acknowledged = 0
  for seed = first, first + count - 1 do
    acknowledged = acknowledged + trial(subject, seed)
  end
  assert.is_true(acknowledged >= 5 * count, "the storms let too few adds succeed")
end

for _, name in ipairs(sorted.keys(subjects)) do
  describe(name, function()
    it("brings all running nodes the same values after a storm of restarts", function()
      try_seeds(subjects[name], 1, FEW_SEEDS)
    end)

    it("does so for more seeds #full", function()
      try_seeds(subjects[name], FEW_SEEDS + 1, MORE_SEEDS)
    end)
  end)
end
