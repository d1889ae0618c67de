--- Checks that a cluster can take a backup: it has the same nodes, all of their hosts are there,
--- and they run the script of the backup.

local archives = require "sim.data.archive"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local screen = require "live.backups.screen"
local values = require "live.backups.values"

---@class live.backups.Fit
---@field absent string[] the ids without a host. As many hosts wait for an id
---@field is_held boolean whether an earlier restore holds any host

-- A backup that was made during a deployment has several scripts, and each of them fits.
---@param archive sim.data.Archive
---@param id string or what stands for a host without one
---@param described {script: string?, words: string[]}
local function check_script(archive, id, described)
  local manifest = archive.manifest
  local saved_ids = lists.filter(manifest.ids, function(other) return manifest.nodes[other] end)
  if not saved_ids[1] or lists.find(saved_ids, function(other)
    return manifest.nodes[other].script == described.script
  end) then
    return
  end
  local saved_id = manifest.nodes[id] and id or saved_ids[1]
  local saved = assert(manifest.nodes[saved_id])
  local text = ("%s runs %s, but the backup is of %s. Start all nodes with that program and those "
    .. "parameters, restore, and then deploy any newer one"):format(id, screen.program(described),
    screen.program(saved))
  failure.raise(not saved.script and text
    or ("%s. This unpacks the script and its modules:\n  tar -xf %s %s"):format(text,
      escape.path(archive.path), archives.TOP .. archives.folder(saved_id, "script")))
end

-- Any host that waits may get an id, and the folder that had that id is then out of date. So we
-- check all of them before the restore releases one.
---@param hosts live.backups.Hosts
---@param archive sim.data.Archive
---@param absent string[]
local function check_waiting(hosts, archive, absent)
  local waiting, size = hosts:find_waiting(), #archive.manifest.ids
  failure.need(#waiting >= #absent,
    ("a restore needs the hosts of all nodes, and the cluster %s lacks %s. Start them as usual, "
      .. "with --nodes %d and --restart. An empty machine will do"):format(hosts.cluster.name,
      format.join(absent, " and "), size))
  for _, host in ipairs(waiting) do
    local name = "the host that waits on " .. host.machine
    failure.need(host.nodes == size, ("the backup has %s, and %s has --nodes %d"):format(
      format.count(size, "node"), name, host.nodes))
    if host.program then
      check_script(archive, name, host.program)
    end
  end
end

--- Asks all hosts. Raises a failure that says what to do if the backup does not fit.
---@param hosts live.backups.Hosts
---@param archive sim.data.Archive
---@return live.backups.Fit
return function(hosts, archive)
  local ids, fit = archive.manifest.ids, { absent = {}, is_held = false }
  for _, id in ipairs(ids) do
    local described, why, is_absent = hosts:describe(id)
    if described then
      failure.need(#described.ids == #ids, ("the backup has %s, and the cluster %s has %d. Start "
        .. "the nodes with --nodes %d, restore, and then add or remove nodes"):format(
        format.count(#ids, "node"), hosts.cluster.name, #described.ids, #ids))
      check_script(archive, id, described)
      fit.is_held = fit.is_held or described.is_held
    else
      failure.need(is_absent, "a restore needs the hosts of all nodes, but " .. why)
      table.insert(fit.absent, id)
    end
  end
  if fit.absent[1] then
    check_waiting(hosts, archive, fit.absent)
  end
  if archive.manifest.services then
    values.check_fit(hosts, archive.manifest.services)
  end
  return fit
end
