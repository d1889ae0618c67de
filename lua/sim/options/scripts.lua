--- What the Lua script of a run declares about its graph, whichever engine runs it.

local description = require "sim.options.description"
local script_graph = require "sim.program.script_graph"

local scripts = {}

-- The results for each located program, by the script's words. A search makes thousands of runs of
-- one program, whereas `watch` locates it anew after each save.
---@type table<sim.Located, table<string, sim.graph.OfScript|false>>
local known = setmetatable({}, { __mode = "k" })

--- Returns the script and its arguments, or nil if the program is not a Lua script.
---@param opts sim.Description a description whose program has been located
---@return string[]?
function scripts.words(opts)
  local command = description.command(opts)
  if opts.engine.is_script then
    return command
  end
  for at, word in ipairs(opts.program.script and command or {}) do
    if word:find("%.lua$") or word == opts.program.script[1] then -- earlier words start it
      return { opts.program.script[1], table.unpack(command, at + 1) }
    end
  end
  return nil
end

--- Returns the graph that a run's script declares, or nil unless it is a Lua script that loads.
---@param opts sim.Description a description whose program has been located
---@return sim.graph.OfScript?
function scripts.graph(opts)
  local words = scripts.words(opts)
  if not words then
    return nil
  end
  local results, key = known[opts.program] or {}, table.concat(words, "\0")
  if results[key] == nil then
    known[opts.program] = results
    results[key] = script_graph(words, { limits = opts.program.limits, has_disk = opts.disk,
      is_process = not opts.engine.is_script }) or false
  end
  return results[key] or nil
end

return scripts
