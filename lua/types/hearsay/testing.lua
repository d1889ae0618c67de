---@meta hearsay.testing
-- Written by `make docs`.

---A simulated cluster for tests of your own script. A test starts nodes in virtual time, sends
---them requests, injects faults, and looks at their messages.
---
---    local testing = require "hearsay.testing"
---
---    describe("my broadcast", function()
---      it("reaches everybody within a second", function()
---        local nodes = testing.start("challenges/broadcast_3c.lua", { nodes = 5, latency = 100 })
---        nodes:ask("n0", { type = "broadcast", message = 7 })
---        nodes:eventually(1, function()
---          local reply = nodes:ask("n4", { type = "read" })
---          return reply.messages[1] == 7
---        end)
---      end)
---    end)
---
---Run it with `hearsay test my_spec.lua`. Nothing here waits for real time, and
---the same seed gives the same run. Functions raise if the cluster itself fails, or if a node makes
---one of the mistakes that the option `strict` lists.
---@class hearsay.testing
local testing = {}

---The ids of n nodes: n0, n1, ..
---@param n integer
---@return string[]
function testing.ids(n) end

---Loads a script into the nodes of a new cluster; no message is sent yet.
---@param script string its source, or its path: one line that ends with .lua. Only a node whose script has a path can be restarted
---@param options table as for start; `nodes` is a list
---@return table|nil # the simulator's own cluster, which is internal. Specs use `testing.start`
---@return string|nil # why the script does not load
function testing.load(script, options) end

---@class hearsay.testing.start.options
---@field nodes? integer|string[] (default 1) a list of ids, or how many; at most 100,000, and they must fit in memory. If a graph's file or table names nodes, those are the default
---@field args? table the script's arguments: a list of words, or parameters by name
---@field topology? string|table|function a graph for a topology message to each node, as --topology sends it. A script that chooses its own graph needs none
---@field network? string|table regions, latencies and bandwidths: as --network, or the table that its Lua file would return
---@field seed? integer (default 1) the same one gives the same run
---@field latency? number (default 0) mean, in milliseconds; 0 counts as 0.2. The latencies of a network or of a graph file take precedence
---@field latency_dist? string (default "constant") `constant`, `uniform` or `exponential`
---@field head_of_line? boolean (default false) whether a request waits behind the messages that are under way, as under Maelstrom
---@field sync_time? number (default 1) how long a disk sync takes, in milliseconds
---@field batch_time? number (default 0) milliseconds for which a node may go on taking messages before it runs its tasks and timers, as on a busy machine
---@field max_line? integer bytes of the longest message between nodes, as --max-line
---@field disk? boolean (default false) sets `node.has_disk`, as on real machines, so that scripts store their data by default. `log.open` works without it too
---@field services? table a list of services that the nodes can call, each from `service` of sim.workloads
---@field init? boolean (default true) false leaves it to the test
---@field strict? boolean (default true) a broken fact (node.claim, node.always), an uncaught error in a handler or timer, a node's message without a handler or a declared field, a second reply to a client, or a request that a built-in service lacks fails the test. false is for a test that expects such errors

---Starts a cluster and initialises it.
---@param script string its source, or its path
---@param options? hearsay.testing.start.options
---@return hearsay.testing.Nodes # `ids`, and the methods below. `services` has the `state` of each declared service, and the messages that it has `received`, under the service's name
function testing.start(script, options) end

---@class hearsay.testing.Nodes
local a_nodes = {}

---Seconds since the start.
---@return number
function a_nodes:now() end

---Lets time pass.
---@param seconds number
function a_nodes:run(seconds) end

---Sends a node a request, and lets time pass until the reply comes.
---@param id string
---@param body table
---@param timeout? number (default 5) seconds
---@return table|nil # the reply's body
---@return hearsay.errors.err|nil
function a_nodes:ask(id, body, timeout) end

---Sends requests to several nodes at the same instant, and lets no time pass.
---@param ids string[]
---@param body_for fun(id:string):table returns the body for a node
---@return table # id to reply, for the nodes that replied at once
function a_nodes:ask_now(ids, body_for) end

---Sends a node a message, and ignores any reply.
---@param id string
---@param body table
function a_nodes:tell(id, body) end

