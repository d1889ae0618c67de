--- Finds out whether the nodes keep state on disk. By default, explore kills nodes only if they do.

local files = require "sim.nemesis.files"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schedule = require "sim.nemesis.schedule"
local written_files = require "sim.program.written_files"

local disk = {}

-- Returns the nodes whose files to inspect. One node is enough for each group that runs the same
-- program. For servers it returns all nodes, since each may run different programs.
---@param run sim.Run
---@return string[]
local function samples_of(run)
  if run.opts.engine.server then
    return run.opts.nodes
  end
  return lists.map(run.layout.groups or { run.opts }, function(group) return group.nodes[1] end)
end

-- Looks for evidence that a node keeps state on disk. For a script, any file is evidence.
--
-- Another program must read back a file after a restart, sync a file during the load, or write a
-- file that it first looked for. The last rule ignores *.log, since loggers look for their files
-- too. For a server, writing a data file is also enough. A runtime's caches are always ignored.
---@param run sim.Run
---@param id string
---@return string? # a file that holds the node's state, or nil if there is none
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

--- Whether a native program has created or changed a file that is neither a log nor a cache.
---@param world table
---@param id string
---@return boolean
function disk.writes_data(world, id)
  return lists.find(world:notes(id, "wrote"), function(note)
    return written_files.is_data(note.text)
  end) ~= nil
end

-- Returns the program's own statement on whether it has a disk; nil if it made none.
---@param run sim.Run
---@return boolean?
local function stated(run)
  local facts = run.world:declarations("disk")
  return facts[1] and lists.find(facts, function(fact) return fact.is_kept end) ~= nil
end

--- Whether a run shows that the nodes keep state on disk. If they run different programs, each
--- program must do so. For servers, one node is enough, since the others may keep their state in
--- it, as in a database.
---@param run sim.Run a run whose world is still open
---@return boolean
---@return string? # a file that holds state
function disk.is_shown(run)
  local says = stated(run)
  if says ~= nil then
    return says
  elseif lists.find(run.opts.roles or {}, function(role) return role.spared end) then
    return true -- state in a spared role is as safe as state on a disk
  elseif run.world:declarations("replica in memory")[1] then
    return true -- a real node demands one, and the seeds must show that
  end
  local ids = samples_of(run)
  local found = lists.map(ids, function(id) return state_file(run, id) end)
  if #found == #ids or run.opts.engine.server and found[1] then
    return true, found[1]
  end
  return false
end

--- Returns the kinds of files that some nodes have synced since the load began, the most often
--- synced first. Caches are left out, and so are folders if the engine lists the files that a node
--- wrote.
---@param run sim.Run a run in virtual time, whose world is still open
---@param ids string[]
---@return string[] # a pattern for each kind, such as "pg_wal/*"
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

--- Returns the options for a run that restarts the programs, if only a restart can show whether
--- they use a disk. A program may read its files only when it starts, or only if they exist.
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
