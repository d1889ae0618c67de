--- Replaces the data of a cluster by that of a backup. live.restore has checked that they fit, and
--- has asked the operator.
---
--- **States.** The bucket has a record of the state (live.backups.record). A host that is *held*
--- runs neither its program nor its services, even after a reboot (live.backups.hold).
---
---     state       what happens                                  what any kill leaves
---
---     staging     Each host gets its files, beside its folder.  the cluster as it was, and serving
---     stopping    Each host is held. The command then writes    the old data, and held hosts
---                 a backup of the old data.
---     replacing   The services' values are replaced. Then each  a mix of old and new data, which
---                 host swaps its folders.                       nobody serves, since all are held
---     over        The hosts see the record, and start.          the new data, and hosts that start
---
--- A restore that is repeated does all steps again. But if it finds the state "replacing", it keeps
--- that state and the backup that the record names, since the old data is no longer whole. A host
--- that is killed between its two renames has no folder, and gets one from the repeat.
---
--- Hosts that have lost their data wait for an id (live.history). The state "stopping" then comes
--- before "staging", so that they are held as soon as they get their ids.
---
--- If the command fails or gets Ctrl-C in the state "stopping", it releases the hosts, unless one
--- of them had no data or was held already. Each write of the record is conditional, so a restore
--- ends at its next step if another one has begun.

local copy = require "live.backups.copy"
local failure = require "sim.base.failure"
local history = require "live.history"
local machine = require "hearsay.machine"
local records = require "live.backups.record"
local values = require "live.backups.values"
local writers = require "live.backups.writer"

local ARRIVAL_SECONDS = 30 -- in which a waiting host must take its id
local OVERTAKEN = "another restore has begun"

---@class live.backups.Replacement
---@field hosts live.backups.Hosts
---@field bucket live.Bucket
---@field archive sim.data.Archive
---@field ids string[]
---@field record? live.backups.Record ours, once we may have written one
---@field revision integer that of the record
---@field must_stay_held boolean whether the hosts' present data may be unfit to serve
---@field kept_folders string[] the folders that the hosts have set aside
local Replacement = {}
Replacement.__index = Replacement

local replacements = {}

---@param state "stopping"|"replacing"|"over"
---@param kept? string
function Replacement:enter(state, kept)
  local record = { attempt = self.hosts.session, state = state, kept = kept }
  if state ~= "over" then
    self.record = record -- the write may take effect even if it fails
  end
  local revision, why = records.write(self.bucket, record, self.revision)
  self.revision, self.record = failure.need(revision, why or OVERTAKEN), record
end

-- Writes our record, unless that is done. It takes the place of an interrupted restore.
function Replacement:begin()
  if self.record then
    return
  end
  local earlier, revision = records.read(self.bucket)
  failure.need(earlier ~= nil, revision)
  self.revision = revision
  if earlier and earlier.state ~= "over" then
    self.must_stay_held = true
    self:enter(earlier.state, earlier.kept)
  else
    self:enter("stopping")
  end
end

--- Lets the hosts that wait take these ids, and waits until they have.
---@param absent string[]
function Replacement:admit(absent)
  self.must_stay_held = true
  self:begin()
  failure.need(history.release_ids(self.bucket, absent))
  local deadline = machine.now() + ARRIVAL_SECONDS
  for _, id in ipairs(absent) do
    local described, why = self.hosts:describe(id)
    while not described do
      failure.need(machine.now() < deadline, why)
      machine.wait(0.1)
      described, why = self.hosts:describe(id)
    end
  end
end

function Replacement:stage()
  local hosts = self.hosts
  for _, id in ipairs(self.ids) do
    hosts:ask(id, { step = "prepare" })
  end
  for _, id in ipairs(self.ids) do
    for _, file in ipairs(self.archive:files_of(id)) do
      local next_chunk = self.archive:pieces(file.member, hosts.chunk_bytes)
      local left = file.member.bytes
      repeat
        local chunk = next_chunk() or ""
        left = left - #chunk
        hosts:ask(id, { step = "write", name = file.name, is_last = left == 0 }, chunk)
      until left == 0
    end
  end
end

function Replacement:stop()
  self:begin()
  for _, id in ipairs(self.ids) do
    self.hosts:ask(id, { step = "stop" })
  end
  failure.need(not self.hosts:does_service_run(),
    "a `live services` that belongs to no node is running. Stop it first")
end

---@param writer live.backups.Writer
function Replacement:keep_old_data(writer)
  if assert(self.record).state == "replacing" then
    return
  end
  local manifest, bucket_problem = copy(self.hosts, self.ids, writer, self.bucket)
  -- The hosts keep their folders in any case, but the values are only in this file.
  failure.need(not bucket_problem, bucket_problem)
  writer:finish(manifest)
  self:enter("replacing", writer.path)
end

function Replacement:replace()
  local kept = assert(self.record).kept
  local function confirm()
    self:enter("replacing", kept)
  end
  if self.archive.manifest.services then
    values.load(self.hosts, self.bucket, self.archive, confirm)
    failure.need(history.accept_bucket(self.bucket))
  end
  confirm()
  for _, id in ipairs(self.ids) do
    self.kept_folders[#self.kept_folders + 1] = self.hosts:ask(id, { step = "swap" }).kept
  end
  self:enter("over", kept)
end

--- Runs all steps. Raises a failure if one does not succeed.
---@param kept_path string the file for the backup of the old data
function Replacement:run(kept_path)
  local writer <close> = writers.open(kept_path)
  self:stage()
  self:stop()
  self:keep_old_data(writer)
  self:replace()
end

--- Call this after a failure. It releases the hosts if they may go on with their old data.
---@return boolean is_unchanged false if hosts may stay held until a restore succeeds
function Replacement:give_up()
  if self.record and self.record.state == "stopping" and not self.must_stay_held then
    return pcall(self.enter, self, "over")
  end
  return not self.record and not self.must_stay_held
end

---@param hosts live.backups.Hosts
---@param archive sim.data.Archive
---@param is_held boolean whether an earlier restore holds any host
---@return live.backups.Replacement
function replacements.new(hosts, archive, is_held)
  return setmetatable({ hosts = hosts, bucket = failure.need(hosts:open_bucket()),
    archive = archive, ids = archive.manifest.ids, revision = 0, must_stay_held = is_held,
    kept_folders = {} }, Replacement)
end

return replacements
