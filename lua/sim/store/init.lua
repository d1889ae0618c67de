--- The folder of a run, `store/<workload>/<time>/`: writes it, and reads it back. The module
-- sim.store.files describes the files.
--
-- The files may have been edited, cut off by a full disk or written by another version, so all of
-- them are checked. Each reader returns the value, or nil and one sentence that names the file, the
-- line and the problem.
-- @module sim.store

local arguments = require "sim.store.arguments"
local declared = require "sim.services.declared"
local extension = require "sim.base.extension"
local drops = require "sim.record.drops"
local failure = require "sim.base.failure"
local folders = require "sim.store.folder"
local format = require "sim.base.format"
local frozen = require "sim.record.frozen"
local groups = require "sim.run.groups"
local ignored_cas = require "sim.diagnosis.ignored_cas"
local incidents = require "sim.record.incidents"
local jepsen = require "sim.store.jepsen"
local jepsen_history = require "sim.store.jepsen_history"
local json = require "hearsay.json"
local keys = require "sim.store.keys"
local kinds = require "sim.base.kinds"
local late_replies = require "sim.diagnosis.late_replies"
local lists = require "sim.base.lists"
local measures = require "sim.run.measures"
local membership = require "sim.checkers.membership"
local migration = require "sim.store.run_migration"
local mute_nodes = require "sim.diagnosis.mute_nodes"
local node_events = require "sim.record.events"
local partition = require "sim.nemesis.partition"
local overwrites = require "sim.services.overwrites"
local pending = require "sim.diagnosis.pending"
local policy = require "sim.verdict.policy"
local printer = require "sim.options.printer"
local program = require "cli.program"
local profile = require "sim.show.profile"
local provenance = require "sim.run.provenance"
local read_texts = require "sim.store.read_texts"
local reads = require "sim.base.reads"
local results = require "sim.run.results"
local roles = require "sim.server.roles"
local schema = require "sim.base.schema"
local screen = require "sim.show.screen"
local services = require "sim.services"
local sorted = require "hearsay.sorted"
local sources = require "sim.base.sources"
local spread_schema = require "sim.spread.schema"
local system = require "sim.base.system"
local timing = require "sim.record.timing"
local unanswered = require "sim.diagnosis.unanswered"
local user_text = require "hearsay.internal.user_text"
local value = require "sim.base.value"
local verdicts = require "sim.show.verdict"
local workloads = require "sim.workloads"

local FORMAT = 2 -- the version of run.json; sim.store.run_migration converts older runs
local EMPTY_LOGS = 10000 -- a cluster with more nodes stores none
local HISTORY_IN_MEMORY = 32 << 20 -- bytes; a longer history.jsonl is written line by line

local store = {}

local any, integer, text = schema.any, schema.integer, schema.text
local need = failure.need

local function whole(v, path)
  return integer(v, path) or v < 0 and path .. " is below 0" or nil
end

local function one_of(list)
  return function(v, path)
    local found, hint = kinds.one_of(list)(tostring(v))
    return not found and ("%s is %s; %s"):format(path, json.encode(v, true), hint) or nil
  end
end

-- An object that may have other fields, which nobody reads.
local function object(fields, optional)
  return schema.object(fields, optional, any)
end

local COUNTS = object({ sent = whole, received = whole })

