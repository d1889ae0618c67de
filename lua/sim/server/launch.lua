--- Builds the supervisor's instructions for starting a server: its programs, files and environment.

local bundle = require "hearsay.bundle"
local escape = require "sim.base.escape"
local failure = require "sim.base.failure"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local segments = require "sim.server.segments"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"

local launch = {}

local FOLDER = "/node" -- the programs' working folder, private to each node
local UNPACKED = "/vendor/local/servers" -- where scripts/deps unpacks servers in a clone
local LIBRARIES = { "%s/usr/lib/%s-linux-gnu", "%s/lib/%s-linux-gnu" }

local found = {} -- caches the programs that were found in PATH
local processor ---@type string?

-- Returns the values of PATH and LD_LIBRARY_PATH for a node.
---@return string path
---@return string? libraries
local function search_paths()
  local path, libraries = os.getenv("PATH") or "/usr/bin:/bin", os.getenv("LD_LIBRARY_PATH")
  local unpacked = bundle.root .. UNPACKED
  if bundle.is_embedded or not system.exists(unpacked .. "/usr") then
    return path, libraries
  end
  processor = processor or system.run("uname -m")
  local folders = lists.map(LIBRARIES, function(form) return form:format(unpacked, processor) end)
  for _, folder in ipairs({ "/usr/bin", "/usr/sbin" }) do
    if system.exists(unpacked .. folder) then
      path = ("%s:%s%s"):format(path, unpacked, folder)
    end
  end
  return path, table.concat(lists.append(folders, { libraries }), ":")
end

--- Checks that the programs in the server file's `packages` are installed. If one is missing,
--- raises a failure that names its package.
---@param file sim.ServerFile
function launch.need_programs(file)
  for _, owner in ipairs(lists.append({ file.fields }, file.roles)) do
    local packages, env, path = owner.packages or {}, owner.env, search_paths()
    if type(env) == "table" and type(env.PATH) == "string" then
      path = file.folder:fill(env.PATH):gsub("%$([%w_]+)", { PATH = path })
    end
    for _, name in ipairs(sorted.keys(packages)) do
      found[name] = found[name] or system.run(("PATH=%s command -v -- %s"):format(
        escape.shell(path), escape.shell(name)))
      failure.need(found[name], ("%s needs the program %s, which is not in your PATH; it is in the "
        .. "package %s. To get that without starting a service: %s help get the servers"):format(
        file.path, name, packages[name], require("cli.program").sim))
    end
  end
end

-- Returns the files in /etc that let a host resolve the nodes' names, keyed by path.
---@param host_name string
---@param nodes table[]
---@return table<string, string>
local function system_files(host_name, nodes)
  local hosts = lists.map(nodes, function(node)
    local alias = node.role and nodes[node.role] == node and " " .. node.role or ""
    return ("%s %s%s\n"):format(node.ip, node.id, alias)
  end)
  return { ["/etc/nsswitch.conf"] = "passwd: files\ngroup: files\nhosts: files\n",
    ["/etc/resolv.conf"] = "nameserver 127.0.0.1\n", ["/etc/hostname"] = host_name .. "\n",
    ["/etc/hosts"] = "127.0.0.1 localhost\n" .. table.concat(hosts) }
end

-- Returns the default environment merged with a role's variables. A role's value can refer to a
-- default, as in PATH = "$PATH:/opt/bin".
---@param own table<string, string>
---@return string[] # the variables, each as NAME=VALUE
local function environment_with(own)
  local path, libraries = search_paths()
  local usual = { HOME = FOLDER, PATH = path, TZ = "UTC", LD_LIBRARY_PATH = libraries }
  local list = {}
  for _, name in ipairs({ "HOME", "PATH", "TZ", "LD_LIBRARY_PATH" }) do
    if usual[name] and not own[name] then
      table.insert(list, name .. "=" .. usual[name])
    end
  end
  for _, name in ipairs(sorted.keys(own)) do
    table.insert(list, name .. "=" .. own[name]:gsub("%$([%w_]+)", usual))
  end
  return list
end

---@param command string
---@return string
local function one_line(command)
  return (command:gsub("%s*\n%s*", " "))
end

---@param file sim.ServerFile
---@param host {files: table<string, string>, env: table<string, string>, programs: string[]}
---@return table
local function encode(file, host)
  local files = json.array()
  for _, path in ipairs(sorted.keys(host.files)) do
    lists.append(files, { segments.escape(path), segments.escape(host.files[path]) })
  end
  local fields = { folder = FOLDER, files = files,
    programs = lists.map(lists.map(host.programs, one_line), segments.escape),
    environment = lists.map(environment_with(host.env), segments.escape) }
  if file.folder.is_used and file.folder.seen ~= file.folder.real then
    fields.link = { file.folder.seen, segments.escape(file.folder.real) }
  end
  return fields
end

--- Returns the fields that the supervisor reads from a node's init message (see
--- core/sim/supervisor/main/orders.h). Raises a failure if the server file has an error.
---@param file sim.ServerFile
---@param node table
---@param nodes table[] the node objects that the server file's functions receive
---@return table fields
---@return table? preparing # the init fields that run the node's `prepare` commands, if it has any
function launch.fields(file, node, nodes)
  local role = roles.at(file, node.index)
  local host = { files = system_files(node.id, nodes), env = file:texts("env", node, nodes) }
  for name, text in pairs(file:texts("files", node, nodes)) do
    if name:find("\0") or not utf8.len(name) or name:find("/$") or name == "" then
      file:refuse("files", ("files: %q is not a valid file path"):format(name), role)
    end
    host.files[name:find("^/") and name or FOLDER .. "/" .. name] = text
  end
  for name in pairs(host.env) do
    if not name:find("^[%a_][%w_]*$") then
      file:refuse("env", ("env: %q is not a valid variable name"):format(name), role)
    end
  end
  host.programs = file:texts("programs", node, nodes)
  if not host.programs[1] then
    file:refuse("programs", "programs: expected a command for " .. node.id, role)
  end
  local steps = lists.map(file:texts("prepare", node, nodes), function(command)
    return "/bin/sh -c " .. escape.shell(one_line(command))
  end)
  local fields = encode(file, host)
  if role.restart then
    fields.mode = "restart"
  elseif role.restart == nil and role.name then -- the program may exit until another role is up
    fields.mode = "restart until set up"
  end
  if not steps[1] then
    return fields
  end
  host.programs = { table.concat(steps, " && ") }
  local preparing = encode(file, host)
  fields.disk, preparing.mode = "image", "prepare"
  return fields, preparing
end

--- Returns the fields of the init message for the host that runs the server file's client program.
---@param file sim.ServerFile
---@param id string the id of the client's host
---@param nodes table[]
---@return table
function launch.client_fields(file, id, nodes)
  local files = system_files(id, nodes)
  files["/etc/hosts"] = ("%s%s %s\n"):format(files["/etc/hosts"], segments.address(#nodes + 1), id)
  local fields = encode(file,
    { files = files, env = {}, programs = { file.folder:fill(assert(file.fields.client)) } })
  fields.mode = "client"
  return fields
end

return launch
