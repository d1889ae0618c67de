--- Reads and labels merge files, which `explore --json` and `compare --json` write and `--merge`
--- combines.
---
--- A part holds the results of one batch of seeds: the object that explore writes, or one row of
--- compare's list. Besides its figures it has a label, which says what ran:
---
--- `"format": 2, "script-hash": "8c1f..", "options": ["--rate 20"], "seed-ranges": [[1, 1000]]`
---
--- If the runs read further files, such as a graph, it also has `file-hashes`.
---
--- sim.store.part_migration converts older parts. Some of them have no label, so we cannot check
--- that they belong together.

local build = require "sim.program.build"
local description = require "sim.options.description"
local failure = require "sim.base.failure"
local file_hashes = require "sim.store.file_hashes"
local format = require "sim.base.format"
local graph = require "sim.graph"
local groups = require "sim.options.groups"
local json = require "hearsay.json"
local kinds = require "sim.base.kinds"
local lists = require "sim.base.lists"
local migration = require "sim.store.part_migration"
local program = require "cli.program"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local sources = require "sim.nemesis.sources"
local system = require "sim.base.system"

-- The format that each command writes. Labels begin with format 2.
local FORMATS = { explore = 2, compare = 3 }
local FIRST_LABELLED = 2

-- A part does not list these options, since its script hash and seed ranges already cover them.
local LABELLED = { "bin", "seed" }

local LABEL = schema.object({
  ["script-hash"] = schema.text, options = schema.list(schema.text),
  ["seed-ranges"] = schema.list(schema.tuple(schema.integer, schema.integer)),
}, { ["file-hashes"] = schema.map(schema.text) }, schema.any)

---@class sim.Part
---@field path string the file that the part came from
---@field data table the part's figures, and its label, which says what ran

local parts = {}

local function refuse(message, ...)
  failure.raise(format.clean(message:format(...)))
end