-- The fields of a run that run.json has as they are; the others are `arguments`, `format`, `nodes`
-- for a real cluster, and `sources`: the names of the user's files, whose copies are sources/1, ..
local KEPT = {
  workload = text, script = text, start_us = whole, duration_us = integer,
  counts = object({ clients = COUNTS, servers = COUNTS }),
  faults = schema.list(object({
    number = whole, fault = text, text = text, from_us = integer, to_us = integer,
  }, { silenced = schema.list(text), cut = schema.map(schema.list(text)),
    walls = schema.list(object({ receivers = schema.list(text), senders = schema.list(text) })),
    struck = schema.list(text), effects = whole,
    absences = schema.list(object({ node = text, from_us = whole },
      { to_us = whole, text = text })) })),
  problems = schema.list(object({ node = text, time = integer, text = text })),
  warnings = schema.list(object({ kind = text, count = whole, node = text, text = text },
    { time = integer, summary = text, cause = text })),
}
local KEPT_IF_THERE = {
  story = schema.list(object({ time = integer, kind = text, text = text }, { node = text,
    ["is-folded"] = schema.any,
    lines = schema.list(object({ text = text }, { line = integer, file = text,
      ["is-change"] = schema.any, ["is-source"] = schema.any, values = text, brief = text })),
    ran = schema.list(object({ line = integer }, { file = text })),
    files = schema.list(object({ title = text, text = schema.list(text) },
      { file = text, unrun = schema.list(integer) })),
    arrows = schema.list(object({ src = text, dest = text, kind = text, sent = integer },
      { received = integer, id = integer, drop = text })) })),
  dead_tasks = schema.list(object({ node = text, time = integer, place = text, text = text,
    count = integer })),
  spread = spread_schema.figures, picture = spread_schema.picture,
  measures = measures.schema, measure_pictures = measures.pictures_schema, groups = groups.schema,
  views = membership.schema, roles = roles.schema, policy = one_of(policy.NAMES),
  provenance = provenance.schema, events = node_events.schema, incidents = incidents.schema,
  wait = timing.wait_schema, slow_reply = timing.slow_reply_schema, challenge = text,
  pending = pending.schema, services = declared.schema, overwrites = overwrites.schema,
  unanswered = unanswered.schema, mute_nodes = mute_nodes.schema,
  late_replies = late_replies.schema, ignored_cas = ignored_cas.schema,
  date = text, verdict = text, fingerprint = text, interrupted = schema.exactly(true),
  has_compared_replicas = schema.exactly(true),
  has_recovered = schema.exactly(true), has_no_read_back = schema.exactly(true),
  has_link_latencies = schema.exactly(true),
  stale_reads = schema.list(object({ node = text, time_us = integer, key = text, seen = text,
    newest = text, effect = text }, { read = object({ process = integer, time = integer }) })),
  contents = schema.list(object({ node = text, values = schema.list(schema.tuple(any, any)) },
    { error = text })),
}

-- A fault as run.json has it: the partition of a large cluster has `walls` in place of `cut`.
local function stored_fault(window, run)
  if not window.cut or #run.opts.nodes <= partition.MANY then
    return window
  end
  local stored = {}
  for key, field in pairs(window) do
    stored[key] = field
  end
  local ids = lists.append(lists.append({}, run.opts.nodes), services.names_in(run))
  stored.cut, stored.walls = nil, partition.walls(window.cut, ids)
  return stored
end

-- The text of run.json.
function store.encode(run)
  local kept = { format = FORMAT, arguments = json.array(printer.words(run.opts)),
    nodes = run.opts.live and json.array(run.opts.nodes),
    sources = next(sources.all()) and json.array(sorted.keys(sources.all())) }
  for _, fields in ipairs({ KEPT, KEPT_IF_THERE }) do
    for name in pairs(fields) do
      kept[name] = run[name]
    end
  end
  kept.roles, kept.services = run.opts.roles, run.services and declared.requests(run.services)
  json.array(run.faults)
  kept.faults = lists.map(run.faults, function(f) return stored_fault(f, run) end)
  return json.encode(kept, true) .. "\n"
end

-- The line of an operation in history.jsonl. `result` is its result as JSON, if that is known.
local function line_of(op, result)
  if not result then
    return json.encode(reads.whole(op), true) .. "\n"
  end
  local rest = {}
  for key, field in pairs(op) do
    rest[key] = field
  end
  rest.result = 0 -- json.raw would read the whole text again
  local line = json.encode(rest, true)
  local _, at = line:find('"result":0', 1, true)
  return line:sub(1, at - 1) .. result .. line:sub(at + 1) .. "\n"
end

-- The text of history.jsonl. For a long run it is a function that returns it piece by piece.
local function history_text(history, text_of)
  local at, lines, bytes = 0, {}, 0
  local function next_line()
    at = at + 1
    return history[at] and line_of(history[at], text_of(history[at]))
  end
  for line in next_line do
    lines[at], bytes = line, bytes + #line
    if bytes > HISTORY_IN_MEMORY then
      at = 0
      return next_line
    end
  end
  return table.concat(lines)
end

-- Adds the files that scripts for Maelstrom read. A history that is too long for memory is left
-- out, unless --edn asks for it.
local function add_maelstroms_files(run, texts, needs_edn, text_of)
  local has_history = needs_edn or type(texts["history.jsonl"]) == "string"
  for name, content in pairs(has_history and jepsen_history.texts(run, text_of) or {}) do
    texts[name] = content
  end
  texts["results.edn"] = jepsen.results(keys.results(run), run.workload)
  texts["jepsen.log"] = jepsen.log(run, texts["screen.txt"], texts["results.edn"], has_history)
end

-- Under test, each stored run is read back, so that no key is written that its readers refuse.
-- This raises an error and not a failure, so that no test can overlook it.
local function check_under_test(folder)
  if os.getenv("HEARSAY_CHECK_STORE") then
    local _, why = store.open(folder)
    assert(not why, why and "a stored run does not open: " .. why)
  end
