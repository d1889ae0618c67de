-- Compares a few runs of two builds, such as one for another processor:
--
--     ./node --lua tests/sim/runs/same_runs.lua SIM OTHER-SIM

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local RUNS = {
  "challenges/broadcast_3d.lua --node-count 9 --latency 50 --latency-dist exponential "
    .. "--nemesis partition,loss",
  "challenges/kafka_5c.lua --node-count 3 --nemesis pause,reorder",
  "challenges/lin_kv.lua durable=true --node-count 3 --latency 5 --adversary delay,drop,kill",
  "challenges/txn_6c.lua -w txn-rw-register --node-count 3 --nemesis partition",
  "challenges/variants/broadcast_plumtree.lua --node-count 12 --network world --topology random:3",
  "tests/sim/runs/addresses.lua -w echo --nemesis kill --node-count 3",
}

local sh, has_failed = shell.open(), false
for _, run in ipairs(RUNS) do
  local texts, fingerprints = {}, {}
  for i = 1, 2 do
    texts[i] = shell.output(("%s test %s --time-limit 3 --rate 30 --json --no-report --store %s")
      :format(arg[i], run, shell.quote(sh.folder)))
    local results = json.decode(texts[i]) or {}
    results.command, results.folder = nil, nil -- they name the executable and the time
    texts[i], fingerprints[i] = json.encode(results, true), results.fingerprint
  end
  local is_same = fingerprints[1] ~= nil and texts[1] == texts[2]
  print(("%s %s %s: %s"):format(is_same and "same" or "DIFFERENT", fingerprints[1], fingerprints[2],
    run))
  has_failed = has_failed or not is_same
end
sh:close()
os.exit(not has_failed)
