--- A server file: how to start the programs of a node, and how a client talks to them.

local bundle = require "hearsay.bundle"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local library = require "sim.server.library"
local lists = require "sim.base.lists"
local sandboxes = require "sim.server.sandbox"
local sorted = require "hearsay.sorted"
local system = require "sim.base.system"

--- The table that the file returns. docs/servers.md describes it.
---@class sim.ServerFields
---@field workload string?
---@field nodes {[integer]: integer, min: integer?, max: integer?}
---@field packages table<string, string>?
---@field files table<string, string>|function|nil
---@field programs string[]|function
---@field ready function
---@field setup function?
---@field operations table<string, function>
---@field kind function?

--- One run of the file. Each test has its own, so that nothing carries over.
---@class sim.ServerFile
---@field path string
---@field source string
---@field args string[]
---@field modules string[] the paths of the files that it has required
---@field sandbox sim.Sandbox
---@field fields sim.ServerFields
local File = {}
File.__index = File

local file = { MAX_NODES = 250 }

local MODULE = "sim.server"

local FIELDS = { -- with their types; those that are needed have an example
  { "workload", "string" },
  { "nodes", "table", "{ 3, 5 }" },
  { "packages", "table" },
  { "files", "table or function" },
  { "programs", "table or function", '{ "redis-server" }' },
  { "ready", "function", "function(node) return node:connect(6379) end" },
  { "setup", "function" },
  { "operations", "table", "{ read = function(node, request) .. end }" },
  { "kind", "function" },
}

---@param path string
---@return string?
local function read(path)
  return bundle.read(path) or system.read(path)
end

--- Whether a Lua file is a server file: it requires sim.server when it runs in their sandbox.
---@param path string
---@return boolean
function file.is_one(path)
  local source, has_asked = read(path) or "", false
  local sandbox = sandboxes.new(0, function(name)
    has_asked = name == MODULE
    error("this is enough", 0)
  end)
  local chunk = source:find(MODULE, 1, true) and sandbox:load(source, path)
  if chunk then
    sandbox:call(chunk)
  end
  return has_asked
end

--- Raises a failure about a field, with the line that sets it, if one does.
---@param name string
---@param text string
function File:refuse(name, text)
  local at = self.source:find("%f[%w_]" .. name:gsub("%p", "%%%0") .. "%s*=[^=]")
  local line = at and ":" .. select(2, self.source:sub(1, at):gsub("\n", "")) + 1
  failure.raise(("%s%s: %s"):format(self.path, line or "", text))
end

---@param t table
---@param key_type string
---@param value_type string
---@return boolean
local function is_map(t, key_type, value_type)
  for key, value in pairs(t) do
    if type(key) ~= key_type or type(value) ~= value_type then
      return false
    end
  end
  return true
end

---@private
function File:check_nodes()
  local nodes = self.fields.nodes
  local is_right = nodes[1] ~= nil
  for key, count in pairs(nodes) do
    is_right = is_right and (key == "min" or key == "max" or math.type(key) == "integer")
      and math.type(count) == "integer" and count >= 1 and count <= file.MAX_NODES
  end
  if not is_right or self:why_not_nodes(nodes[1]) then
    self:refuse("nodes", ("nodes: expected numbers from 1 to %d, such as { 3, 5 } or "
      .. "{ 5, min = 2, max = 20 }"):format(file.MAX_NODES))
  end
end

---@package
function File:check_fields()
  local fields, names = self.fields, lists.map(FIELDS, function(field) return field[1] end)
  for _, name in ipairs(sorted.keys(fields, function(a, b) return tostring(a) < tostring(b) end)) do
    if not lists.contains(names, name) then
      self:refuse(tostring(name), ("a server has no field %s; the fields are %s"):format(name,
        table.concat(names, ", ")))
    end
  end
  for _, field in ipairs(FIELDS) do
    local name, types, example = table.unpack(field)
    if fields[name] == nil and example then
      failure.raise(("%s: the field %s is missing, as in %s = %s"):format(self.path, name, name,
        example))
    elseif fields[name] ~= nil and not types:find(type(fields[name])) then
      self:refuse(name, ("%s: expected a %s, got a %s"):format(name, types, type(fields[name])))
    end
  end
  if not is_map(fields.operations, "string", "function") then
    self:refuse("operations", "operations: expected a function for each type of request")
  elseif not is_map(fields.packages or {}, "string", "string") then
    self:refuse("packages", 'packages: expected programs and packages: { etcd = "etcd-server" }')
  end
  self:check_nodes()
end

-- Finds a module, for the sandbox.
---@package
---@param name any
---@return nil, string source, string path
function File:find_beside(name)
  local path = type(name) == "string" and name:find("^[%w_][%w_.-]*$")
    and (self.path:match("^.*/") or "") .. name:gsub("%.", "/") .. ".lua"
  local source = path and read(path)
  if not path or not source then
    error(("no module %s: a server file can require %s, hearsay.json and the Lua files beside it")
      :format(tostring(name), MODULE), 0)
  end
  table.insert(self.modules, path)
  return nil, source, path
end

--- Runs a file. Raises a failure that has the line of a mistake.
---@param path string
---@param args string[]
---@param seed integer
---@return sim.ServerFile
function file.run(path, args, seed)
  local self = setmetatable({ path = path, args = args, modules = {},
    source = failure.need(read(path), "cannot read " .. path) }, File)
  local has_parameters = false
  self.sandbox = sandboxes.new(seed, function(name)
    if name == MODULE then
      return library.new(function() has_parameters = true end)
    end
    return self:find_beside(name)
  end)
  local ok, fields = self.sandbox:call(failure.need(self.sandbox:load(self.source, path)),
    table.unpack(args))
  failure.need(ok, fields)
  failure.need(type(fields) == "table", path .. ": a server file must return a table")
  failure.need(has_parameters or not args[1],
    ("%s has no parameters, so it does not take %s"):format(path, args[1]))
  self.fields = fields
  self:check_fields()
  return self
end

--- Says why the server cannot have so many nodes, or returns nil.
---@param count integer
---@return string?
function File:why_not_nodes(count)
  local nodes = self.fields.nodes
  local is_range = nodes.min or nodes.max
  local min, max = nodes.min or 1, nodes.max or file.MAX_NODES
  if count >= min and count <= max and (is_range or lists.contains(nodes, count)) then
    return nil
  end
  return ("%s: %s is for %s; see its field nodes"):format(format.count(count, "node"), self.path,
    is_range and ("%d to %d"):format(min, max) or format.join(lists.map(nodes, tostring), " or "))
end

--- The value of a field that may be a function of a node: strings by keys of a type, with {id},
--- {ip} and {index} filled in. Raises a failure if it is anything else.
---@param name "files"|"programs"
---@param key_type "string"|"number"
---@param node table
---@param nodes table[]
---@return table
function File:texts(name, key_type, node, nodes)
  local texts = self.fields[name] or {}
  if type(texts) == "function" then
    local ok, result = self.sandbox:call(texts, node, nodes)
    texts = failure.need(ok, result) and result
  end
  if type(texts) ~= "table" or not is_map(texts, key_type, "string") then
    self:refuse(name, name .. (key_type == "string" and ": expected a table from paths to texts"
      or ": expected a list of commands"))
  end
  local filled = {}
  for key, text in pairs(texts --[[@as table]]) do
    filled[key] = library.fill(text, node)
  end
  return filled
end

return file