end

--- Writes a run into a new folder, to which `latest` then points. The folder is named after the
-- time of day, with a suffix if that name is taken. Sets `run.store` to its path, and `run.date`.
-- Raises a failure if it cannot write, and then leaves no half-written folder.
-- @tparam table run
-- @tparam string root the folder of all runs
-- @tparam[opt] boolean needs_edn write history.edn however large it is
function store.save(run, root, needs_edn)
  local now = os.time()
  local name = run.workload:match("([^/]*)%.lua$") or run.workload -- a workload may be a file
  local place = folders.create(root, name, os.date("%Y%m%dT%H%M%S", now))
  run.store, run.date = root .. "/" .. place, os.date("%Y-%m-%d %H:%M", now)
  run.verdict = verdicts.line(verdicts.of(run))
  run.provenance = provenance.of(run)
  local text_of = read_texts.new()
  local texts = {
    ["run.json"] = store.encode(run),
    ["results.json"] = results.encode(keys.with_record(run)) .. "\n",
    ["history.jsonl"] = history_text(frozen.original(run.history), text_of),
    ["messages.jsonl"] = run.journal, ["drops.jsonl"] = run.drops,
    ["screen.txt"] = screen.render(run, { is_verbose = true }),
  }
  if run.profile then
    texts["profile.txt"] = profile.tables(run.profile)
    texts["profile.folded"] = profile.folded(run.profile)
  end
  add_maelstroms_files(run, texts, needs_edn, text_of)
  for i, source in ipairs(sorted.keys(sources.all())) do
    texts[("sources/%d"):format(i)] = sources.all()[source]
  end
  local client_host = run.cluster and run.cluster.servers and run.cluster.servers.client_host
  if client_host then
    texts["node-logs/client.log"] = run.logs[client_host]
  end
  for _, id in ipairs(run.opts.nodes) do
    local log = run.logs[id]
    if log ~= "" or #run.opts.nodes <= EMPTY_LOGS then
      texts["node-logs/" .. id:gsub("/", "%%2F") .. ".log"] = log
    end
  end
  local _, message = failure.catch(folders.fill, root, place, texts)
  run.store = system.exists(run.store) and run.store or nil
  need(not message, message)
  check_under_test(run.store)
end

local OPERATION = object({
  process = integer, worker = whole, node = text, f = text, invoke_us = whole, invoke_index = whole,
}, {
  final = schema.exactly(true), planned = schema.exactly(true), complete_us = whole,
  round = whole, complete_index = whole, outcome = one_of({ "ok", "fail", "info" }),
  error = object({ name = text, text = text }, { cause = object({ kind = text, text = text }) }),
})

-- Decodes an object and checks it. Returns it, or nil and what is wrong.
local function decode(encoded, check)
  local v, why = json.decode(encoded, true, true)
  if type(v) ~= "table" or json.is_array(v) then
    return nil, "not a JSON object" .. (why and ": " .. why or "")
  end
  why = check(v)
  return not why and v or nil, why
end

local function read(folder, name)
  local found, why = system.read(folder .. "/" .. name)
  need(found, why and ("%s: %s; expected the folder of a run, with the files that %s help format "
    .. "describes"):format(name, why:match("[^: ][^:]*$"), program.sim))
  found, why = user_text.decode(found)
  return need(found, why and ("%s: %s"):format(name, why))
end

local function read_copies(run, folder)
  local copies = {}
  for i, name in ipairs(run.sources or {}) do
    local found, why = system.read(("%s/sources/%d"):format(folder, i))
    copies[name] = need(found, why and ("sources/%d: %s"):format(i, why:match("[^: ][^:]*$")))
  end
  return copies
end

local function known_format(v, path)
  if math.type(v) == "integer" and v > FORMAT then
    return ("%s is %d, and this program knows formats 1 to %d; update it"):format(path, v, FORMAT)
  end
  return v ~= 1 and schema.exactly(FORMAT)(v, path) or nil
end

local function read_results(folder)
  local found, why = decode(read(folder, "results.json"), any)
  return need(found, why and "results.json: " .. why)
end

