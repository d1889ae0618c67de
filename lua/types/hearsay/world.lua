---@meta hearsay.world
-- Written by `make docs`.

---The cluster inside the simulator and hearsay.testing. Faults get it as `cluster.world`.
---
---    local world = cluster.world -- in the `begin` of a fault
---    world:pause("n1")
---    return "n1 paused", function() world:resume("n1") end
---
---Times are in seconds of virtual time. An error in a callback ends the run.
---@class hearsay.world
local world = {}

---@class hearsay.world.new.options
---@field seed integer
---@field latency? number (default 0) mean, in seconds
---@field latency_dist? string (default "constant") `constant`, `uniform` or `exponential`
---@field head_of_line? boolean (default true)
---@field sync_time? number (default 0.001) of a node's disk, in seconds
---@field batch_time? number (default 0) seconds for which a script may go on taking messages before it runs its tasks and timers, as on a busy machine
---@field large? boolean (default false) for hundreds of nodes or more: scripts share one copy of the ids and the topology, and the journal leaves out the long lines of clients
---@field real_time? boolean (default false) nodes are processes, and time is real
---@field wasm? boolean (default false) nodes are programs in WebAssembly
---@field native? boolean (default false) nodes are native programs in virtual time
---@field server? boolean (default false) and these are servers, with sockets
---@field mixed? boolean (default false) measures are also kept for each group, see `add_node`
---@field lenient? boolean (default false) keep reading a node that sent a message to a client which has left; Maelstrom stops reading it
---@field max_line? integer longest line between servers, in bytes; a longer one ends the run
---@field limits? string[] limits for the nodes, as options of hearsay node and their values
---@field patience? number (default 10) seconds after which a process that does not read its input counts as stuck
---@field coverage? boolean (default false) count the lines that scripts run, see `take_coverage`

---Makes a world.
---@param options hearsay.world.new.options
---@return hearsay.world.world
function world.new(options) end

---Finds a script in the same places as hearsay node.
---@param name string
---@return string|nil # its path
---@return string|nil # the places
function world.find_script(name) end

---Counts the lines of the calling coroutine too, and of those that it makes. This replaces its
---debug hook.
function world.cover_caller() end

---The lines that have run since the last call, in all worlds with `coverage`.
---@return table # by file and line, a count
function world.take_coverage() end

---Reads the typed fact in a line that a process has written to its stderr.
---@param line string
---@return table? # its `kind` and its fields; nil if the line has none
function world.read_declaration(line) end

---@class hearsay.world.world
local a_world = {}

---Starts a node.
---@param id string
---@param words string[] a script, or in real time a program, and its arguments. In front of a program in WebAssembly are Node.js and lua/sim/engines/wasm/engine.js; in front of a native program in virtual time, the supervisor and `--`
---@param kind? table `real_time`, `wasm` and `native`, in place of those of a mixed world
---@param group? integer with `kind`: from 1 to 8. The nodes of a group run the same words
---@return boolean|nil # true
---@return string|nil # what is wrong with it
function a_world:add_node(id, words, kind, group) end

---Adds a client or a service, which a function runs.
---@param id string
---@param kind string "client" (its messages have no latency and are counted apart), "service", or "outside service" (the fault peer-loss also loses its messages)
---@param fn fun(body:table,src:string) called with each message
function a_world:add(id, kind, fn) end

---Closes a client. Later messages to it are dropped.
---@param id string
function a_world:close(id) end

---Sends a message.
---@param src string
---@param dest string
---@param body table
function a_world:send(src, dest, body) end

---Calls a function after a time.
---@param delay number seconds
---@param fn function
---@return hearsay.world.event
function a_world:after(delay, fn) end

---@class hearsay.world.event
local a_event = {}

---Cancels the call. Does nothing if it has happened.
function a_event:cancel() end

---Runs for some seconds, or until world:stop.
---@param duration number seconds
---@param node_work? integer return early, once world:node_work has reached this
---@return boolean|nil # true
---@return string|nil # the fault of a node that ended the run
function a_world:run(duration, node_work) end

---Ends the run after the present event.
function a_world:stop() end

