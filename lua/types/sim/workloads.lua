---@meta sim.workloads
-- Written by `make docs`.

---A workload. It needs `operations` and `generator`. Our own workloads have a few more fields,
---which `hearsay help lua/sim/workloads/fields.lua` describes.
---@class sim.workloads.workload
---@field operations table an `operation_type` for each name of an operation
---@field generator fun(opts:table,random:hearsay.random.random):function returns a function that generates the next operation. That function gets the worker (`index`, `process`, `node`) and the time in microseconds. It returns an operation's name and value, or nil if the worker has nothing to do. The generator may return a second function, which gets each `op` when it has ended
---@field check? fun(history:sim.workloads.op[],opts:table,faults:sim.workloads.fault[]):table gets the operations in the order in which they began. It returns a table with `["valid?"]`: true, false or "unknown". The first entry of that table's `errors` becomes the headline, and its numeric fields become measures. `faults:down_at(time_us)` returns the nodes that were down at a time, as keys. If it answers "unknown", its first error says why. Without `check` or `model`, a run finds only errors, broken invariants and replicas that differ
---@field model? sim.workloads.model what one correct server would answer. The history must be linearizable with respect to it, and must also pass `check`
---@field final? fun(opts:table,history:sim.workloads.op[],random:hearsay.random.random):function a generator for the end of the run, after all faults. Each worker performs one operation after another, until it gets nil. After the name and the value, it may return the seconds to wait before the operation
---@field is_behind? fun(history:sim.workloads.op[]):boolean whether the final reads lack something that may only be late. The run repeats them while they do, and not otherwise
---@field setup? fun(opts:table):function returns a function from a node's id to a request that the node gets first
---@field services? table a list of services that the nodes can call, each from `workloads.service`. `check` finds each as a `service` in `opts.services`, under its name
---@field timeout? fun(opts:table):number the seconds that a client waits for a reply; default 5
---@field replies? table the schemas of the fields of further replies, by the type of the request
---@field declines? string[] the names of errors that a working node may return, such as the error of a cas whose expected value is wrong
---@field styles? table alternative generators, by the names that `--load-style` takes. They should make a lost or repeated write visible to a client. `explore` uses one in most seeds
---@field read_back? fun(op:sim.workloads.op):any for `--read-back`: the name and value of a read that shows what an operation may have changed; nil if it changes nothing
---@field new_work? table for `--recovery`: a change that the operation `read` must show afterwards
---@field checks_probes? boolean whether `check` can also judge the probes of `--recovery`. They are operations from the generator in any order, each by a new process
---@field before_final? function a generator like `final`, for reading state that the final operations would overwrite. With `--recovery`, one client of each node runs it before `final`
---@field contents? table for `--converge`: how to read all data of a node. `noun` names one item, such as "key". `operations(history, opts)` returns a function that gets the previous operation (nil at first) and returns the name and value of the next one. `shown(op)` returns the `{name, value}` pairs in a result
---@field census? table a request to send to all nodes at intervals, and a function that turns the replies into measures; see `hearsay help extending`
---@field smaller? fun(f:string,value:any):table lists simpler values of an operation, which the shrinker tries
---@field is_about? fun(op:sim.workloads.op,key:any):boolean whether an operation uses the `key` of an error that the checker found. The timeline that explains the error omits other operations
---@field words? table the phrases that describe the checker's result on the screen
---@field defects? fun(result:table,proof:table) reports what the history proves wrong although `check` accepts it. It calls `proof:defect(kind, summary)` for each defect, and then `proof:row(label, text)` for its evidence
---@field has_too_little? fun(result:table):boolean whether a result is not valid merely because there were too few operations to judge. A run with `--load` then passes. By default this is assumed for every unknown result
---@field excuse? fun(result:table):any why an invalid result proves nothing about the nodes, or nil. With a reason the finding is "inconclusive"
---@field symptoms? fun(result:table):table the names of the kinds of errors in a result
---@field explore? table settings for `explore`. `faults` lists further faults to try. `needs_outages` is true if faults must last for many seconds
---@field spreads? string the name of the operation whose value must reach every node. The run's report animates how those values spread. Every other operation must return a list of such values
---@field has_topology? boolean whether it uses `--topology`, which the screen then shows
---@field is_generated? boolean whether it comes from `workloads.from_fields`. A node that declines a random request with an error of its own has then done its work
---@field is_vague? boolean whether even a definite error leaves the outcome of a write unknown
---@field is_patient? boolean whether a worker keeps its client after an unknown outcome. By default it gets a new one
---@field at_random? boolean whether a random free worker takes the next operation. By default the workers take turns
---@field is_fallback? boolean whether this workload is chosen automatically only for a script that matches no other workload