local function read_meta(encoded, folder)
  local run, why = decode(encoded, object({ format = known_format, arguments = schema.list(text) },
    { nodes = schema.list(text), sources = schema.list(text) }))
  if run then
    why = migration.reshape(run, function() return read_results(folder) end)
    need(not why, why and format.clean(why))
  end
  why = why or object(KEPT, KEPT_IF_THERE)(run)
  if not why and not extension.is_file(run.workload) then
    why = one_of(workloads.names)(run.workload, "workload")
  end
  if not why then
    migration.complete(run, folder)
    run.opts, why = arguments.parse(run, read_copies(run, folder))
    run.opts = run.opts and migration.options(run, run.opts)
    why = why and "arguments: " .. why or spread_schema.misfit(run.picture, #run.opts.nodes)
  end
  for _, window in ipairs(not why and run.faults or {}) do
    window.cut, window.walls = window.walls and partition.of_walls(window.walls) or window.cut, nil
  end
  return need(not why and run, why and "run.json: " .. format.clean(why))
end

--- Says what the readers of run.json would refuse in a run; nil if nothing.
function store.misfit(run)
  return select(2, decode(store.encode(run), object(KEPT, KEPT_IF_THERE)))
end

--- Reads run.json: a run without its history and journal. It may need other files of the folder.
function store.meta(encoded, folder)
  local run, why = failure.catch(read_meta, encoded, folder or ".")
  return run, why
end

-- Checks the times and indexes of an operation. Returns a message if they are wrong.
local function wrong_order(op)
  if (op.complete_us and op.complete_index and op.outcome) == nil then
    return (op.complete_us or op.complete_index or op.outcome)
      and "it has only some of complete_us, complete_index and outcome" or nil
  elseif op.complete_us < op.invoke_us or op.complete_index <= op.invoke_index then
    return "it ends before it begins"
  end
end

-- Puts operations in the order in which they began, and renumbers their events. Somebody may have
-- added lines, and checkers need distinct indexes.
local function put_in_order(history)
  local events = {}
  for _, op in ipairs(history) do
    for _, name in ipairs({ "invoke_index", op.complete_index and "complete_index" }) do
      events[#events + 1] = { op = op, name = name, place = op[name] }
    end
  end
  table.sort(events, function(a, b) return a.place < b.place end)
  for place, event in ipairs(events) do
    event.op[event.name] = place
  end
  table.sort(history, function(a, b) return a.invoke_index < b.invoke_index end)
  return history
end

-- Iterates over the lines of a text. It gives each line's number, the line without its newline, and
-- whether it had one. On the long lines of a set's reads this is much faster than a pattern.
local function each_line(content)
  local number, from = 0, 1
  return function()
    if from <= #content then
      local newline = content:find("\n", from, true) or #content + 1
      local line = content:sub(from, newline - 1)
      number, from = number + 1, newline + 1
      return number, line, newline <= #content
    end
  end
end

--- Reads history.jsonl: the operations of a workload, see sim.checkers.
function store.history(encoded, name)
  local workload, history = workloads.get(name), {}
  local keep = workload.spreads and reads.keeper() or function() end
  for number, line, is_ended in each_line(encoded) do
    if line:find("%S") then
      local op, why = decode(line, OPERATION)
      if not is_ended and value.decode(line) == nil then
        return nil, "history.jsonl: cut off: its last line is not complete"
      end
      why = why or wrong_order(op) or workloads.fault(workload, op)
      if why then
        return nil, ("history.jsonl, line %d: %s"):format(number, why)
      end
      history[#history + 1] = op
      keep(op)
    end
  end
  return put_in_order(history)
end

-- Returns the journal without blank lines, or nil and which line is not JSON. Takes a second for
-- 100,000 messages.
local function check_messages(journal)
  local lines = {}
  for number, line in each_line(journal) do
    if line:find("%S") then
      local event, why = value.decode(line)
      if event == nil then
        line = migration.message(line)
        event = value.decode(line)
      end
      if event == nil then
        return nil, ("messages.jsonl, line %d: not JSON: %s"):format(number, why)
      end
      lines[#lines + 1] = line .. "\n"
    end
  end
  return table.concat(lines)
end

local function read_run(folder)
  local run = need(store.meta(read(folder, "run.json"), folder))
  run.history = need(store.history(read(folder, "history.jsonl"), run.workload))
  run.services = run.services
    and declared.replay(declared.find(workloads.get(run.workload).services), run.services,
      run.opts.seed, run.start_us)
  run.journal = need(check_messages(read(folder, "messages.jsonl")))
  if system.exists(folder .. "/drops.jsonl") then
    run.drops = need(drops.check(read(folder, "drops.jsonl")))
  end
  run.results = read_results(folder)
  run.store = folder
  return run
end

--- Reads the folder of a run, see sim.run.runner. Its `results` are as the file has them, and there
-- are no `details`.
function store.open(folder)
  local ok, found = pcall(read_run, folder)
  if ok then
    return found
  end
  return nil, ("%s: %s"):format(folder, found)
end

return store
