--- `./live reset`: restarts all nodes without their data.
-- @module live.reset

local buckets = require "live.bucket"
local clusters = require "live.cluster"
local history = require "live.history"
local program = require "cli.program"
local names = require("sim.services").names

local START_TIMEOUT = 15 -- seconds

local reset = {
  summary = "restart all nodes without their data",
  usage = { "[OPTIONS]" },
  about = { "Ends all programs, removes what they and the services have stored, and starts them "
    .. "again. " .. program.sim .. " test --live begins with it. Prints the ids of the nodes." },
  examples = { { "before another trial", "reset" } },
  options = clusters.with_options({}),
  status = "0 done, 254 bad options, 255 not possible",
}

-- Sends a request to all nodes. Returns true; or nil and why one refused.
local function ask_all(cluster, ids, kind)
  for _, id in ipairs(ids) do
    local reply, why = cluster:ask(id, { type = kind }, START_TIMEOUT)
    if not reply or reply.type == "error" then
      return nil, reply and reply.text or why
    end
  end
  return true
end

function reset.main(opts)
  local cluster, why = clusters.join(opts)
  local bucket, status, ok
  if cluster then
    bucket, why = buckets.open(cluster)
  end
  if bucket then
    status, why = cluster:ask("n0", { type = "live_status" }, START_TIMEOUT)
  end
  if not status or not status.node_ids then
    return nil, status and "n0 is not a host: " .. why or why
  end
  ok, why = ask_all(cluster, status.node_ids, "live_kill") -- or old values would spread again
  for _, name in ipairs(names) do
    if ok then
      ok, why = bucket.stream:purge(name)
    end
  end
  if ok and history.why_refused(bucket) then
    ok, why = history.accept_bucket(bucket)
  end
  if ok then
    ok, why = ask_all(cluster, status.node_ids, "live_reset")
  end
  if not ok then
    return nil, why
  end
  io.stdout:write(table.concat(status.node_ids, " "), "\n")
  return 0
end

return reset
