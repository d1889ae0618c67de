--- `./live node`: runs a program as a node of a cluster on several machines.
-- @module live.node

local announcements = require "live.announcements"
local choice = require "live.choice"
local clusters = require "live.cluster"
local folders = require "live.folders"
local history = require "live.history"
local hosts = require "live.host"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local logs = require "live.log"
local program = require "cli.program"
local claims = require "live.claim"
local regions = require "live.regions"
local setups = require "live.setup"
local syncs = require "live.syncs"
local waiting = require "live.waiting"

local ENDED = 1

local node = {
  summary = "run a program as a node of the cluster",
  usage = { "[OPTIONS] -- PROGRAM [ARGUMENTS]" },
  about = {
    "Runs any program that speaks Maelstrom's protocol. Give the same command on each machine. "
      .. "Each takes a free node id and keeps it. The first start waits for all nodes. The "
      .. "programs also reach lin-kv, seq-kv, lww-kv and lin-tso.",
    "The node gets a folder of its own, such as store/live/demo/n0, and a script keeps its data "
      .. "there. Other programs find it in HEARSAY_DATA, or as {data} in their arguments.",
    "SIGTERM drains the node, ^C ends it quickly, and SIGUSR1 goes to the program.",
  },
  examples = {
    { "one of three", "node --nodes 3 -- " .. program.node .. " challenges/broadcast_3e.lua" },
    { "on another machine than the server",
      "node --nats nats://192.0.2.1:4222 --nodes 3 -- python3 mine.py" },
  },
  options = clusters.with_options({
    { name = "nodes", takes = "N", parse = kinds.integer(1, 10000), default = 3,
      help = "Number of nodes in the cluster, called n0, n1, .." },
    { name = "id", takes = "ID", shown = "its folder's id, or a free id",
      help = "The id of this node" },
    { name = "region", takes = "NAME", parse = regions.parse, shown = "none",
      help = "The region of this node. A script's graph function gets the regions of all nodes" },
    { name = "topology", takes = "NAME", parse = setups.parse,
      shown = "total, if a script handles topology",
      help = "Send the program a topology message with this graph, at each start" },
    { name = "restart", help = "Start the program again when it ends" },
    { name = "drain", takes = "S", parse = kinds.number(0, 1000000), default = 9,
      help = "After SIGTERM, the most seconds in which the node still talks to the others" },
    syncs.OPTION,
    { name = "allow-faults", help = "Let " .. program.sim
      .. " test --live empty, stop and kill this node" },
  }),
  status = "0 it was asked to end, 1 the program ended or the node was replaced, 254 bad options, "
    .. "255 could not start",
}

function node.main(opts)
  local ids, command = {}, {}
  for i = 1, opts.nodes do
    ids[i] = "n" .. i - 1
  end
  if not opts.args[1] then
    return nil, "expected a program after --, as in " .. program.live .. " node -- "
      .. program.node .. " mine.lua", 254
  elseif opts.id and not lists.contains(ids, opts.id) then
    return nil, ("--id %s: expected one from n0 to %s"):format(opts.id, ids[#ids]), 254
  end
  local log = logs.new(opts.id)
  local function say(text)
    log:say(text)
  end
  local bucket, why = waiting.for_bucket(opts, say, nil, clusters.UNREADABLE)
  if not bucket then
    return not why and 0 or nil, why
  end
  for _, warning in ipairs(bucket.stream:warnings(bucket.info)) do
    say("warning: " .. warning)
  end
  local claim = claims.new(bucket)
  local root, folder
  root, why = folders.root(claim.cluster.name, opts.args)
  if not root then
    return nil, why
  elseif root.note and not opts.id then
    say(root.note)
  end
  folder, why = waiting.retry(bucket.connection, say, function()
    local taken, refusal, may_retry = choice.take(claim, ids, root, opts.id, opts.allow_faults)
    if refusal and may_retry then
      announcements.send(claim, opts, refusal)
    end
    return taken, refusal, may_retry
  end)
  if not folder then
    return not why and 0 or nil, why
  end
  log.id = folder.id
  local past = history.new(bucket, folder.origin)
  local has_looked, reason = waiting.retry(bucket.connection, say, function()
    local failure = bucket:check() or past:follow()
    return not failure or nil, failure and "JetStream: " .. failure, true
  end)
  if not has_looked then
    return not reason and 0 or nil, reason
  end
  if opts.id and folder.replaces and not folder:may_have_data() then
    say(("%s last ran on %s, and none of its data is in %s. It starts empty, as a replacement")
      :format(folder.id, folder.replaces, folder.data_path))
  end
  for i, word in ipairs(opts.args) do
    command[i] = word:gsub("{data}", folder.path)
  end
  local ok
  ok, why = hosts.new({ claim = claim, folder = folder, log = log, ids = ids, command = command,
    opts = opts, history = past }):run()
  if not ok and command[1]:find("^[^/]*%.lua$") then
    why = ("%s. To run a script, write: -- %s %s"):format(why, program.node, command[1])
  end
  return ok and 0, why, ENDED
end

return node
