--- Workloads: what clients ask of a cluster, and how the bench judges the answers.
--
-- A workload is one table in one file, whether it comes with the bench or is your own:
--
--   operations     what a client can do, by name; see below
--   generator(opts, random)  returns a function that draws the next operation: its name and its
--                  value, or nil if the worker has nothing to do. The function gets the worker
--                  (index, process) and the time in microseconds. The generator may return a
--                  second function, which gets each operation when it has ended
--   check(history, opts, faults)  the checker, see sim.checkers
--
-- It may have these, too:
--
--   setup(opts)    returns a function from a node id to a request that each node gets first
--   final(opts, history, random)  like generator, for the end of the run. Each worker does these
--                  operations one after the other, until it gets nil. A third result is the number
--                  of seconds to wait before the operation
--   is_behind(history)  whether the final reads lack something that may only be late. Nodes then
--                  get more time, see sim.run.settle.final_operations
--   new_work       for --recovery: a change that the operation "read" must show, see
--                  sim.run.settle.shows_changes
--   checks_probes  true if `check` can also judge the probes of --recovery: operations from the
--                  generator in any order, each by a new process. See sim.run.settle.last_reads
--   declines       the errors with which a working node says no; a challenge counts them as served
--   styles         other generators, by the names that --load-style takes. They should let a lost
--                  or repeated change reach a client; explore draws them in most seeds
--   read_back(op)  for --read-back: the name and value of a read that shows what an operation has
--                  changed, or may have; nil if it changes nothing
--   smaller(f, value)  a list of simpler values of an operation, which the shrinker tries
--   is_about(op, key)  whether an operation uses the `key` of a case in a result. A story leaves
--                  out the others
--   words          what the screen says of the result, see sim.diagnosis.words
--   defects(result, proof)  reports what the history proves wrong, although the checker accepts it
--                  as Maelstrom does. It calls proof:defect(kind, summary) for each defect, and
--                  then proof:row(label, text) for its evidence; see sim.verdict.detect.defects
--   has_too_little(result)  whether a result that is not valid only lacks operations to judge. Then
--                  a run with --load passes. By default that holds for each unknown result
--   excuse(result)  why an invalid result proves nothing about the nodes, if it does not. The
--                  finding is then "inconclusive"
--   symptoms(result)  the names of the kinds of errors in a result, if there are several kinds
--   timeout(opts)  seconds that a client waits for a reply; default 5
--   replies        the fields of replies to requests that no operation is named after, by type
--   contents       for --converge, how to ask a node for all its data:
--                    noun      what it has: "key", "value", ..
--                    operations(history, opts)  returns a function from the last operation (nil at
--                              first) to the name and value of the next one, or nil at the end
--                    shown(op) a list of {name, value} that an operation showed
--   census         looks at all nodes at intervals, see sim.run.census
--   explore        what a search needs beyond the usual: `faults` that it draws too; needs_outages,
--                  if faults must last for many seconds (see sim.explore.styles.outages)
--   is_fallback    true if it is inferred only for a script that fits no other workload
--   spreads        the operation whose value must reach every node. The page plays how it spreads.
--                  The result of every other operation is a list of such values
--   has_topology   true if it uses --topology, which the screen and the page then show
--   is_vague       true if every error leaves the outcome unknown. For some workloads Maelstrom's
--                  client ignores the error code
--   is_patient     true if a worker keeps its client after an unknown outcome. Otherwise it gets a
--                  new one for the next operation
--   at_random      true if a random free worker takes the next operation. Otherwise workers take
--                  turns
--
-- An operation is a table of schemas (see sim.base.schema) and functions, all of them optional:
--
--   value          the schema of its value
--   request(value) returns the fields of the request, beside its type, which is the operation's
--                  name; default: the fields of the value
--   reply          the schema of each field of the reply, beside its type, which is the name with
--                  "_ok". The history keeps the field as the result of the operation: several as an
--                  object, true if there is none. After a malformed reply the outcome is unknown
--   misfit(value, result)  returns a sentence if a reply of the right form does not fit its
--                  request. That is a defect
--   answers        the names of errors that only a working node gives, see sim.record.answers
--   is_optional    a node may lack it: --leave-out takes it, and explore does so by itself
--   probe(history, number)  for --recovery: a list of operations, `{f, value, process}`, that a
--                  working node does one after another without an error. `number` differs in each
--                  call. By default the generator draws one operation
--   marks(value)   the parts of a value that the generator never repeats, as a list of texts;
--                  default: the whole value. See sim.run.load.continued
--   is_read        true if the operation changes nothing, so any error is a definite failure
--   message        the type of its request, for diagnoses, if that is not the operation's name
--   is_local(op)   whether the client does it without asking the node
--   perform(op, ask, done, process)  takes the place of `request` if an operation needs several
--                  requests. It calls ask(body, function(reply, err)) for each, and in the end
--                  done(result) or done(nil, err). `process` is a table for the client's state.
--                  If the operation fails on purpose, perform sets op.planned
--   result         the schema of the result, if `reply` does not say it
--
-- A client whose operation has an unknown outcome goes on as a new process.
-- @module sim.workloads

