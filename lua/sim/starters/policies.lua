--- The texts for `new policy`: a gossip policy to change, and a broadcast node that runs it.

local assets = require "sim.base.assets"

local policy_starters = {}

local NODE = [[
--- A broadcast node with a policy of your own. An argument such as topology=tree4 changes a
-- parameter.

local gossip = require "hearsay.gossip"
local node = require "hearsay"

local defaults = {
  policy = %q,
  topology = %q,
}
%s
local spread = gossip.start(node.parameters(defaults, ...))

node.on("topology", function()
  return { type = "topology_ok" }
end)

node.on("broadcast", { message = "any" }, function(msg)
  spread:add(msg.body.message)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = spread.values }
end)
]]

local POLICY_OPTIONS = [[

-- The policy's options are parameters too. Their defaults are in its file.
for name, option in pairs(require(%q).OPTIONS) do
  if option.default ~= nil then
    defaults[name] = option.default
  end
end
]]

local TOPOLOGIES = { hub = "star", direct = "total" } -- the others take the given one
local LOSES_VALUES = { flood = true, rumor = true, gossipsub = true } -- in a partition

-- The source of a built-in policy, with the parts from its folder before its last line.
---@param name string
---@return string
local function whole_source(name)
  local path, parts = "lua/hearsay/gossip/" .. name, {}
  local source = assert(assets.read(path .. ".lua"))
    :gsub('require "hearsay%.gossip%.' .. name .. '%.([%w_]+)"', function(part)
      table.insert(parts, part)
      return "{} -- see below"
    end)
  local text, last_line = source:match("^(.*\n)(return .*)$")
  for _, part in ipairs(parts) do
    text = text .. assert(assets.read(("%s/%s.lua"):format(path, part)))
      :gsub("\nreturn [%w_]+\n$", "\n")
      :gsub("(\nlocal [%w_]+ = )[^\n]*", function(declaration)
        return text:find(declaration, 1, true) and "" or nil -- a module that it has already
      end):gsub("\n\n\n+", "\n\n")
  end
  if text:find("\nlocal OPTIONS = ", 1, true) then
    text = ("%s%s.OPTIONS = OPTIONS -- the node offers them as parameters\n\n"):format(text,
      last_line:match("^return ([%w_]+)"))
  end
  return text .. last_line
end

--- A short policy, or a copy of a built-in one without its options of earlier releases.
---@param name string? of a built-in policy
---@return string
function policy_starters.policy(name)
  if not name then
    return (assert(assets.read("lua/sim/starters/templates/policy.txt")))
  end
  return (whole_source(name)
    :gsub("\n%-%- @module [^\n]*", ""):gsub("\nlocal old_names [^\n]*", "")
    :gsub("\nold_names%.[^\n]*\n", ""))
end

--- The node. Each option of the policy that has a default is a parameter. The node reads those
--- defaults from the policy, so that an edit of the policy takes effect.
---@param name string? of a built-in policy
---@param file string the name of the policy's file, which is beside the node
---@return string
function policy_starters.node(name, file)
  local module = file:match("^([^.]+)%.lua$") -- `require` would take another dot for a folder
  local has_options = module and policy_starters.policy(name):find("OPTIONS = OPTIONS", 1, true)
  return NODE:format("./" .. file, TOPOLOGIES[name] or "given",
    has_options and POLICY_OPTIONS:format(module) or "")
end

--- The challenge to try a policy on first.
---@param name string? of a built-in policy
---@return string
function policy_starters.challenge(name)
  return LOSES_VALUES[name] and "3b" or "3c"
end

return policy_starters