---Virtual time. It does not start at 0.
---@return integer # microseconds
function a_world:now_us() end

---Cuts a link: the receiver no longer gets messages from the sender.
---@param receiver string
---@param sender string
---@return integer # the messages that the cuts of this link have lost so far
function a_world:cut(receiver, sender) end

---Raises unless a node, a service or a client has this id.
---@param id string
function a_world:check_id(id) end

---Ends one cut of a link.
---@param receiver string
---@param sender string
---@return integer # as for `cut`
function a_world:mend(receiver, sender) end

---Ends all cuts.
function a_world:heal() end

---Ends a node. For a script that is a power failure: its disk keeps synced data, and a random
---prefix of later writes. A program keeps all that it wrote, as after SIGKILL.
---
---Raises if the node does not run
---@param id string
---@param loses_power? boolean then a program in virtual time loses unsynced writes too
---@param leaves_zeros? boolean then files keep their sizes, and lost appends read as zeros
function a_world:kill(id, loses_power, leaves_zeros) end

---Cuts the power of a node that is down already. A program in virtual time loses unsynced writes.
---
---Raises if the node runs
---@param id string
function a_world:power_off(id) end

---How many unsynced writes, creations and renames a node's disk has lost so far. For a script every
---kill counts, and for a program every power failure. It is 0 in real time.
---@param id string
---@return integer
function a_world:lost_writes(id) end

---Whether a node runs.
---@param id string
---@return boolean
function a_world:is_running(id) end

---Starts a node that was killed. It has only its disk, and needs an init.
---@param id string
---@param words? string[] what it runs from now on, as for `add_node`
---@return boolean|nil # true
---@return string|nil # what is wrong with the script
function a_world:start(id, words) end

---Returns the bytes of a file on a node's disk. Can also change them.
---@param id string
---@param name string as `files` lists it
---@param bytes? string|boolean the new bytes, or false to remove the file. It must be closed, as it is when the node was killed
---@return string? # the bytes before the change; nil if there is no such file
function a_world:file(id, name, bytes) end

---The names of the files on a node's disk, in the order in which they were made.
---@param id string
---@return table # array of strings
function a_world:files(id) end

---Pauses a node, as SIGSTOP does. Messages wait, and its clocks continue.
---@param id string
function a_world:pause(id) end

---Resumes a paused node.
---@param id string
function a_world:resume(id) end

---Gives a restarted node the first messages that came while it was down, as Maelstrom does.
---@param id string
function a_world:redeliver(id) end

---Makes the wall clock of a node wrong.
---@param id string
---@param offset number seconds, positive or negative
function a_world:skew(id, offset) end

---Makes the clocks and timers of a node run at another rate. Each call corrects what its wall
---clock has gained or lost by the earlier rate.
---@param id string
---@param rate number from 0.1 to 10; 1 ends the fault
function a_world:drift(id, rate) end

---Counts what a node in virtual time has done with its clocks, in all its lives.
---@param id string
---@return table # `wall_readings`; and `uses`, its readings of any clock and its timers that were due
function a_world:clock_counts(id) end

---Delays single threads of a native program, at system calls that the seed chooses.
---@param id string
---@param one_in integer about one in so many writes stalls its thread; 0 ends the fault
function a_world:stall(id, one_in) end

---Sets how long a message between servers takes at least, on average. At first that is 0.
---@param mean number seconds
function a_world:pipe_time(mean) end

---Sets a fault of the messages between servers.
---@param name string loss, peer-loss (between nodes only), duplicate, reorder or spike
---@param amount number a probability; for spike the added latency as a multiple, such as 9 for ten times as long. 0 ends the fault
---@return integer # the messages that this fault has struck so far
function a_world:fault(name, amount) end

---Counts the messages so far, and their `bytes`. `longest` describes the longest message between
---servers, if there was any. `journal_full_us` is the time when the journal reached its limit of
---40 MiB; nil before that.
---
---In a chain of messages, each message is sent by the handler of the previous one. If nodes have
---made a chain of 32 messages or more, `chain_hops` is the length of the latest such chain, and
---`chain_us` is the time of its last message.
---@return table # {clients = {sent, received}, servers = {sent, received}, longest = {bytes, src, dest}, bytes, journal_full_us, chain_hops, chain_us}
function a_world:counts() end