local command_line = require "hearsay.command_line"
local extension = require "sim.base.extension"
local failure = require "sim.base.failure"
local format = require "sim.base.format"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local workloads = {
  --- The workloads of the bench, in the order of the help. The file of "g-set" is g_set.lua.
  names = {
    "echo", "unique-ids", "broadcast", "g-set", "g-counter", "pn-counter", "kafka", "lin-kv",
    "txn-rw-register", "txn-list-append", "membership",
  },
  --- The name of the error for a malformed reply.
  MALFORMED = "malformed_reply",
}

local QUOTED = 100 -- characters of a malformed reply

-- The schema of an operation's result.
local function result_of(operation)
  local names = sorted.keys(operation.reply or {})
  if operation.result or operation.perform and not operation.reply then
    return operation.result or schema.any
  elseif #names == 0 then
    return schema.exactly(true)
  end
  return #names == 1 and operation.reply[names[1]] or schema.object(operation.reply)
end

-- Adds `checks`, the schemas of replies by type of request, and the schema of each result.
local function prepare(workload)
  workload.checks = {}
  for request, fields in pairs(workload.replies or {}) do
    workload.checks[request] = schema.reply(request .. "_ok", fields)
  end
  for name, operation in pairs(workload.operations) do
    operation.result = result_of(operation)
    if operation.reply then
      workload.checks[name] = schema.reply(name .. "_ok", operation.reply)
    end
  end
  return workload
end

local function from_any_release(found)
  local is_old = found.operations == nil and (found.request or found.perform)
  return is_old and require("sim.workloads.old_form").convert(found) or found
end

local load_once, load_apart = extension.loader("workload",
  { { "operations", "table" }, { "generator", "function" }, { "check", "function" } },
  from_any_release)

--- Loads a workload from a file. Returns its table, or nil and what is wrong with the file.
workloads.load = load_once

--- The workload of a name, or of a file.
function workloads.get(name)
  local workload = extension.is_file(name) and assert(workloads.load(name))
    or require("sim.workloads." .. name:gsub("-", "_"))
  return workload.checks and workload or prepare(workload)
end

--- The workload for a second run that is made in the middle of a first one. A user's file is loaded
-- again, since its variables may hold the state of the first run. If it has changed one of our
-- modules in place, that must not happen twice.
function workloads.get_apart(name)
  local workload = workloads.get(name)
  for _, module in pairs(package.loaded) do
    if module == workload then -- also each of our own workloads
      return workload
    end
  end
  workload = failure.need(load_apart(name))
  return workload.checks and workload or prepare(workload)
end

--- Whether Maelstrom has the workload of a name too.
function workloads.is_maelstroms(name)
  return name ~= "membership" and lists.contains(workloads.names, name)
end

--- The type of the request that an operation of a workload sends.
function workloads.message(name, f)
  return (workloads.get(name).operations[f] or {}).message or f
end

