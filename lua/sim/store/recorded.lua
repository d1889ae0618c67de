--- Reads what `replay` and `shrink` need from a stored run, or from the JSON of a finding.

local failure = require "sim.base.failure"
local format = require "sim.base.format"
local json = require "hearsay.json"
local printer = require "sim.options.printer"
local provenance = require "sim.run.provenance"
local store = require "sim.store"
local system = require "sim.base.system"

---@class sim.Recorded
---@field arguments string[]
---@field fingerprint string? nil if the run cannot repeat
---@field provenance sim.Provenance?
---@field changes string[]? the options and arguments that the user added to change the run

local recorded = {}

---@param path string
---@param why string?
local function refuse(path, why)
  failure.raise(format.clean(("%s: %s"):format(path, why)), failure.BAD_OPTIONS)
end

---@param folder string
---@return sim.Recorded
local function read_run(folder)
  local run, why = store.meta(failure.need(system.read_text(folder .. "/run.json")), folder)
  run = failure.need(run, format.clean(("%s: %s"):format(folder, why)), failure.BAD_OPTIONS)
  if run.opts.live then
    refuse(folder, "a run on real machines cannot be replayed")
  end
  return { arguments = printer.words(run.opts), provenance = run.provenance,
    fingerprint = not run.interrupted and run.fingerprint or nil }
end

-- Returns v[key1][key2].., or nil if a value on that path is not a table.
---@param v any
---@param ... string|integer
---@return any
local function dig(v, ...)
  for _, key in ipairs({ ... }) do
    if type(v) ~= "table" then
      return nil
    end
    v = v[key]
  end
  return v
end

---@param path string
---@return sim.Recorded
local function read_finding(path)
  local content, why = json.decode(failure.need(system.read_text(path)), true, true)
  local finding = dig(content, "failures", 1) or content
  local found = dig(finding, "shrunk", "provenance") or dig(finding, "provenance")
  if not found then
    refuse(path, why or ("expected a finding in a native program or a server, from explore --json "
      .. "or shrink --json; for other findings, put replay in place of test in their command"))
  end
  why = provenance.schema(found, "provenance")
  if why then
    refuse(path, why)
  end
  return { arguments = found.arguments, fingerprint = found.fingerprint, provenance = found }
end

--- Reads a stored run's folder or a finding's JSON file. Returns nil if the path is neither, and
--- raises a failure if the files are damaged.
---@param path string
---@return sim.Recorded?
function recorded.read(path)
  if system.is_file(path .. "/run.json") and system.is_file(path .. "/results.json") then
    return read_run(path)
  elseif path:find("%.json$") and system.is_file(path) then
    return read_finding(path)
  end
  return nil
end

return recorded