---A hash of all messages and their times. Equal runs have equal fingerprints.
---@return string # 16 hexadecimal digits
function a_world:fingerprint() end

---The message journal since the last call: a line of JSON for each message sent or
---received, until the journal reaches its limit. The first call turns it on.
---@return string
function a_world:journal() end

---The messages of the journal that the network has dropped so far: a line of JSON for each, with
---its `time`, its `id` and the `reason`.
---@return string
function a_world:drops() end

---Returns what a node has logged so far.
---@param id string
---@param skipped? integer (default 0) how many bytes to leave out at the beginning
---@return string
function a_world:log(id, skipped) end

---Returns the lines that a node has logged while the journal was on, each with its time. Of a
---very long log, it returns only the beginning.
---@param id string
---@return table # array of `{time_us, text}`
function a_world:timed_log(id) end

---Returns a node's first mistake that did not end the run, such as writing a line that cannot be
---delivered. If a later mistake makes the world stop reading the node's output, that mistake is
---returned instead.
---@param id string
---@return string|nil # the text of the warning; or if there is no warning
---@return integer|nil # its time, on the clock of `now_us`
---@return boolean|nil # whether the world stopped reading the node's output because of the mistake
---@return boolean|nil # whether the mistake was a message to a node that had not yet received its init
---@return boolean|nil # whether the mistake was a message to a client that had disconnected
function a_world:warning(id) end

---Returns the notes of one kind that an engine has made about its program, newest first. A note
---reports something that the program did. For example, a note of kind "refusal" with the text
---"called mkfifo" says that the engine refused that call.
---@param id string
---@param kind string the kind of note: "refusal", "survived", "unreachable", "exit", "crash", "busy", "timer", "listens", "listens locally", "input", "disk failed", "daemon", "shut down", "reset", "core", "dump failed", "program", "wrote", "sought", "locked", "bytecode", "read back", "lost writes", "lost name" or "lost removal". The enum turn_note in core/sim/turn/turn.h explains each kind and its text
---@return table # array of `{text, time_us, log_bytes}`; `log_bytes` is the size of the node's log at that time
function a_world:notes(id, kind) end

---Counts what a node has done so far.
---@param id string
---@return table # `syncs`: how often it synced its disk. `stalls`: how often one of its threads was stalled. `turns`: how often its program or script was run. `timeouts`: how many requests of its script have timed out since the node last started. `uncaught`: how many errors its script has raised and not caught
function a_world:activity(id) end

---Returns the simulator's work so far, as a cost computed from its events and message bytes.
---Unlike CPU time, it does not depend on the machine's speed, if the run is in virtual time.
---@return integer
function a_world:work() end

---Returns the part of the work that the nodes have caused, with their turns and their messages.
---Callbacks do not count, so it is the same whether or not a command watches the run.
---@return integer
function a_world:node_work() end

---Interrupts the run once the simulator's cost, as world:work returns it, exceeds a limit.
---@param max integer the limit; 0 for none
function a_world:limit_work(max) end

---Returns the pending timers and waiting tasks of a script.
---@param id string
---@return number[] # for each timer, its period in seconds; or the seconds until it fires, if it does not repeat
---@return number[] # the durations in seconds of the long timers, sleeps and time-outs that the script has used since it started. Of similar durations, only the longest is listed; see core/node/tasks/long_waits.h
---@return table[] # for each timer and waiting task, its `kind` ("timer", "handler" or "task"), `file` and `line`, and where they apply `left_us`, `period_us` and a handler's `age_us`, with the `src` and `type` of its message
function a_world:timers(id) end

---Returns the memory that a script uses: its Lua state with its sets and logs, and its messages
---that have not arrived yet. This runs the garbage collector, so it can change the behaviour of a
---script that depends on the addresses of objects.
---@param id string
---@return integer? # bytes; nil if the node is not a script, or is not running
function a_world:memory(id) end

