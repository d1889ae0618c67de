--- Finds a path that two nodes use under the supervisor. In real time the nodes would share that
--- file, but under the supervisor each node has its own copy.

local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"
local written_files = require "sim.program.written_files"

local shared_files = {}

local TEXT = "it %s %s, %s. In virtual time each node has its own files. Put the node's id into "
  .. "the path; a program whose nodes share a file runs with --real-time"
local OF_SERVERS = "it wrote its own copy of %s, as %s did: nodes share no files, not even in "
  .. "{dir}. Keep shared data in a role of its own, or run the programs that share it on one node"

---@class sim.Sharing a pattern in which two nodes use the same path
---@field own string what one node does with the path: "locked", "sought" or "wrote"
---@field other string what another node does with the path
---@field verb string
---@field rest string the end of the warning's first sentence, with %s for the other node
---@field excuses sim.Excuses

-- The pattern with the strongest evidence comes first. Nodes that lock the same file mean to share
-- it, so their separate copies may explain any failure. If nodes only write the file and never look
-- for it, the copies cannot have caused a failure.
---@type sim.Sharing[]
local PATTERNS = {
  { own = "locked", other = "locked", verb = "locked", rest = "as %s did", excuses = "all" },
  { own = "sought", other = "wrote", verb = "looked for", rest = "which %s wrote",
    excuses = "node" },
  { own = "wrote", other = "wrote", verb = "wrote", rest = "as %s did", excuses = "nothing" },
}

-- Returns whether a path looks like a log file. Many programs log to the same path on all nodes,
-- and that does no harm.
---@param path string
---@return boolean
local function is_log(path)
  return path:lower():find("log[^/]*$") ~= nil
end

-- Maps each path to the first and the last node that used it in the way `kind`, such as "wrote".
---@param run sim.Run
---@param kind string
---@return table<string, string[]>
local function users_of(run, kind)
  local users = {}
  for _, id in ipairs(run.opts.nodes) do
    for _, note in ipairs(run.world:notes(id, kind)) do
      users[note.text] = { (users[note.text] or {})[1] or id, id }
    end
  end
  return users
end

---@param run sim.Run
---@param sharing sim.Sharing
---@param ids string[]
---@return sim.LimitEvidence?
local function evidence_of(run, sharing, ids)
  local users = users_of(run, sharing.other)
  for path in pairs(sharing.own == "locked" and {} or users_of(run, "read back")) do
    users[path] = nil -- a node that reads its own file back uses it as a private disk
  end
  for _, id in ipairs(ids) do
    for _, note in ipairs(run.world:notes(id, sharing.own)) do
      local other = lists.filter(users[note.text] or {}, function(user) return user ~= id end)[1]
      if other and not written_files.is_cache(note.text)
        and not (sharing.excuses == "nothing" and is_log(note.text)) then
        return { node = id, time_us = note.time_us, excuses = sharing.excuses,
          text = TEXT:format(sharing.verb, note.text, sharing.rest:format(other)) }
      end
    end
  end
end

-- Finds a data file that several servers wrote in the folder that holds the user's server
-- definition. The user may expect them to share that file, but each server has its own copy.
---@param run sim.Run
---@return sim.LimitEvidence?
local function find_in_folder(run)
  local folder, users = run.opts.engine.server.folder, users_of(run, "wrote")
  for _, path in ipairs(sorted.keys(users)) do
    local first, last = table.unpack(users[path])
    local is_inside = lists.find({ folder.real, folder.seen }, function(prefix)
      return path:sub(1, #prefix + 1) == prefix .. "/"
    end)
    if first ~= last and is_inside and written_files.is_data(path:sub(#is_inside + 2)) then
      return { node = last, excuses = "all",
        text = OF_SERVERS:format(path:sub(#is_inside + 2), first) }
    end
  end
end

--- Looks for a file that several nodes try to share, although each has its own copy in virtual
--- time. sim.diagnosis.our_limits reports it as the limit "shared file".
---@param run sim.Run
---@param suspects string[] all nodes, with the failed nodes first
---@return sim.LimitEvidence?
function shared_files.find(run, suspects)
  if run.opts.engine.server then
    return find_in_folder(run)
  end
  for _, sharing in ipairs(PATTERNS) do
    local found = evidence_of(run, sharing, suspects)
    if found then
      return found
    end
  end
end

return shared_files
