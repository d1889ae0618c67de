--- Loads a script in the sandbox before a run, to learn which message types it handles and which
--- graphs it declares.

local declared = require "sim.graph.declared"
local json = require "hearsay.json"
local worlds = require "hearsay.world"

---@class sim.Probe
---@field types string[] the message types that the script handles
---@field fields table<string, table<string, string>> the declared fields of each type that clients
---   may send
---@field graphs sim.graph.Declared
---@field modules string[] the paths of the user's modules that it has loaded

---@param words string[] the script and its arguments
---@param limits string[]? the --max options of ./node and their values
---@param has_disk boolean? the value of node.has_disk
---@return sim.Probe? # nil if the script does not load as a node
---@return {why: string, missing: string[]}? # the load error, and the modules that were not found
return function(words, limits, has_disk)
  local is_made, made = pcall(worlds.new, { seed = 1, limits = limits, has_disk = has_disk })
  if not is_made then
    return nil
  end
  local world <close> = made
  local is_possible, has_started, why = pcall(world.add_node, world, "n0", words)
  if not (is_possible and has_started) then -- the real run will report the error
    return nil, is_possible and { why = why, missing = select(2, world:modules()) } or nil
  end
  return { types = world:types("n0"), graphs = declared.of(world), modules = (world:modules()),
    fields = json.decode(world:ask_library("n0", "fields") or "{}") }
end
