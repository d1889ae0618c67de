-- The engine of real servers. They run under the supervisor, which gives them simulated sockets.

local failure = require "sim.base.failure"
local files = require "sim.server.file"
local launch = require "sim.server.launch"
local record = require "sim.engines.record"
local supervised = require "sim.engines.supervised"

--- Creates the engine for a server file. Raises a failure if the file has a mistake or cannot run
--- on this machine.
---@param path string
---@param args string[]
---@return sim.Engine
return function(path, args)
  local file = files.run(path, args, 0)
  local words, obstacle = supervised.find()
  words = failure.need(words, ("%s is a server file, and servers run only in virtual time. But %s")
    :format(path, obstacle))
  launch.need_programs(file)
  return record.new({
    name = supervised.name, is_process = true, is_exact = supervised.is_exact,
    warning = supervised.warning,
    world = { native = true, server = true }, max_nodes = files.MAX_NODES, server = file,
    cost = 2, -- one request takes several segments
    launcher = function() return { words[1], words[2], "--server" } end,
  })
end
