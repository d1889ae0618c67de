-- The guard: how many instructions a message costs may not grow unseen. make bench-guard.
--
--   ./node --lua tests/project/bench/guard.lua BUILD-FOLDER COMPILER [update]
--
-- Instructions are counted by callgrind, with a fixed seed, as the difference between a long input
-- and a short one: the same each time on one system, however busy it is. A simulated run is
-- counted in the same way, per millisecond of its time. They depend on compiler,
-- processor family, C library and Lua library, so the figures in instructions.json stand under a
-- key of all of these. A figure may be TOLERANCE above the committed one; more is a failure. Less
-- than that below is said, so that the gain is committed. Where there are no figures for a key,
-- what was counted is printed and nothing fails; `update` (make bench-guard UPDATE=1) writes it.

package.path = arg[0]:gsub("[^/]*$", "?.lua;") .. package.path

local inputs = require "inputs"
local items = require "items"
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local TOLERANCE = 0.03
local SHORT, LONG = 1000, 6000 -- messages
local REPEATS = 100 -- of a call
local FILE = arg[0]:gsub("[^/]*$", "instructions.json")

local build, compiler, update = arg[1], arg[2], arg[3] == "update"
local folder = build .. "/bench"
local still_clock = folder .. "/still_clock.so" -- see still_clock.c

local function output(command)
  local pipe = assert(io.popen(command))
  local text = pipe:read("a")
  assert(pipe:close(), command .. " failed:\n" .. text)
  return text
end

local function key()
  return table.concat({
    output("uname -m"):match("%S+"),
    output(compiler .. " --version"):match("[^\n]+"):gsub("^%S+ %(", "("), -- not the command's name
    "libc " .. (output("getconf GNU_LIBC_VERSION"):match("[%d.]+") or "?"),
    output("./node --version"):match("%((.-)%)"),
  }, ", ")
end

-- A user's run does not read its store back, as one under test does.
local function instructions(command)
  local text = output("env -u HEARSAY_CHECK_STORE LD_PRELOAD=" .. still_clock
    .. " valgrind --tool=callgrind "
    .. "--callgrind-out-file=/dev/null " .. command .. " 2>&1 >/dev/null")
  return tonumber(text:match("Collected : (%d+)")) or error("valgrind did not count: " .. text, 0)
end

local function per_message(item)
  local short = inputs.write(folder, item.input, SHORT, item.body, item.is_alone)
  local long = inputs.write(folder, item.input, LONG, item.body, item.is_alone)
  local node = "./node --seed 1 " .. item.script .. " <"
  return (instructions(node .. long) - instructions(node .. short)) / (LONG - SHORT)
end

local function per_millisecond(options, seconds)
  local function count(time_limit)
    output(("rm -rf %s/store"):format(folder)) -- earlier runs in the store would add work
    return instructions(("./sim test %s --rate 100 --no-report --store %s/store --time-limit %d")
      :format(options, folder, time_limit))
  end
  return (count(2 * seconds) - count(seconds)) / (1000 * seconds)
end

-- Returns the name and the instructions of each call of scripts/calls.lua.
local function per_call(policy)
  local work = folder .. "/calls"
  local input = inputs.write(folder, "go", 1, function() return '"type":"go"' end)
  local log = output(([[work=%s; rm -rf $work && mkdir $work && mkfifo $work/input &&
    exec <>$work/input && cat %s >$work/input &&
    LD_PRELOAD=%s valgrind --tool=callgrind --dump-before=clock --callgrind-out-file=$work/count \
      ./node --seed 1 --data $work tests/project/bench/scripts/calls.lua %d %s 2>&1 >/dev/null]])
    :format(work, input, still_clock, REPEATS, policy))
  assert(log:find("all are counted"), log)
  local calls = {}
  local function count(round)
    local text = shell.read(("%s/count.%d"):format(work, 3 * #calls + round))
    return text:match("summary: (%d+)") / REPEATS
  end
  for name in log:gmatch("counted ([^\n]+)") do -- in one round Lua may resize a large table
    table.insert(calls, { name = name, instructions = math.min(count(2), count(3)) })
  end
  return calls
end

local function write_figures(figures)
  shell.write(FILE, json.encode(figures, true):gsub("[{}]", "%0\n"):gsub(",\"", ",\n\"") .. "\n")
end

-- Prints one line; returns whether it is good.
local function judge(name, unit, counted, committed)
  local change = committed and counted / committed - 1
  local good = not change or change <= TOLERANCE
  print(("%-4s %-30s %8.0f instructions a %s%s"):format(good and "ok" or "FAIL", name, counted,
    unit, change and (", %+.1f %% of %d"):format(change * 100, committed) or ""))
  if change and change < -TOLERANCE then
    print("     that is less: commit it by make bench-guard UPDATE=1")
  end
  return good
end

assert(os.execute("mkdir -p " .. folder))
output(("%s -O2 -D_GNU_SOURCE -shared -fPIC -o %s tests/project/bench/still_clock.c")
  :format(compiler, still_clock))
local figures, here = assert(json.decode(shell.read(FILE))), key()
local mine = figures[here]
print(here .. (mine and "" or ": no committed figures, so nothing can fail"))
local passed, failed, counted = 0, 0, {}

local function take(name, unit, count)
  counted[name] = math.floor(count + 0.5)
  if judge(name, unit, counted[name], mine and mine[name]) then
    passed = passed + (mine and 1 or 0)
  else
    failed = failed + 1
  end
end

for _, item in ipairs(items) do
  if item.guarded then
    take(item.name, "message", per_message(item))
  end
end
-- Its timeouts are long, so that the work does not depend on the machine's speed.
take("a Raft write", "message", per_message({ input = "kv_write", body = inputs.kv_write,
  script = "challenges/lin_kv.lua window=0 election=1000 deadline=1000 retry=1000", is_alone = true,
}))
take("a run of 3e", "millisecond", per_millisecond(
  "-w broadcast --bin challenges/broadcast_3e.lua --node-count 25 --latency 100", 10))
take("a run of Raft", "millisecond",
  per_millisecond("-w lin-kv --bin challenges/lin_kv.lua --node-count 3", 2))
for _, policy in ipairs({ "", "anti_entropy", "batch", "direct", "flood", "gossipsub", "hub",
  "plumtree", "push", "push_pull", "rumor" }) do
  for _, call in ipairs(per_call(policy)) do
    take(call.name, "call", call.instructions)
  end
end
if update then
  figures[here] = counted
  write_figures(figures)
end
print(("%d passed, %d failed"):format(passed, failed))
os.exit(failed == 0 or update)
