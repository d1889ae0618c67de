-- Runs every challenge and every solution of the atlas with ./sim and with the playground's build,
-- and compares the fingerprints: three seeds, calm and with partitions. Needs make playground.
--
--     ./node --lua tests/sim/pages/same.lua [TEXT]    only scripts with the text in their commands

local batch = require "sim.batch"
local challenges = require "sim.options.challenges"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local options = require "sim.options"
local shell = dofile("tests/helpers/shell.lua")

local SEEDS, CONDITIONS = 3, { "", " --nemesis partition" }
local EDITED = "build/playground/edited.lua"

local passed, failed = 0, 0

local function words_of(text)
  local words = json.array({})
  for word in text:gmatch("%S+") do
    words[#words + 1] = word
  end
  return words
end

local function fingerprints(tests)
  local command = "node tests/sim/pages/bench.js '" .. json.encode(tests) .. "'"
  local pipe <close> = assert(io.popen(command))
  return assert(json.decode(pipe:read("a")))
end

local function compare(command)
  if not command:find(arg[1] or "", 1, true) then
    return
  end
  local lines, tests, names = {}, {}, {}
  for _, condition in ipairs(CONDITIONS) do
    for seed = 1, SEEDS do
      names[#names + 1] = ("%s%s --seed %d"):format(command, condition, seed)
      lines[#names] = words_of(names[#names])
      tests[#names] = { lines[#names][1], words_of(names[#names]:match(" (.*)")) }
    end
  end
  local outcomes, found = batch.run(lists.map(lines, options.describe)), fingerprints(tests)
  for i, name in ipairs(names) do
    local is_same = outcomes[i].fingerprint == found[i]
    passed, failed = passed + (is_same and 1 or 0), failed + (is_same and 0 or 1)
    print((is_same and "ok   " or "FAIL ") .. name)
  end
end

for _, task in ipairs(challenges.tasks) do
  compare(("challenges/%s.lua %s"):format(task.script, task.options))
end
for _, entry in ipairs(dofile("scripts/atlas_catalogue.lua")) do
  for _, row in ipairs(entry.rows) do
    local script, arguments = row[2]:match("^(%S+)(.*)$")
    if row.edit then
      script = shell.write(EDITED, (shell.read(script):gsub(row.edit[1], row.edit[2])))
    end
    compare(("%s%s %s"):format(script, arguments, entry.options))
  end
end
print(("%d passed, %d failed"):format(passed, failed))
os.exit(failed == 0)
