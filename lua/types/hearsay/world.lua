---@meta hearsay.world
-- Written by `make docs`.

---The cluster inside the simulator and hearsay.testing. Faults get it as `cluster.world`.
---Times are in seconds of virtual time. Callbacks run inside world:run. An error in a callback ends
---the run, and world:run raises it.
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
---@param kind string "client" (its messages have no latency and are counted apart) or "service"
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
---@return boolean|nil # true
---@return string|nil # the fault of a node that ended the run
function a_world:run(duration) end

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
---@return boolean|nil # true
---@return string|nil # what is wrong with the script
function a_world:start(id) end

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

---Messages so far. `longest` is there when servers have sent any between them.
---`journal_full_us` is the time when the journal reached its limit of 40 MiB; nil before that.
---If scripts have sent a chain of 32 messages or more, each while handling the one before,
---`chain_hops` is the length of the latest such chain, and `chain_us` the time of its last message.
---@return table # {clients = {sent, received}, servers = {sent, received}, longest = {bytes, src, dest}, journal_full_us, chain_hops, chain_us}
function a_world:counts() end

---A hash of all messages and their times. Equal runs have equal fingerprints.
---@return string # 16 hexadecimal digits
function a_world:fingerprint() end

---The message journal since the last call: a line of JSON for each message sent or
---received. The first call turns it on.
---@return string
function a_world:journal() end

---The messages of the journal that the network has dropped so far: a line of JSON for each, with
---its `time`, its `id` and the `reason`.
---@return string
function a_world:drops() end

---The diagnostics of a node so far.
---@param id string
---@param skipped? integer (default 0) bytes at the beginning to leave out
---@return string
function a_world:log(id, skipped) end

---The lines that a node has logged while there was a journal.
---@param id string
---@return table # array of `{time_us, text}`
function a_world:timed_log(id) end

---The first fault of a node, if it did not end the run.
---@param id string
---@return string|nil # when there is none
---@return integer|nil # when, as `now_us` has it
---@return boolean|nil # whether the world stopped reading the node for it
---@return boolean|nil # whether it is about a message to a node that had not had its init
---@return boolean|nil # whether it is about a client that had left
function a_world:warning(id) end

---What the engine of a program has noted about it, newest first.
---@param id string
---@param kind string "refusal", of a call; "unreachable", an address; "exit", how a program ended; "crash", of a child; "disk failed"; "daemon"; "shut down"; "reset"; "core"; "dump failed"; "survived", a refusal at its start; "busy", for the last second; "timer", the seconds of a long wait; "listens" or "listens locally", a port; "input", of `prepare`; or for the paths of files "program", "wrote", "sought", "locked", "bytecode" or "read back", and after a power failure "lost writes", "lost name" or "lost removal"
---@return table # array of `{text, time_us, log_bytes}`; the last is the size of its log then
function a_world:notes(id, kind) end

---Counts what a node has done so far.
---@param id string
---@return table # `syncs` of its disk, `stalls` of its threads, `turns` of its program, and the `timeouts` of a script's requests since its start
function a_world:activity(id) end

---The work so far, in events and bytes. It is the same on every machine.
---@return integer
function a_world:work() end

---Interrupts the run once it has done more work than that.
---@param max integer
function a_world:limit_work(max) end

---The pending timers of a script.
---@param id string
---@return number[] # the seconds of each one's period, or else until it fires
---@return number[] # the seconds of its long timers, sleeps and time-outs since its start
---@return table[] # for each timer and waiting task, its `kind` ("timer", "handler" or "task"), `file` and `line`, and if it has them `left_us`, `period_us` and a handler's `age_us`
function a_world:timers(id) end

---The memory that a script needs: its Lua state with its sets and logs, and its messages that have
---not arrived yet. This collects its garbage, which a script that looks at addresses can notice.
---@param id string
---@return integer? # bytes; nil if the node is no script, or does not run
function a_world:memory(id) end

---Evidence for why a node does not reply. Each field may be missing.
---@param id string
---@return table # `wrote_us`, when it last sent a message; `unfinished`, the first bytes of output that no newline has ended; `to_itself`, the first message that it addressed to itself; `unread_bytes` of the input of a process, and its `pid`; `early_to`, the first node that it wrote to before that one had its init
function a_world:output(id) end

---A sample of the latest few thousand messages that nodes have sent to servers.
---@return string[] # the beginnings of their lines
function a_world:samples() end

