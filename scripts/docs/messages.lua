--- The reference of messages: the fields from the schemas that judge them, and examples from a run.

local codes = require "hearsay.codes"
local journal = require "sim.diagnosis.journal"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local options = require "sim.options"
local randoms = require "hearsay.random"
local runs = require "sim.run"
local schema = require "sim.base.schema"
local services = require "sim.services"
local sorted = require "hearsay.sorted"
local value = require "sim.base.value"

local messages = {}

local SOLUTIONS = {
  echo = "echo_1", ["unique-ids"] = "unique_ids_2", broadcast = "broadcast_3b", ["g-set"] = "g_set",
  ["g-counter"] = "g_counter_4", ["pn-counter"] = "pn_counter", kafka = "kafka_5a",
  ["lin-kv"] = "lin_kv", ["txn-rw-register"] = "txn_6a", ["txn-list-append"] = "txn_list_append",
  membership = "membership/swim",
}
local NODES = { broadcast = 3, ["lin-kv"] = 3, membership = 3 } -- the others have one
local FAULTS = { membership = " --faults crash:n1@0-1,crash:n2@6-7" }
local ENVELOPE = { "type", "msg_id", "in_reply_to" }
local WIDEST = 73 -- columns of a body in an example, if any is so short

---@param workload string
---@return sim.Run
local function run_of(workload)
  local words = ("challenges/%s.lua -w %s --node-count %d --concurrency 2n --rate 40 "
    .. "--time-limit 8"):format(SOLUTIONS[workload], workload, NODES[workload] or 1)
    .. (FAULTS[workload] or "")
  local run = assert(runs.make(options.describe(lists.matches(words, "%S+")), function(world)
    world:journal() -- turns it on
  end))
  local _ <close> = run.world
  return run
end

---@param body table
---@return string[]
local function own_fields(body)
  return lists.filter(sorted.keys(body), function(name)
    return not lists.contains(ENVELOPE, name)
  end)
end

-- A body as JSON, with its type first.
---@param body table
---@return string
local function body_text(body)
  local names = lists.append({ "type" }, own_fields(body))
  return "{" .. table.concat(lists.map(lists.append(names, { "msg_id", "in_reply_to" }),
    function(name)
      return body[name] ~= nil and ('"%s":%s'):format(name, value.text(body[name])) or nil
    end), ",") .. "}"
end

-- The type of a value, in the words of sim.base.schema.
---@param v any
---@return string
local function type_of(v)
  if type(v) ~= "table" then
    return schema.describe(math.type(v) and schema.integer or schema.text)
  end
  return json.is_array(v) and "list of " .. type_of(v[1])
    or "map from key to " .. type_of(v[sorted.keys(v)[1]])
end

-- The schemas of the fields of a request, as far as its operation has them.
---@param operation table?
---@return table<string, function>
local function request_schemas(operation)
  if not (operation and operation.value) then
    return {}
  elseif not operation.request then
    return schema.fields(operation.value)
  end
  return { [assert(next(operation.request(true)))] = operation.value }
end

---@param types table<string, string>
---@return string
local function fields_text(types)
  return table.concat(lists.map(sorted.keys(types), function(name)
    return ("`%s`: %s"):format(name, types[name])
  end), "; ")
end

