--- What the supervisor needs to start a server: its programs, files and environment.

local bundle = require "hearsay.bundle"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local library = require "sim.server.library"
local lists = require "sim.base.lists"
local segments = require "sim.server.segments"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"

local launch = {}

local FOLDER = "/node" -- in which the programs start; it is the node's own
local UNPACKED = "/vendor/local/servers" -- by scripts/deps, in a clone
local LIBRARIES = { "/usr/lib/x86_64-linux-gnu", "/lib/x86_64-linux-gnu" }

local found = {} -- the programs that were looked for, and are there

-- The two variables with the folders of programs and libraries.
---@return string path
---@return string? libraries
local function search_paths()
  local path, libraries = os.getenv("PATH") or "/usr/bin:/bin", os.getenv("LD_LIBRARY_PATH")
  local unpacked = bundle.root .. UNPACKED
  if bundle.is_embedded or not system.exists(unpacked .. "/usr") then
    return path, libraries
  end
  local folders = lists.map(LIBRARIES, function(folder) return unpacked .. folder end)
  return ("%s:%s/usr/bin"):format(path, unpacked),
    table.concat(lists.append(folders, { libraries }), ":")
end

--- Raises a failure that names the package of a program that is missing.
---@param file sim.ServerFile
function launch.need_programs(file)
  local packages = file.fields.packages or {}
  for _, name in ipairs(sorted.keys(packages)) do
    found[name] = found[name] or system.run(("PATH=%s command -v -- %s"):format(
      escape.shell((search_paths())), escape.shell(name)))
    failure.need(found[name], ("%s needs the program %s, which is not in your PATH; it is in the "
      .. "package %s. To get that without starting a service: %s help servers"):format(file.path,
      name, packages[name], require("cli.program").sim))
  end
end

--- The fields that the supervisor reads from a node's init: see core/supervisor/main/server.h.
--- Raises a failure for a mistake in the file.
---@param file sim.ServerFile
---@param node table
---@param nodes table[] as the file sees them
---@return table
function launch.fields(file, node, nodes)
  local texts = { ["/etc/nsswitch.conf"] = "passwd: files\ngroup: files\nhosts: files\n",
    ["/etc/resolv.conf"] = "nameserver 127.0.0.1\n", ["/etc/hostname"] = node.id .. "\n",
    ["/etc/hosts"] = "127.0.0.1 localhost\n" .. table.concat(lists.map(nodes, function(other)
      return library.fill("{ip} {id}\n", other)
    end)) }
  for name, text in pairs(file:texts("files", "string", node, nodes)) do
    if name:find("\0") or not utf8.len(name) or name:find("/$") or name == "" then
      file:refuse("files", ("files: %q is no path of a file"):format(name))
    end
    texts[name:find("^/") and name or FOLDER .. "/" .. name] = text
  end
  local files, programs = json.array(), json.array()
  for _, path in ipairs(sorted.keys(texts)) do
    lists.append(files, { segments.escape(path), segments.escape(texts[path]) })
  end
  for i, command in ipairs(file:texts("programs", "number", node, nodes)) do
    programs[i] = segments.escape((command:gsub("%s*\n%s*", " ")))
  end
  if not programs[1] then
    file:refuse("programs", "programs: expected a command for " .. node.id)
  end
  local path, libraries = search_paths()
  local environment = { "HOME=" .. FOLDER, "PATH=" .. path, "TZ=UTC",
    libraries and "LD_LIBRARY_PATH=" .. libraries }
  return { folder = FOLDER, files = files, programs = programs,
    environment = lists.map(environment, segments.escape) }
end

return launch