---Who ended the run and why, after world:run has failed.
---@return string? # the id of the node at fault, if there is one
---@return boolean # whether it was an interrupt (^C)
---@return table # empty while the run goes on. `code` is "interrupted"; for a fault of the program "exited", "endless loop", "long line", "broken fact", "storm" or "standstill"; and for a limit of the simulator or the machine "not started", "blocked call", "busy thread", "engine" or "no memory". `reason` is the sentence that follows the id. `example` is a message of a storm
function a_world:ending() end

---Lets a run go on that an interrupt has ended.
function a_world:forget_interrupt() end

---Ends the run with a message storm that the simulator's Lua code has noticed.
---@param sign string what shows the storm, such as "n0 resends a message without a pause"
---@param line string one of its messages
function a_world:end_in_storm(sign, line) end

---The message types that a node handles, in byte order.
---@param id string
---@return string[]
function a_world:types(id) end

---The Lua files that nodes have required.
---@return string[] # paths
function a_world:sources() end

---The numbers that nodes have recorded with node.measure.
---@return table # array of `{name, count, sum, min, max, values, times, nodes}`. The lists have a sample of 100,000 if there are more; times are as `now_us` has them. In a mixed world each name comes again for each `group`
---@return table? # `{count, node, text}` if some were not recorded: how many, and the first
function a_world:measures() end

---Sets the latencies between regions, and the jitter and loss of all messages between servers.
---@param latencies table for each region a list of the seconds that a message takes to each region
---@param jitter number each message takes from 0 to this many seconds longer
---@param loss number a probability
function a_world:regions(latencies, jitter, loss) end

---Puts a node into a region, and limits how fast it sends and receives.
---@param id string
---@param region integer its place in the latencies of `regions`; 0 for none
---@param bandwidth number bytes a second; 0 for no limit. A new limit also holds for the messages that wait under an earlier one
---@param download? number (default 0) the same for what it receives
function a_world:uplink(id, region, bandwidth, download) end

---Sets the latency of messages from one node to another.
---@param sender string
---@param receiver string
---@param latency number seconds
function a_world:link_latency(sender, receiver, latency) end

---Gives the scripts of a large world the ids or the topology, before any of them has got it.
---Messages then need only a few bytes for it, however many nodes there are.
---@param field string "node_ids" or "topology"
---@param text? string the value as JSON. Without it, the topology links all shared ids
---@return string? # JSON that stands for the value in that field; nil if it cannot be shared
function a_world:share(field, text) end

---Cuts all links from some nodes to others at once, in memory that grows only with the nodes.
---@param receivers string[]
---@param senders string[]
---@return integer # the number of this wall
function a_world:wall(receivers, senders) end

---Sets a fault only for the messages from some servers to some others.
---@param name string loss or spike
---@param amount number as for `fault`; it also holds for the other links that have this fault
---@param receivers string[]
---@param senders string[]
---@return integer # a number for `restore`
function a_world:weaken(name, amount, receivers, senders) end

---Ends what `weaken` has begun.
---@param name string of the fault
---@param number integer
---@return integer # the messages that it has struck
function a_world:restore(name, number) end

---Removes a wall.
---@param number integer
---@return integer # the messages that it has lost
function a_world:remove_wall(number) end

---Begins to measure the traffic, and to follow the values of clients. Call it once.
---@param ids string[] of all nodes. The results name nodes by their places in this list
---@param giving_type string the type of the requests that give a node a value, an integer
---@param payload integer bytes that each value adds to a message between servers
function a_world:measure(ids, giving_type, payload) end

---The traffic so far, as lists of rows of integers. Times are as `now_us` has them.
---
---- loads: for each node {messages sent, received, bytes sent, received}
---- links: {node, node, messages that arrived, those of them that seemed to have values}
---- changes: {node, time}; a node is killed and started in turns
---- values: {value, the node that got it from a client, time}
---- fields: those of messages that may carry values: {its bit in a mask, a hash of the type of the
---  message, 1 for a list or else 0, how many values it has carried, the mask of the fields that
---  were in one message with it}. Nil if values could not be followed
---- problem: why they could not: "out-of-memory", "unreadable-message", "unclear-values" or
---  "too-many-fields"
---@return table
function a_world:traffic() end

---How some fields of messages brought a value to the nodes.
---@param value integer one of `values`, see `traffic`
---@param mask integer the sum of the fields' bits
---@param by_node? boolean (default false) also return `times`, `senders` and `network_us`: for each node when the value first came, from which node, and how long that message was in the network; or false
---@return table|nil # `took`, the microseconds until each node that it reached, in order; `hops`, the most that it took to a node; `copies`, how often it arrived; `teachers`, the mask of the fields that were first at some node; or if a node sent the value before these fields brought it there
function a_world:trace(value, mask, by_node) end