---Returns evidence for why a node does not reply. Each field may be missing.
---@param id string
---@return table # `wrote_us`: when the node last sent a message. `unfinished`: the beginning of output that still lacks its newline. `to_itself`: the first message that the node addressed to itself. `unread_bytes` and `pid`: the unread input and the id of a process. `early_to`: the first node to which it wrote before that node had received its init
function a_world:output(id) end

---A sample of the latest few thousand messages that nodes have sent to servers.
---@return string[] # the beginnings of their lines
function a_world:samples() end

---Returns who ended the run and why. Call it after world:run has failed.
---@return string? # the id of the node that caused the end, if a node did
---@return boolean # whether it was an interrupt (^C)
---@return table # `{code, reason, example}`, or an empty table while the run goes on. For an interrupt, `code` is "interrupted". For a bug in the program, it is "exited", "endless loop", "long line", "broken fact", "storm" or "standstill". For a limit of the simulator or the machine, it is "not started", "blocked call", "busy thread", "heavy traffic", "engine" or "no memory". `reason` explains the end, as in "exited with status 3". `example` is one message of a storm. `is_clean` is true after an exit with status 0
function a_world:ending() end

---Clears an interrupt that has ended the run, so that world:run can continue.
function a_world:forget_interrupt() end

---The message types that a node handles, in byte order.
---@param id string
---@return string[]
function a_world:types(id) end

---Returns the Lua files that nodes have required. The list is empty if the world loads its files
---through a shared cache.
---@return string[] # paths
function a_world:sources() end

---Returns the numbers that nodes have recorded with node.measure.
---@return table # array of `{name, count, sum, min, max, values, times, nodes}`, one for each name. `values`, `times` and `nodes` are parallel lists; beyond 100,000 numbers, they hold a random sample of that size. Times are on the clock of `now_us`. If the cluster mixes programs, each program's nodes also get their own entry, which has the field `group`
---@return table? # `{count, node, text}` if some numbers were refused: how many, the node that sent the first, and why it was refused
function a_world:measures() end

---Sets the latencies between regions, and the jitter and loss of all messages between servers.
---@param latencies table a matrix: `latencies[a][b]` is the seconds from region a to region b
---@param jitter number the maximum random delay that is added to a message, in seconds
---@param loss number the probability that a message is lost
function a_world:regions(latencies, jitter, loss) end

---Puts a node into a region, and limits how fast it sends and receives.
---@param id string
---@param region integer the region's index in the latencies of `regions`; 0 for none
---@param bandwidth number the bytes per second that the node can send; 0 for no limit. A new limit also applies to messages that are already queued
---@param download? number (default 0) the bytes per second that it can receive; 0 for no limit
function a_world:uplink(id, region, bandwidth, download) end

---Sets the latency of messages from one node to another.
---@param sender string
---@param receiver string
---@param latency number seconds
function a_world:link_latency(sender, receiver, latency) end

---Stores one copy of the node ids or the topology for all scripts of a large world. A message
---then needs only a short reference to the value, however many nodes there are. Call it before any
---script has received the value.
---@param field string "node_ids" or "topology"
---@param text? string the value as JSON. Without it, the topology links every pair of the shared ids
---@return string? # the JSON to send in that field in place of the value; nil if the value cannot be shared
function a_world:share(field, text) end

---Stores one copy of the nodes' regions, in which all scripts of the world look them up.
---@param text string a JSON object from each node's id to its region
---@return boolean # false if it cannot be shared, as when an id needs an escape in JSON
function a_world:share_regions(text) end

---Adds a wall, which cuts every link from a set of senders to a set of receivers. Its memory
---grows with the number of nodes, not of links.
---@param receivers string[]
---@param senders string[]
---@return integer # the wall's number, for `remove_wall`
function a_world:wall(receivers, senders) end

---Injects a fault only into the messages from a set of senders to a set of receivers.
---@param name string loss or spike
---@param amount number the probability of a loss, or the added latency of a spike as a multiple of the usual latency. All active `weaken` faults of this name use the latest amount
---@param receivers string[]
---@param senders string[]
---@return integer # a number for `restore`
function a_world:weaken(name, amount, receivers, senders) end

