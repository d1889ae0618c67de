--- Checks the table that a server file returns, and reads its roles. See lua/docs/servers.md.

local failure = require "sim.base.failure"
local lists = require "sim.base.lists"
local sorted = require "hearsay.sorted"

--- A group of nodes that run the same programs. A file without `roles` has one unnamed role.
---@class sim.ServerRole
---@field name string?
---@field count integer? the number of nodes; nil if the run's options decide
---@field clients boolean? false if the workload sends no requests to these nodes
---@field spared boolean? true if faults leave these nodes alone
---@field restart boolean?
---@field packages table<string, string>?
---@field files table<string, string>|function|nil
---@field env table<string, string>|function|nil
---@field prepare string[]|function|nil
---@field programs string[]|function
---@field ready function?

---@class sim.ServerFields: sim.ServerRole
---@field workload string?
---@field faults string[]?
---@field nodes {[integer]: integer, min: integer?, max: integer?}
---@field roles sim.ServerRole[]?
---@field setup function?
---@field operations table<string, function>?
---@field client string?
---@field leader function?
---@field kind function?

---@class sim.ServerField
---@field name string
---@field types string the allowed Lua types, such as "table or function"
---@field example string? an example value for the error about a missing field; set only if the
---   field is required

local fields = { MAX_NODES = 250 }

local PACKAGES = { name = "packages", types = "table" }

---@type sim.ServerField[]
local OF_FILE = {
  { name = "workload", types = "string" },
  { name = "faults", types = "table" },
  { name = "roles", types = "table" },
  PACKAGES,
  { name = "setup", types = "function" },
  { name = "operations", types = "table" },
  { name = "client", types = "string" },
  { name = "leader", types = "function" },
  { name = "kind", types = "function" },
}

---@type sim.ServerField[]
local OF_NODE = {
  { name = "files", types = "table or function" },
  { name = "env", types = "table or function" },
  { name = "prepare", types = "table or function" },
  { name = "programs", types = "table or function", example = '{ "redis-server" }' },
  { name = "ready", types = "function" },
  { name = "restart", types = "boolean" },
}

local OF_ROLE = lists.append({
  { name = "name", types = "string", example = '"db"' },
  { name = "count", types = "number" },
  { name = "clients", types = "boolean" },
  { name = "spared", types = "boolean" },
  PACKAGES,
}, OF_NODE)

local WITHOUT_ROLES = lists.append(lists.append({ { name = "nodes", types = "table" } }, OF_NODE),
  OF_FILE)

-- A role cannot have these names, since they are already host names or have a meaning in --faults.
local TAKEN_NAMES = { "localhost", "client", "leader", "lin-kv", "seq-kv", "lww-kv", "lin-tso" }

--- Whether a table has only keys of one type, and values of one type.
---@param t table
---@param key_type string
---@param value_type string
---@return boolean
function fields.is_map(t, key_type, value_type)
  for key, value in pairs(t) do
    if type(key) ~= key_type or type(value) ~= value_type then
      return false
    end
  end
  return true
end

---@param count any
---@return boolean
local function is_count(count)
  return math.type(count) == "integer" and count >= 1 and count <= fields.MAX_NODES
end

---@param file sim.ServerFile
---@param given table the table that the server file returned, or one of its roles
---@param known sim.ServerField[]
---@param what string the table's name in error messages, such as "a server"
local function check_table(file, given, known, what)
  local names = lists.map(known, function(field) return field.name end)
  for _, name in ipairs(sorted.keys(given, function(a, b) return tostring(a) < tostring(b) end)) do
    if not lists.contains(names, name) then
      file:refuse(tostring(name), ("%s has no field %s; the fields are %s"):format(what, name,
        table.concat(names, ", ")), given)
    end
  end
  for _, field in ipairs(known) do
    local name, value = field.name, given[field.name]
    if value == nil and field.example then
      failure.raise(("%s: %s needs the field %s, as in %s = %s"):format(file.path, what, name, name,
        field.example))
    elseif value ~= nil and not field.types:find(type(value)) then
      file:refuse(name, ("%s: expected a %s, got a %s"):format(name, field.types, type(value)),
        given)
    end
  end
  if not fields.is_map(given.packages or {}, "string", "string") then
    file:refuse("packages", 'packages: expected programs and packages: { etcd = "etcd-server" }',
      given)
  end
