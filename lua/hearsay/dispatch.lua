-- Finds the handler of each message, and answers `init`. The host has checked the envelope, and
-- has given replies to the requests that wait for them (core/node/node.c).

local cluster = require "hearsay.internal.cluster"
local json = require "hearsay.json"
local node = require "hearsay.core"

local NOT_SUPPORTED, UNAVAILABLE, MALFORMED, CRASH, PRECONDITION_FAILED = 10, 11, 12, 13, 22

-- The host loads this file before the script, which must not get at these functions.
local refuse, serve, set_id, spawn_next = node.refuse, node.serve, node.set_id, node.spawn_next
local find_shared, copy_shared, running = node.find_shared, node.copy_shared, coroutine.running
node.refuse, node.serve, node.set_id, node.spawn_next, node.find_shared = nil, nil, nil, nil, nil
node.copy_shared, package.preload["hearsay.core"] = nil, nil

local dispatch = {
  handlers = {}, -- by message type
  written = {}, -- the same without the checks of their fields, for the line of an error
  types = {}, -- the same types, sorted
  on_init = {}, -- functions
  unfinished_inits = {}, -- a set: the coroutines of those that have begun, and not returned
  last_on_init = nil, -- a function that runs after those
  give_way = {}, -- by type: a function that moves the library's handler, see hearsay.internal.own
  defaults = nil, -- the table that the script has given node.parameters
  explain = nil, -- function(msg): logs why a message has no handler, and returns whether it knows
  all_started_at = math.huge, -- the time from which every node is known to run
  keeps_disks = false, -- whether the host never replaces a disk. Only Maelstrom is known not to
  is_restart = false, -- from init: the simulator has run this node before
  skips_reloads = nil, -- from init: no trial of `save` and `load`, see sim.diagnosis.reloads
  earlier_count = nil, -- from init: the cluster's last size, if today's nodes are no majority of it
  graphs = nil, -- from init: this node's part of each graph file, see sim.graph.declared
  regions = nil, -- from init: the region of each node, see live.regions
  max_line = node.max_line, -- bytes of the longest message: --max-line, or less if init says so
  is_live = node.is_live, -- whether `hearsay live node` runs this node, so its clients are real
  load_file = node.load_file,
  has_file = node.has_file, has_opened_log = node.has_opened_log,
  check_memory = node.check_memory, note_effect = node.note_effect, -- core/node/intake.h
  shortages = node.shortages, -- counts how often a limit of the node has ended some work
  report_error = node.report_error, -- for xpcall: reports an error as one that nobody has caught
  replica = node.replica, stored = node.stored, counted = node.counted, -- core/node/statement.h
  declare = node.declare, -- (subject, value): tells the simulator something about the script
  -- Restarts the count of instructions, and lets no other task run. Call it for each item in a loop
  -- that reads a disk or calls the script, but only in the library's own tasks: in a function that
  -- a script calls, it would hide the script's endless loop. Pass true before a function of the
  -- script that must go through all its data, such as `snapshot`: see core/script/watchdog.h.
  next_slice = node.next_slice,
  -- Says that the library repeats the running task's work, and reports it if that keeps failing.
  -- So a lack of memory in this task does not mark the node's state as incomplete.
  will_retry = node.will_retry,
  every_from = node.every_from, -- (delay, period, fn): a periodic timer with its own first delay
  hand_over = node.hand_over, running = node.running, -- for locks: see core/bind/core.c
  hand_to_all = node.hand_to_all, await_postponed = node.await_postponed, -- for group commit
  abandon_log = node.abandon_log, -- closes a log, and removes its unsynced changes from the disk
  pending = node.pending, -- counts the tasks that have not ended, and the pending timers
}
local note_failure = node.note_failure
node.will_retry, node.every_from, node.note_failure = nil, nil, nil
node.check_memory, node.note_effect, node.has_file, node.is_live = nil, nil, nil, nil
node.load_file, node.max_line, node.shortages, node.report_error = nil, nil, nil, nil
node.replica, node.stored, node.counted, node.next_slice = nil, nil, nil, nil
node.has_opened_log, node.hand_over, node.running, node.declare = nil, nil, nil, nil
node.pending, node.hand_to_all, node.await_postponed, node.abandon_log = nil, nil, nil, nil

