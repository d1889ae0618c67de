-- Durable lin_kv.lua over NATS beside etcd: see raft.js. It needs ./live, nats-server, etcd and
-- Node.js.

local json = require "hearsay.json"
local lists = require "hearsay.internal.lists"
local shell = dofile("tests/helpers/shell.lua")

local raft = {}

local CLIENTS, MEGABYTES = "1 64 512 4096", 500
local UNPACKED = "$PWD/vendor/local/servers/usr"
local WITH_SERVERS = ('PATH="$PATH:%s/bin:%s/sbin"; '):format(UNPACKED, UNPACKED)

local function run(bench, mode, numbers)
  local folder = bench.folder .. "/raft"
  local pipe = assert(io.popen(WITH_SERVERS
    .. ("rm -rf %s; node tests/project/bench/raft.js %s %s %s")
      :format(folder, mode, folder, numbers)))
  local lines = shell.lines(pipe:read("a"))
  assert(pipe:close(), "raft.js has failed; the logs are in " .. folder)
  os.execute("rm -rf " .. folder)
  return lists.map(lines, function(line) return assert(json.decode(line)) end)
end

local function compare(bench)
  local all, theirs, peak = run(bench, "hearsay", CLIENTS), run(bench, "etcd", CLIENTS), 0
  for i, ours in ipairs(all) do
    local etcd, is_alone = theirs[i], ours.clients == 1
    for _, row in ipairs({
      { name = "CPU", unit = "us/write", figure = ours.cpu_us, baseline = etcd.cpu_us,
        target = is_alone and 1 / 1.1 or 2 },
      { name = "median", unit = "ms", figure = ours.median_ms or 0, baseline = etcd.median_ms,
        target = is_alone and 1 or nil },
      { name = "rate", unit = "writes/s", figure = ours.rate, baseline = etcd.rate, faster = true },
    }) do
      row.group, row.name = "raft", ("beside etcd, %d clients, %s"):format(ours.clients, row.name)
      bench.report(row)
    end
    peak = math.max(peak, ours.rate)
  end
  bench.report({ group = "raft", name = "beside etcd, most clients, rate", unit = "of the peak",
    figure = all[#all].rate / peak, least = 0.8 })
end

local function refill(bench)
  local result, name = run(bench, "refill", MEGABYTES)[1], ("new disk, %d MB"):format(MEGABYTES)
  bench.report({ group = "raft", name = name, unit = "s", figure = result.seconds })
  bench.report({ group = "raft", name = name .. ", writes served", unit = "of all",
    figure = result.writes / (result.writes + result.errors), least = 0.99 })
end

function raft.run(bench)
  local can_run = os.execute(WITH_SERVERS .. "[ -x live ] && for name in node nats-server etcd; "
    .. "do command -v $name >/dev/null || exit; done")
  if can_run and bench.wants("beside etcd") then
    compare(bench)
  end
  if can_run and bench.wants("new disk") then
    refill(bench)
  end
end

return raft
