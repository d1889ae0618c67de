--- Warns of likely typos: a script has read a field that was nil, in a table that had a field with
--- a similar name. See hearsay.internal.misreads.

local facts = require "sim.diagnosis.facts"
local format = require "sim.base.format"
local lists = require "sim.base.lists"
local system = require "sim.base.system"
local warnings = require "sim.base.warnings"

local misreads = {
  --- The kind of warning for a likely typo in a field of `node`, of the parameters, of a graph, or
  --- of a message's envelope.
  NAMES = "unknown names",
  --- The kind of warning for a likely typo in a field of a message body. Such a field may be
  --- optional, so the verdict of a clean pass omits this warning.
  FIELDS = "absent fields",
}

local OWNERS = { node = "node has", parameters = "the parameters have", graph = "the graph has",
  envelope = "the message has", message = "the message has" }
local ASSIGNMENTS = { "%.NAME%s*=[^=]", "\n[%w_., \t]*%.NAME *,[%w_., ]*=[^=]",
  "[\"']NAME[\"']%s*%]%s*=[^=]", "function%s+[%w_.]+[.:]NAME%s*%(" }
local MAX_QUOTED_BYTES = 200
local SHOWN = 3 -- the maximum number of reads that a warning lists

---@param read table a fact of the kind "misread". Any program can write one, and its name becomes a
---   part of a pattern
---@return boolean
local function is_read(read)
  return OWNERS[read.owner] ~= nil and read.name:find("^[%a_]+$") ~= nil
end

-- Returns whether the script assigns the field `read.name` anywhere, in which case the name is no
-- typo. This searches the source, since the run may not have reached the assignment.
---@param run sim.Run
---@param read table
---@return boolean
local function is_assigned(run, read)
  local paths = lists.append({ read.file, run.opts.program.words[1] }, (run.world:modules()))
  return lists.find(paths, function(path)
    local source = system.is_file(path) and system.read(path) or ""
    return lists.find(ASSIGNMENTS, function(form)
      return source:find((form:gsub("NAME", read.name)))
    end)
  end) ~= nil
end

---@param read table
---@return string[]? # a list with one string: the source line at which the nil field was read
local function excerpt_of(read)
  local source = read.file:find("%.lua$") and system.is_file(read.file) and system.read(read.file)
  local number = 0
  for line in (source or ""):gmatch("[ \t]*([^\n]*)\n?") do
    number = number + 1
    if number == read.line and #line <= MAX_QUOTED_BYTES and line ~= "" then
      return { format.clean(("%s:%d | %s"):format(read.file:match("[^/]*$"), number,
        (line:gsub("%s+$", "")))) }
    end
  end
end

--- Adds warnings about likely typos in field names to a run that has ended.
---@param run sim.Run
function misreads.collect(run)
  local texts, firsts = { [misreads.NAMES] = {}, [misreads.FIELDS] = {} }, {}
  for _, read in ipairs(run.world:declarations("misread")) do
    if is_read(read) and not is_assigned(run, read) then
      local kind = read.owner == "message" and misreads.FIELDS or misreads.NAMES
      local text = ('%s uses the field "%s", which does not exist; %s "%s" instead'):format(
        facts.place(read), read.name, OWNERS[read.owner], read.near)
      firsts[kind] = firsts[kind] or { node = read.node, excerpt = excerpt_of(read) }
      if not lists.contains(texts[kind], text) then
        table.insert(texts[kind], text)
      end
    end
  end
  for _, kind in ipairs({ misreads.NAMES, misreads.FIELDS }) do
    if firsts[kind] then
      warnings.add(run.warnings, kind, firsts[kind].node, nil,
        format.list(texts[kind], SHOWN, tostring, ". "))
      warnings.find(run.warnings, kind).excerpt = firsts[kind].excerpt
    end
  end
end

return misreads
