--- Runs every challenge, and programs in other languages, on five hosts with three servers of NATS,
-- calm and under faults: make test-multi-host. An argument selects the rows with that text in their
-- names.
--
--     tests/live/hosts run ./node --lua tests/live/main.lua [TEXT]

if not os.execute("tests/live/hosts check") then
  os.exit(1)
end

local TOGETHER = 2 -- clusters at a time; more of them slow each other down
local START_SECONDS = 60 -- the time limit for a cluster's start
local LIMITED = "timeout --kill-after 10 300" -- goes before each run
local FAULTS = "--nemesis partition,kill,pause --nemesis-interval 5"
local MEMORY = "--nemesis partition,pause --nemesis-interval 5" -- for nodes that a kill empties
local SERVERS = "nats://10.77.0.1:4222,nats://10.77.0.2:4222,nats://10.77.0.3:4222"

local folder = os.tmpname()
os.remove(folder)
assert(os.execute("mkdir " .. folder))
assert(os.execute("cd challenges/examples/go-bug && go build -o " .. folder))

-- While the bench runs, two servers die and come back, one after the other.
local SERVERS_DIE = "for server in 1 2; do sleep 6; tests/live/hosts kill $server; sleep 4; "
  .. "tests/live/hosts server $server; done &"

local TXN = "--consistency-models read-committed"
local DURABLE = "./node --data {data} challenges/%s.lua durable=true"

-- Workload, program, faults, other options, what happens meanwhile. Each program gets the faults
-- that it survives in virtual time (tests/challenges/survive.lua). It runs on five nodes by
-- default.
local rows = {
  { "echo", "./node challenges/echo_1.lua", FAULTS },
  { "unique-ids", "./node challenges/unique_ids_2.lua", FAULTS },
  { "broadcast", "./node challenges/broadcast_3a.lua", MEMORY, nodes = 1 },
  { "broadcast", "./node challenges/broadcast_3b.lua", "--nemesis pause" },
  { "broadcast", "./node challenges/broadcast_3c.lua", MEMORY },
  { "broadcast", "./node challenges/broadcast_3d.lua", MEMORY },
  { "broadcast", "./node challenges/broadcast_3e.lua", MEMORY, "--time-limit 40" }, -- slow rounds
  { "g-counter", "./node challenges/g_counter_4.lua", MEMORY },
  { "pn-counter", "./node challenges/pn_counter.lua", MEMORY },
  { "g-set", "./node challenges/g_set.lua", MEMORY },
  { "kafka", DURABLE:format("kafka_5a"), FAULTS, "--time-limit 40", nodes = 1 },
  { "kafka", "./node challenges/kafka_5b.lua", FAULTS },
  { "kafka", "./node --no-disk challenges/kafka_5c.lua", MEMORY },
  { "kafka", "./node --data {data} challenges/variants/kafka_5c_durable.lua", FAULTS },
  { "txn-rw-register", "./node challenges/txn_6a.lua", MEMORY, nodes = 1 },
  { "txn-rw-register", "./node challenges/txn_6b.lua", MEMORY, TXN },
  { "txn-rw-register", "./node challenges/txn_6c.lua", MEMORY, TXN },
  { "txn-list-append", DURABLE:format("txn_list_append"), FAULTS, "--time-limit 40" },
  { "lin-kv", DURABLE:format("lin_kv"), FAULTS, "--time-limit 40" },
  { "lin-kv", "./node challenges/variants/lin_kv_service.lua", FAULTS },
  { "g-counter", "./node challenges/variants/counter_key_per_node.lua", FAULTS },
  { "broadcast", "python3 tests/sim/programs/broadcast.py", "--nemesis pause" },
  { "broadcast", "sh -c 'cd {data} && exec " .. folder .. "/gossip'", FAULTS }, -- in Go
  { "lin-kv", "./node challenges/variants/lin_kv_service.lua", "", "--time-limit 25", SERVERS_DIE },
}

-- The text of a file, or "".
local function read(name)
  local file = io.open(folder .. "/" .. name)
  local text = file and file:read("a") or ""
  return text, text:match("messages per operation +(%S+)")
end

-- The shell commands that run a row: five hosts, the bench twice, and for a script a run in virtual
-- time.
local function commands(i, row)
  local workload, program, faults, options, meanwhile = table.unpack(row)
  local lines, nodes = {}, row.nodes or 5
  for host = 1, nodes do
    lines[host] = ('tests/live/hosts on %d ./live node --nats %s --cluster t%d --nodes %d '
      .. '--allow-faults --allow-unsynced -- %s >%s/%d-h%d 2>&1 & pids="$pids $!"')
      :format(host, SERVERS, i, nodes, program, folder, i, host)
  end
  lines[#lines + 1] = ([[
    timeout %d sh -c 'until ./live status --nats %s --cluster t%d; do sleep 1; done' \
      >/dev/null 2>&1 ||
      { echo "The cluster did not start:" | cat - %s/%d-h1 >%s/%d-1; kill -KILL $pids; exit; }]])
    :format(START_SECONDS, SERVERS, i, folder, i, folder, i)
  for run, nemesis in ipairs({ "", faults }) do
    lines[#lines + 1] = meanwhile
    lines[#lines + 1] = ("%s ./sim test --live %s/t%d -w %s --rate 100 --time-limit 15 "
      .. "--concurrency 2n --store %s/store%d %s %s >%s/%d-%d 2>&1; echo $? >%s/%d-%d.status")
      :format(LIMITED, SERVERS, i, workload, folder, i, options or "", nemesis, folder, i, run,
        folder, i, run)
  end
  lines[#lines + 1] = "kill -INT $pids"
  local script = program:match("^%./node .*(challenges/.*)$")
  if script then
    lines[#lines + 1] = ("%s ./sim test %s -w %s --rate 100 --time-limit 15 --concurrency 2n "
      .. "--node-count %d --latency 1 --no-report --store %s/store%d %s >%s/%d-virtual 2>&1")
      :format(LIMITED, script, workload, nodes, folder, i, options or "", folder, i)
  end
  return table.concat(lines, "\n")
end

local wanted, selected = arg[1] or "", {}
for i, row in ipairs(rows) do
  selected[#selected + 1] = (row[1] .. " " .. row[2]):find(wanted, 1, true) and i or nil
end
local passed, failed = 0, 0
while selected[1] do
  local group, parts = {}, {}
  repeat
    local i = table.remove(selected, 1)
    group[#group + 1], parts[#parts + 1] = i, "{\n" .. commands(i, rows[i]) .. "\n} &"
    local is_next_alone = selected[1] and rows[selected[1]][5]
  until #group == TOGETHER or is_next_alone or not selected[1]
  os.execute(table.concat(parts, "\n") .. "\nwait")
  for _, i in ipairs(group) do
    for run, name in ipairs({ "calm", "faults" }) do
      local text, messages = read(i .. "-" .. run)
      local _, expected = read(i .. "-virtual")
      local is_valid = read(("%d-%d.status"):format(i, run)) == "0\n"
      passed, failed = passed + (is_valid and 1 or 0), failed + (is_valid and 0 or 1)
      print(("%s %-16s %-40s %-6s %6s messages/op%s"):format(is_valid and "ok  " or "FAIL",
        rows[i][1], rows[i][2]:gsub(".*challenges/", ""), name, messages or "?",
        run == 1 and expected and ", in virtual time " .. expected or ""))
      if not is_valid then
        print(text)
      end
    end
  end
end
print(("%d passed, %d failed"):format(passed, failed))
os.exit(failed == 0)