---When some fields of messages first brought each value to a node, in order.
---@param place integer of the node
---@param mask integer the sum of the fields' bits
---@return integer[]
function a_world:arrivals(place, mask) end

---How long a value stayed in a node after messages were dropped that can have held it up.
---@param from integer the place of the node
---@param to integer the place of the next node that got the value from it
---@param got_us integer when the value reached `from`
---@param sent_us integer when `from` sent the copy that reached `to`
---@return integer # microseconds, at most `sent_us - got_us`
function a_world:stalled_us(from, to, got_us, sent_us) end

---Counts the messages between servers so far by type, in no particular order. Each row has:
---
---- name: the type; absent in the row that sums up the types after the first hundred
---- route: "nodes", "service" (to or from a service), or "self" (from a node to itself)
---- sent, delivered: a message that the network duplicates counts once
---- replies: the delivered messages between two nodes that had an `in_reply_to`
---
---With a mask, the delivered messages between two nodes are divided into `new`, `resent`,
---`sent_back`, `duplicate` and `without_values`. `has_lookalikes` says that a message without
---values had a number that may repeat a value.
---@param mask? integer the sum of the bits of the fields that hold values, see `traffic`
---@return table[]? # nil if memory ran out
function a_world:message_types(mask) end

---Begins to hold messages back, including those that are under way.
---@param src string
---@param dest string
---@param which string "all"; "first", which later ones overtake; "copy", a copy of the first; or "drop", the first, which is lost
---@param kind? string only messages with this field `kind`, or else `type`
---@return integer # the number of the hold, for world:release
function a_world:hold(src, dest, which, kind) end

---Names the kind of each message that a program sends to a node, as if it had the field `kind`.
---@param fn fun(body:string):string? gets the body as JSON. It returns nil, or a word that needs no escapes
function a_world:label(fn) end

---Ends a hold. Its messages arrive at once.
---@param number integer
---@return integer? # the id in the journal of the first message that it has caught
---@return integer # how many it has caught
function a_world:release(number) end

---Calls a function once, right after a node has sent a message that is unusual for it. The
---function finds the message in world:sightings, and may watch again.
---@param gap number seconds. A shape of message that a node has not sent for so long is sighted for sure, and steady traffic once in that time on average
---@param fn function
function a_world:watch(gap, fn) end

---The messages that were sighted since the last call, at most eight.
---@return table # array of `{src, dest, shape}`; messages with the same type and fields have the same shape, an integer
function a_world:sightings() end

---Calls a function once, right after a node has sent any message. The function finds the
---messages in world:tapped, and must tap again or end the tap.
---@param fn? function nil ends the tap
function a_world:tap(fn) end

---The messages that nodes have sent since the last call, while there was a tap.
---@return table # array of `{src, dest, shape, kind}`, see world:sightings and world:hold
function a_world:tapped() end

---Sets how long the disk of a node takes for a sync.
---@param id string
---@param seconds? number default: as long as the world's options say
function a_world:sync_time(id, seconds) end

---Ends the mean latency of the network, the batches of busy nodes, and the slowness of disks.
function a_world:calm() end

---Lets some allocations of a script fail, until the next call or its next start.
---@param id string
---@param one_in integer so many fails; 0 for none
---@return integer # those that have failed since the node started; 0 if it is no running script
function a_world:low_memory(id, one_in) end

---The first statement of the nodes about each subject, oldest first.
---@param kind string "claim", "sometimes", "try" or "has"
---@return table # array of `{kind, subject, value, file, line, node, time_us, count, has_held}`
function a_world:facts(kind) end

---Whether the nodes have broken their own rules.
---@return table # `count`, how often; `first`, the first such statement, as in world:facts; `earlier`, the claim that it contradicts; `full_us`, since when new subjects are not checked
function a_world:broken() end

---From now on a statement that breaks a rule ends the run.
function a_world:be_strict() end

---Gives the supervisor of a server an order. That is no message, so it is neither in the journal
---nor in the fingerprint.
---@param id string
---@param order string one line of JSON, see core/supervisor/main/orders.h
function a_world:instruct(id, order) end

---Makes a server a client of the others: its messages have no latency, and no fault strikes them.
---@param id string
function a_world:make_client(id) end

