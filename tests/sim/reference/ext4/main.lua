-- Compares the simulated disk with ext4: make test-ext4
--
-- Each sequence runs on a scratch image and in a node. All calls must have the same results. Then
-- the image loses its power, and the node does so again and again, until it has shown the same
-- names and, for each file, the same bytes. SEEDS and FIRST choose the sequences, and ONLY their
-- kind, which is one of these:
--
--   power     between the calls, the kernel writes single pages back, and commits its journal
--   full      another file takes all free blocks
--   failing   the device refuses writes during a sync
--   evicting  the same, and pages are evicted
--
-- Mounting the image needs root and a loop device. CI does not run this suite, since its results
-- depend on the kernel.

local lab = dofile("tests/sim/supervisor/native/lab.lua")
local lists = require "sim.base.lists"
local nodes = dofile("tests/sim/reference/ext4/nodes.lua")
local sequences = dofile("tests/sim/reference/ext4/sequences.lua")
local shell = dofile("tests/helpers/shell.lua")
local sorted = require "hearsay.sorted"

local SEEDS, FIRST = tonumber(os.getenv("SEEDS")) or 30, tonumber(os.getenv("FIRST")) or 1
local MAX_POWER_FAILURES = 20000

local sh = shell.open()

local function finish(status, text)
  print(text)
  sh:close()
  os.exit(status)
end

-- Returns the results of the calls and the files that are left; or nil and what went wrong.
local function on_ext4(steps)
  local ran = sh:run(("unshare --mount %s/tests/sim/reference/ext4/image %s '%s'")
    :format(shell.quote(sh.root), sh.folder, steps))
  if ran.status ~= 0 then
    return nil, ran.err
  end
  return ran.out:match("^(.-)\n(.-)\n")
end

-- Splits a state into the parts that a power failure draws independently, as a set.
local function parts_of(state)
  local parts = { ["the names " .. state:gsub(":[^;]*", "")] = true }
  for file in state:gmatch("=([^;]*)") do
    parts["the file " .. file] = true
  end
  return parts
end

local function first_difference(steps, expected, results)
  local calls = lists.matches(" " .. steps, " %l%S*")
  expected, results = lists.matches(expected, "%S+"), lists.matches(results, "%S+")
  for i, call in ipairs(calls) do
    if expected[i] ~= results[i] then
      return ("call %d,%s: ext4 gives %s, and the node %s"):format(i, call, expected[i], results[i])
    end
  end
end

-- Returns what differs, if anything.
local function compare(steps)
  local expected, state = assert(on_ext4(steps))
  local node <close> = nodes.start(sh:path("player"))
  local unseen = parts_of(state)
  for round = 1, MAX_POWER_FAILURES do
    local difference = first_difference(steps, expected, node:play(steps))
    for part in pairs(parts_of(node:lose_power(round % 2 == 0))) do
      unseen[part] = nil
    end
    if difference or not next(unseen) then
      return difference
    end
  end
  return "no power failure of the node leaves " .. table.concat(sorted.keys(unseen), ", or ")
end

if lab.obstacle() then
  finish(0, lab.obstacle())
end
nodes.build(sh:path("player"))
local is_mounted, why = on_ext4("x")
if not is_mounted then
  finish(0, "skipped: cannot mount an ext4 image, which needs root and a loop device: " .. why)
end

local passed, failed = 0, 0
for _, kind in ipairs(os.getenv("ONLY") and { os.getenv("ONLY") } or sequences.KINDS) do
  for seed = FIRST, FIRST + SEEDS - 1 do
    local steps = sequences.draw(kind, seed)
    local difference = compare(steps)
    if difference then
      failed = failed + 1
      print(("ONLY=%s FIRST=%d SEEDS=1: %s\n  %s"):format(kind, seed, difference, steps))
    else
      passed = passed + 1
    end
  end
end
finish(failed == 0 and 0 or 1, ("%d passed, %d failed"):format(passed, failed))
