--- Takes a node through its three stages.
---
--- - Load: the script's main part runs. The node has no id, so no timer or task runs yet
---   (node_advance in core/node/node.c).
--- - Start: `init` has come, and the functions of `node.on_init` run. The node answers `init` as
---   soon as they have all returned or wait, since they may wait for nodes that start later.
---   Clients' requests wait in `startup.admit`. So do the messages of peers while a function loads
---   from a service: see hearsay.internal.loading.
--- - Serve: all those functions have returned.
---
--- If one of the functions raises an error, the node may lack its data, so it never serves. Its
--- timers and tasks stop too: they could store that wrong state, or keep the node in a role such as
--- Raft's leader. Under a live host the process then ends, so that --restart can try again.

local cluster = require "hearsay.internal.cluster"
local codes = require "hearsay.codes"
local host = require "hearsay.host"
local node = require "hearsay.core"
local watch = require "hearsay.internal.watch"

local MALFORMED, CRASH = 12, 13
local MAX_WAIT = 3 -- seconds for which a request waits; clients usually time out after 5
local PART = "on_init" -- the name under which the start reports the node's health

local running = coroutine.running

--- What the main part has read, and which calls it has deferred: see core/bind/main_part.h.
---@class hearsay.internal.MainPart
---@field variables? table<string, true>
---@field files? table<string, true>
---@field has_stream? true
---@field calls? any[][]

---@class hearsay.internal.startup
---@field at_init fun(main_part: hearsay.internal.MainPart)[] run as soon as the node has its id,
---   and must not wait
---@field loads function[] load the objects of durable.keep
---@field on_init function[] the functions of node.on_init
---@field takes_topology fun(): boolean hearsay.dispatch sets this, since it has the handlers
---@field unfinished_inits table<thread, integer?> the coroutines of those that have begun, and not
---   returned, each with its function's place in `on_init`
---@field has_id boolean whether the node has taken its `init`
---@field loading? hearsay.internal.loading once one of those functions has sent a request
---@field has_ended? boolean whether all those functions have returned, and init is answered
local startup = { at_init = {}, loads = {}, on_init = {}, unfinished_inits = {}, has_id = false }

local has_failed, first_error = false, nil -- recording them needs no memory, which may be the cause
local start_ended = node.condition()
local waiting_requests = 0
local is_reported = false -- whether the node's health says that the start has not ended
local is_answered = false -- whether the node has answered init
local is_overdue = false -- whether the start has taken longer than a request waits
local has_warned = false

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

--- Returns why the node serves nothing, if its start has failed.
---@return string?
function startup.failure()
  return has_failed and "the start failed: " .. first_line(first_error) or nil
end

local function is_starting()
  return not has_failed and next(startup.unfinished_inits) ~= nil
end

-- Lets the waiting requests go on, once the last function has returned or one has failed.
local function end_start()
  start_ended:notify()
  startup.has_ended = is_answered
  if has_failed then
    if is_answered then
      -- The node has already answered init, so only its exit can tell a live host of the failure.
      host.halt(host.is_live)
    end
    node.set_serving(false, startup.failure(), PART)
  elseif is_overdue then
    node.set_serving(true, nil, PART)
  end
  if is_reported then
    host.declare("lag", { part = PART, is_behind = false })
  end
end

-- Records how a part of the start has ended. After `error()`, only the unfinished task shows that.
local guard = setmetatable({}, { __close = function(_, err)
  if not has_failed and (err ~= nil or startup.unfinished_inits[running()]) then
    has_failed, first_error = true, err
  end
  if startup.loading then
    startup.loading.release(running())
  end
  if not is_starting() then
    end_start()
  end
end })

-- The host takes a raised error of hearsay.errors for a reply, and not for a fault of the script.
-- But on_init has nobody to reply to, and its error puts the node out of service. The traceback has
-- only our own frames by now, but the simulator recognises a script error by it.
local Answers = { __close = function(self, err)
  if type(err) == "table" and math.type(err.code) == "integer" then
    local place = require("hearsay.internal.misuse").place_of(self.fn)
    host.report_error(("%son_init failed: %s"):format(place and place .. ": " or "",
      first_line(err)), host.is_live)
  end
end }

-- Calls one function of on_init, and records how it ends. An error goes on to the host, which logs
-- it with its traceback.
---@param place integer
local function call(place)
  local _ <close> = guard
  local fn = startup.on_init[place]
  local _ <close> = setmetatable({ fn = fn }, Answers)
  startup.unfinished_inits[running()] = place
  local result, err = fn()
  if result == nil and err ~= nil then
    error(err, 0)
  end
  startup.unfinished_inits[running()] = nil
end