-- How well an exchange serves as an example: it is short, varied, and has nothing empty.
---@param request sim.Message
---@return number
local function merit_of(request)
  local merit = 0
  for _, message in ipairs({ request, request.reply }) do
    local text, is_seen = body_text(message.body), {}
    for word in text:gsub("%d+", "0"):gmatch("[%w%[%],]?[%w%[%]]+") do
      merit, is_seen[word] = merit + (is_seen[word] and 0.1 or 1), true
    end
    merit = merit - math.max(0, #text - WIDEST) / 4 - (text:find("[%[{][%]}]") and 10 or 0)
  end
  return merit
end

-- The best exchange for each type of request, and then for each error.
---@param run sim.Run
---@return sim.Message[]
local function examples_of(run)
  local types, errors, best, merits = {}, {}, {}, {}
  for _, request in ipairs(journal.read(run).messages) do
    if request.is_clients and request.reply then
      local code, merit = request.reply.body.code, merit_of(request)
      local key = code or request.kind
      if not best[key] then
        table.insert(code and errors or types, key)
      end
      if merit > (merits[key] or -math.huge) then
        best[key], merits[key] = request, merit
      end
    end
  end
  return lists.map(lists.append(types, errors), function(key) return best[key] end)
end

---@param requests sim.Message[]
---@return string
local function exchanges_text(requests)
  local lines = { "```text" }
  for _, request in ipairs(requests) do
    lines[#lines + 1] = "-> " .. body_text(request.body)
    lines[#lines + 1] = "<- " .. body_text(assert(request.reply).body)
  end
  return table.concat(lines, "\n") .. "\n```"
end

--- The requests of a workload with their fields, and an example of each.
---@param workload string
---@return string
function messages.of_workload(workload)
  local run = run_of(workload)
  local rules, lines = run.rules, { "| request | request fields | reply | reply fields |",
    "| --- | --- | --- | --- |" }
  local examples = lists.filter(examples_of(run), function(request)
    return request.kind ~= "init"
  end)
  local answered = lists.filter(examples, function(request) return not request.reply.body.code end)
  assert(#answered == #sorted.keys(rules.checks), workload .. ": a request has no example")
  for _, request in ipairs(answered) do
    local operation, asked, replied = rules.operations[request.kind], {}, {}
    local known = request_schemas(operation)
    for _, name in ipairs(own_fields(request.body)) do
      asked[name] = known[name] and schema.describe(known[name]) or type_of(request.body[name])
    end
    for name, field in pairs(operation and operation.reply or rules.replies[request.kind]) do
      replied[name] = schema.describe(field)
    end
    lines[#lines + 1] = ("| `%s` | %s | `%s_ok` | %s |"):format(request.kind, fields_text(asked),
      request.kind, fields_text(replied))
  end
  return table.concat(lines, "\n") .. "\n\n" .. exchanges_text(examples)
end

--- The first two lines of a run, and the first request with its reply, whole.
---@return string
function messages.of_start()
  local lines = { "```text" }
  for _, message in ipairs(table.move(journal.read(run_of("echo")).messages, 1, 4, 1, {})) do
    message.body.all_started_in = nil -- only scripts get it
    lines[#lines + 1] = ('%s {"src":"%s","dest":"%s","body":%s}'):format(
      message.request and "<-" or "->", message.src, message.dest, body_text(message.body))
  end
  return table.concat(lines, "\n") .. "\n```"
end

local TSO_REQUESTS = { { type = "ts" }, { type = "ts" } }
local KV_REQUESTS = {
  { type = "read", key = "a" },
  { type = "write", key = "a", value = 1 },
  { type = "cas", key = "a", from = 1, to = 2 },
  { type = "cas", key = "a", from = 1, to = 3 },
  { type = "cas", key = "b", from = 0, to = 5, create_if_not_exists = true },
  { type = "read", key = "a" },
}

--- What a service answers to a few requests.
---@param name string
---@return string
function messages.of_service(name)
  local answer, requests = services.new(name, randoms.stream(1, name)), {}
  for i, body in ipairs(name == "lin-tso" and TSO_REQUESTS or KV_REQUESTS) do
    local reply = answer(body, "n0")
    body.msg_id, reply.in_reply_to = i, i
    requests[i] = { body = body, reply = { body = reply } }
  end
  return exchanges_text(requests)
end

--- The table of error codes.
---@return string
function messages.errors()
  local lines = { "| code | name | definite | meaning |", "| --- | --- | --- | --- |" }
  for _, code in ipairs(sorted.keys(codes.by_code)) do
    local err = codes.by_code[code]
    if code < 1000 then
      lines[#lines + 1] = ("| %d | %s | %s | %s |"):format(code, err.name:gsub("_", "-"),
        err.definite and "yes" or "no", err.text)
    end
  end
  return table.concat(lines, "\n")
end

return messages
