--- Loads a server file, which says how to start a node's programs and how a client talks to them.

local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local folders = require "sim.server.folder"
local format = require "sim.base.format"
local library = require "sim.server.library"
local lists = require "sim.base.lists"
local roles = require "sim.server.roles"
local sandboxes = require "sim.server.sandbox"
local server_fields = require "sim.server.fields"
local server_source = require "sim.server.source"

--- A loaded server file. Each run loads the file again, so that no state carries over.
---@class sim.ServerFile
---@field path string
---@field source string
---@field args string[]
---@field modules string[] the paths of the modules that the file has required
---@field sandbox sim.Sandbox
---@field fields sim.ServerFields
---@field roles sim.ServerRole[]
---@field folder sim.ServerFolder
local File = {}
File.__index = File

local file = { MAX_NODES = server_fields.MAX_NODES }

-- The fields of a role that hold a table of strings. `key` is the type of that table's keys, and
-- `expected` describes the table in error messages.
local TEXTS = {
  files = { key = "string", expected = "a table from paths to texts" },
  env = { key = "string", expected = "a table from names to texts" },
  programs = { key = "number", expected = "a list of commands" },
  prepare = { key = "number", expected = "a list of commands" },
}

--- Prefixes a message about a field with the file's path and, if found, the line that sets the
--- field.
---@param name string
---@param text string
---@param role sim.ServerRole? the role that has the field
---@return string
function File:about(name, text, role)
  local from = role and type(role.name) == "string"
    and self.source:find("name%s*=%s*[\"']" .. role.name:gsub("%p", "%%%0") .. "[\"']")
  local pattern = "%f[%w_]" .. name:gsub("%p", "%%%0") .. "%s*=[^=]"
  local at = self.source:find(pattern, from or 1) or from
  local line = at and ":" .. select(2, self.source:sub(1, at):gsub("\n", "")) + 1
  return ("%s%s: %s"):format(self.path, line or "", text)
end

--- Raises a failure about a field, prefixed with the server file's path and the field's line.
---@param name string
---@param text string
---@param role sim.ServerRole?
function File:refuse(name, text, role)
  failure.raise(self:about(name, text, role))
end

--- Resolves the name of a workload or a fault that the server file mentions. A Lua file is looked
--- up beside the server file first, and then in the working folder.
---@param name string
---@return string
function File:locate(name)
  local beside = (self.path:match("^.*/") or "") .. name:gsub("^{dir}/", "")
  return extension.is_file(name) and not name:find("^/") and server_source.read(beside) and beside
    or name
end

-- Finds a module beside the server file, for the sandbox's `require`.
---@package
---@param name any
---@return nil, string source, string path
function File:find_beside(name)
  local source, path = server_source.beside(self.path, name)
  table.insert(self.modules, path)
  return nil, source, path
end

--- Loads and runs a server file. If it has an error, raises a failure that gives the line.
---@param path string
---@param args string[]
---@param seed integer
---@return sim.ServerFile
function file.run(path, args, seed)
  local self = setmetatable({ path = path, args = args, modules = {}, folder = folders.of(path),
    source = failure.need(server_source.read(path), "cannot read " .. path) }, File)
  local has_parameters = false
  self.sandbox = sandboxes.new(seed, function(name)
    if name == server_source.MODULE then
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
  self.roles = server_fields.read(self)
  return self
end

--- Explains why the server file does not support `count` nodes. Returns nil if it does.
---@param count integer
---@return string?
function File:why_not_nodes(count)
  local nodes = self.fields.nodes
  local is_range = nodes.min or nodes.max
  local min, max = nodes.min or 1, nodes.max or file.MAX_NODES
  if count >= min and count <= max and (is_range or lists.contains(nodes, count)) then
    return nil
  elseif self.fields.roles then
    return ("%s: the roles of %s add up to %d; change the count of a role"):format(
      format.count(count, "node"), self.path, nodes[1])
  end
  return ("%s: %s supports %s; see its field nodes"):format(format.count(count, "node"), self.path,
    is_range and ("%d to %d"):format(min, max) or format.join(lists.map(nodes, tostring), " or "))
end

--- Returns a field of a node's role, such as its `programs`, with {id}, {ip}, {index} and {dir}
--- replaced in each string. Raises a failure if the field has the wrong shape.
---@param name "files"|"env"|"programs"|"prepare"
---@param node table
---@param nodes table[]
---@return table
function File:texts(name, node, nodes)
  local role = roles.at(self, node.index)
  local texts = role[name] or {}
  if type(texts) == "function" then
    local ok, result = self.sandbox:call(texts, node, nodes)
    texts = failure.need(ok, result) and result
  end
  local function need(condition)
    if not condition then
      self:refuse(name, ("%s: expected %s"):format(name, TEXTS[name].expected), role)
    end
  end
  need(type(texts) == "table")
  local filled = {}
  for key, text in pairs(texts --[[@as table]]) do
    if name == "env" and (type(text) == "number" or type(text) == "boolean") then
      text = tostring(text)
    end
    need(type(key) == TEXTS[name].key and type(text) == "string")
    filled[key] = self.folder:fill(library.fill(text, node))
  end
  return filled
end

return file
