---@meta hearsay
-- Written by `make docs`.

---A message, as handlers get it.
---@class hearsay.message
---@field src string the sender
---@field dest string this node
---@field body table `type`, `msg_id` if the sender expects a reply, and other fields

---A node of a cluster: messages, requests, timers.
---
---    local node = require "hearsay"
---
---    node.on("echo", function(msg)
---      return { type = "echo_ok", echo = msg.body.echo }
---    end)
---
---Each message has its own coroutine, so one handler can wait in `node.rpc` or `node.sleep` while
---others run.
---@class hearsay
---@field has_disk boolean whether the library stores the node's data, and so the default of its options `durable`. It equals `has_folder`, unless the script gets the argument `durable=false` or `durable=true`
---@field has_folder boolean whether the node has files that survive a restart: under `hearsay live node`, with `--data`, and in a simulation with `--disk`
---@field is_checked boolean whether a simulator checks node.claim and its relatives. Test it to skip arguments that are costly to compute
---@field id string the id of this node
---@field ids string[] the ids of all nodes
---@field peers string[] the ids of the other nodes
local node = {}

---Registers the handler of a message type. If a handler fails, its changes to kept objects are
---undone: see `hearsay help nodes#when-a-handler-fails`.
---
---Raises on a second handler for a type. If the library uses the type, such as "batch", it sends
---"hearsay.batch" instead
---@param message_type string
---@param fields? table the fields that the body must have, such as `{ delta = "integer", note = "string?" }`. A body without them gets error 12 (malformed-request). `natural` is an integer from 0, `seconds` a number from 0 to 10^9
---@param fn fun(msg:hearsay.message):table?,any returns the reply's body, nil for no reply, or nil and an error. An error made by `errors.new`, returned or raised, is sent as the reply. Any other error is sent as 13 (crash), and if it was raised, its traceback goes to stderr
---@overload fun(message_type: string, fn: fun(msg:hearsay.message):table?,any)
function node.on(message_type, fields, fn) end

---Registers a function that runs when the node gets `init` and knows its id. These functions run
---in the order of the calls, each until it returns or waits. Then the node answers `init`.
---Clients' requests wait until all the functions have returned: see `hearsay help nodes#the-start`.
---@param fn function
function node.on_init(fn) end

---Whether all nodes are known to have started. Check it before a timer writes to another node:
---Maelstrom stops reading a node that writes to one that has not started. Under Maelstrom it is
---true from the first message after `init` on, and at once after a restart. The simulator does the
---same in a run that Maelstrom could make. Otherwise Hearsay's own hosts say in `init` when it
---holds.
---@return boolean
function node.all_started() end

---The region of a node: from `--network` in the simulator, and from `--region` on real nodes. Call
---it after `init`.
---
---    node.on_init(function() node.log("n0 is in %s", node.region("n0")) end)
---@param id? string default: this node
---@return string? # nil if the nodes have no regions, as under Maelstrom, or if it is a client
function node.region(id) end

---Sends a request and waits for its reply.
---
---Raises in the main part of a script and in its own coroutines, which cannot wait; and when
-----max-rpcs requests are open
---@param dest string
---@param body table the host sets `msg_id`. Numbers start at a random value, so a late reply to a request from before a restart cannot be mistaken for a new one
---@param timeout? number (default 1) in seconds, from when the request leaves the node
---@return table|nil # the reply's body
---@return hearsay.errors.err|nil # the error in the reply, or `timeout`
function node.rpc(dest, body, timeout) end

---Writes a line to standard error, with the time and the node's id. Like `print`, it shows a
---table's contents with sorted keys, up to about 1,000 bytes, unless the table has `__tostring`.
---A table inside it with your own `__tostring` shows that text. For the address, use `tostring`.
---@param format string see string.format; plain text if there are no other arguments
---@param ... any values for the format; any further ones follow, as with print
function node.log(format, ...) end

---Says whether this node can serve its clients. While it cannot, `hearsay live status` shows it as
---unavailable, with the reason. Its handlers still get all requests. Each change is logged, and a
---call that changes nothing is cheap.
---
---    node.set_serving(false, "the index is being rebuilt")
---@param is_serving boolean
---@param why? string the reason that the status shows
---@param part? string (default "script") a name for the part of the script that makes the call. The node is unavailable as long as any part has said so
function node.set_serving(is_serving, why, part) end

---Random numbers, as math.random. In the simulator the same seed gives the same numbers.
---@param m? integer with `n` the min; alone, the max, from 1
---@param n? integer the greatest
---@return number # without arguments a float in [0, 1), else an integer
function node.random(m, n) end