---One kind of operation, such as a read. All fields are optional. Schemas are from
---sim.base.schema.
---@class sim.workloads.operation_type
---@field value? function the schema of its value
---@field request? fun(value:any):table returns the fields of the request, whose type is the name of the operation. By default they are the fields of the value
---@field reply? table a schema for each field of the reply. The reply's type is the operation's name plus `_ok`. With one field, the result is that field's value; with several, an object; with none, true. After a malformed reply the outcome is unknown
---@field is_read? boolean whether it changes nothing, so that any error is a definite failure
---@field perform? fun(op:sim.workloads.op,ask:function,done:function,process:table) replaces `request` for an operation that needs several requests. It calls `ask(body, function(reply, err))` for each, and finally `done(result)` or `done(nil, err)`. `process` is a table for the client's state
---@field result? function the schema of its result, if `reply` does not give it
---@field misfit? fun(value:any,result:any):any returns a sentence if a well-formed reply does not match its request. That is reported as a defect
---@field answers? string[] the names of errors that only a working node gives
---@field is_optional? boolean whether a node need not implement it. `--leave-out` can then omit it, and `explore` omits it if the nodes do not support it
---@field probe? fun(history:sim.workloads.op[],number:integer):table for `--recovery`: returns a list of `{f, value, process}` that a working node can perform in order without an error. `number` differs in each call. By default the probe is one operation from the generator
---@field marks? fun(value:any):table returns, as strings, the parts of a value that the generator never repeats. By default that is the whole value
---@field message? string the name that reports use for its request, if `perform` sends a type other than the operation's name. It does not change the request
---@field is_local? fun(op:sim.workloads.op):boolean whether the client does it without asking a node
---@field may_block? boolean whether it may wait for another client, as a `take` from an empty queue does. A node then counts as recovered if it answers any other kind of operation

---A sequential model of a service. `hearsay help testing` has an example.
---@class sim.workloads.model
---@field init fun():table returns the first state, a table of plain data
---@field step fun(state:table,op:sim.workloads.op):boolean changes the state as one server would, and returns true if the outcome of `op` fits, or else false and a reason. An `op` of unknown outcome has neither `result` nor `error`. Of the failures, `step` gets only errors 20 to 22 and definite ones from 1000 on. It is called in many orders, so it must keep nothing outside `state`
---@field key? fun(op:sim.workloads.op):any operations with different keys are checked apart, each key with a state of its own

---An operation of the history.
---@class sim.workloads.op
---@field f string its name
---@field value any
---@field node string the node that it asked
---@field worker integer
---@field process integer after an unknown outcome, the worker continues as a new process
---@field outcome? string "ok"; "fail": it did not happen; "info": it may have happened, or may still happen; nil: it did not end
---@field result any
---@field error? table `code`, `name` and `text`
---@field invoke_us integer when it began, in microseconds
---@field complete_us? integer when it ended
---@field invoke_index integer the position of its beginning among all beginnings and ends
---@field complete_index? integer the position of its end, in the same order
---@field final? boolean whether it belongs to the final phase
---@field planned? boolean `perform` sets it if the operation fails on purpose