---Ends a fault that `weaken` has injected.
---@param name string loss or spike
---@param number integer the result of `weaken`
---@return integer # how many messages the fault has affected
function a_world:restore(name, number) end

---Removes a wall.
---@param number integer the result of `wall`
---@return integer # how many messages the wall has dropped
function a_world:remove_wall(number) end

---Starts to measure the traffic, and to trace the values that clients give to nodes. Call it
---once.
---@param ids string[] the ids of all nodes. The results identify a node by its index in this list
---@param giving_type string the type of the client requests that give a node a value. Values are integers
---@param payload integer bytes that each value adds to a message between servers
function a_world:measure(ids, giving_type, payload) end

---Returns the traffic so far. Most fields are lists of rows of integers. A node is
---given by its index in the list that world:measure got, and times are on the clock of `now_us`.
---
---- loads: for each node, {messages sent, messages received, bytes sent, bytes received}
---- links: {node, node, messages that arrived, how many of them seemed to carry values}
---- changes: {node, time} for each kill and restart, and for world:power_off of a killed program
---- values: {value, the node that got it from a client, time}
---- fields: for each message field that may carry values, {its bit in a mask, a hash of the message
---  type, 1 for a list or else 0, how many values it has carried, the mask of the fields that have
---  shared a message with it}. Nil if the values could not be traced
---- network_us: the sum of the times that the messages in `links` were in the network
---- problem: why the values could not be traced: "out-of-memory", "unreadable-message",
---  "unclear-values" or "too-many-fields"
---@return table
function a_world:traffic() end

---Traces how a value reached the nodes, assuming that the message fields in `mask` carry the
---values.
---@param value integer a value that a client has given to a node
---@param mask integer the sum of the fields' bits, which world:traffic lists in `fields`
---@param by_node? boolean (default false) whether to also return the lists `times`, `senders`, `network_us`, `paused_us` and `ids`. They say for each node when the value first arrived, from which node, how long that message was in the network, how long it then waited for a paused node, and its id. A node that the value did not reach has false
---@return table|nil # `took`: the microseconds until the value reached each node, in ascending order. `hops`: the largest number of hops to a node. `copies`: how often the value arrived. `teachers`: the mask of the fields that were the first to bring it to some node; or if the mask cannot be right, because a node sent the value before these fields had brought it to that node
function a_world:trace(value, mask, by_node) end

---Returns the time at which each value first reached one node in a message from another node, in
---ascending order.
---@param place integer the node's index in the list that world:measure got
---@param mask integer the message fields that carry values, as the sum of their bits
---@return integer[]
function a_world:arrivals(place, mask) end

---Returns how long a value waited in a node after a dropped message that may have delayed it.
---@param from integer the node's index, see `measure`
---@param to integer the index of the next node, which got the value from `from`
---@param got_us integer when the value reached `from`
---@param sent_us integer when `from` sent the copy that reached `to`
---@return integer # microseconds, at most `sent_us - got_us`
function a_world:stalled_us(from, to, got_us, sent_us) end

---Returns what had woken the task of a script that sent a message.
---@param id integer the message's id, see `trace`
---@return table? # nil if that is unknown. `kind` is "message", "periodic-timer", "timer", "sleep", "reply", "rpc-timeout" or "condition-timeout". `name` is the type of the message, or the file of a wait in one of the script's modules. `line` is 0 in the library. `duration_us` is the period, delay or time-out. `count` waits in a row began at that place, the first at `first_us` and the last at `began_us`. A loop's previous row of waits there lasted from `previous_from_us` to `previous_to_us`; both are 0 if there was none
function a_world:wake(id) end

---Counts the messages between servers so far by type, in no particular order. Each row has:
---
---- name: the type; absent in the row that sums up a route's types after its first hundred
---- route: "nodes", "service" (to or from a service), or "self" (from a node to itself)
---- sent, delivered: a message that the network duplicates counts once
---- replies: the delivered messages between two nodes that had an `in_reply_to`
---
---With a mask, a row also divides the delivered messages between two nodes into `new`, `resent`,
---`sent_back`, `duplicate` and `without_values`. `has_lookalikes` is true if a message without
---values had a number that looks like a client's value, in a field outside the mask.
---`resent_after_us` is the shortest time after which a value was resent, if that is known.
---@param mask? integer the sum of the bits of the fields that hold values, see `traffic`
---@return table[]? # nil if memory ran out
function a_world:message_types(mask) end

