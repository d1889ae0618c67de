-- Runs that the release stored open in `check` and `report`, with every value, and its files for
-- --merge add up.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local store = require "sim.store"

local LOAD = "--node-count 3 --concurrency 2n --time-limit 3 --rate 30 --latency 10 --no-report "
  .. "--nemesis partition --nemesis-interval 1"

-- Each workload, and some runs that fail.
local RUNS = {
  "echo_1.lua", "unique_ids_2.lua", "broadcast_3c.lua --converge", "broadcast_3b.lua",
  "g_set.lua -w g-set", "g_counter_4.lua -w g-counter", "pn_counter.lua -w pn-counter",
  "kafka_5b.lua --converge", "kafka_5a.lua", "lin_kv.lua", "txn_6a.lua -w txn-list-append",
  "txn_6c.lua -w txn-rw-register --consistency-models read-committed",
  "txn_list_append.lua -w txn-list-append",
}

-- Runs with keys that few others have.
local RARE_RUNS = {
  "broadcast_3e.lua --node-count 5 --rate 5 --time-limit 10 --faults partition:n0@0.5-9",
  "broadcast_3d.lua policy=rumor --node-count 2 --time-limit 2",
}

local MERGED = {
  explore = "challenges/broadcast_3b.lua --seeds 10 --collect",
  compare = "challenges/broadcast_3c.lua challenges/broadcast_3d.lua --time-limit 3",
}

local runs = {}

local function decode_lines(text)
  local values = {}
  for i, line in ipairs(shell.lines(text)) do
    values[i] = assert(json.decode(line))
  end
  return values
end

-- Format 1 has "from-us" for from_us.
local function faults_of(folder)
  local text = shell.read(folder .. "/run.json"):gsub('%-us"%s*:', '_us":')
  return json.decode(text).faults
end

local function merge(release, side, command)
  local parts = shell.quote(release.folders.old .. "/" .. command)
  return release:run(side, ("./sim %s --json --merge %s-1.json %s-2.json"):format(command, parts,
    parts))
end

function runs.write(release)
  local written = json.array()
  local function write(arguments, options)
    local status = release:run("old", ("./sim test challenges/%s %s"):format(arguments, options))
      .status
    assert(status <= 2, "the release cannot run " .. arguments)
    table.insert(written, { arguments = arguments, status = status })
    release:output("old", ("cp -RL store/latest run-%d && rm -r store"):format(#written))
  end
  for _, arguments in ipairs(RUNS) do
    write(arguments, LOAD)
  end
  for _, arguments in ipairs(RARE_RUNS) do
    write(arguments, "--no-report")
  end
  release:note("runs", written)
  for command, arguments in pairs(MERGED) do
    for i, seed in ipairs({ 1, 11 }) do
      release:run("old", ("./sim %s %s --seed %d --json >%s-%d.json"):format(command, arguments,
        seed, command, i))
    end
    local merged = merge(release, "old", command)
    release:note(command, { status = merged.status, out = merged.out })
  end
  release:output("old", "rm -rf store")
end

local function read_run(release, folder, arguments, status)
  local checked = release:run("new", "./sim check " .. shell.quote(folder))
  release:expect(checked.status == status, "check of %s: exit status %d, and today %d\n%s",
    arguments, status, checked.status, checked.err .. checked.out)
  local reported = release:run("new", "./sim report " .. shell.quote(folder))
  release:expect(reported.status == 0, "report of %s: %s", arguments, reported.err)
  local run = store.open(folder)
  if not run then
    return 0
  end
  local function file(name) return decode_lines(shell.read(folder .. "/" .. name)) end
  return release:same(file("history.jsonl"), run.history, arguments .. ": history")
    + release:same(file("messages.jsonl"), decode_lines(run.journal), arguments .. ": messages")
    + release:same(json.decode(shell.read(folder .. "/results.json")), run.results,
      arguments .. ": results")
    + release:same(faults_of(folder), run.faults, arguments .. ": faults")
end

-- A release without --merge has no sum to compare. Today's may then refuse its files by name.
local function read_parts(release, command)
  local old, new = release:noted(command), merge(release, "new", command)
  if old.status > 2 then
    release:expect(json.decode(new.out) or new.err:find(command .. "-1.json", 1, true),
      "%s --merge neither reads the parts nor refuses them: %s", command, new.err)
    return 0
  end
  release:expect(old.status == new.status, "%s --merge: exit status %d, and today %d\n%s", command,
    old.status, new.status, new.err)
  local sum = json.decode(old.out)
  for _, row in ipairs(command == "compare" and sum or {}) do -- these changed with format 3
    row.format, row.topology, row.given_topology = nil, nil, row.given_topology or row.topology
  end
  return release:same(sum, json.decode(new.out), command .. " --merge")
end

function runs.read(release)
  local written, values = release:noted("runs"), 0
  for i, run in ipairs(written) do
    values = values + read_run(release, release.folders.old .. "/run-" .. i, run.arguments,
      run.status)
  end
  local merged = read_parts(release, "explore") + read_parts(release, "compare")
  return ("%d values in %d stored runs, %d in merged files"):format(values, #written, merged)
end

return runs
