--- Prints the stored data of nodes as JSON lines, from their folders or from a backup. It needs no
--- script, and opens files only for reading.

local archives = require "sim.data.archive"
local failure = require "sim.base.failure"
local files = require "sim.data.files"
local folders = require "hearsay.folders"
local json = require "hearsay.json"
local logs = require "sim.data.logs"
local machine = require "hearsay.machine"
local objects = require "sim.data.objects"
local raft = require "sim.data.raft"
local registry = require "hearsay.durable.registry"
local services = require "sim.data.services"
local store_file = require "hearsay.durable.file"
local stored = require "hearsay.stored"
local system = require "sim.base.system"

local RAFT_FILES = { ["raft.log"] = raft.print_log, ["raft.rescue"] = raft.print_rescue }

--- A file of a node.
---@class sim.data.File
---@field node string
---@field name string its name, without folders
---@field label string its name in messages
---@field path string the file on disk that has its bytes
---@field member? sim.data.Member where they are, if that file is a backup

---@class sim.data.Listing
---@field wanted? string the only object to print
---@field write fun(line: string)
---@field objects table<string, true?> the names of all objects that were found
---@field has_match? boolean whether an object was wanted
---@field unread string[] a sentence for each part that could not be read
---@field archive? sim.data.Archive
local Listing = {}
Listing.__index = Listing

local data = {}

--- Notes that an object exists. Returns the function that prints its lines, if it is wanted.
---@param node string? nil for a service
---@param object string
---@return sim.data.Emit?
function Listing:emitter(node, object)
  self.objects[object] = true
  if self.wanted and registry.stored_name(object) ~= registry.stored_name(self.wanted) then
    return nil
  end
  self.has_match = true
  local start = ('{%s"object":%s'):format(node and ('"node":%s,'):format(json.encode(node)) or "",
    json.encode(object))
  return function(kind, ...)
    failure.need(machine.wait(0), "interrupted")
    local parts, fields = { start, ('"kind":"%s"'):format(kind) }, table.pack(...)
    for at = 1, fields.n, 2 do
      if fields[at + 1] ~= nil then
        table.insert(parts, ('"%s":%s'):format(fields[at], json.encode(fields[at + 1], true)))
      end
    end
    self.write(table.concat(parts, ",") .. "}\n")
  end
end

--- Runs a reader. If its input is damaged, notes that, so that the other files are still printed.
---@param label string
---@param member sim.data.Member? the part of the backup that it reads
---@param read fun()
function Listing:try(label, member, read)
  local _, damage = failure.catch(function()
    return member and assert(self.archive):check(member)
  end)
  failure.need(damage ~= "interrupted", damage)
  if damage then
    table.insert(self.unread, damage)
    return
  end
  local ok, why = pcall(read)
  if type(why) == "string" then
    table.insert(self.unread, ("cannot read %s: %s"):format(label, why))
  elseif not ok then
    error(why, 0) -- a failure, as when the output is closed
  end
end

---@param file sim.data.File
---@return hearsay.log.log
local function open_log(file)
  local member = file.member or {}
  local log, why = stored.read_log(file.path, member.at, member.bytes)
  return log or error(why, 0)
end

---@param file sim.data.File
function Listing:print_file(file)
  if file.name == store_file.NAME then
    self:try(file.label, file.member, function()
      local store <close> = open_log(file)
      objects.print(store, function(object) return self:emitter(file.node, object) end)
    end)
    return
  end
  -- The stamp has no data, and a name with "+" is that of a draft or of a leftover.
  local emit = file.name ~= "raft.stamp" and not file.name:find("+", 1, true)
    and self:emitter(file.node, file.name)
  if emit then
    self:try(file.label, file.member, function()
      local log <close> = open_log(file)
      local print_log = RAFT_FILES[file.name] or logs.print
      print_log(log, emit)
    end)
  end
end

---@param path string
function Listing:print_backup(path)
  local archive <close> = archives.open(path)
  self.archive = archive
  for _, id in ipairs(archive.manifest.ids) do
    for _, file in ipairs(archive:files_of(id)) do
      self:print_file({ node = id, name = file.name:match("[^/]*$"), label = file.member.name,
        path = path, member = file.member })
    end
  end
  if archive.manifest.services then
    self:try(archives.SERVICES, archive.by_name[archives.SERVICES], function()
      services.print(archive, function(service) return self:emitter(nil, service) end)
    end)
  end
  local gaps = archive.manifest.gaps
  table.move(gaps, 1, #gaps, #self.unread + 1, self.unread)
end

-- A script keeps its files in a folder that has the node's id as its name.
---@param path string
---@return sim.data.File
---@return string folder
local function file_at(path)
  local whole = (path:find("^/") and path or ("%s/%s"):format(folders.current(), path))
    :gsub("/+", "/"):gsub("/%.%f[/]", "")
  local folder, node, name = whole:match("^(.-([^/]*))/([^/]*)$")
  return { node = node, name = name, label = path, path = path }, folder
end

---@param root string
function Listing:print_folder(root)
  local found, folder_of = {}, {}
  for _, relative in ipairs(files.below(root)) do
    local file, folder = file_at(root:gsub("/+$", "") .. "/" .. relative)
    if not file.name:find("%.claim$") then -- the live host's own file
      local first = folder_of[file.node] or folder
      failure.need(first == folder, ("%s has two folders of %s, so name one of them:\n  %s\n  %s")
        :format(root, file.node, first, folder), failure.BAD_OPTIONS)
      folder_of[file.node] = folder
      table.insert(found, file)
    end
  end
  failure.need(found[1], root .. " has no stored data")
  for _, file in ipairs(found) do
    self:print_file(file)
  end
end

---@param path string
---@return boolean
local function is_log(path)
  local file <close>, why = io.open(path, "rb")
  return files.is_log(failure.need(file, why):read(files.MAGIC_BYTES) or "")
end

--- Prints a backup, a folder, or one log. Raises a failure if nothing can be read.
---@param path string
---@param wanted string? the only object to print
---@param write fun(line: string)
---@return sim.data.Listing
function data.print(path, wanted, write)
  local self = setmetatable({ wanted = wanted, write = write, objects = {}, unread = {} },
    Listing)
  if system.is_folder(path) then
    self:print_folder(path)
  elseif is_log(path) then
    self:print_file((file_at(path)))
  else
    self:print_backup(path)
  end
  return self
end

return data