---Starts to hold back the messages from one node to another, including those already in flight.
---@param src string
---@param dest string
---@param which string "all" holds every message. "first" holds the first message, so later ones overtake it. "copy" delivers the first message, and holds a copy. "drop" drops the first message
---@param kind? string limits the hold to messages whose field `kind` has this value; without that field, `type` is used
---@return integer # the number of the hold, for world:release
function a_world:hold(src, dest, which, kind) end

---Sets a function that labels each message from a program to a node. The label is added to the
---body as the field `kind`.
---@param fn fun(body:string):string? gets the body as JSON. It returns nil, or a word that needs no JSON escapes
function a_world:label(fn) end

---Ends a hold that world:hold has started. The held messages are due at once, unless the hold was
---of the kind "drop". Another hold or a partition can still stop them.
---@param number integer the result of world:hold
---@return integer? # the journal id of the first message that the hold has caught
---@return integer # how many messages it has caught
function a_world:release(number) end

---Calls a function once, right after a node has sent a server a message that is unusual for that
---node, such as its first vote. The function can get the message from world:sightings, and may call
---world:watch again.
---@param gap number a time in seconds. A message is always unusual if its sender has sent no message of the same shape (see world:sightings) for this long. Frequent messages are picked at random, on average once in this time
---@param fn function
function a_world:watch(gap, fn) end

---Returns the unusual messages that world:watch has noticed since the last call, at most eight.
---@return table # array of `{src, dest, shape}`. `shape` is an integer hash of features such as the message's type and field names; see core/sim/network/shape.h
function a_world:sightings() end

---Calls a function once, right after a node has sent any message. The function finds the messages
---in world:tapped. It must call world:tap again, either to continue or to stop recording messages.
---@param fn? function nil stops the recording
function a_world:tap(fn) end

---Returns the messages that world:tap has recorded since the last call.
---@return table # array of `{src, dest, shape, kind}`. `shape` is as in world:sightings. `kind` is the body's field `kind`, or else its `type`; it is empty if that text is too long
function a_world:tapped() end

---Sets how long the disk of a node takes for a sync.
---@param id string
---@param seconds? number the duration of a sync; the default comes from the world's options
function a_world:sync_time(id, seconds) end

---Cuts some configured delays: the network's mean latency becomes 0, busy nodes no longer batch
---their messages, and a disk sync takes at most 1 ms.
function a_world:calm() end

---Makes some allocations of a script fail, until the next call of this method or until the node
---restarts.
---@param id string
---@param one_in integer one in this many allocations fails; 0 for none
---@return integer # how many allocations have failed since the node started; 0 if the node is not a running script
function a_world:low_memory(id, one_in) end

---Makes a script refuse its clients' new data, as it does above --max-memory, until the next call
---of this method or until the node restarts.
---@param id string
---@param is_full boolean
---@return integer # how many requests the node has refused since it started; 0 if the node is not a running script
function a_world:full_memory(id, is_full) end

---Returns the statements of one kind that nodes have made, for example with node.claim. Each
---subject appears once, with the first statement about it. The oldest statement comes first.
---@param kind string "claim", "sometimes" or "try"
---@return table # array of `{kind, subject, value, file, line, node, time_us, count, has_held}`
function a_world:facts(kind) end

---Returns the typed facts of one kind that nodes have declared, oldest first.
---core/node/declaration_kinds.c has the kinds and their fields.
---
---Raises on a kind that the simulator does not get
---@param kind string
---@return table # array of tables with the kind's fields, and `kind`, `node`, `time_us` and `count`
function a_world:declarations(kind) end

---Reports the statements in which nodes have broken their own invariants.
---@return table # `count`: the number of such statements. `first`: the first of them, as in world:facts. `earlier`: the claim that `first` contradicts. `full_us`: the time from which new subjects were not checked, for lack of room
function a_world:broken() end

