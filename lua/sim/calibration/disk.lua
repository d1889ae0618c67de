--- Finds out whether the nodes keep state on disk. Only then does explore kill them.

local files = require "sim.nemesis.files"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schedule = require "sim.nemesis.schedule"
local written_files = require "sim.program.written_files"

local disk = {}

-- One node of each group, since a kill may strike any group. Each server may have its own programs.
---@param run sim.Run
---@return string[]
local function samples_of(run)
  if run.opts.engine.server then
    return run.opts.nodes
  end
  return lists.map(run.layout.groups or { run.opts }, function(group) return group.nodes[1] end)
end

-- The rule for a disk. A script has one if it has a file. A program has one if it reads back what
-- it wrote before a restart, syncs a file during the load, or writes a file that it has looked for;
-- loggers look for theirs too. A server need only write data. A runtime's caches never count.
---@param run sim.Run
---@param id string
---@return string? file that holds the node's state
local function state_file(run, id)
  local world, engine = run.world, run.opts.engine
  if not engine.server and run.layout:engine_of(id).is_script then
    return world:files(id)[1]
  end
  local sought = written_files.noted(world, id, "sought")
  return written_files.noted(world, id, "read back")[1]
    or engine.is_virtual and disk.synced_files(run, { id })[1]
    or lists.find(written_files.noted(world, id, "wrote"), function(path)
      return lists.contains(sought, path) and not path:find("%.log$")
        or engine.server and written_files.is_data(path)
    end)
end

--- Whether a native program has created or changed a file that is no log or cache.
---@param world table
---@param id string
---@return boolean
function disk.writes_data(world, id)
  return lists.find(world:notes(id, "wrote"), function(note)
    return written_files.is_data(note.text)
  end) ~= nil
end

-- What the program says itself, if it does.
---@param run sim.Run
---@return boolean?
local function stated(run)
  for _, statement in ipairs(run.world:facts("has")) do
    if statement.subject == "disk" then
      return statement.has_held
    end
  end
end

--- Whether a run shows that all groups of nodes have a disk. Of servers, one that writes files is
--- enough: the others may keep their state there.
---@param run sim.Run its world is open
---@return boolean
---@return string? file that shows it
function disk.is_shown(run)
  local says = stated(run)
  if says ~= nil then
    return says
  elseif lists.find(run.opts.roles or {}, function(role) return role.spared end) then
    return true -- what it keeps is as safe as on a disk
  end
  local ids = samples_of(run)
  local found = lists.map(ids, function(id) return state_file(run, id) end)
  if #found == #ids or run.opts.engine.server and found[1] then
    return true, found[1]
  end
  return false
end

--- The kinds of files that some nodes have synced since the load began, the busiest first. Under
--- the supervisor that leaves out folders.
---@param run sim.Run in virtual time; its world is open
---@param ids string[]
---@return string[] patterns see sim.nemesis.files
function disk.synced_files(run, ids)
  local kinds, counts = json.array(), {}
  for _, id in ipairs(ids) do
    local written = lists.map(run.world:notes(id, "wrote"), function(note) return note.text end)
    for _, file in ipairs(run.world:disk_files(id, "sync", "works")) do
      local is_file = file.path ~= "" and (not written[1] or lists.contains(written, file.path))
      if is_file and file.last_us >= run.start_us and not written_files.is_cache(file.path) then
        local kind = files.kind_of(file.path)
        if not counts[kind] then
          table.insert(kinds, kind)
        end
        counts[kind] = (counts[kind] or 0) + file.count
      end
    end
  end
  table.sort(kinds, function(a, b)
    return counts[a] > counts[b] or counts[a] == counts[b] and a < b
  end)
  return kinds
end

--- Returns the options for a run that restarts the programs, if only that can show their disks. A
--- program may read its files only as it starts, or only if they are there.
---@param run sim.Run a run without faults; its world is open
---@return sim.Changes?
function disk.probe(run)
  if not run.opts.engine.is_virtual or stated(run) ~= nil or disk.is_shown(run) then
    return nil
  end
  local programs = lists.filter(samples_of(run), function(id)
    local engine = run.layout:engine_of(id) -- only the supervisor lists the files that a node wrote
    return not engine.is_script
      and (not engine.is_process or written_files.noted(run.world, id, "wrote")[1])
  end)
  return programs[1] and { recovery = run.opts.engine.server and run.opts.recovery or false,
    faults = assert(schedule.parse(("kill:%s@1-1.1"):format(table.concat(programs, "+")))) }
end

return disk
