-- A short run of each adapter whose packages are there: make test-raft-libraries. It must pass
-- under faults, and fail in the same run with a bug.

local lab = dofile("tests/sim/supervisor/native/lab.lua")
local shell = dofile("tests/helpers/shell.lua")

-- Answers are often slower than a retry.
local RUN = "--virtual-time --node-count 3 --concurrency 2n --rate 8 --time-limit 200 --strict "
  .. "--latency 150 --latency-dist exponential --no-head-of-line --recovery 60 --no-report "
  .. "--faults power:n0+n1+n2@5-6,partition:n0@11-14,duplicate@1-20"

local sh, passed, failed = shell.open(), 0, 0

local function check(name, ran, is_fine)
  print((is_fine and "ok   " or "FAIL ") .. name)
  if is_fine then
    passed = passed + 1
  else
    failed = failed + 1
    print(ran.out .. ran.err)
  end
end

local function test(name, argument)
  return sh:run(("%s/sim test %s -w lin-kv --bin %s"):format(shell.quote(sh.root), RUN,
    shell.quote(("%s %s"):format(shell.quote(sh.root .. "/build/libraries/" .. name), argument))),
    { cwd = sh.folder })
end

local function try(name)
  local is_built, _, status = os.execute("tests/sim/findings/libraries/build " .. name)
  if not is_built then
    failed = failed + (status == 77 and 0 or 1)
    return
  end
  local ran = test(name, "")
  check(name .. " passes under faults", ran, ran.status == 0)
  ran = test(name, "bug=retry_twice facts=false")
  check(name .. " fails with a bug", ran, ran.status == 1 and ran.out:find("not linearizable"))
end

if lab.obstacle() then
  print(lab.obstacle())
else
  for _, name in ipairs({ "etcd", "hashicorp", "libraft" }) do
    try(name)
  end
end
sh:close()
print(("%d passed, %d failed"):format(passed, failed))
os.exit(failed == 0)
