-- Plays programs, and prints what they did. It must also run in the last release.
--
--     ./node --lua play.lua PROGRAM..
--
-- The lines of a program that begin with `--:` are its steps:
--
--     nodes 3 [disk]        starts a simulated cluster of the program
--     n0 TYPE [FIELDS]      sends that node a request, and prints the reply; FIELDS is JSON
--     run SECONDS, heal, isolate ID, restart ID..
--     stored NAME           prints the entries of that log on each node's disk
--     process [OPTIONS]     sends all requests of the program to a real process, as node n0
--     test OPTIONS          runs `./sim test` on the program, and prints its mark
--     $ COMMAND             prints the output and the status of a command

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local READER = [[
local log, node = require "hearsay.log", require "hearsay"
node.on("entries", function(msg)
  local logs <close> = assert(log.open(msg.body.name))
  local entries = {}
  for _, key in ipairs(logs:keys()) do entries[key] = logs:entries(key) end
  return { type = "entries_ok", entries = entries }
end)]]

-- The host words these errors, and a release may add a hint to them.
local HAS_FREE_TEXT = { [0] = true, [10] = true, [12] = true, [13] = true }

local function write(path, text)
  local file <close> = assert(io.open(path, "wb"))
  assert(file:write(text))
end

local function say(play, format, ...)
  print(play.program .. "\t" .. format:format(...))
end

local function reply_text(body)
  body.in_reply_to, body.msg_id = nil, nil
  if body.type == "error" and HAS_FREE_TEXT[body.code] then
    body.text = nil
  end
  return json.encode(body, true)
end

local function body_of(words)
  local message_type, fields = words:match("^(%S+) ?(.*)")
  local body = fields == "" and {} or assert(json.decode(fields))
  body.type = message_type
  return body
end

local function ask(play, id, words)
  local reply, err = play.nodes:ask(id, body_of(words))
  say(play, "%s %s: %s", id, words:match("%S+"),
    reply_text(reply or { type = "error", code = err.code, text = err.text }))
end

local STEPS = {}

function STEPS.nodes(play, words)
  play.nodes = testing.start(play.program, { nodes = tonumber(words:match("%d+")), latency = 5,
    strict = false, disk = words:find("disk") and true })
end

function STEPS.run(play, seconds)
  play.nodes:run(tonumber(seconds))
end

function STEPS.heal(play)
  play.nodes:heal()
end

function STEPS.isolate(play, id)
  play.nodes:isolate(id)
end

function STEPS.restart(play, words)
  local ids = {}
  for id in words:gmatch("%S+") do
    table.insert(ids, id)
  end
  play.nodes:restart(ids)
end

function STEPS.stored(play, name)
  write("reader.lua", READER)
  for _, id in ipairs(play.nodes.ids) do
    local reader = testing.start("reader.lua")
    reader:kill("n0")
    reader:file("n0", name, (assert(play.nodes:file(id, name), "no such file")))
    reader:start("n0")
    local reply = assert(reader:ask("n0", { type = "entries", name = name }))
    say(play, "%s stored %s", id, json.encode(reply.entries, true))
  end
end

function STEPS.process(play, options)
  local bodies = { { type = "init", node_id = "n0", node_ids = { "n0" } } }
  for _, step in ipairs(play.steps) do
    if step.name == "n0" then
      table.insert(bodies, body_of(step.words))
    end
  end
  local lines = {}
  for i, body in ipairs(bodies) do
    body.msg_id = i
    lines[i] = json.encode({ src = "c1", dest = "n0", body = body }) .. "\n"
  end
  write("input.jsonl", table.concat(lines))
  local pipe = assert(io.popen(("./node %s %s <input.jsonl 2>/dev/null")
    :format(options, play.program)))
  local replies = {}
  for line in pipe:lines() do
    local body = assert(json.decode(line)).body
    local number = body.in_reply_to
    replies[number] = reply_text(body)
  end
  for i = 2, #bodies do
    say(play, "process %s: %s", bodies[i].type, replies[i])
  end
  say(play, "process: status %d", select(3, pipe:close()))
end

function STEPS.test(play, options)
  local pipe = assert(io.popen(("./sim test %s %s 2>&1"):format(play.program, options)))
  local screen = pipe:read("a")
  say(play, "test: %s, status %d", screen:match("(%S+ %u*VALID)") or screen:match("UNKNOWN"),
    select(3, pipe:close()))
end

STEPS["$"] = function(play, command)
  local pipe = assert(io.popen(command))
  for line in pipe:lines() do
    say(play, "$ %s", line)
  end
  say(play, "$ status %d", select(3, pipe:close()))
end

local function play_steps(play)
  for _, step in ipairs(play.steps) do
    if STEPS[step.name] then
      STEPS[step.name](play, step.words)
    elseif play.nodes then
      ask(play, step.name, step.words)
    end
  end
end

for _, program in ipairs(arg) do
  local play = { program = program, steps = {} }
  for line in io.lines(program) do
    local name, words = line:match("^%-%-: (%S+) ?(.*)")
    if name then
      table.insert(play.steps, { name = name, words = words })
    end
  end
  assert(play.steps[1], program .. " has no steps")
  local ok, err = pcall(play_steps, play)
  if not ok then
    say(play, "raised: %s", tostring(err):match("[^\n]*"))
  end
end
