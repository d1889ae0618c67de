--- `./live restore`: replaces the data of a cluster by that of a backup. It checks the file and the
--- cluster, and asks the operator. live.backups.replacement then does the work.

local clusters = require "live.cluster"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local program = require "cli.program"

local DECLINED = 1

local restore = {
  summary = "replace the cluster's data by a backup",
  usage = { "[OPTIONS] FILE" },
  about = {
    "Takes all nodes and the services back to a backup. The hosts must run, with the script of "
      .. "the backup. Their machines and NATS may be new and empty. The nodes do not serve while "
      .. "the data is replaced.",
    "It checks the whole file and asks before it changes anything. It saves the data that it "
      .. "replaces as a backup in the working directory. If it is interrupted, repeat it.",
  },
  examples = { { "after a question", "restore shop.backup" } },
  operand = { name = "FILE" },
  options = clusters.with_options({ { name = "yes", help = "Do not ask" } }),
  status = "0 restored, 1 the answer was not yes, 254 bad options, 255 not restored",
}

-- Shows the backup, and asks whether to go on.
---@param opts table
---@param manifest sim.data.Manifest
---@return boolean
local function confirm(opts, manifest)
  local screen = require "live.backups.screen"
  local page = screen.contents("restore", opts.operand, manifest)
  if manifest.gaps[1] then
    screen.gaps(page, manifest)
  end
  if not opts.yes then
    page:paragraph(("This stops the cluster %s, and takes back all its writes since that time. "
      .. "Type yes to go on:"):format(opts.cluster))
  end
  screen.show(page)
  return opts.yes or (io.stdin:read("l") or ""):match("^%s*(.-)%s*$") == "yes"
end

---@param opts table
---@param replacement live.backups.Replacement
local function show_result(opts, replacement)
  local screen = require "live.backups.screen"
  local page = screen.page()
  screen.verdict(page, "VALID", ("The cluster %s has the data of the backup, and its nodes start.")
    :format(opts.cluster))
  screen.detail(page, "To undo this, restore", escape.path(assert(replacement.record).kept))
  if replacement.kept_folders[1] then
    screen.detail(page, "The machines also keep their old folders, such as",
      replacement.kept_folders[1])
  end
  page:command({ heading = "To see when it serves:",
    command = program.live .. " status" .. screen.cluster_options(opts) })
  screen.show(page)
end

---@param opts table
---@return integer? status
---@return string? why
---@return integer? status_of_failure
function restore.main(opts)
  if not opts.operand then
    return nil, ("expected a file, as in %s restore shop.backup"):format(program.live),
      failure.BAD_OPTIONS
  end
  local check_fit = require "live.backups.fit"
  local archive <close> = require("sim.data.archive").open(opts.operand)
  archive:check_all()
  local join = require("live.backups.hosts").join
  if not opts.yes then -- NATS closes this connection if the question stays open for long
    local hosts <close> = join(opts)
    check_fit(hosts, archive)
    if not confirm(opts, archive.manifest) then
      return nil, "nothing has changed. Type yes, or give --yes, to restore", DECLINED
    end
  end
  local hosts <close> = join(opts)
  local fit = check_fit(hosts, archive)
  if opts.yes then
    confirm(opts, archive.manifest)
  end
  local replacement = require("live.backups.replacement").new(hosts, archive, fit.is_held)
  local is_done, why = failure.catch(function()
    if fit.absent[1] then
      replacement:admit(fit.absent)
      check_fit(hosts, archive)
    end
    replacement:run(("%s.before-%s.backup"):format(opts.cluster, hosts.session))
    return true
  end)
  hosts.progress:clear()
  if not is_done then
    return nil, why .. (replacement:give_up() and "\nThe cluster goes on with its own data."
      or "\nThe restore is not finished, and nodes may stay down until you repeat it.")
  end
  show_result(opts, replacement)
  return 0
end

return restore
