-- Scores how well the screen of `test` names a typo: `make test-typos`.
--
--     ./node --lua tests/sim/findings/typos/main.lua [tuned|scored [SIM]]
--
-- It misspells each string, field and method of some scripts in turn. A typo counts if it changes
-- the fingerprint or the exit status. It is named if the screen has the misspelt word, or its line.
-- The diagnosis was tuned on one set of scripts only, so the score is that of the other. SIM is the
-- program to score, such as the ./sim of a release.

local json = require "hearsay.json"
local misspell = dofile("tests/sim/findings/typos/misspell.lua")
local shell = dofile("tests/helpers/shell.lua")

local WEAK_TXN = "txn-rw-register --consistency-models read-uncommitted"
local SETS = {
  tuned = {
    { "broadcast_3b", "broadcast" }, { "broadcast_3c", "broadcast" },
    { "broadcast_3e", "broadcast" }, { "g_counter_4", "g-counter" },
    { "kafka_5a", "kafka --node-count 1" }, { "txn_6b", WEAK_TXN },
    { "variants/broadcast_buffered", "broadcast" },
    { "variants/counter_cas_key", "g-counter" }, { "variants/kafka_linger", "kafka" },
  },
  scored = {
    { "variants/broadcast_star_retry", "broadcast" },
    { "variants/broadcast_tree4_queue", "broadcast" },
    { "variants/counter_key_per_node", "g-counter" }, { "variants/kafka_hash_leader", "kafka" },
    { "variants/txn_last_writer_wins", WEAK_TXN }, { "variants/lin_kv_service", "lin-kv" },
  },
}
local RUN = "timeout 60 %s test mine.lua --node-count 3 --concurrency 6 --rate 20 "
  .. "--time-limit 2 --no-report -w %s"

local sh = shell.open()
local set, sim = assert(SETS[arg[1] or "scored"], "expected tuned or scored"), arg[2] or "./sim"
sim = shell.quote(sim:find("^/") and sim or sh.root .. "/" .. sim)

-- Returns the screen, and the run's fingerprint with the exit status. A script that does not load
-- stores no run.
local function run(source, workload)
  sh:write("mine.lua", source)
  local ran = sh:run("rm -rf store; " .. RUN:format(sim, workload) .. " 2>&1", { cwd = sh.folder })
  local stored = sh:read("store/latest/results.json")
  local fingerprint = stored and assert(json.decode(stored).fingerprint) or "no run"
  return ran.out, fingerprint .. " " .. ran.status
end

local named, changed, alarms = 0, 0, 0
for _, script in ipairs(set) do
  local source = shell.read(("challenges/%s.lua"):format(script[1]))
  local screen, outcome = run(source, script[2])
  if not screen:find("✔ VALID") or screen:find("mine%.lua:%d") then
    alarms = alarms + 1
    print(script[1] .. " is correct, but its screen is:\n" .. screen)
  end
  for _, typo in ipairs(misspell(source)) do
    local text, other = run(typo.source, script[2])
    local word = "%f[%w_]" .. typo.typo:gsub("%p", "%%%0") .. "%f[^%w_]"
    if other ~= outcome then
      changed = changed + 1
      if text:find(word) and not screen:find(word) or text:find("mine%.lua:" .. typo.line .. "%D")
      then
        named = named + 1
      else
        print(("not named: %s.lua:%d %s for %s: %s"):format(script[1], typo.line, typo.typo,
          typo.word, text:match("\n (%S+ %u+  [^\n]*)") or text:match("[^\n]*")))
      end
    end
  end
end
sh:close()
print(("%d of %d typos that change the run are named: %.1f%%; %d false alarms"):format(named,
  changed, 100 * named / changed, alarms))
os.exit(alarms == 0)