---A declared service, as it is at the end of the history.
---@class sim.workloads.service
---@field state table the table that its function has got with each message
---@field received table[] the messages that have reached it, in order. Each has `src`, `body`, `time_us` on the same clock as `invoke_us`, and the body of its `reply`, if it had one

---A fault of the run.
---@class sim.workloads.fault
---@field fault string its name, such as "kill"
---@field text string a description
---@field nodes string[] the nodes that it affected; for a partition, those with a cut link
---@field from_us integer when it began, on the same clock as `invoke_us`
---@field to_us number when it ended; `math.huge` if the nodes never return
---@field is_down? boolean whether the nodes could not reply meanwhile. Churn has an entry for each absence
---@field erases_memory? boolean whether those nodes lost their memory, as in a `kill`
---@field cut? table for each node, the nodes whose messages it could not receive

---Workloads: what clients ask of a cluster, and how the answers are judged.
---
---A workload is a file that returns a table. Name it with `-w FILE.lua`. The built-in ones have the
---same form.
---
---    local schema = require "sim.base.schema"
---    local workloads = require "sim.workloads"
---
---    ---@type sim.workloads.workload
---    return {
---      operations = { -- a client sends {type = "read"}, and gets {type = "read_ok", value = 0}
---        read = { reply = { value = schema.integer }, is_read = true },
---      },
---      generator = function()
---        return function() return "read" end
---      end,
---      final = workloads.once("read"),
---      check = function(history)
---        local errors = {}
---        for _, op in ipairs(history) do
---          if op.outcome == "ok" and op.result ~= 0 then
---            table.insert(errors, ("%s has %d"):format(op.node, op.result))
---          end
---        end
---        return { ["valid?"] = #errors == 0, errors = errors }
---      end,
---    }
---
---The file runs in the simulator, outside the nodes' sandbox. To keep runs repeatable, take random
---numbers only from the generator's argument `random`, see hearsay.random. `hearsay help extending`
---has a tutorial.
---@class sim.workloads
local workloads = {}

---Returns a function that deals the items of a list in random order, again and again. Unlike
---independent draws, this gives short runs the typical mix.
---@param items table
---@param random hearsay.random.random
---@return function
function workloads.deck(items, random) end

---A `final` in which each worker does one operation.
---@param f string its name
---@return function
function workloads.once(f) end

---Returns a workload that sends random requests, and has no checker. Any reply but an error counts
---as a success, and its body is the result. `hearsay new workload` writes this call for a script.
---
---A field is a type as in `node.on`, a list of values to choose from, or a function from the random
---stream to a value. A type gives a few small values, so that requests meet at the same keys.
---`string` and `any` also get new values, and `array` and `object` are empty.
---A field with a type also takes values from earlier replies, mostly those under its own name or a
---related one, so that an `ack` finds its job. With `--contention`, most seeds give one field a
---single value. Each operation has `may_block`; clear that to demand an answer to each kind of
---request after the faults.
---@param requests table the fields of each type of request, as in `{ put = { key = "string", value = { 1, 2 } } }`
---@return sim.workloads.workload
function workloads.from_fields(requests) end

---Declares a service that the nodes can call, for the `services` of a workload or a spec. See
---`hearsay help outside`.
---@param name string the `dest` of the nodes' requests
---@param state table each run starts with a fresh copy of this table
---@param handler fun(msg:table,state:table):table gets each message, with `src`, `body` and `time_us`, and the run's state. It returns the reply's body, or nil and an error, or nothing for no reply. It cannot wait. Its `os.time`, `os.clock` and `math.random` repeat with the seed
---@return table
function workloads.service(name, state, handler) end

---The `contents` of a workload in which one read shows all that a node has, by default a list.
---@param noun string what a node has, such as "value"
---@param shown? fun(op:sim.workloads.op):table lists the `{name, value}` of a result
---@return table
function workloads.one_read(noun, shown) end

return workloads