-- For `last_on_init`: whether nothing is left to run but that function and the reply to init.
function dispatch.is_set_up()
  return dispatch.pending() <= 2
end

-- Calls a callback of the script. Its error is reported as if it had ended a task of its own.
function dispatch.call_back(fn, ...)
  if not xpcall(fn, dispatch.report_error, ...) then
    note_failure()
  end
end

local WATCHED_NODES, WATCHED_MESSAGES, WATCHED_TYPES = 3, 8, 100 -- messages of each type
local watchers = {} -- metatables, by what their tables are

-- Only the sandbox hides the metatable of a watched table from scripts.
local may_watch = node.is_checked and not getmetatable(setmetatable({}, { __hearsay_watch = true }))
dispatch.may_watch = may_watch

local function call_module(name, ...)
  return require(name)(...)
end

-- In the simulator, looks at the reads of a table that find nothing (internal/misreads). Like all
-- hints it runs in a pcall, since a script may be at its memory limit or have replaced a global.
function dispatch.watcher(owner)
  if may_watch and not watchers[owner] then
    watchers[owner] = { __hearsay_watch = true, __index = function(t, name)
      pcall(call_module, "hearsay.internal.misreads", t, name, owner)
    end }
  end
  return watchers[owner]
end

function dispatch.watch(fields, owner)
  if may_watch and not getmetatable(fields) then
    setmetatable(fields, dispatch.watcher(owner))
  end
  return fields
end

-- A node that finds data on its disk calls this: the cluster has run, so all nodes have started.
function dispatch.note_earlier_run()
  dispatch.all_started_at = -math.huge
end

local watched, watched_types = nil, 0 -- by type; nil on a node that watches no messages

-- A few messages show a misspelt name as well as all do, and the rest stay fast.
function dispatch.watch_message(body, msg)
  local count = watched and (watched[body.type] or watched_types < WATCHED_TYPES and 0)
  if count and count < WATCHED_MESSAGES then
    watched[body.type], watched_types = count + 1, watched_types + (count == 0 and 1 or 0)
    dispatch.watch(body, "message")
    if msg then
      dispatch.watch(msg, "envelope")
    end
  end
end

local active = {} -- dispatch.handlers, once the node has its id
-- Stands for dispatch.handlers from init to the next message, so that later ones pay nothing.
local until_first_message = setmetatable({}, { __index = function(_, message_type)
  active, dispatch.all_started_at = dispatch.handlers, -math.huge
  return active[message_type]
end })
local init_error -- after one, the node serves nothing: it may lack the data on its disk

-- Returns the place of `id` in the list, or nil if the list is malformed.
local function find(id, ids)
  local place = find_shared(ids, id)
  if place then
    return place
  end
  for i, other in ipairs(json.is_array(ids) and ids or {}) do
    if type(other) ~= "string" then
      return nil
    elseif other == id then
      place = i
    end
  end
  return place
end