-- Lists the files that determine a run: the script or the program's sources, and the Lua, topology
-- and network files that options name.
local function files_of(opts, given)
  local files = {}
  for _, one in ipairs(groups.programs(opts)) do
    local own = build.files(one.program.source)
    table.sort(own)
    lists.append(files, own[1] and own or { one.program.words[1] })
  end
  for _, name in ipairs(sorted.keys(given)) do
    if name ~= "bin" and name ~= "mix" and name ~= "from" then
      lists.append(files, lists.matches(tostring(given[name]), "[^,]+%.lua"))
    end
  end
  if opts.topology and graph.is_edge_list(opts.topology) then
    files[#files + 1] = opts.topology
  end
  if opts.network and not opts.network:find("%.lua$") and system.is_file(opts.network) then
    files[#files + 1] = opts.network
  end
  return files
end

--- Returns an option as a label lists it, such as "--rate 20".
---@param name string
---@param text string|true
---@return string
function parts.option_entry(name, text)
  local number = text ~= true and tonumber(text)
  local shown = number and ("%.17g"):format(number) or text ~= true and kinds.quote(text)
  return "--" .. name .. (shown and " " .. shown or "")
end

--- Adds to a part the label that says what ran: the script's hash, the options and the seeds.
---@param data table the figures
---@param command "explore"|"compare"
---@param line sim.CommandLine
---@param opts sim.Description the description of the part's first run
---@param count integer how many seeds ran, from opts.seed up
---@param apart? string[] the options to leave out of the label, because the part stores them in
---   other fields; "--" stands for the program's arguments
function parts.label(data, command, line, opts, count, apart)
  local words, given = json.array(), description.copy(line.run).given
  for name, text in pairs(line.given) do
    given[name] = text
  end
  for _, name in ipairs(sorted.keys(given)) do
    local text = given[name]
    local is_apart = lists.contains(LABELLED, name) or lists.contains(apart or {}, name)
    if not (line.is_neutral[name] or is_apart) then
      words[#words + 1] = parts.option_entry(name, text)
    end
  end
  lists.append(words, lists.contains(apart or {}, "--") and opts.args
    or { table.unpack(description.command(opts), 2) })
  lists.append(words, opts.program.limits or {})
  data.format, data.options = FORMATS[command], words
  data["script-hash"] = file_hashes.of_files(files_of(opts, given))
  data["file-hashes"] = file_hashes.of_run(opts)
  data["seed-ranges"] = json.array({ count > 0 and { opts.seed, opts.seed + count - 1 } or nil })
end

-- Returns the option name in a label's entry, such as "rate" for "--rate 20". Returns nil if the
-- entry is not an option.
---@param word string
---@return string?
local function option_of(word)
  return word:match("^%-%-([%l-]+)")
end

--- Returns the entry of an option in a part's label, if the part ran with that option.
---@param data table
---@param name string
---@return string?
function parts.entry(data, name)
  return lists.find(data.options or {}, function(word) return option_of(word) == name end)
end

--- Whether a part ran with an option that selects faults, such as --nemesis.
---@param data table
---@return boolean
function parts.has_faults(data)
  return lists.find(data.options or {}, function(word)
    return lists.contains(sources.options, option_of(word))
  end) ~= nil
end

--- Returns the value of --challenge in a part's label, if there is one.
---@param data table
---@return string?
function parts.challenge(data)
  return lists.map(data.options or {}, function(word)
    return word:match("^%-%-challenge (.+)")
  end)[1]
end

local function check_part(data, path, command, figures)
  local version = type(data) == "table" and data.format
  local is_number = math.type(version) == "integer"
  if is_number and version > FORMATS[command] then
    refuse("%s has format %d, which is newer than this Hearsay reads (up to %d); update Hearsay",
      path, version, FORMATS[command])
  elseif version and not (is_number and version >= FIRST_LABELLED) then
    refuse("%s has the unknown format %s", path, format.short(version))
  end
  local wrong = figures(data, nil) or version and LABEL(data)
  if wrong then
    refuse("%s: expected what %s %s --json wrote: %s", path, program.sim, command, wrong)
  end
end

--- Reads the files given to --merge. Raises a failure for a file that `command --json` did not
--- write.
---@param line sim.CommandLine the command line, whose `args` are the files
---@param command "explore"|"compare" a file of explore is one part, and a file of compare is a list
---   of parts
---@param figures function the schema of a part, see sim.base.schema
---@return sim.Part[]
function parts.read(line, command, figures)
  local paths = line.args
  failure.need(paths[1],
    ("--merge: expected files that %s %s --json wrote"):format(program.sim, command),
    failure.BAD_OPTIONS)
  local found = {}
  for _, path in ipairs(paths) do
    local text, why = system.read_text(path)
    text = failure.need(text, why and format.clean("cannot read " .. why))
    local content, not_json = json.decode(text)
    local is_list = command == "compare" and json.is_array(content) and content[1] ~= nil
    if type(content) ~= "table" or command == "compare" and not is_list and not content.format then
      refuse("%s: expected what %s %s --json wrote%s", path, program.sim, command,
        text == "" and "; the file is empty" or not_json and "; not JSON: " .. not_json or "")
    end
    for _, data in ipairs(is_list and content or { content }) do
      check_part(data, path, command, figures)
      migration.upgrade(data, command, line.is_neutral)
      found[#found + 1] = { path = path, data = data }
    end
  end
  migration.warn_of_gaps(found, #paths)
  return found
end

--- Raises a failure unless all parts that have a label ran with the same options.
---@param list sim.Part[]
function parts.check_options(list)
  local first
  for _, part in ipairs(list) do
    if part.data.format then
      first = first or part
      local one, other = table.concat(first.data.options, " "), table.concat(part.data.options, " ")
      if one ~= other then
        refuse("%s and %s ran with different options: %s, and %s", first.path, part.path,
          one == "" and "none" or one, other == "" and "none" or other)
      end
    end
  end
end

-- Merges the seed ranges of all parts. Raises a failure if a seed occurs twice.
local function join_ranges(list)
  local all = {}
  for _, part in ipairs(list) do
    for _, range in ipairs(part.data["seed-ranges"] or {}) do
      all[#all + 1] = { first = range[1], last = range[2], path = part.path, place = #all }
    end
  end
  table.sort(all, function(a, b)
    return a.first < b.first or a.first == b.first and a.place < b.place
  end)
  local joined = json.array()
  for i, range in ipairs(all) do
    local before = all[i - 1]
    if before and range.first <= before.last then
      refuse("%s and %s both have seed %d; it would count twice", before.path, range.path,
        range.first)
    elseif before and range.first == before.last + 1 then
      joined[#joined][2] = range.last
    else
      joined[#joined + 1] = { range.first, range.last }
    end
  end
  return joined
end

--- Sets the label of a merged result. Raises a failure unless the parts ran the same script with
--- the same options and different seeds. The result gets no label if any part lacks one.
---@param sum table
---@param list sim.Part[]
function parts.join(sum, list)
  local labelled = lists.filter(list, function(part) return part.data.format end)
  local hashes = file_hashes.join(labelled)
  for _, part in ipairs(labelled) do
    if part.data["script-hash"] ~= labelled[1].data["script-hash"] then
      refuse("%s and %s ran different scripts, or different versions of one", labelled[1].path,
        part.path)
    end
  end
  parts.check_options(list)
  migration.check_unlabelled(list)
  local ranges = join_ranges(list)
  local label = #labelled == #list and list[1].data or {}
  sum.format, sum["script-hash"], sum.options = label.format, label["script-hash"], label.options
  sum["seed-ranges"], sum["file-hashes"] = label.format and ranges, label.format and hashes
end

return parts
