--- Tells a parent `watch` which files the specs of this process read: see sim.run.spec_runs.
--- hearsay.testing records the nodes' scripts, and the nodes record their modules. This module adds
--- the Lua files that the specs load, such as the declaration of a service.

local inputs = require "hearsay.inputs"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local system = require "sim.base.system"

local spec_inputs = {
  --- The environment variable with the path of the file for the list.
  VARIABLE = "HEARSAY_SPEC_INPUTS",
}

-- A searcher for `require` that finds nothing. It records the module's places below the working
-- folder, and so leaves out installed modules.
---@param module string
local function note_module(module)
  for template in package.path:gmatch("[^;]+") do
    if not template:find("^/") then
      inputs.note((template:gsub("%?", function() return (module:gsub("%.", "/")) end)))
    end
  end
end

--- Starts to record, if `watch` has started this process.
---@return fun() # writes the list; call it before the process ends
function spec_inputs.record()
  local list = os.getenv(spec_inputs.VARIABLE)
  if not list then
    return function() end
  end
  for _, name in ipairs({ "dofile", "loadfile" }) do
    local load_file = _G[name]
    rawset(_G, name, function(path, ...)
      if type(path) == "string" then
        inputs.note(path)
      end
      return load_file(path, ...)
    end)
  end
  table.insert(package.searchers, 2, note_module)
  return function()
    system.write(list, json.encode({ all = json.array(lists.filter(inputs.all(), utf8.len)),
      changed = json.array(lists.filter(inputs.changed(), utf8.len)) }))
  end
end

local adopted = { all = json.array(), changed = json.array() }

--- Rewrites the list after a child process has written it, so that it has the files of all children
--- so far, with paths from our own working folder.
---@param folder string the working folder of the child
function spec_inputs.adopt(folder)
  local list = os.getenv(spec_inputs.VARIABLE)
  local read = list and json.decode(system.read(list) or "")
  if not (list and read) then
    return
  end
  for key, paths in pairs(read.is_adopted and {} or adopted) do
    lists.append(paths, lists.map(read[key], function(path)
      return (folder == "." or path:find("^/")) and path or folder .. "/" .. path
    end))
  end
  system.write(list, json.encode({ all = adopted.all, changed = adopted.changed,
    is_adopted = true }))
end

return spec_inputs
