--- Finds the mistakes in a user's workload, so that they are not blamed on a node or on Hearsay.
---
--- A mistake that would break every run is an error at once. Any other mistake is a warning, and
--- becomes an error only if a run fails because of it.

local command_line = require "hearsay.command_line"
local declared = require "sim.services.declared"
local failure = require "sim.base.failure"
local fields = require "sim.workloads.fields"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local schema = require "sim.base.schema"
local sorted = require "hearsay.sorted"
local user_code = require "sim.base.user_code"

local BUILDERS = { "exactly", "list", "tuple", "object", "map", "either" }
local SCHEMAS = { "any", "boolean", "integer", "number", "text" }
local VERDICTS = { [true] = true, [false] = true, unknown = true }

---@class sim.WorkloadMistakes
---@field path string
---@field of_schemas string[] mistakes in schemas, which may make a correct reply look malformed
---@field others string[]
---@field unsent table<string, string> for each operation, why its value was not sent in this run

---@type table<table, sim.WorkloadMistakes?> the mistakes found in each workload
local found_in = setmetatable({}, { __mode = "k" })

local mistakes = {}

---@param value any
---@return boolean
local function is_callable(value)
  return type(value) == "function" or type(value) == "table" and getmetatable(value) ~= nil
end

---@param name string
---@return string
local function unknown_schema(name)
  local names = lists.append(lists.append({}, SCHEMAS), BUILDERS)
  local meant = command_line.nearest(name, names)
  return ("there is no schema.%s; %s"):format(name, meant and ("did you mean %s?"):format(meant)
    or "the schemas are " .. table.concat(names, ", "))
end

---@param value any
---@return string? # the reason why `value` is not a schema, if it is not
local function why_no_schema(value)
  local builder = lists.find(BUILDERS, function(name) return schema[name] == value end)
  if builder then
    return ("is schema.%s, which needs arguments"):format(builder)
  elseif type(value) ~= "function" and not (getmetatable(value) or {}).__call then
    return ("is a %s, not a schema such as schema.integer"):format(type(value))
  end
  return nil
end