---Cuts the network between two sides, in both directions.
---@param left string|string[] a node's id, or several
---@param right string|string[] the same
function a_nodes:cut(left, right) end

---Cuts the network in one direction.
---@param senders string|string[] a node's id, or several
---@param receivers string|string[] the same: they no longer get messages from the senders
function a_nodes:cut_one_way(senders, receivers) end

---Cuts each of these nodes off from all others.
---@param ... string node ids
function a_nodes:isolate(...) end

---Ends all cuts. Held messages stay held.
function a_nodes:heal() end

---Loses the next message that arrives on a link, even if it is under way already.
---@param src string a node or a service
---@param dest string
---@param message_type? string only a message of this type. If a body has a `kind`, that counts instead
---@return integer # a hold; release it to check that a message was lost. In any case, the test fails at its end if no node has sent that type and `dest` has no handler for it
function a_nodes:drop(src, dest, message_type) end

---Holds the next message on a link back until `release`. Later ones overtake it.
---@param src string
---@param dest string
---@param message_type? string as for `drop`
---@return integer # the hold
function a_nodes:hold(src, dest, message_type) end

---Holds all messages on a link back until `release`. They keep their order.
---@param src string
---@param dest string
---@param message_type? string as for `drop`
---@return integer # the hold
function a_nodes:hold_all(src, dest, message_type) end

---Lets the next message on a link pass, and holds a copy of it back until `release`.
---@param src string
---@param dest string
---@param message_type? string as for `drop`
---@return integer # the hold
function a_nodes:hold_copy(src, dest, message_type) end

---Ends a hold, and delivers its messages at once.
---
---Raises if it has caught no message, since the test then misses the case that it was written for
---@param hold integer
function a_nodes:release(hold) end

---Ends a node as a power failure would. Its disk keeps synced data, and a random prefix of later
---writes.
---@param id string|string[] or several
function a_nodes:kill(id) end

---Stops a node cleanly, as SIGTERM does on a real machine, and lets time pass until it has ended.
---It refuses clients, has up to 9 s to hand over, and keeps all its writes.
---@param id string|string[] or several, which stop at the same time
function a_nodes:stop(id) end

---Starts a node that was killed or stopped. It has only its disk. After `nodes:stop("n0")`,
---`nodes:start("n0", { script = "new.lua", args = { quota = 5 } })` deploys a script.
---
---Raises if the script does not load
---@param id string|string[] or several
---@param change? table another `script`, other `args`, or both, as for testing.start. They also hold for the node's later restarts. What you leave out stays as the node last had it
function a_nodes:start(id, change) end

---Pauses a node. Messages to it wait.
---@param id string|string[] or several
function a_nodes:pause(id) end

---Resumes a paused node.
---@param id string|string[] or several
function a_nodes:resume(id) end

---Lets time pass until a condition holds.
---
---Raises when it does not hold within the bound
---@param bound number seconds
---@param holds fun():boolean returns true when the condition holds; called 100 times within the bound. An error or a failed assertion in it ends the wait
---@return number # seconds until it held
function a_nodes:eventually(bound, holds) end

---Kills a node and starts it again at the same instant.
---@param id string|string[] or several
---@param change? table another `script` or other `args`, as for `start`
function a_nodes:restart(id, change) end

---The names of the files on a node's disk, sorted.
---@param id string
---@return table # array
function a_nodes:files(id) end

---Returns the bytes of a file on a node's disk. While the node is killed, it can also change them.
---@param id string
---@param name string as `files` lists it
---@param bytes? string|boolean the new bytes, or false to remove the file
---@return string? # the bytes before the change; nil when there is no such file
function a_nodes:file(id, name, bytes) end

---Messages sent and received since the last call, without those of clients.
---@return table[] # {time (seconds since the start), event ("send" or "recv"), src, dest, body}, in order
function a_nodes:journal() end

---Messages that nodes sent each other since the last call of this function or of journal.
---@return table[] # see journal
function a_nodes:sent() end

---The diagnostics of a node: its log, prints and errors.
---@param id string
---@return string
function a_nodes:log(id) end

---What a node waits for, holds and has counted, as `hearsay node` says it at SIGUSR1, and its variables.
---@param id string
---@return string # lines for a person
function a_nodes:describe(id) end

return testing