end

---@param file sim.ServerFile
local function check_nodes(file)
  local nodes = file.fields.nodes
  local is_right = nodes[1] ~= nil
  for key, count in pairs(nodes) do
    is_right = is_right and (key == "min" or key == "max" or math.type(key) == "integer")
      and is_count(count)
  end
  if not is_right or file:why_not_nodes(nodes[1]) then
    file:refuse("nodes", ("nodes: expected numbers from 1 to %d, such as { 3, 5 } or "
      .. "{ 5, min = 2, max = 20 }"):format(fields.MAX_NODES))
  end
end

---@param file sim.ServerFile
---@param role sim.ServerRole
---@param taken string[] the names that are reserved or already used
local function check_role(file, role, taken)
  check_table(file, role, OF_ROLE, role.name and "the role " .. tostring(role.name) or "a role")
  local name = assert(role.name)
  if not name:find("^%l[%l%d-]*$") or #name > 63 then
    file:refuse("name", ("name: %q is not a valid host name; use lower-case letters, digits and "
      .. "hyphens"):format(name), role)
  elseif lists.contains(taken, name) or name:find("^[nc]%d+$") then
    file:refuse("name", ("name: %s is in use; choose another name"):format(name), role)
  elseif not is_count(role.count or 1) then
    file:refuse("count", "count: expected a number from 1 to " .. fields.MAX_NODES, role)
  end
end

-- Checks the list of roles. It also sets each role's default count and the file's number of nodes.
---@param file sim.ServerFile
---@param roles sim.ServerRole[]
local function check_roles(file, roles)
  if not roles[1] or not fields.is_map(roles, "number", "table") then
    file:refuse("roles", 'roles: expected a list, as in { { name = "db", programs = { .. } } }')
  end
  local taken, total, has_clients = lists.append({}, TAKEN_NAMES), 0, false
  for _, role in ipairs(roles) do
    check_role(file, role, taken)
    table.insert(taken, role.name)
    role.count = role.count or 1
    total, has_clients = total + role.count, has_clients or role.clients ~= false
  end
  if not has_clients then
    file:refuse("roles", "roles: all have clients = false, so no node would get a request")
  elseif total > fields.MAX_NODES then
    file:refuse("roles", ("roles: %d nodes in all; the limit is %d"):format(total,
      fields.MAX_NODES))
  end
  file.fields.nodes = { total }
end

---@param file sim.ServerFile
local function check_client(file)
  local given = file.fields
  if given.client and given.operations then
    file:refuse("client", "client replaces operations; keep one of them")
  elseif not given.client and not given.operations then
    failure.raise(file.path .. ": a server needs the field operations, as in operations = { read = "
      .. 'function(node, request) .. end }; or a program, as in client = "python3 {dir}/client.py"')
  elseif not fields.is_map(given.operations or {}, "string", "function") then
    file:refuse("operations", "operations: expected a function for each type of request")
  end
end

--- Checks the fields of a file, and returns its roles. Raises a failure for a mistake.
---@param file sim.ServerFile
---@return sim.ServerRole[]
function fields.read(file)
  local given = file.fields
  if given.roles == nil then
    check_table(file, given, WITHOUT_ROLES, "a server")
    given.nodes = given.nodes or { 1 }
    check_nodes(file)
  else
    for _, field in ipairs(OF_NODE) do
      if given[field.name] ~= nil then
        file:refuse(field.name, ("this file has roles, so %s belongs in a role"):format(field.name))
      end
    end
    check_table(file, given, OF_FILE, "a file with roles")
    check_roles(file, given.roles)
  end
  if not fields.is_map(given.faults or {}, "number", "string") then
    file:refuse("faults", 'faults: expected names or files, as in { "loss", "stuck_disk.lua" }')
  end
  check_client(file)
  return given.roles or { given }
end

return fields