---The parameters of a script: a table at its top whose values the command line can change. So you
---can compare several values without an edit:
---
---    local policy = node.parameters({ policy = "hub", window = 0.3 }, ...)
---
---Then run, for example:
---
---    hearsay compare mine.lua window=0.1,1
---
---Raises on a name that is not in the table, and on a value of another type
---@param defaults table name to a number, string or boolean; to a list of the allowed ones, the default first; or to a function or another table, which an argument replaces by a string
---@param ... string the script's arguments, each `name=value`
---@return table # a copy of the defaults with the changed values
function node.parameters(defaults, ...) end

---Names values of parameters that `hearsay explore` should try beside the defaults, because they
---reach rare code quickly. Call it in the script's main part.
---
---    node.worth_trying({ snapshot = { 3, 20 } })
---
---Raises on a value that is not a number, a boolean or a string without commas
---@param choices table the name of a parameter to a list of its values
function node.worth_trying(choices) end

---Sends a message, and does not wait. It adds no `msg_id`, so the reply that the receiver's
---handler returns is dropped. To get an answer, use `node.rpc`, or let the handler call `node.send`.
---
---Raises before init, if the body has no `type`, and if it cannot be encoded as JSON
---@param dest string
---@param body table
function node.send(dest, body) end

---Replies to a message, earlier or later than the handler returns.
---
---Raises as node.send
---@param msg hearsay.message if it has no `msg_id`, nothing is sent
---@param body table
function node.reply(msg, body) end

---Waits. Other handlers run meanwhile.
---
---Raises in the main part of a script and in its own coroutines, which cannot wait
---@param seconds number from 0 to 10^9
function node.sleep(seconds) end

---Runs a function in its own coroutine, after the running code has ended or waits. If the script's
---main part calls this, the function starts once the node has answered `init`.
---
---Raises when --max-tasks coroutines have not ended
---@param fn function
---@param ... any its arguments
function node.spawn(fn, ...) end

---Makes a condition, on which handlers can wait for a change:
---
---    while #queue == 0 do
---      filled:wait()
---    end
---@return hearsay.condition
function node.condition() end

---Calls a function later, in its own coroutine. No timer fires before `init`.
---
---Raises when --max-timers timers are pending
---@param delay number seconds, from 0 to 10^9
---@param fn function
---@return hearsay.timer
function node.after(delay, fn) end

---Calls a function once every period, each time in its own coroutine. The first call comes after
---one period. A node that is late skips the periods that it missed.
---
---Raises when --max-timers timers are pending
---@param period number seconds, from 10^-6 to 10^9
---@param fn function
---@param jitter? number (default 0) random part of the period, in either direction; less than 1
---@return hearsay.timer
function node.every(period, fn, jitter) end

---The time of this node's clock. It never goes back, and starts at an arbitrary value. It stands
---still while code runs, so to time some work, call `node.sleep(0)` before and after it, each time
---before you read the clock. In the simulator, work takes no time.
---@return number # seconds
function node.now() end

---The time of this node's wall clock. It can jump in either direction, and other nodes' clocks
---differ from it; in the simulator, the fault `skew` moves it. Measure durations with `now`.
---@return number # seconds since 1970
function node.wall_time() end

---States a fact that no node may ever contradict, also after a restart. The last argument is the
---value, and the others name the subject. The simulator compares the claims of all nodes. Elsewhere
---this does nothing.
---
---    node.claim("the leader of term", term, node.id)
---@param subject string
---@param ... any more words of the subject, and then the value. Tables must be JSON; values are equal if their strings are, and 2.0 equals 2
function node.claim(subject, ...) end

---States a rule that must hold whenever this line runs. The simulator reports it if it does not.
---Unlike `assert` it does not raise then, and elsewhere it does nothing.
---
---    node.always(balance >= 0, "no account is overdrawn", account, balance)
---@param condition any
---@param rule string
---@param ... any details to show if it is broken
function node.always(condition, rule, ...) end

---Names a situation that tests should reach at least once. `hearsay explore` lists those that no
---run reached. Elsewhere this does nothing.
---
---    node.sometimes(#conflicts > 0, "a follower drops entries")
---@param condition any
---@param situation string
function node.sometimes(condition, situation) end

---Records a number of your own. The simulator shows its count, mean and quantiles over all nodes.
---A running node shows the last value and the max when it describes itself.
---`hearsay live status` shows the last value too.
---
---    node.measure("detection ms", (node.now() - last_heard) * 1000)
---@param name string
---@param value? number (default 1) leave it out to count an event
function node.measure(name, value) end

---@class hearsay.condition
local a_condition = {}

---Waits until somebody calls notify.
---
---Raises as node.sleep
---@param timeout? number the max seconds to wait; a negative one counts as 0
---@return boolean? # only with a time-out: true after notify, false if the time ran out
function a_condition:wait(timeout) end

---Wakes all waiting handlers. They continue soon, in the order in which they began to wait.
function a_condition:notify() end

---@class hearsay.timer
local a_timer = {}

---Cancels a timer. Does nothing if it has run or was cancelled.
function a_timer:cancel() end

return node