--- The name of the workload for a script that handles these types of messages; or nil, and what is
-- missing.
function workloads.infer(types)
  local known, fit, partial = {}, {}, nil
  for _, name in ipairs(workloads.names) do
    local fits, has_needed = true, true
    for f, operation in pairs(workloads.get(name).operations) do
      if operation.reply then -- it is one request
        known[f], fits = true, fits and lists.contains(types, f)
        has_needed = has_needed and (operation.is_optional or lists.contains(types, f))
      end
    end
    partial = partial or has_needed and name
    if fits and not (fit[1] and workloads.get(name).is_fallback) then
      fit[#fit + 1] = name
    end
  end
  if #fit == 1 or partial and not fit[1] then
    return fit[1] or partial
  end
  local what = #types > 0 and table.concat(types, ", ") or "nothing"
  if #fit > 1 then
    return nil, ("what the script handles (%s) fits several workloads: use -w to pick one of %s")
      :format(what, table.concat(fit, ", "))
  end
  local hint
  for _, message_type in ipairs(types) do
    local meant = not known[message_type]
      and command_line.nearest(message_type, sorted.keys(known))
    hint = hint or meant and ("did you mean %s in place of %s?"):format(meant, message_type)
  end
  return nil, ("cannot tell the workload from what the script handles (%s): %s"):format(what,
    hint or "name it with -w")
end

-- The part of a reply that the history keeps.
local function keep(operation, reply)
  local fields = operation.reply or {}
  local first = next(fields)
  if not next(fields, first) then
    return not first or reply[first]
  end
  local result = {}
  for name in pairs(fields) do
    result[name] = reply[name]
  end
  return result
end

-- A copy of a JSON value in which 5.0 is 5.
local function with_integers(part)
  if type(part) ~= "table" then
    return type(part) == "number" and math.tointeger(part) or part
  end
  local copy = json.is_array(part) and json.array() or {}
  for key, field in pairs(part) do
    copy[key] = with_integers(field)
  end
  return copy
end

--- Does an operation.
-- @tparam table workload
-- @tparam table op with `f` and `value`
-- @tparam function request sends a request: (body, function(reply, err))
-- @tparam function done called once, with the result, or nil and an error
-- @tparam table process see `perform` above
function workloads.perform(workload, op, request, done, process)
  local function ask(body, answer)
    request(body, function(reply, err)
      local check = reply and workload.checks[body.type]
      local wrong = check and check(reply)
      if wrong then
        return answer(nil, { code = 13, name = workloads.MALFORMED, definite = false,
          has_floats = not check(with_integers(reply)) or nil,
          text = ("answered %s with %s: %s"):format(body.type,
            format.cut(value.text(reply), QUOTED), wrong) })
      end
      answer(reply, err)
    end)
  end
  local operation = workload.operations[op.f]
  if operation.perform then
    return operation.perform(op, ask, done, process)
  end
  local body = { type = op.f }
  local fields = operation.request and operation.request(op.value) or op.value
  for name, field in pairs(type(fields) == "table" and fields or {}) do
    body[name] = field
  end
  ask(body, function(reply, err)
    if reply then
      return done(keep(operation, reply))
    end
    done(nil, err)
  end)
end

--- Checks the value and result of an operation from a file. Returns a message if one is wrong.
function workloads.fault(workload, op)
  local operation = workload.operations[op.f]
  if not operation then
    return ("f is %s, not one of %s"):format(value.text(op.f),
      table.concat(sorted.keys(workload.operations), ", "))
  end
  return (schema.object({ value = operation.value,
    result = op.outcome == "ok" and operation.result or nil }, nil, schema.any)(op))
end

--- Returns a function that deals the items of a list in random order, again and again. Unlike
-- independent draws, this gives short runs the typical mix.
function workloads.deck(items, random)
  local rest = {}
  return function()
    rest = rest[1] and rest or random:shuffle({ table.unpack(items) })
    return table.remove(rest)
  end
end

--- A `final` in which each worker does one operation.
function workloads.once(f)
  return function()
    local done = {}
    return function(worker)
      if not done[worker.index] then
        done[worker.index] = true
        return f
      end
    end
  end
end

--- The `contents` of a workload in which one read shows all that a node has, by default a list.
function workloads.one_read(noun, shown)
  return {
    noun = noun,
    operations = function()
      return function(last) return not last and "read" or nil end
    end,
    shown = shown or function(op)
      return lists.map(op.result, function(element) return { element, element } end)
    end,
  }
end

setmetatable(workloads, { __index = function(_, name) -- two functions of 94863cd
  if name == "elements" or name == "malformed" then
    return require("sim.workloads.old_form")[name]
  end
end })

return workloads