-- Returns a new list of the ids, except `left_out` if that is given.
local function copy_ids(ids, left_out)
  local copy = copy_shared(ids, left_out) -- in a large simulated cluster, without memory for each
  if copy then
    return copy
  end
  copy = json.array()
  for _, id in ipairs(ids) do
    if id ~= left_out then
      copy[#copy + 1] = id
    end
  end
  return copy
end

-- Returns a new list of the other nodes, which in a large simulated cluster takes no memory.
function dispatch.copy_peers()
  return copy_ids(cluster.ids, node.id)
end

local places -- by id, made on first use

-- The place of an id in node.ids, or nil. O(1).
function dispatch.place_of(id)
  local ids = cluster.ids or {}
  local place = not places and find_shared(ids, id)
  if place or not ids[1] then
    return place or nil
  elseif not places then
    local all = {}
    for i, other in ipairs(ids) do
      all[other] = i
    end
    places = all
  end
  return places[id]
end

-- The start of an error, as a text that a message can carry.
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
local function start(msg)
  local failure
  local guard = setmetatable({}, { __close = function(_, err) failure = failure or err end })
  dispatch.on_init[#dispatch.on_init + 1] = dispatch.last_on_init
  for _, fn in ipairs(dispatch.on_init) do
    spawn_next(function()
      if not failure then
        local _ <close> = guard
        dispatch.unfinished_inits[running()] = true
        fn()
        dispatch.unfinished_inits[running()] = nil
      end
    end)
  end
  spawn_next(function()
    if failure then
      active, init_error = {}, "a function given to on_init failed: " .. first_line(failure)
    end
    node.reply(msg, not failure and { type = "init_ok" }
      or { type = "error", code = CRASH, text = init_error })
  end)
end

local function init(msg)
  local id, ids = msg.body.node_id, msg.body.node_ids
  local place = find(id, ids)
  if not place or id == "" then
    return refuse(MALFORMED, 'init: expected "node_id", a string, and "node_ids", an array of '
      .. "strings that has node_id in it")
  end
  cluster.ids, cluster.peers = ids, copy_ids(ids, id)
  node.id, node.ids, node.peers = id, copy_ids(ids), copy_ids(ids, id)
  set_id(id, place - 1, #ids, ids)
  active, dispatch.graphs = until_first_message, msg.body.graphs
  dispatch.skips_reloads, dispatch.earlier_count = msg.body.skips_reloads, msg.body.earlier_count
  dispatch.regions = type(msg.body.regions) == "table" and msg.body.regions or nil
  dispatch.is_restart = msg.body.is_restart == true
  if type(msg.body.all_started_in) == "number" then
    dispatch.all_started_at = node.now() + msg.body.all_started_in
  else
    dispatch.keeps_disks = msg.src:find("^c%d+$") ~= nil -- as Maelstrom names its clients
  end
  if math.type(msg.body.max_line) == "integer" and msg.body.max_line > 0 then
    dispatch.max_line = math.min(dispatch.max_line, msg.body.max_line)
  end
  watched = may_watch and place <= WATCHED_NODES and {} or nil
  pcall(warn_of_arguments)
  start(msg)
end

-- `field` is the declared one that the message lacks, if it has a handler.
function dispatch.report_refusal(msg, field)
  if node.is_checked then
    pcall(call_module, "hearsay.internal.refusals", msg, field)
  end
end

local function without_handler(msg)
  local body = msg.body
  if body.type == "live_drain" and msg.src == "live" then
    return -- it is for core/node/admission.c
  elseif init_error then
    if not body.in_reply_to then
      refuse(UNAVAILABLE, init_error)
    end
  elseif active ~= dispatch.handlers then
    if body.type == "init" then
      return init(msg)
    end
    refuse(UNAVAILABLE, "a message before init: the node has no id yet")
  elseif body.type == "init" then
    refuse(PRECONDITION_FAILED, ("a second init: this node is %s already"):format(node.id))
  elseif not body.in_reply_to then -- a late reply is dropped
    dispatch.report_refusal(msg)
    if dispatch.explain and dispatch.explain(msg) then
      return body.msg_id and { type = "error", code = NOT_SUPPORTED, text = "another policy" }
    end
    refuse(NOT_SUPPORTED, ('no handler for message type "%s"; this script handles: %s')
      :format(body.type, dispatch.types[1] and table.concat(dispatch.types, ", ") or "none"))
  end
end

local function handle(src, dest, body)
  return (active[body.type] or without_handler)({ src = src, dest = dest, body = body })
end

-- Only the simulator pays for this.
local function watch_and_handle(src, dest, body)
  local msg = { src = src, dest = dest, body = body }
  if watched then
    dispatch.watch_message(body, msg)
  end
  return (active[body.type] or without_handler)(msg)
end

serve(may_watch and watch_and_handle or handle, dispatch.types, dispatch.written)

return dispatch