---Delays what a client sends to nodes, by times with an exponential distribution. The order stays.
---@param id string of the client
---@param mean number seconds
function a_world:client_latency(id, mean) end

---Keeps all faults away from the messages between a server and other spared ones.
---@param id string
function a_world:spare(id) end

---Suspends the latency, the bandwidth and the loss of all links, or brings them back.
---@param is_fast boolean
function a_world:fast_network(is_fast) end

---Sets the outcome of one kind of call to a node's disk.
---@param id string
---@param call string "overwrite", "append", "truncate", "sync" or "rename"
---@param outcome string "works" or "watched"; for the first two also "fails" or "full", and for a sync "fails" or "hangs". With "full" the whole disk is full
---@param file? string only for paths that end so. A star stands for any part of a name. Each pattern has its own rule, and the worst outcome wins
function a_world:disk_rule(id, call, outcome, file) end

---Counts the calls to a node's disk that have had an outcome so far.
---@param id string
---@param call string as for `disk_rule`
---@param outcome string "works" is counted only for syncs
---@param file? string as for `disk_rule`
---@return integer
function a_world:disk_count(id, call, outcome, file) end

---The same for each file, in the order of their first such calls.
---@param id string
---@param call string
---@param outcome string
---@param file? string
---@return table # array of `{path, count, last_us}`. The path is empty for a sync of the whole disk, and for a file without a name
function a_world:disk_files(id, call, outcome, file) end

---What the faults of its disk have done to a node.
---@param id string
---@return table # `has_failed`: a call has failed since the node started. `has_given_up`: after that, or after damage, the program has exited or the script has raised an error. `zero_tails`: how many files power failures have left with zeros at the end
function a_world:disk_status(id) end

---Calls a function once, right after a watched call to a node's disk, or when the node gives up.
---@param id string
---@param fn function
function a_world:watch_disk(id, fn) end

---Damages a file on the disk of a node, or repairs the latest damage. If that changes a file, the node
---is killed.
---@param id string
---@param kind string "flip", "cut" or "repair"
---@param file? integer (default 0) chooses the file
---@param bit? integer (default 0) chooses the place in it
---@param pattern? string of the files to choose from, as for `disk_rule`
---@return string? # the name of the file; nil if none has changed
function a_world:damage_disk(id, kind, file, bit, pattern) end

---The diagnostics of a node, without those that followed an error or damage of its disk.
---@param id string
---@return string
function a_world:unexcused_log(id) end

---Makes the world keep more from now on: the calls to disks, the latest crash of each node, and
---whole segments in the journal.
function a_world:inspect() end

---The calls to a node's disk since `inspect`.
---@param id string
---@return string # for each its time, a space, the text of core/disk/disk_trace.h and a zero byte
function a_world:disk_trace(id) end

---The stacks and variables of a script's tasks.
---@param id string
---@return string|nil # of the tasks that wait; empty if the node does not run; or if the node is no script
---@return string|nil # of the latest task that has raised an error since `inspect`, or empty
function a_world:stacks(id) end

---What a script's node says about itself, as `hearsay node` does at SIGUSR1, and its variables.
---@param id string
---@return string? # lines; nil if the node is no script, or does not run
function a_world:describe(id) end

---Writes the files of a program in virtual time into a folder, and the core files of a native
---one: see core/supervisor/main/dump.h. Call it before any other event of an instant, or after
---the run. It adds the notes "core" and "dump failed".
---@param id string
---@param folder string it must exist
---@return boolean|nil # true
---@return string|nil # why its engine does not answer
function a_world:dump(id, folder) end

---The modules that scripts have required, without those of Hearsay.
---@return string[] # the files that were loaded
---@return string[] # the names that were not found
function a_world:modules() end

---The Lua instructions that scripts have run since the first call, which turns the profile on.
---@return table # by stack, a count. A stack is the name of a task and the lines of its calls, with zero bytes between them
function a_world:profile() end

---Records the steps of all scripts from now on: see core/sim/recorder/steps.h.
---@param has_lines boolean whether it finds the line of each change
---@param effort integer multiplies the limits of the record; from 1 to 100
function a_world:record_steps(has_lines, effort) end

---The steps since `record_steps`.
---@return string # a line of JSON for each
---@return table # the limits that the record has met
---@return string # the lines that have code: see core/sim/recorder/code_lines.h
function a_world:steps() end

---The first lines at which tasks of scripts have died of an error such as a time-out.
---@return table[] # each has `place` and `count`, and the first `node`, `time_us` and `text`
function a_world:dead_tasks() end

return world
