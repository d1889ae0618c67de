--- Finds the files that a script names: beside the script, and then in the working folder.

local failure = require "hearsay.internal.failure"
local parameters = require "hearsay.internal.parameters"

local script_files = {}

--- Reads a whole file with io.open, so this works only outside the sandbox.
---@param path string
---@return string? text
---@return string? why
function script_files.read(path)
  local file <close>, why = io.open(path, "rb")
  if not file then
    return nil, why
  end
  return file:read("a")
end

--- Returns the paths that a file name may refer to, in the order in which they are tried.
---@param name string
---@param script string the script's path
---@return string[]
function script_files.places(name, script)
  local folder = script:match("^.*/")
  if not folder or folder == "./" or name:find("^/") then
    return { name }
  end
  return { folder .. name:gsub("^%./", ""), name }
end

--- Returns the path of a file. Raises a failure if it cannot be read.
---@param name string
---@param script string the script's path
---@param read fun(path: string): string?, string?
---@return string
function script_files.find(name, script, read)
  local places = script_files.places(name, script)
  for _, path in ipairs(places) do
    if read(path) then
      return path
    end
  end
  local text, why = read(places[1])
  failure.need(text, ("cannot read it: %s%s"):format(tostring(why):match("[^: ][^:]*$"),
    name:find("^/") and "" or (" (looked beside %s, and in the working folder)"):format(script)))
  return places[1]
end

--- Returns a warning if a script is given arguments, but its source uses neither `...` nor `arg`.
---@param script string the script's path
---@param args string[]
---@param read fun(path: string): string?, string?
---@return string?
function script_files.why_unread(script, args, read)
  args = parameters.without_hosts(args)
  local source = args[1] and read(script)
  if not source or source:find("...", 1, true) or source:find("%f[%w_]arg%f[^%w_]") then
    return nil
  end
  local text = table.concat(args, " ")
  local has_topology = (" " .. text):find(" topology=")
  return ("%s does not read its arguments (%s); see node.parameters%s"):format(script, text,
    has_topology and ", or choose the topology message with --topology" or "")
end

return script_files
