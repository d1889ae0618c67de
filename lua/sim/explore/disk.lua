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

-- Whether a program syncs a file during the load, has read back what it wrote before a restart, or
-- writes a file that it has looked for. Loggers look for theirs too.
---@param run sim.Run
---@param id string
---@return boolean
local function keeps_state(run, id)
  local world = run.world
  if run.opts.engine.is_virtual and disk.synced_files(run, { id })[1] then
    return true
  end
  local sought = lists.map(world:notes(id, "sought"), function(note) return note.text end)
  local found = lists.filter(world:notes(id, "wrote"), function(note)
    return lists.contains(sought, note.text) and not note.text:find("%.log$")
  end)
  return (found[1] or world:notes(id, "read back")[1]) ~= nil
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
function disk.is_shown(run)
  local says = stated(run)
  if says ~= nil then
    return says
  elseif lists.find(run.opts.roles or {}, function(role) return role.spared end) then
    return true -- what it keeps is as safe as on a disk
  elseif run.opts.engine.server then
    return lists.find(run.opts.nodes, function(id)
      return disk.writes_data(run.world, id) or keeps_state(run, id)
    end) ~= nil
  end
  for _, id in ipairs(samples_of(run)) do
    local is_script = run.layout:engine_of(id).is_script
    if is_script and not run.world:files(id)[1] or not is_script and not keeps_state(run, id) then
      return false
    end
  end
  return true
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
      if is_file and file.last_us >= run.start_us then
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
    return not engine.is_script and (not engine.is_process or run.world:notes(id, "wrote")[1])
  end)
  return programs[1] and { recovery = run.opts.engine.server and run.opts.recovery or false,
    faults = assert(schedule.parse(("kill:%s@1-1.1"):format(table.concat(programs, "+")))) }
end

return disk
