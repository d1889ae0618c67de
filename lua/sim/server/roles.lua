--- Which nodes of a run have which role.

local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"

--- A role with its nodes. Stored runs keep these.
---@class sim.RoleNodes
---@field name string
---@field nodes string[]
---@field clients true? the workload sends them requests
---@field spared true? from faults

local roles = {}

local NAMED = 5 -- nodes of a role

roles.schema = schema.list(schema.object({ name = schema.text, nodes = schema.list(schema.text) },
  { clients = schema.exactly(true), spared = schema.exactly(true) }))

--- The role of a node. The roles get their nodes in the order of the file.
---@param file sim.ServerFile
---@param index integer from 1
---@return sim.ServerRole
function roles.at(file, index)
  for _, role in ipairs(file.roles) do
    index = index - (role.count or index)
    if index <= 0 then
      return role
    end
  end
  return file.roles[#file.roles] -- of a run that is about to be refused
end

--- The named roles; nil if there are none.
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

--- Says which nodes have which role, a phrase for each: "app: n0, n1".
---@param list sim.RoleNodes[]?
---@return string[]
function roles.describe(list)
  return lists.map(list or {}, function(role)
    return format.clean(("%s: %s%s"):format(role.name, format.list(role.nodes, NAMED, tostring),
      role.spared and " (spared from faults)" or ""))
  end)
end

--- The role that has a name, or a node.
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

--- A node for the user: "n2 (db)".
---@param list sim.RoleNodes[]?
---@param id string
---@return string
function roles.label(list, id)
  local role = roles.find(list, id)
  return role and ("%s (%s)"):format(id, role.name) or id
end

--- A node in a story: "db", or "n0 (app)" if its role has several nodes.
---@param list sim.RoleNodes[]?
---@param id string
---@return string
function roles.name(list, id)
  local role = roles.find(list, id)
  return role and not role.nodes[2] and role.name or roles.label(list, id)
end

--- A port in a story: "db:5432", or "n0:8000 (app)".
---@param list sim.RoleNodes[]?
---@param id string
---@param port integer
---@return string
function roles.address(list, id, port)
  return (roles.name(list, id):gsub("^%S+", "%0:" .. port))
end

--- Replaces the node ids in a text by their names. A file's name and a quoted value keep theirs.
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
