-- Explores each correct node with the faults that it survives, to show that it is correct and that
-- explore has no false findings: make test-false-alarms [SEEDS=n] [ONLY=text] [TOGETHER=1]. ONLY
-- selects files by their names; with TOGETHER each run has all faults that its node survives.
-- Prints a table, and for each finding the command that repeats it; the exit status is 1 then.
-- MAX_LINE=1024 makes the nodes split their messages at 64 bytes, and fails any longer line.
-- MAX_INSTRUCTIONS=20000 lowers that limit, so that a small state shows work that grows with it.

local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local shell = dofile("tests/helpers/shell.lua")
local solutions = dofile("tests/challenges/solutions.lua")

local ONLY = os.getenv("ONLY")
local IS_TOGETHER = (os.getenv("TOGETHER") or "") ~= ""
local MAX_LINE = (os.getenv("MAX_LINE") or ""):gsub(".+", "--max-line %0 ")
local MAX_INSTRUCTIONS = os.getenv("MAX_INSTRUCTIONS") or ""
local DISK_FAULTS = "stuck-disk,power-at,zero-tail,disk-error,full-disk,flip-bit,cut-file"

-- Explores a node, and returns the results.
local function explore(node, seeds)
  local case, survived = node.case, table.concat(solutions.all_but(node.case.but), ",")
  if solutions.has_disk(node) and not IS_TOGETHER then
    survived = survived .. "," .. DISK_FAULTS
  end
  if case.also then
    survived = survived .. "," .. case.also
  end
  local program = node.path
  if MAX_INSTRUCTIONS ~= "" then
    program = ("--bin './node --max-instructions %s %s'"):format(MAX_INSTRUCTIONS, node.path)
  end
  local command = ("./sim explore %s %s--seeds %d --json --no-shrink %s %s -- %s"):format(program,
    (case.has_long_lines and "" or MAX_LINE) .. (case.options or ""), seeds,
    IS_TOGETHER and "--time-limit 20 --nemesis " .. survived or "--also " .. survived,
    case.but ~= "" and "--without " .. case.but:gsub(" ", ",") or "", case.arguments or "")
  return json.decode(shell.output(command)) or error("no results from " .. command, 0)
end

local seeds = tonumber(arg[1] or 100)
local total = { seeds = 0, ["valid-count"] = 0, ["invalid-count"] = 0, ["unknown-count"] = 0,
  operations = 0 }
print(("%-36s %7s %7s %8s %11s  faults but"):format("node", "seeds", "valid", "unknown",
  "operations"))
for _, node in ipairs(lists.append(solutions.find(ONLY), solutions.examples(ONLY))) do
  local found = explore(node, seeds)
  print(("%-36s %7d %7d %8d %11d  %s"):format(solutions.name(node), found.seeds,
    found["valid-count"], found["unknown-count"], found.operations,
    node.case.but == "" and "none" or node.case.but))
  if node.case.has_long_lines and MAX_LINE ~= "" then
    print("  ran without MAX_LINE: it does not split its messages")
  end
  for _, failure in ipairs(found.failures) do
    print(("  %s\n  %s"):format(failure.verdict, failure.command))
  end
  if found.interrupted then
    print("interrupted")
    os.exit(2)
  end
  for name, sum in pairs(total) do
    total[name] = sum + found[name]
  end
  io.stdout:flush()
end
print(("%d runs: %d valid, %d invalid, %d unknown; %d operations"):format(total.seeds,
  total["valid-count"], total["invalid-count"], total["unknown-count"], total.operations))
os.exit(total["invalid-count"] == 0)
