-- Lists the runs in a store, without reading their histories.

local escape = require "sim.base.escape"
local format = require "sim.base.format"
local json = require "hearsay.json"
local keys = require "sim.store.keys"
local lists = require "sim.base.lists"
local maelstrom_run = require "sim.store.maelstrom_run"
local migration = require "sim.store.run_migration"
local results = require "sim.run.results"
local system = require "sim.base.system"
local verdicts = require "sim.show.verdict"

---@class sim.ListedRun
---@field place string the run's folder within the store, as WORKLOAD/TIME
---@field workload string
---@field verdict string? a word such as "VALID" or "DEFECT"; nil if the files do not say
---@field text string the reason for the verdict
---@field script string?
---@field arguments string? the arguments of the test command
---@field figures table? the run's key figures, such as messages per operation
---@field has_report boolean
---@field is_of_maelstrom boolean?

local function decode(path)
  local content = json.decode(system.read_text(path) or "", false, true)
  return type(content) == "table" and content or nil
end

local function text_of(v)
  return type(v) == "string" and format.clean(v) or nil
end

-- Fills in the list entry for a run that Hearsay stored. Its files may be damaged or come from
-- another version.
local function describe(listed, meta, built)
  listed.verdict, listed.script = keys.mark(built), text_of(meta.script)
  migration.results(built, meta)
  listed.text = text_of(built[verdicts.KEY].headline) or ""
  if built["valid?"] == true and (listed.verdict == "DEFECT" or listed.verdict == "DOUBT") then
    listed.text = "Valid " .. listed.text -- "in Maelstrom, but .."
  end
  local has_figures, figures = pcall(results.figures, built)
  listed.figures = has_figures and not figures.is_empty and figures or nil
  local has_arguments, arguments = pcall(escape.command, meta.arguments)
  listed.arguments = has_arguments and format.clean(arguments) or nil
end

local function read(root, place)
  local path = root .. "/" .. place
  local listed = { place = place, workload = place:match("^[^/]*"),
    has_report = system.exists(path .. "/report.html"), text = "its results cannot be read" }
  local meta, built = decode(path .. "/run.json"), decode(path .. "/results.json")
  if meta and built then
    describe(listed, meta, built)
  elseif maelstrom_run.is_in(path) then
    local stored = maelstrom_run.read(path)
    listed.verdict, listed.text, listed.is_of_maelstrom = stored.verdict, "a run of Maelstrom", true
    listed.script, listed.arguments = stored.script, stored.arguments
    listed.figures = stored.figures
    if (stored.lost or 0) > 0 then
      listed.text = ("%s: %s lost"):format(listed.text, format.count(stored.lost, "value"))
    end
  end
  return listed
end

-- Returns a key that sorts runs by time. Runs from the same second have the suffixes -2, -3, ..
local function time_of(place)
  return (place:match("/(.*)"):gsub("%-(%d+)$", function(n) return ("-%8s"):format(n) end))
end

--- Returns the runs in a store, the newest first. This includes runs that Maelstrom stored there.
---@param root string
---@return sim.ListedRun[]
return function(root)
  local found = system.run(("cd %s && find . -mindepth 3 -maxdepth 3 \\( -name run.json -o -name "
    .. "results.edn -o -name jepsen.log \\) -print0 2>/dev/null; true")
    :format(escape.path(root)))
  local places, is_listed = {}, {}
  for place in (found or ""):gmatch("%./([^/\0]+/[^/\0]+)/[^/\0]+\0") do
    if not is_listed[place] and utf8.len(place) then
      places[#places + 1], is_listed[place] = place, true
    end
  end
  table.sort(places, function(a, b)
    return time_of(a) > time_of(b) or time_of(a) == time_of(b) and a < b
  end)
  return lists.map(places, function(place) return read(root, place) end)
end
