--- Repeats a run, and writes the state of its nodes at a given time into a folder. The simulator
--- reads that state from outside the nodes, so they behave as in the first run.

local disk_calls = require "sim.dump.disk_calls"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local pcap = require "sim.dump.pcap"
local runs = require "sim.run"
local system = require "sim.base.system"

---@class sim.Dump
---@field folder string
---@field time_us integer the moment that the dump shows, since the load began
---@field start_us integer when the load began, by the clock of the world
---@field has table<string, true> the base names of the files written, such as "log.txt"
---@field cores sim.Core[]
---@field errors string[] what could not be written
---@field is_same boolean whether the repeat had the same fingerprint as the first run
---@field is_interrupted boolean
---@field journal_full_us integer? when the journal filled up, if that cut the packet capture short
local Dump = {}
Dump.__index = Dump

local dump = {}

local AT_ONCE = 200 -- how many folders one mkdir command creates

--- Raises a failure unless the run uses virtual time and the folder is new or empty. So a dump
--- never overwrites a file.
---@param opts sim.Description
---@param folder string
function dump.check(opts, folder)
  failure.need(opts.engine.is_virtual,
    "--dump needs a run in virtual time, since real-time runs cannot be repeated",
    failure.BAD_OPTIONS)
  failure.need(folder ~= "", "--dump: expected the name of a folder", failure.BAD_OPTIONS)
  failure.need(not system.exists(folder) or system.run("ls -A " .. escape.path(folder)) == "",
    format.clean(("--dump: %s exists; remove it, or name another folder"):format(folder)),
    failure.BAD_OPTIONS)
end

---@param id string
---@return string
function Dump:folder_of(id)
  return self.folder .. "/" .. escape.file_name(id)
end

--- Writes a file, unless it would be empty.
---@param id string? the node whose folder gets the file; nil for the dump's own folder
---@param name string
---@param text string
function Dump:write(id, name, text)
  if text ~= "" then
    local ok, why = system.write((id and self:folder_of(id) or self.folder) .. "/" .. name, text)
    self.has[name] = ok
    self.errors[#self.errors + 1] = why
  end
end

---@package
---@param ids string[]
function Dump:make_folders(ids)
  for first = 1, #ids, AT_ONCE do
    local paths = lists.map({ table.unpack(ids, first, math.min(#ids, first + AT_ONCE - 1)) },
      function(id) return escape.path(self:folder_of(id) .. "/files") end)
    local ok, why = system.run("mkdir -p " .. table.concat(paths, " "))
    failure.need(ok, format.clean(("--dump: %s"):format(why)))
  end
end

---@private
---@param world table
---@param id string
function Dump:take_program(world, id)
  local _, why = world:dump(id, self:folder_of(id))
  if why then
    table.insert(self.errors, ("cannot dump %s: %s"):format(id, why))
  end
  for _, note in ipairs(world:notes(id, "dump failed")) do
    table.insert(self.errors, note.text)
  end
  local notes = world:notes(id, "core")
  for i = #notes, 1, -1 do
    local name, program = notes[i].text:match("^(%S+) (.*)$")
    table.insert(self.cores, { node = id, path = self:folder_of(id) .. "/" .. name,
      program = program, is_crash = name == "crash.core" })
  end
end

-- Writes a node's log and current state. For a script, the state is its variables, stacks and
-- files. For a native program, it includes a core file of each process.
---@package
---@param world table
---@param id string
function Dump:take_node(world, id)
  local waiting, failed = world:stacks(id)
  self:write(id, "log.txt", world:log(id))
  if not waiting then
    self:take_program(world, id)
    return
  end
  self:write(id, "node.txt", world:describe(id) or "")
  self:write(id, "tasks.txt", waiting .. (failed ~= "" and "the latest error\n" .. failed or ""))
  for _, name in ipairs(world:files(id)) do
    local path = self:folder_of(id) .. "/files/" .. escape.file_name(name)
    self.errors[#self.errors + 1] = select(2, system.write(path, world:file(id, name)))
  end
end

--- Makes a dump. Raises a failure if the run cannot be repeated.
---@param first sim.Run the finished run to repeat
---@param folder string a new or empty folder
---@param until_us integer? the moment to dump, since the load began; default: the end of the run
---@param ids string[]? default: all nodes
---@return sim.Dump
function dump.make(first, folder, until_us, ids)
  local self = setmetatable({ folder = folder, start_us = first.start_us, has = {}, cores = {},
    errors = {} }, Dump)
  local servers = first.cluster.servers
  ids = ids or lists.append(lists.append({}, first.opts.nodes), { servers and servers.client_host })
  local function take(world, time_us)
    self.time_us = time_us
    for _, id in ipairs(ids) do
      self:take_node(world, id)
    end
  end
  self:make_folders(ids)
  local run = failure.need(runs.reopen(first, { on_start = function(world)
    world:journal() -- turns it on
    world:inspect()
    if until_us then -- Dump as the first event of the next microsecond, when no program is running.
      world:after((first.start_us + until_us + 1.25 - world:now_us()) / 1e6,
        function() take(world, until_us) end)
    end
  end }))
  local world <close> = run.world
  self.is_same, self.is_interrupted = run.fingerprint == first.fingerprint, run.interrupted == true
  if self.is_interrupted then
    return self
  elseif not self.time_us then
    take(world, world:now_us() - run.start_us)
  end
  for _, id in ipairs(ids) do
    self:write(id, "disk.txt", disk_calls.render(world:disk_trace(id), run, self.time_us))
  end
  if servers then
    local full_us = (world:counts().journal_full_us or math.huge) - run.start_us
    self.journal_full_us = full_us <= self.time_us and full_us or nil
    self:write(nil, "traffic.pcapng", pcap.encode(run, self.time_us))
  end
  return self
end

return dump
