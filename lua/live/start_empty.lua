--- `./live start-empty`: lets nodes or the services go on without the data that they have lost.
-- @module live.start_empty

local buckets = require "live.bucket"
local clusters = require "live.cluster"
local history = require "live.history"
local lists = require "sim.base.lists"
local program = require "cli.program"

local SERVICES = "services"

local start_empty = {
  summary = "go on without data that is lost",
  usage = { "[OPTIONS] NODE..", "[OPTIONS] " .. SERVICES },
  about = { "A node that has had data does not start on an empty folder, unless it can fetch the "
    .. "data from at least half of the nodes. And the services refuse all requests once NATS has "
    .. "lost their bucket. This command lifts that refusal, once.",
    "It deletes nothing. But once a node has started empty, its old folder counts as out of date. "
    .. "So first look for a volume that is not mounted, and for a backup." },
  examples = { { "two disks are lost", "start-empty n1 n2" },
    { "the disk of NATS is lost", "start-empty " .. SERVICES } },
  operand = { name = "NODE" },
  takes_words = true,
  options = clusters.with_options({}),
  status = "0 done, 254 bad options, 255 not possible",
}

-- Returns the error for a word that names neither a node nor the services.
---@param word string?
---@return nil
---@return string why
---@return integer status
local function refuse(word)
  return nil, ("expected ids of nodes, or `%s`, as in %s start-empty n1 n2%s")
    :format(SERVICES, program.live, word and ", but got " .. word or ""), 254
end

---@param opts table
---@return integer? status
---@return string? why
---@return integer? status_of_failure
function start_empty.main(opts)
  local words = lists.append({ opts.operand }, opts.args)
  local ids = lists.filter(words, function(word) return word ~= SERVICES end)
  local stray = lists.find(ids, function(id) return not id:find("^n%d+$") end)
  if stray or not words[1] then
    return refuse(stray)
  end
  local cluster, why = clusters.join(opts, clusters.UNREADABLE)
  if not cluster then
    return nil, why
  end
  local bucket, reason = buckets.open(cluster)
  if not bucket then
    return nil, reason
  end
  if ids[1] then
    local ok, failure = history.release_ids(bucket, ids)
    if not ok then
      return nil, failure
    end
    io.stdout:write(table.concat(ids, " "), " may start empty, once\n")
  end
  if #ids < #words then
    local ok, failure = history.accept_bucket(bucket)
    if not ok then
      return nil, failure
    end
    io.stdout:write("the services go on with the bucket that NATS has now. Restart the nodes, ",
      "which may remember the old values\n")
  end
  return 0
end

return start_empty
