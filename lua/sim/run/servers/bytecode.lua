--- Notices that Python compiles many modules at each start, and says how to do that only once.
---
--- A node cannot write __pycache__, because bytecode left by an earlier seed would change a run's
--- system calls, and so its timing. The fix is to compile in the server file's `prepare` step,
--- whose result is the same for all seeds.

local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"
local warnings = require "sim.base.warnings"

local bytecode = { KIND = "slow start" }

local MANY = 8 -- the warning needs at least this many failed writes of bytecode

-- Returns the name of the top-level package that contains a __pycache__ path, if any.
---@param path string
---@return string?
local function package_of(path)
  local folder, name = path:match("^(.*)/__pycache__"), nil
  while folder and system.exists(folder .. "/__init__.py") do
    folder, name = folder:match("^(.*)/([%a_][%w_]*)$")
  end
  return name
end

---@param notes {text: string}[]
---@return string[]
local function packages_of(notes)
  local is_found = {}
  for _, name in ipairs(lists.map(notes, function(note) return package_of(note.text) end)) do
    is_found[name] = true
  end
  return sorted.keys(is_found)
end

--- Adds a warning for the first node whose Python recompiles many modules at each start.
---@param run sim.Run
function bytecode.review(run)
  for _, id in ipairs(run.opts.nodes) do
    local notes = run.world:notes(id, "bytecode")
    local packages = #notes >= MANY and packages_of(notes) or {}
    if packages[1] then
      warnings.add(run.warnings, bytecode.KIND, id, nil, ("Python compiles its packages at each "
        .. 'start. To compile them once, give %s env = { PYTHONPYCACHEPREFIX = "/node/.cache" } '
        .. [[and prepare = { "python3 -c 'import %s'" }]]):format(roles.name(run.opts.roles, id),
        table.concat(packages, ", ")))
      return
    end
  end
end

--- Returns the text of the warning that `review` has added to a run, if any.
---@param run sim.Run
---@return string?
function bytecode.hint(run)
  local warning = warnings.find(run.warnings, bytecode.KIND)
  return warning and warning.text
end

return bytecode