---From now on, a statement that breaks an invariant ends the run.
function a_world:be_strict() end

---Sends a control command to the supervisor of a server. The command is not a network message, so
---it is in neither the journal nor the fingerprint.
---@param id string
---@param order string the command as one line of JSON, see core/sim/supervisor/main/orders.h
function a_world:instruct(id, order) end

---Treats a server as a client of the other servers. The network's latency, loss and duplication
---then do not apply to its messages, although world:client_latency can delay them.
---@param id string
function a_world:make_client(id) end

---Delays a client's messages to nodes by exponentially distributed times. The messages keep their
---order.
---@param id string the client's id
---@param mean number the mean delay in seconds
function a_world:client_latency(id, mean) end

---Marks a server as spared. No fault affects a message between two spared servers.
---@param id string
function a_world:spare(id) end

---Turns off the latency, the bandwidth limits and the loss of the links between servers, or turns
---them back on.
---@param is_fast boolean true turns them off
function a_world:fast_network(is_fast) end

---Sets how one kind of call to a node's disk turns out from now on. For example, every sync of
---the files "*.log" can be made to fail.
---@param id string
---@param call string "overwrite", "append", "truncate", "sync" or "rename"
---@param outcome string "works", or "watched", which works and also triggers `watch_disk`. An overwrite or append also allows "fails" or "full", and a sync "fails" or "hangs". With "full", the whole disk is full
---@param file? string a pattern that limits the rule to the paths whose last names match it. A star matches any part of a name. Each pattern has its own rule; if several match, the worst outcome wins
function a_world:disk_rule(id, call, outcome, file) end

---Counts the calls of one kind to a node's disk that have had the given outcome so far.
---@param id string
---@param call string the kind of call, such as "append" or "sync"
---@param outcome string an outcome of `disk_rule`, such as "fails". "works" is counted only for syncs
---@param file? string a pattern that selects the files, such as "*.log"
---@return integer
function a_world:disk_count(id, call, outcome, file) end

---Counts calls as `disk_count` does, but for each file separately. Files are listed in the order
---of their first matching call.
---@param id string
---@param call string
---@param outcome string
---@param file? string
---@return table # array of `{path, count, last_us}`. The path is empty for a sync of the whole disk, and for a file without a name
function a_world:disk_files(id, call, outcome, file) end

---Returns how disk faults have affected a node.
---@param id string
---@return table # `has_failed`: a disk call has failed since the node started. `has_given_up`: after a failed call or a damaged file, the program has exited or the script has raised an error. `zero_tails`: how many files power failures have left with zeros at the end
function a_world:disk_status(id) end

---Calls a function once, right after the node makes a disk call that `disk_rule` has marked as
---"watched". The function is also called if the node exits or raises an error after a disk fault.
---@param id string
---@param fn function
function a_world:watch_disk(id, fn) end

---Damages a file on the disk of a node, or repairs the latest damage. If that changes a file, the
---node is killed.
---@param id string
---@param kind string "flip", "cut" or "repair"
---@param file? integer (default 0) a number that selects one of the files
---@param bit? integer (default 0) a number that selects the position in that file
---@param pattern? string limits the choice to matching files, as for `disk_rule`
---@return string? # the name of the changed file; nil if no file has changed
function a_world:damage_disk(id, kind, file, bit, pattern) end

---Returns the log of a node, without the parts that a fault may explain. Those are what it logged
---after a file was damaged, between a disk error and its next start, or while `low_memory` was on.
---@param id string
---@return string
function a_world:unexcused_log(id) end

---Makes the world record more details from now on: every disk call, and the stack trace of each
---script's latest error. The journal also stops truncating the long TCP segments of servers.
function a_world:inspect() end

---Returns the calls to a node's disk since `inspect` was called.
---@param id string
---@return string # an entry for each call: its time, a space, the text that core/sim/disk/disk_trace.h describes, and a zero byte
function a_world:disk_trace(id) end

