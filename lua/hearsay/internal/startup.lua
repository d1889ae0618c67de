--- Starts a node: takes its id from `init`, runs the functions of `node.on_init`, and replies.

local cluster = require "hearsay.internal.cluster"
local host = require "hearsay.host"
local node = require "hearsay.core"
local watch = require "hearsay.internal.watch"

local MALFORMED, CRASH = 12, 13

local running = coroutine.running

---@class hearsay.internal.startup
---@field on_init function[] the functions of node.on_init
---@field last_on_init function? runs after those
---@field unfinished_inits table<thread, true?> the coroutines of those that have begun, and not
---   returned
local startup = { on_init = {}, unfinished_inits = {} }

--- For `last_on_init`: whether nothing is left to run but that function and the reply to init.
---@return boolean
function startup.is_set_up()
  return host.pending() <= 2
end

-- The start of an error, as a text that a message can carry.
---@param err any
---@return string
local function first_line(err)
  local text = tostring(select(2, pcall(tostring, err))):match("[^\n]*"):sub(1, 1000)
  return utf8.len(text) and text or (text:gsub("[\x80-\xff]", "?"))
end

-- A sandboxed script cannot read its source, so there the simulator gives this warning.
local function warn_of_arguments()
  if arg[1] and pcall(io.output) then
    local files = require "hearsay.internal.script_files"
    local why = files.why_unread(arg[0], arg, files.read)
    if why then
      node.log("hearsay: warning " .. why)
    end
  end
end

-- Runs each function of on_init until it ends or waits, and then replies. Stops at a failure.
---@param msg table
---@param on_failure fun(why: string)
local function run_on_init(msg, on_failure)
  local failure
  local guard = setmetatable({}, { __close = function(_, err) failure = failure or err end })
  startup.on_init[#startup.on_init + 1] = startup.last_on_init
  for _, fn in ipairs(startup.on_init) do
    host.spawn_next(function()
      if not failure then
        local _ <close> = guard
        startup.unfinished_inits[running()] = true
        fn()
        startup.unfinished_inits[running()] = nil
      end
    end)
  end
  host.spawn_next(function()
    if failure then
      local why = "a function given to on_init failed: " .. first_line(failure)
      on_failure(why)
      node.reply(msg, { type = "error", code = CRASH, text = why })
    else
      node.reply(msg, { type = "init_ok" })
    end
  end)
end

--- Handles the first `init`, or refuses it if it is malformed.
---@param msg table
---@param on_failure fun(why: string) called if a function of on_init raises
---@return boolean has_id whether the node has its id now
function startup.init(msg, on_failure)
  local place = cluster.learn(msg, node.now())
  if not place then
    host.refuse(MALFORMED, 'init: expected "node_id", a string, and "node_ids", an array of '
      .. "strings that has node_id in it")
    return false
  end
  node.id, node.ids, node.peers = cluster.id, cluster.copy_ids(), cluster.copy_peers()
  host.set_id(cluster.id, place - 1, #cluster.ids, cluster.ids)
  watch.begin_messages(place)
  pcall(warn_of_arguments)
  run_on_init(msg, on_failure)
  return true
end

return startup
