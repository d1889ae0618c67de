--- Keeps a host's program and services from running while a restore replaces the data.
---
--- A restore holds each running host with a request, and the host notes that in the file
--- ID.restore, beside its claim file. So it stays held after a reboot, even if NATS has lost the
--- bucket. A host that starts without that file looks at the bucket's record of the restore. The
--- hold ends when the record says that its restore is over, so one write releases all hosts.

local failure = require "sim.base.failure"
local live = require "live.core"
local records = require "live.backups.record"
local system = require "sim.base.system"

local PERIOD = 0.25 -- seconds between two looks at the record
local WHY = "a restore has stopped it. If that command no longer runs, repeat it"

---@class live.backups.Hold
---@field path string of the file
---@field bucket live.Bucket
---@field log live.Log
---@field children live.Child[] the program and the services
---@field attempt? string the restore that holds this host
---@field has_looked? boolean whether the host has read the record since its start
---@field failure? string why the last look has failed
---@field next_look number
local Hold = {}
Hold.__index = Hold

local holds = {}

---@param folder live.Folder
---@param bucket live.Bucket
---@param log live.Log
---@param children live.Child[]
---@return live.backups.Hold
function holds.new(folder, bucket, log, children)
  local path = folder.path .. ".restore"
  return setmetatable({ path = path, bucket = bucket, log = log, children = children,
    attempt = system.read(path), next_look = 0 }, Hold)
end

--- Whether the program and the services may start.
---@return boolean
function Hold:allows_start()
  return self.has_looked == true and not self.attempt
end

--- Returns why the node is down, if a restore holds it.
---@return string?
function Hold:why()
  return self.attempt and WHY or self.failure
end

--- Kills the program and the services, and keeps them down. Raises a failure, and changes nothing,
--- if it cannot write the file.
---@param attempt string
function Hold:begin(attempt)
  local draft = self.path .. "+new"
  os.remove(draft)
  local file <close> = failure.need(live.create_file(draft))
  file:write(attempt)
  failure.need(live.sync_file(file))
  failure.need(live.rename(draft, self.path))
  self.attempt = attempt
  for _, child in ipairs(self.children) do
    child:kill()
  end
  self.log:say("stops for a restore")
end

-- If a power failure brings the file back, the record releases the host again.
---@param self live.backups.Hold
local function release(self)
  os.remove(self.path)
  self.attempt = nil
  for _, child in ipairs(self.children) do
    child:start_soon()
  end
  self.log:say("the restore is over")
end

--- Reads the record if that is due. Call it only while the lease is valid.
---@param now number
function Hold:tick(now)
  if self:allows_start() or now < self.next_look then
    return
  end
  self.next_look = now + PERIOD
  local record, why = records.read(self.bucket)
  self.failure = record == nil and "it cannot read whether a restore is under way: " .. why or nil
  if record and record.state ~= "over" then
    self.attempt = self.attempt or record.attempt
  elseif record and record.attempt == self.attempt then
    release(self)
  end
  if self.attempt and not self.has_looked and record ~= nil then
    self.log:say("waits: " .. WHY)
  end
  self.has_looked = self.has_looked or record ~= nil
end

return holds
