--- Maps the nodes of a run to the roles of a server file, and names nodes by role in the output.

local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"

--- A role and the ids of its nodes, as saved with a stored run.
---@class sim.RoleNodes
---@field name string
---@field nodes string[]
---@field clients true? set if the workload sends requests to these nodes
---@field spared true? set if faults leave these nodes alone

local roles = {}

local NAMED = 5 -- the most nodes to list for a role

roles.schema = schema.list(schema.object({ name = schema.text, nodes = schema.list(schema.text) },
  { clients = schema.exactly(true), spared = schema.exactly(true) }))

--- Returns the role of the node at an index. Roles get their nodes in the order of the server file.
---@param file sim.ServerFile
---@param index integer the node's position in the list of nodes, counting from 1
---@return sim.ServerRole
function roles.at(file, index)
  for _, role in ipairs(file.roles) do
    index = index - (role.count or index)
    if index <= 0 then
      return role
    end
  end
  return file.roles[#file.roles] -- too many nodes; the run will be rejected
end

--- Returns each role with its node ids, or nil if the server file defines no roles.
---@param file sim.ServerFile?
---@param ids string[]
---@return sim.RoleNodes[]?
function roles.list(file, ids)
  if not file or not file.fields.roles then
    return nil
  end
  local last = 0
  return lists.map(file.roles, function(role)
    local first = last + 1
    last = last + role.count
    return { name = role.name, spared = role.spared or nil, clients = role.clients ~= false or nil,
      nodes = table.move(ids, first, last, 1, {}) }
  end)
end

--- The nodes that get the workload's requests.
---@param list sim.RoleNodes[]?
---@param ids string[]
---@return string[]
function roles.with_clients(list, ids)
  if not list then
    return ids
  end
  local chosen = json.array()
  for _, role in ipairs(list) do
    if role.clients then
      lists.append(chosen, role.nodes)
    end
  end
  return chosen
end

--- Returns one phrase per role that lists its nodes, such as "app: n0, n1".
---@param list sim.RoleNodes[]?
---@return string[]
function roles.describe(list)
  return lists.map(list or {}, function(role)
    return format.clean(("%s: %s%s"):format(role.name, format.list(role.nodes, NAMED, tostring),
      role.spared and " (spared from faults)" or ""))
  end)
end

--- Finds a role by its name, or by the id of one of its nodes.
---@param list sim.RoleNodes[]?
---@param word string
---@return sim.RoleNodes?
function roles.find(list, word)
  for _, role in ipairs(list or {}) do
    if role.name == word or lists.contains(role.nodes, word) then
      return role
    end
  end
end

--- Returns a node's id with its role, such as "n2 (db)", for display.
---@param list sim.RoleNodes[]?
---@param id string
---@return string
function roles.label(list, id)
  local role = roles.find(list, id)
  return role and ("%s (%s)"):format(id, role.name) or id
end

--- Returns a node's display name: its role, such as "db", or "n0 (app)" if the role has several
--- nodes.
---@param list sim.RoleNodes[]?
---@param id string
---@return string
function roles.name(list, id)
  local role = roles.find(list, id)
  return role and not role.nodes[2] and role.name or roles.label(list, id)
end

--- Returns a node's address for display, such as "db:5432" or "n0:8000 (app)".
---@param list sim.RoleNodes[]?
---@param id string
---@param port integer
---@return string
function roles.address(list, id, port)
  return (roles.name(list, id):gsub("^%S+", "%0:" .. port))
end

--- Replaces each node id in a string with its display name, such as "db" or "n0 (app)". It leaves
--- ids inside file names and quoted values alone.
---@param text string
---@param list sim.RoleNodes[]?
---@return string
function roles.in_text(text, list)
  local is_quoted = false
  return (text:gsub('("?)([%w_/.-]*)', function(mark, word)
    is_quoted = is_quoted ~= (mark == '"')
    local id, stop = word:match("^(n%d+)(%.?)$")
    return id and not is_quoted and mark .. roles.name(list, id) .. stop
  end))
end

return roles