---@param t table
---@return string[]
local function names_in(t)
  local names = {}
  for name in next, t do
    names[#names + 1] = type(name) == "string" and name or nil
  end
  table.sort(names)
  return names
end

-- Returns warnings about misspelt fields. Users may keep their own fields in these tables, so an
-- unknown name is reported only if it resembles a known field that is missing.
---@param t table
---@param known string[]
---@param prefix string
---@return string[]
local function misspelt(t, known, prefix)
  return lists.map(names_in(t), function(name)
    local meant = not lists.contains(known, name) and command_line.nearest(name, known)
    if meant == "services" and not declared.find(t[name])[1] then
      return nil -- a field such as `servers` or `service` is the user's own
    elseif meant == "model" and type(t[name]) ~= "table" then
      return nil -- and so is a `mode`
    end
    return meant and t[meant] == nil and name:sub(1, 1) == meant:sub(1, 1)
      and ("Hearsay does not read %s%s; did you mean %s?"):format(prefix, name, meant) or nil
  end)
end

---@param fields_of_reply any
---@param place string
local function check_fields(fields_of_reply, place)
  if type(fields_of_reply) ~= "table" or fields_of_reply[1] ~= nil then
    error(place .. " is not a table with a schema for each field of the reply", 0)
  end
end

-- Converts any error value into a table with a `name` and a `text`, which stored runs need.
---@param err any
---@return table
local function completed(err)
  if type(err) ~= "table" then
    return { code = 13, name = "crash", text = tostring(err) }
  elseif err.name and err.text then
    return err
  end
  return setmetatable({ name = err.name or "crash", text = err.text or err.name or "no text" },
    { __index = err })
end

-- Returns a `perform` whose calls of `ask` and `done` are checked at once. Otherwise a wrong
-- argument would fail only when the reply comes, far from the user's line.
---@param perform function
---@return function
local function with_checked_calls(perform)
  perform = user_code.keep_on_stack(perform)
  return function(op, ask, done, process)
    local function checked_ask(body, answer)
      if type(body) ~= "table" or not is_callable(answer) then
        error("ask takes the body of a request, and a function that gets the reply", 2)
      end
      return ask(body, answer)
    end
    return perform(op, checked_ask, function(result, err)
      return done(result, err and completed(err))
    end, process)
  end
end

---@param name string
---@param operation any
---@param found sim.WorkloadMistakes
local function inspect_operation(name, operation, found)
  local place = "operations." .. name
  if type(operation) ~= "table" then
    error(("%s is a %s, not a table"):format(place, type(operation)), 0)
  elseif operation.reply then
    check_fields(operation.reply, place .. ".reply")
  end
  if type(operation.perform) == "function" and user_code.has(operation.perform) then
    operation.perform = with_checked_calls(operation.perform)
  end
  operation.request = user_code.keep_on_stack(operation.request)
  lists.append(found.others, misspelt(operation, fields.operation_type, place .. "."))
  for _, field in ipairs(names_in(operation.reply or {})) do
    local why = operation.reply[field] and why_no_schema(operation.reply[field])
    lists.append(found.of_schemas, { why and ("%s.reply.%s %s"):format(place, field, why) or nil })
  end
end

---@param check function?
---@return boolean
local function is_built_in_checker(check)
  for name, module in pairs(check and package.loaded or {}) do
    if name:find("^sim%.checkers%.") and type(module) == "table" and module.check == check then
      return true
    end
  end
  return false
end

--- Records the mistakes of a workload that has just been loaded. Raises for a mistake that would
--- break every run.
---@param workload table
---@param path string
function mistakes.inspect(workload, path)
  local found = { path = path, of_schemas = lists.map(schema.take_unknown_names(), unknown_schema),
    others = misspelt(workload, fields.workload, ""), unsent = {} }
  for _, field in ipairs({ "setup", "timeout" }) do
    if workload[field] and not is_callable(workload[field]) then
      error(("%s is a %s, not a function"):format(field, type(workload[field])), 0)
    end
  end
  if workload.check ~= nil and type(workload.check) ~= "function" then
    error(("check is a %s, not a function"):format(type(workload.check)), 0)
  end
  if workload.is_generated and is_built_in_checker(workload.check) then
    error("a built-in checker cannot read the results of workloads.from_fields, which are whole "
      .. "replies. Use its workload, such as -w lin-kv, or write your own `operations`", 0)
  end
  for _, field in ipairs({ "replies", "styles", "words" }) do
    if workload[field] and type(workload[field]) ~= "table" then
      error(("%s is a %s, not a table"):format(field, type(workload[field])), 0)
    end
  end
  for _, name in ipairs(names_in(workload.replies or {})) do
    check_fields(workload.replies[name], "replies." .. name)
  end
  local operations = type(workload.operations) == "table" and workload.operations or {}
  if rawget(operations, 1) ~= nil and type(operations[1]) ~= "table" then
    error("operations is a list; expected a table for each name, as in { read = {} }", 0)
  end
  for _, name in ipairs(names_in(operations)) do
    inspect_operation(name, operations[name], found)
  end
  if user_code.is_method(workload.check) then
    table.insert(found.others, "check is written as a method, so its self is the history. Write "
      .. "check = function(history)")
  end
  if workload.spreads and not operations[workload.spreads] then
    table.insert(found.others, "spreads has no effect, since it is not the name of an operation")
    workload.spreads = nil
  end
  found_in[workload] = found
end

--- Returns the mistakes that were found when a workload was loaded, as texts for warnings.
---@param workload table
---@return string[]
function mistakes.of(workload)
  local found = found_in[workload]
  return found and lists.append(lists.append({}, found.of_schemas), found.others) or {}
end

--- Records a warning if an operation's value is missing from its request by mistake, because the
--- node would otherwise get the blame. An operation without a `request` function may keep its value
--- just for the checker, so that is not reported.
---@param workload table
---@param op table the operation, with `f` and `value`
---@param returned any the result of the operation's `request`, if it has that function
function mistakes.check_request(workload, op, returned)
  local found = found_in[workload]
  if not found or found.unsent[op.f] then
    return
  end
  local operation, why = workload.operations[op.f], nil
  -- A final read may ask for everything, as with `workloads.once`, which gives no value.
  if op.value == nil and not op.final and operation.value and operation.value ~= schema.any
    and not why_no_schema(operation.value)
    and schema.object({ value = operation.value })({}) then
    why = "has a schema for its value, but the generator gave it no value"
  elseif returned and op.value ~= nil and type(returned) ~= "table" then
    why = "does not send its value, since its request does not return a table such as { value = n }"
  end
  found.unsent[op.f] = why and ("operations.%s %s"):format(op.f, why)
end

--- Returns the warnings that `check_request` has recorded, and clears them.
---@param workload table
---@return string[]
function mistakes.take_unsent(workload)
  local found = found_in[workload]
  if not found then
    return {}
  end
  local unsent = found.unsent
  found.unsent = {}
  return lists.map(sorted.keys(unsent), function(name) return unsent[name] end)
end

--- Returns a warning if a user's workload had the chance to generate operations, and the history is
--- empty all the same. A workload with a census may need no operations.
---@param run sim.Driver a run that has ended
---@return string?
function mistakes.of_empty_history(run)
  local opts = run.opts
  local has_load = opts.rate > 0 and not (opts.load or opts.idle or opts.leave_out)
    and opts.operations ~= 0
  if found_in[run.rules] and has_load and run.has_begun and not run.history[1]
    and not (run.rules.census or run.problems[1] or run.interrupted) then
    return "the generator returned no operation, so the checker had nothing to check"
  end
  return nil
end

--- Ends the command with an error message that blames the workload.
---@param workload table
---@param text string
function mistakes.raise(workload, text)
  local path = found_in[workload] and found_in[workload].path
  if path and text:sub(1, #path + 1) == path .. ":" then -- the text begins with a line of that file
    failure.raise("a mistake in the workload " .. text, failure.BAD_OPTIONS)
  end
  failure.raise(("a mistake in the workload%s: %s"):format(path and " " .. path or "", text),
    failure.BAD_OPTIONS)
end

--- Checks a reply with `check`. If the reply fails while the workload's own schemas have a mistake,
--- this ends the command with that mistake, so that the node is not blamed.
---@param workload table
---@param check fun(reply: table): string?
---@param reply table
---@return string? # what is wrong with the reply, if anything
function mistakes.check_reply(workload, check, reply)
  local mistake = found_in[workload] and found_in[workload].of_schemas[1]
  if not mistake then
    return check(reply)
  end
  local ok, wrong = pcall(check, reply)
  if wrong or not ok then
    mistakes.raise(workload, mistake)
  end
  return nil
end

--- Calls one of a workload's generators, and checks that it returns functions.
---@param workload table
---@param field string the generator's name for error messages, such as "final"
---@param generator any
---@param ... any the generator's arguments
---@return function generate
---@return function? observe
function mistakes.call_generator(workload, field, generator, ...)
  if not is_callable(generator) then
    mistakes.raise(workload, ("%s is a %s, not a function"):format(field, type(generator)))
  end
  local generate, observe = generator(...)
  local function refuse()
    mistakes.raise(workload, user_code.at(generator, ("%s returned %s, not a function that returns "
      .. "the next operation"):format(field, generate and "a " .. type(generate) or "nothing")))
  end
  if generate and not is_callable(generate) then
    refuse()
  elseif observe and not is_callable(observe) then
    mistakes.raise(workload, user_code.at(generator,
      ("the second result of %s is a %s, not a function"):format(field, type(observe))))
  end
  -- A generator that returned nothing is an error only once the run needs an operation.
  return user_code.keep_on_stack(generate) or refuse, observe
end

--- Returns the workload's client time-out in seconds, if it has one. Raises if it is invalid.
---@param workload table
---@param opts table
---@return number?
function mistakes.timeout(workload, opts)
  local seconds = workload.timeout and workload.timeout(opts)
  if seconds and (tonumber(seconds) or -1) < 0 then
    mistakes.raise(workload, ("timeout returned %s, not seconds"):format(tostring(seconds)))
  end
  return seconds
end

--- The function that makes each node's first request, if the workload has one.
---@param workload table
---@param ... any the arguments of `setup`
---@return function?
function mistakes.setup(workload, ...)
  local request_for = workload.setup and workload.setup(...)
  if request_for and not is_callable(request_for) then
    mistakes.raise(workload, ("setup returned a %s, not a function from a node's id to a request")
      :format(type(request_for)))
  end
  return request_for and function(id)
    local body = request_for(id)
    if type(body) ~= "table" then
      mistakes.raise(workload, user_code.at(request_for,
        ("setup must give a request for %s, which is a table; it gave %s"):format(id, type(body))))
    end
    return body
  end
end

--- Returns the operation with the name that a generator has returned. Raises if there is none.
---@param workload table
---@param name any
---@return table
function mistakes.operation(workload, name)
  local operation = workload.operations[name]
  if not operation and type(name) ~= "string" then
    mistakes.raise(workload, ("a generator must return the name of an operation and then its "
      .. "value; it returned a %s"):format(type(name)))
  elseif not operation then
    mistakes.raise(workload, ("it generated the operation %s, but its operations are %s"):format(
      tostring(name), table.concat(sorted.keys(workload.operations), ", ")))
  end
  return operation
end

--- Calls an operation's `request` or `perform`. Raises if that field is not a function.
---@param workload table
---@param name string the name of the operation
---@param field "request"|"perform"
---@param ... any the function's arguments
---@return any
function mistakes.call(workload, name, field, ...)
  local fn = workload.operations[name][field]
  if not is_callable(fn) then
    mistakes.raise(workload, ("operations.%s.%s is a %s, not a function"):format(name, field,
      type(fn)))
  end
  return fn(...)
end

--- Sends a request. If its body cannot be encoded as JSON, this reports a mistake in the workload.
---@param workload table
---@param request fun(body: table, answer: function)
---@param body table
---@param answer function
function mistakes.send(workload, request, body, answer)
  if not found_in[workload] then
    request(body, answer)
    return
  end
  local ok, err = pcall(request, body, answer)
  if not ok then
    local is_json, why = pcall(json.encode, body)
    if not is_json then
      mistakes.raise(workload, "a request is not JSON: " .. why)
    end
    error(err, 0)
  end
end

--- Returns a checker's results unchanged. Raises if they have neither a verdict nor errors.
---@param result any
---@param ... any
---@return table result
---@return any ...
function mistakes.check_result(result, ...)
  local has_verdict = type(result) == "table" and (VERDICTS[result["valid?"]]
    or result["valid?"] == nil and type(result.errors) == "table" and result.errors[1])
  if not has_verdict then
    error('it must return a table with ["valid?"]: true, false or "unknown"', 0)
  end
  return result, ...
end

return mistakes
