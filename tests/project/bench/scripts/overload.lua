-- The service of every scenario in ../overload.py.
--
-- `wait` says what a put waits for before it does `work` steps:
--     group    a group commit
--     kv, peer a group commit whose flush calls lin-kv, or n1
--     lock     a lock with a write to lin-kv inside
--     rpc, sleep, disk, nothing
--
-- `job` says what the request `start` begins in the background:
--     lock     3,000 tasks at one lock
--     batch    3,000 callers of a group commit
--     workers  four tasks that share a lock for ever
--     handler  the same, but the handler of `start` is a fifth
--     slices   one task that works between sleeps

local kv = require "hearsay.kv"
local node = require "hearsay"
local synced_log = require "hearsay.synced_log"
local tasks = require "hearsay.tasks"

local parameters = node.parameters({ wait = "group", work = 0, job = "none", sleepers = 0,
  ping = false, spin = false }, ...)

local JOB_TASKS, JOB_STEPS = 3000, 40000

local function work(steps)
  local hash = 0
  for i = 1, steps do
    hash = (hash * 31 + i) % 1000003
  end
end

local function flush(items)
  local ok, err = true, nil
  if parameters.wait == "kv" then
    ok, err = kv.lin:write("sold", #items)
  elseif parameters.wait == "peer" then
    ok, err = node.rpc("n1", { type = "copy" })
  end
  return ok and items or nil, err
end

local is_light = parameters.work > 0 and parameters.work < 10000
local group = tasks.group_commit { window = is_light and 0 or 0.005, flush = flush }
local lock, log = tasks.lock(), parameters.wait == "disk" and synced_log.new { file = "log" }
local WAITS = {
  lock = function() return lock:run(kv.lin.write, kv.lin, "sold", 1) end,
  rpc = function() return kv.lin:read("price") end,
  sleep = function()
    node.sleep(0.001)
    return true
  end,
  disk = function() return log:append("events", 1) end,
  nothing = function() return true end,
}
local wait = WAITS[parameters.wait] or function() return group:add(1) end

local last_id, reordered = 0, 0

node.on("put", function(msg)
  if msg.body.msg_id < last_id then
    reordered = reordered + 1
  end
  last_id = msg.body.msg_id
  local ok, err = wait()
  if not ok then
    return nil, err
  end
  work(parameters.work)
  return { type = "put_ok" }
end)

local released, is_released = node.condition(), false

node.on("poll", function()
  while not is_released do
    if parameters.spin then
      node.sleep(0.002)
    else
      released:wait()
    end
  end
  return { type = "poll_ok" }
end)

node.on("release", function()
  is_released = true
  released:notify()
  return { type = "release_ok" }
end)

local index = tasks.lock()
local rows = tasks.group_commit { flush = function(items)
  node.sleep(0.001)
  return items
end }

local function worker()
  while true do
    index:run(work, JOB_STEPS)
  end
end

local function spawn_many(count, fn, ...)
  for _ = 1, count do
    node.spawn(fn, ...)
  end
end

local JOBS = {
  lock = function() spawn_many(JOB_TASKS, index.run, index, work, JOB_STEPS) end,
  batch = function()
    spawn_many(JOB_TASKS, function()
      rows:add(1)
      work(JOB_STEPS)
    end)
  end,
  workers = function() spawn_many(4, worker) end,
  handler = function()
    spawn_many(4, worker)
    node.sleep(0.001)
    worker()
  end,
  slices = function()
    node.spawn(function()
      while true do
        work(20 * JOB_STEPS)
        node.sleep(0)
      end
    end)
  end,
}

node.on("start", function()
  node.spawn(index.run, index, node.sleep, 0.01) -- so that the job's tasks queue at the lock
  JOBS[parameters.job]()
end)

local ticked_at, longest_gap = nil, 0

node.on("beat", function()
  return { type = "beat_ok", reordered = reordered, gap = longest_gap }
end)

node.on_init(function()
  spawn_many(parameters.sleepers, node.sleep, 600)
  node.every(0.02, function()
    longest_gap = math.max(longest_gap, node.now() - (ticked_at or node.now()))
    ticked_at = node.now()
  end)
  if parameters.ping then
    node.every(1, function() node.rpc("n2", { type = "ping" }, 2) end)
  end
end)
