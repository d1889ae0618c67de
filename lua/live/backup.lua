--- `./live backup`: copies the data of a running cluster into one file. live.backups.copy says how.

local clusters = require "live.cluster"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local program = require "cli.program"

local MAX_ASKED, MAX_SILENT = 100, 5 -- nodes that we ask for the ids, and that may fail to answer

local backup = {
  summary = "copy the cluster's data into a file",
  usage = { "[OPTIONS] FILE" },
  about = { "Copies the files of all nodes, with their scripts, modules and parameters, and the "
    .. "values of the services, while the cluster serves. The backup has every write that was "
    .. "acknowledged before it began. It is a tar file that only its owner can read. Run it on "
    .. "any machine, with the NATS login of the nodes." },
  examples = { { "into a new file", "backup shop.backup" } },
  operand = { name = "FILE" },
  options = clusters.with_options({}),
  status = "0 complete, 1 written but incomplete, 254 bad options, 255 not written",
}

-- Returns the ids of all nodes, from the first host that answers.
---@param hosts live.backups.Hosts
---@return string[]
local function find_ids(hosts)
  local silent, reason = 0, nil
  for number = 0, MAX_ASKED - 1 do
    local described, why, is_absent = hosts:describe("n" .. number)
    if described then
      return described.ids
    elseif not is_absent then
      silent, reason = silent + 1, reason or why
      failure.need(silent < MAX_SILENT, reason)
    end
  end
  local why = reason or ("no node of the cluster %s runs"):format(hosts.cluster.name)
  return failure.raise(why) --[[@as any]]
end

-- The data is neither the old nor the new while a restore replaces it.
---@param bucket live.Bucket?
---@return any revision that of the record of the latest restore
local function refuse_during_restore(bucket)
  local record, revision
  if bucket then
    record, revision = require("live.backups.record").read(bucket)
  end
  failure.need(not record or record.state ~= "replacing", "a restore has begun to replace the "
    .. "data. If that command no longer runs, repeat it")
  return revision
end

---@param opts table
---@return sim.data.Manifest
local function write(opts)
  local writer <close> = require("live.backups.writer").open(opts.operand)
  local hosts <close> = require("live.backups.hosts").join(opts)
  local ids = find_ids(hosts)
  local bucket, why = hosts:open_bucket()
  local revision = refuse_during_restore(bucket)
  local manifest, reason = failure.catch(function()
    return (require("live.backups.copy")(hosts, ids, writer, bucket, why))
  end)
  failure.need(manifest, ("%s\nNo backup was written. Repeat the command, which leaves out a node "
    .. "that stays down."):format(reason))
  failure.need(refuse_during_restore(bucket) == revision or not manifest.services,
    "a restore has run during the backup")
  writer:finish(manifest)
  return manifest
end

---@param opts table
---@return integer? status
---@return string? why
---@return integer? status_of_failure
function backup.main(opts)
  if not opts.operand then
    return nil, ("expected a file, as in %s backup shop.backup"):format(program.live),
      failure.BAD_OPTIONS
  end
  local screen, manifest = require "live.backups.screen", write(opts)
  local page = screen.contents("backup", opts.operand, manifest)
  if manifest.gaps[1] then
    screen.gaps(page, manifest)
    page:command({ heading = "To see why:",
      command = program.live .. " status" .. screen.cluster_options(opts) })
  else
    screen.verdict(page, "VALID", "It has every write that was acknowledged before it began.")
    page:command({ heading = "To read it:",
      command = ("%s data %s"):format(program.sim, escape.path(opts.operand)) })
  end
  screen.show(page)
  return manifest.gaps[1] and 1 or 0
end

return backup
