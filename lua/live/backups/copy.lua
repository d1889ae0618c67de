--- Copies the data of a cluster into a backup.
---
--- All hosts first take a cut of their folders, one right after the other. Then we read the
--- services' values, and only then fetch the files. So each part has all writes from before the
--- backup began, and the parts are as close together in time as they can be. They need not be from
--- one instant: the restored nodes bring each other up to date, as they do after a partition.

local archives = require "sim.data.archive"
local history = require "live.history"
local json = require "hearsay.json"
local peers = require "live.peers"
local values = require "live.backups.values"

local CHANGED = "the program of %s changed %s during the copy, so that may be inconsistent. Only a "
  .. "script's logs can be copied while they change. Stop the clients, and repeat the backup"
local NO_VALUES = "the values of the services are missing: "
local IN_MEMORY = "no node has a file, and the services have no value. Data that is only in memory "
  .. "is in no backup"

---@class live.backups.Copy
---@field hosts live.backups.Hosts
---@field writer live.backups.Writer
---@field manifest sim.data.Manifest
---@field uses_services? boolean

-- Reads a file of a host's cut.
---@param self live.backups.Copy
---@param id string
---@param number integer see live.backups.agent
---@param bytes integer its length
---@param write fun(bytes: string)
local function fetch(self, id, number, bytes, write)
  local hosts = self.hosts
  for at = 0, bytes - 1, hosts.chunk_bytes do
    local _, chunk = hosts:ask(id,
      { step = "read", number = number, at = at, bytes = hosts.chunk_bytes })
    write(chunk)
    hosts:advance(#chunk)
  end
end

-- Fetches the index of a host's cut, and adds the script and its modules to the backup.
---@param self live.backups.Copy
---@param id string
---@param texts_bytes integer
---@return live.backups.Index
local function copy_sources(self, id, texts_bytes)
  local chunks = {}
  fetch(self, id, 0, texts_bytes, function(chunk) table.insert(chunks, chunk) end)
  local texts = table.concat(chunks)
  local at = texts:find("\n", 1, true)
  local index = assert(json.decode(texts:sub(1, at)))
  for _, source in ipairs(index.sources) do
    self.writer:add_text(archives.folder(id, "script") .. source.name,
      texts:sub(at + 1, at + source.bytes))
    at = at + source.bytes
  end
  return index
end

---@param self live.backups.Copy
---@param id string
---@param machine string
---@param texts_bytes integer
local function copy_node(self, id, machine, texts_bytes)
  local index, gaps, bytes = copy_sources(self, id, texts_bytes), self.manifest.gaps, 0
  for number, file in ipairs(index.files) do
    local member = self.writer:add(archives.folder(id, "data") .. file.name, function(write)
      fetch(self, id, number, file.bytes, write)
    end)
    local damage = file.is_log and self.writer:find_damage(member)
    if damage then
      table.insert(gaps, ("%s of %s is damaged: %s"):format(file.name:match("[^/]*$"), id, damage))
    end
    bytes = bytes + file.bytes
  end
  local changed = self.hosts:ask(id, { step = "verify" }).changed
  if changed then
    table.insert(gaps, CHANGED:format(id, changed))
  end
  self.uses_services = self.uses_services or index.uses_services or not index.has_run
  self.manifest.nodes[id] = { machine = machine, words = index.words, script = index.script,
    files = #index.files, bytes = bytes }
end

-- If NATS has lost the bucket, the values of its empty successor must not pass for the real ones.
-- That is no gap for a cluster that uses no service.
---@param self live.backups.Copy
---@param bucket live.Bucket
local function leave_out_lost_bucket(self, bucket)
  local manifest, why = self.manifest, history.why_refused(bucket)
  if why and manifest.services.count == 0 then
    manifest.services = nil
  end
  if why and self.uses_services then
    table.insert(manifest.gaps, NO_VALUES .. why)
  end
end

-- A script that stores nothing would otherwise seem to be backed up.
---@param self live.backups.Copy
---@return boolean
local function has_only_memory(self)
  for _, node in pairs(self.manifest.nodes) do
    if node.files > 0 then
      return false
    end
  end
  local services = self.manifest.services
  return not self.uses_services and services ~= nil and services.count == 0
end

--- Adds all data to a backup. A node that is down is left out, and named in `gaps`. Raises a
--- failure if one goes down during the copy.
---@param hosts live.backups.Hosts
---@param ids string[]
---@param writer live.backups.Writer
---@param bucket live.Bucket?
---@param bucket_problem string? why there is no bucket
---@return sim.data.Manifest
---@return string? bucket_problem why the bucket could not be read
return function(hosts, ids, writer, bucket, bucket_problem)
  local manifest = { time = writer.time, cluster = hosts.cluster.name, release = peers.RELEASE,
    ids = ids, nodes = {}, gaps = json.array() }
  local self = { hosts = hosts, writer = writer, manifest = manifest }
  local described, cuts, whys = {}, {}, {}
  for _, id in ipairs(ids) do
    described[id], whys[id] = hosts:describe(id)
  end
  for _, id in ipairs(ids) do
    if described[id] then
      cuts[id], whys[id] = hosts:try(id, { step = "cut" })
    end
    if not cuts[id] then
      table.insert(manifest.gaps, ("the data of %s is missing, since %s"):format(id, whys[id]))
    end
  end
  if bucket then
    manifest.services, bucket_problem = values.save(hosts, bucket, writer)
  end
  for _, id in ipairs(ids) do
    if cuts[id] then
      copy_node(self, id, described[id].machine, cuts[id].texts_bytes)
    end
  end
  if has_only_memory(self) then
    table.insert(manifest.gaps, IN_MEMORY)
  end
  if bucket and manifest.services then
    leave_out_lost_bucket(self, bucket)
  else
    table.insert(manifest.gaps, NO_VALUES .. bucket_problem)
  end
  return manifest, bucket_problem
end