---Returns the stack traces of a script's tasks, with their variables.
---@param id string
---@return string|nil # the traces of the waiting tasks; empty if the node is not running; or if the node is not a script
---@return string|nil # the trace of the latest task that has raised an error since `inspect`, or empty
function a_world:stacks(id) end

---Describes a running script: its status, as `hearsay node` prints it on SIGUSR1, and then its
---variables.
---@param id string
---@return string? # lines of text; nil if the node is not a script, or is not running
function a_world:describe(id) end

---Asks the library of a running script a question of hearsay.internal.inspection.
---@param id string
---@param question string
---@return string? # the answer as JSON; nil if the node is not a running script, or if the library could not answer
function a_world:ask_library(id, question) end

---Copies the files of a program that runs in virtual time into a real folder. For a native
---program it also writes core files; see core/sim/supervisor/main/dump.h. Call it after the run, or
---before any other event at the current virtual time. Afterwards, the `notes` of kind "core" name
---the core files, and those of kind "dump failed" report problems.
---@param id string
---@param folder string an existing folder
---@return boolean|nil # true
---@return string|nil # why the program's engine did not answer
function a_world:dump(id, folder) end

---Returns the modules that scripts have required, except Hearsay's own. They are recorded only
---if the world has a module path.
---@return string[] # the files that were loaded
---@return string[] # the names that were not found
function a_world:modules() end

---Returns how many Lua instructions scripts have run, by call stack, as estimated from samples.
---The first call turns the profiler on.
---@return table # maps each stack to its count. A stack is the name of a task and the source lines of its calls, separated by zero bytes
function a_world:profile() end

---Records the steps of all scripts from now on. A step is the work of one task from when it wakes
---until it waits again or ends.
---@param has_lines boolean whether to also record each line that runs, which shows the line at which a variable changed
---@param effort integer a factor from 1 to 100 that multiplies the recorder's limits on size and work
function a_world:record_steps(has_lines, effort) end

---Returns the steps that were recorded since `record_steps`.
---@return string # a line of JSON for each step
---@return table # which limits the recorder has reached, and when
---@return string # the source lines that have code; see core/sim/recorder/code_lines.h
function a_world:steps() end

---Returns the first few source lines at which a script's task has died of an error, such as a
---time-out.
---@return table[] # for each line, its `place`, the `count` of tasks that died there, and the `node`, `time_us` and error `text` of the first such task
function a_world:dead_tasks() end

---Returns the types of requests that scripts have handled, and never answered.
---@return table[] # for each, its `type`, the handler's `place`, and the counts `requests`, `from_clients`, `empty_returns` and `timed_out`; see core/sim/observers/unanswered.h
function a_world:unanswered() end

---Returns how often the handler of a script has returned nothing for the requests of clients.
---@param id string the node
---@param type string the type of the requests
---@return integer # the count; 0 if any such request got a reply in another way
---@return string # the handler's file and line; empty if the handler is not the script's own
function a_world:empty_returns(id, type) end

---Returns the lines of scripts whose calls got replies after their time-outs.
---@return table[] # for each, its `place`, and the ranges `min_timeout_us` to `max_timeout_us` and `min_reply_us` to `max_reply_us`; see core/sim/observers/late_replies.h
---@return integer # the shortest time-out that any reply has met, in microseconds; or 0
function a_world:late_replies() end

---Returns the lines of scripts whose failed cas was the last before a handler's acknowledgement.
---@return table[] # for each, its `place`, and the `type` and `count` of those requests
function a_world:ignored_cas() end

---Answers the clients of a script with error 11 from now on, as a draining host does. The script
---still gets live_stop, and the messages of nodes and services.
---@param id string
function a_world:refuse_clients(id) end

---Tells whether a script is still at work.
---@param id string
---@return integer # when it last sent or received a message, in microseconds
---@return boolean # whether it has a request that it has not answered yet
function a_world:pending_work(id) end

---Closes a script's input. It gets no more messages, and its calls fail at once.
---@param id string
function a_world:close_input(id) end

---Ends a script as its process ends after its input. It stores its last changes, and its disk
---keeps all writes.
---@param id string
function a_world:exit(id) end

return world