-- Says where the first unfinished function waits, and what to do about it.
---@return string
local function why_overdue()
  local first, first_place = next(startup.unfinished_inits)
  for task, place in pairs(startup.unfinished_inits) do
    if place < first_place then
      first, first_place = task, place
    end
  end
  local misuse = require "hearsay.internal.misuse"
  -- A tail call, such as `return kv.lin:read(key)`, removes the function from the stack.
  local line = misuse.waiting_at(assert(first)) or misuse.place_of(startup.on_init[first_place])
  return ("on_init has not returned%s. If it is a loop, give it to node.spawn")
    :format(line and " from " .. line or "")
end

-- Waits in a task, since a timer might be held.
local function report_if_overdue()
  if is_starting() and not start_ended:wait(MAX_WAIT) then
    is_overdue = true
    node.set_serving(false, why_overdue(), PART)
  end
end

---@return hearsay.durable.file.File
local function open_store()
  return require("hearsay.durable.store").open()
end

-- Opening the store refuses data that the script does not keep, even if it keeps none.
local function load_store()
  open_store()
  for _, load in ipairs(startup.loads) do
    load()
  end
end

-- Refuses to start beside another file whose data the script would ignore.
local function check_other_files()
  local _ <close> = guard
  if require("hearsay.internal.folder").has_unopened_log() then
    require("hearsay.durable.old_files").settle_rest(open_store)
  end
end

-- Runs each function of on_init until it ends or waits, and then replies. Stops at a failure.
---@param msg table
local function run_on_init(msg)
  if startup.loads[1] or host.has_file("hearsay.store") then
    table.insert(startup.on_init, 1, load_store)
  end
  for place in ipairs(startup.on_init) do
    host.spawn_next(function()
      if not has_failed then
        call(place)
      end
    end)
  end
  host.spawn_next(function()
    if node.has_folder and not has_failed then
      pcall(check_other_files) -- the guard records its error
    end
    if is_starting() then
      is_reported = true
      -- A live cluster sends its clients to other nodes meanwhile.
      host.declare("lag", { part = PART, is_behind = true })
    end
    is_answered, startup.has_ended = true, not is_starting()
    if has_failed then
      host.halt()
    end
    node.reply(msg, has_failed and { type = "error", code = CRASH, text = startup.failure() }
      or { type = "init_ok", takes_topology = startup.takes_topology() or nil })
    report_if_overdue()
  end)
end

--- Returns the text with which a node that does not serve refuses a message. The reason may quote
--- a path or an error of the script, so a real client does not get it.
---@param why string
---@return string
function startup.for_client(why)
  return host.is_live and "this node does not serve; see its log" or why
end

--- Whether a new request may run at once: the start has ended well, and no earlier request waits.
---@return boolean
function startup.is_serving()
  return not has_failed and waiting_requests == 0 and not is_starting()
end

--- Makes a message wait for the start, and until earlier messages have begun.
---@param is_from_peer boolean
---@return table? err the error for the reply, if the message must not be handled
function startup.admit(is_from_peer)
  local no_room = is_starting() and host.memory_refusal() -- the start needs the remaining memory
  if no_room then
    return no_room
  elseif waiting_requests >= host.max_tasks // 2 then -- it needs coroutines too
    return codes.make("temporarily_unavailable", "too many requests wait for the node's start")
  end
  waiting_requests = waiting_requests + 1
  local may_run
  if is_from_peer then
    may_run = startup.loading.admit_peer(MAX_WAIT)
  elseif is_starting() then
    start_ended:wait(MAX_WAIT)
    may_run = not is_starting()
  else
    node.sleep(0) -- queues it behind the requests that have just been woken
    may_run = true
  end
  waiting_requests = waiting_requests - 1
  local why = startup.failure() or not may_run and why_overdue()
  if not why then
    return nil
  elseif not has_failed and not has_warned then
    has_warned = true
    node.log("hearsay: warning clients get error 11, since " .. why)
  end
  return codes.make("temporarily_unavailable", startup.for_client(why))
end

--- Handles the first `init`, or refuses it if it is malformed.
---@param msg table
function startup.init(msg)
  local place = cluster.learn(msg, node.now())
  if not place then
    host.refuse(MALFORMED, 'init: expected "node_id", a string, and "node_ids", an array of '
      .. "strings that has node_id in it")
    return
  end
  node.id, node.ids, node.peers = cluster.id, cluster.copy_ids(), cluster.copy_peers()
  host.set_id(cluster.id, place - 1, #cluster.ids, cluster.ids)
  startup.has_id = true
  local _ <close> = guard -- a lack of memory may end the start before it has begun
  local main_part = host.take_main_part()
  for _, fn in ipairs(startup.at_init) do
    fn(main_part)
  end
  watch.begin_messages(place)
  pcall(warn_of_arguments)
  run_on_init(msg)
end

return startup
