--- The scripts that `new` writes for the challenges: the task, the messages, and handlers that
--- answer in the right form but solve nothing.

local layout = require "cli.layout"
local program = require "cli.program"

local starters = {
  --- The failure detector has a starter script like a challenge. It is not a challenge, because
  --- Maelstrom lacks its workload.
  MEMBERSHIP = { name = "membership", title = "Failure detector", script = "membership/swim",
    options = "-w membership --node-count 5 --time-limit 30 "
      .. "--faults partition:n0+n1@5-15,crash:n2@20-21" },
}

local WIDTH = 97 -- columns of a comment's text

local TASKS = {
  ["1"] = "Reply to each echo with the value that it carries.",
  ["2"] = "Answer each generate with an id that no node has given out before. Keep answering "
    .. "while the network is partitioned.",
  ["3a"] = "One node: remember the value of each broadcast, and return them all for a read.",
  ["3b"] = "Five nodes: a value that is broadcast to one node must soon appear in the reads of "
    .. "every node. The network loses no messages in this challenge.",
  ["3c"] = "Five nodes: a value that is broadcast to one node must appear in the reads of every "
    .. "node, although partitions lose messages.",
  ["3d"] = "25 nodes, 100 ms apart: a broadcast value must quickly appear in the reads of every "
    .. "node. You may ignore the suggested topology. No value may be lost in a partition.",
  ["3e"] = "25 nodes, 100 ms apart: a broadcast value must reach every node with few messages. "
    .. "You may ignore the suggested topology. No value may be lost in a partition.",
  ["4"] = "Three nodes share a counter, despite partitions. A read may lag, but in the end every "
    .. "node must return the sum of all adds. You may use Maelstrom's seq-kv, through hearsay.kv.",
  ["5a"] = "One node keeps a log for each key. Offsets grow, and may have gaps. A poll must not "
    .. "skip a message that was acknowledged.",
  ["5b"] = "Two nodes share a log for each key: no offset is assigned twice, and no poll skips a "
    .. "message. You may use Maelstrom's lin-kv, through hearsay.kv.",
  ["5c"] = "Two nodes share a log for each key: no offset is assigned twice, and no poll skips a "
    .. "message. Use as few messages between nodes as you can.",
  ["6a"] = "One node runs transactions over registers. Fill in the value of each read.",
  ["6b"] = "Two nodes run transactions and copy the writes to each other. Both keep answering in "
    .. "a partition. The writes of two transactions must be in the same order on all keys.",
  ["6c"] = "Two nodes run transactions and keep answering in a partition. No transaction may read "
    .. "a value that was aborted, or that its writer later overwrote in the same transaction.",
  ["g-set"] = "Five nodes share a set that only grows, despite partitions. In the end every node "
    .. "must return every element.",
  ["pn-counter"] = "Five nodes share a counter that goes up and down, despite partitions. In the "
    .. "end every node must return the sum of all adds.",
  ["txn-list-append"] = "Two nodes run strictly serializable transactions over lists: they must "
    .. "take effect one after the other, each between its request and its reply.",
  ["lin-kv"] = "Three nodes keep linearizable registers, despite partitions. Reply with error 20 "
    .. "for a missing key, and with error 22 for a cas that finds another value.",
  membership = "Each node finds out which others are down. In the end every running node must list "
    .. "the crashed nodes as dead and all others as alive, even after a partition or a restart.",
}

-- Challenges with the same workload share their starter code. These texts say what a harder
-- challenge needs beyond the TODOs in that code.
local STAR = "the suggested grid has too many hops. Use a star: the first node has all others as "
  .. "neighbours, and they have only the first. Then collect the new values, and send them "
  .. "together ten times a second."
local FORWARD = "the nodes must agree. The simplest way: only the first node keeps data. The "
  .. "other passes each request on to it, and returns its reply."
local COPY = "the other node needs the writes too. Send those of a transaction in one message, and "
  .. "repeat it until it is answered. Stamp them with a number above all that the node has seen, "
  .. "and with its id. Keep for each key the write with the highest stamp."
local NEXT_STEPS = {
  ["3d"] = STAR, ["3e"] = STAR,
  ["5b"] = FORWARD, ["5c"] = FORWARD, ["txn-list-append"] = FORWARD,
  ["6b"] = COPY, ["6c"] = COPY,
}

-- For each workload: its requests and their replies, a sample request for a unit test, and the
-- starter's code.
local FORMS = {}

FORMS.echo = {
  request = '{ type = "echo", echo = "hi" }',
  messages = { { 'echo {echo = "hi"}', 'echo_ok {echo = "hi"}' } },
  code = [[
local node = require "hearsay"

node.on("echo", function(msg)
  node.log("got %s", msg.body.echo)
  return { type = "echo_ok", echo = "TODO" } -- TODO: return the request's echo
end)
]],
}

FORMS["unique-ids"] = {
  request = '{ type = "generate" }',
  messages = { { "generate", "generate_ok {id = any value}" } },
  code = [[
local node = require "hearsay"

node.on("generate", function()
  -- TODO: return an id that no node has returned before, such as node.id and a counter.
  return { type = "generate_ok", id = node.id }
end)
]],
}

FORMS.broadcast = {
  request = '{ type = "broadcast", message = 7 }',
  messages = {
    { 'topology {topology = {n0 = {"n1"}, ..}}', "topology_ok" },
    { "broadcast {message = 7}", "broadcast_ok" },
    { "read", "read_ok {messages = {7, 8}}" },
  },
  code = [[
local node = require "hearsay"
local seen = require "hearsay.seen"

local values = seen.new() -- a set; in a message it is a list
local neighbours = {}

-- A node that Maelstrom restarts gets no topology message.
node.on_init(function() neighbours = node.peers end)

node.on("topology", function(msg)
  neighbours = msg.body.topology[node.id]
  return { type = "topology_ok" }
end)

node.on("broadcast", { message = "any" }, function(msg)
  -- TODO: keep the value: values:add(value) returns true if it is new. Pass only a new value on to
  -- the neighbours, with node.send(id, body). Where partitions lose messages, repeat
  -- node.rpc(id, body) inside node.spawn until it returns a reply.
  node.log("got %s, and have %d neighbours", msg.body.message, #neighbours)
  return { type = "broadcast_ok" }
end)

node.on("read", function()
  return { type = "read_ok", messages = values }
end)
]],
}

FORMS["g-counter"] = {
  request = '{ type = "add", delta = 3 }',
  messages = { { "add {delta = 3}", "add_ok" }, { "read", "read_ok {value = 12}" } },
  code = [[
local node = require "hearsay"

local total = 0

node.on("add", { delta = "integer" }, function(msg)
  -- TODO: the other nodes must count it too, and partitions lose messages. So send this node's own
  -- total to node.peers again and again, with node.every and a message type of your own.
  total = total + msg.body.delta
  return { type = "add_ok" }
end)

node.on("read", function()
  return { type = "read_ok", value = total } -- TODO: add the last total of each other node
end)
]],
}

FORMS["pn-counter"] = FORMS["g-counter"]

FORMS["g-set"] = {
  request = '{ type = "add", element = 3 }',
  messages = { { "add {element = 3}", "add_ok" }, { "read", "read_ok {value = {3, 5}}" } },
  code = [[
local node = require "hearsay"
local seen = require "hearsay.seen"

local elements = seen.new()

node.on("add", { element = "any" }, function(msg)
  -- TODO: the other nodes must get it too, and partitions lose messages. So send the set to
  -- node.peers again and again, with node.every. They call elements:merge(list).
  elements:add(msg.body.element)
  return { type = "add_ok" }
end)

node.on("read", function()
  return { type = "read_ok", value = elements }
end)
]],
}

FORMS["lin-kv"] = {
  request = '{ type = "write", key = 1, value = 4 }',
  messages = {
    { "read {key = 1}", "read_ok {value = 3}" },
    { "write {key = 1, value = 4}", "write_ok" },
    { "cas {key = 1, from = 4, to = 2}", "cas_ok" },
  },
  code = [[
local errors = require "hearsay.errors"
local node = require "hearsay"

local values = {} -- TODO: all nodes must agree on these

node.on("read", { key = "any" }, function(msg)
  local value = values[msg.body.key]
  if value == nil then
    return nil, errors.new("key_does_not_exist")
  end
  return { type = "read_ok", value = value }
end)

node.on("write", { key = "any", value = "any" }, function(msg)
  values[msg.body.key] = msg.body.value
  return { type = "write_ok" }
end)

node.on("cas", { key = "any", from = "any", to = "any" }, function(msg)
  -- TODO: if the key has the value `from`, set it to `to`, and return { type = "cas_ok" }.
  -- Otherwise the error is key_does_not_exist or precondition_failed.
  node.log("cas of key %s", msg.body.key)
  return nil, errors.new("not_supported")
end)
]],
}

FORMS.kafka = {
  request = '{ type = "send", key = "k", msg = 9 }',
  messages = {
    { 'send {key = "k", msg = 9}', "send_ok {offset = 4}" },
    { "poll {offsets = {k = 4}}", "poll_ok {msgs = {k = {{4, 9}, {5, 2}}}}" },
    { "commit_offsets {offsets = {k = 5}}", "commit_offsets_ok" },
    { 'list_committed_offsets {keys = {"k"}}', "list_committed_offsets_ok {offsets = {k = 5}}" },
  },
  code = [[
local node = require "hearsay"

node.on("send", { key = "string", msg = "any" }, function(msg)
  -- TODO: append msg.body.msg to the log of its key, and return its offset there.
  node.log("send to key %s", msg.body.key)
  return { type = "send_ok", offset = 0 }
end)

node.on("poll", { offsets = "object" }, function(msg)
  local msgs = {}
  for key in pairs(msg.body.offsets) do
    -- TODO: append { offset, message } for each message of the key, from the given offset on.
    local entries = {}
    if #entries > 0 then -- an empty list can crash Maelstrom's checker
      msgs[key] = entries
    end
  end
  return { type = "poll_ok", msgs = msgs }
end)

node.on("commit_offsets", { offsets = "object" }, function(msg)
  for key, offset in pairs(msg.body.offsets) do
    node.log("commit %s of key %s", offset, key) -- TODO: remember the highest offset of each key
  end
  return { type = "commit_offsets_ok" }
end)

node.on("list_committed_offsets", { keys = "array" }, function(msg)
  local offsets = {}
  for _, key in ipairs(msg.body.keys) do
    offsets[key] = nil -- TODO: the offset that you remembered, if there is one
  end
  return { type = "list_committed_offsets_ok", offsets = offsets }
end)
]],
}

FORMS["txn-rw-register"] = {
  request = '{ type = "txn", txn = { { "w", 2, 6 } } }',
  messages = {
    { 'txn {txn = {{"r", 1, null}, {"w", 2, 6}}}', 'txn_ok {txn = {{"r", 1, 3}, {"w", 2, 6}}}' },
  },
  code = [[
local errors = require "hearsay.errors"
local json = require "hearsay.json"
local node = require "hearsay"

node.on("txn", { txn = "array" }, function(msg)
  for _, operation in ipairs(msg.body.txn) do
    -- TODO: store the value of a "w"; put the stored value into operation[3] of an "r".
    -- If the key has none, put json.null there: nil would shorten the list.
    node.log("%s of key %s: %s", operation[1], operation[2], json.encode(operation[3]))
  end
  return nil, errors.new("not_supported") -- TODO: return { type = "txn_ok", txn = msg.body.txn }
end)
]],
}

FORMS["txn-list-append"] = {
  request = '{ type = "txn", txn = { { "append", 1, 6 } } }',
  messages = {
    { 'txn {txn = {{"append", 1, 6}, {"r", 1, null}}}',
      'txn_ok {txn = {{"append", 1, 6}, {"r", 1, {6}}}}' },
  },
  code = FORMS["txn-rw-register"].code:gsub('store the value of a "w"; put the stored value',
    'store the value of an "append"; put a copy of the list'),
}

FORMS.membership = {
  request = '{ type = "members" }',
  messages = { { "members", 'members_ok {suspect = {"n1"}, dead = {"n2"}}' } },
  code = [[
local json = require "hearsay.json"
local node = require "hearsay"

node.on_init(function()
  node.every(1, function()
    for _, id in ipairs(node.peers) do
      node.send(id, { type = "heartbeat" })
    end
  end)
end)

node.on("heartbeat", function(msg)
  node.log("%s is alive at %s", msg.src, node.now()) -- TODO: remember that
end)

node.on("members", function()
  -- TODO: list as dead the peers that have been silent for a few seconds, or since the start.
  return { type = "members_ok", suspect = json.array(), dead = json.array() }
end)
]],
}

---@param lines string[] the list to which the text is appended as comment lines
---@param text string
local function add_paragraph(lines, text)
  for _, line in ipairs(layout.wrap(text, WIDTH)) do
    lines[#lines + 1] = "-- " .. line
  end
  lines[#lines + 1] = "--"
end

--- The first line of a starter.
---@param task table one of sim.options.challenges.tasks
---@return string
function starters.heading(task)
  return ("%s %s: %s"):format(task == starters.MEMBERSHIP and "Workload" or "Challenge", task.name,
    task.title)
end

--- The paragraphs that say what a challenge asks for.
---@param task table one of sim.options.challenges.tasks
---@return string[]
function starters.task_text(task)
  local limits, step = task.limits, NEXT_STEPS[task.name]
  local paragraphs = { TASKS[task.name] }
  if limits then
    table.insert(paragraphs, ("Stay below %d messages between nodes per operation, a median "
      .. "latency of %d ms, and a maximum of %d ms."):format(limits.servers, limits.median,
      limits.most))
  end
  if step then
    table.insert(paragraphs, "TODO, once the code below is done: " .. step)
  end
  return paragraphs
end

--- Returns the starter script of a challenge.
---@param task table one of sim.options.challenges.tasks
---@param command string the command that judges the script
---@param path string the path that the script is written to
---@return string
function starters.script(task, command, path)
  local form = FORMS[task.options:match("%-w (%S+)")]
  local lines = { "-- " .. starters.heading(task), "--" }
  for _, paragraph in ipairs(starters.task_text(task)) do
    add_paragraph(lines, paragraph)
  end
  local width = 0
  for _, pair in ipairs(form.messages) do
    width = math.max(width, #pair[1])
  end
  lines[#lines + 1] = "-- Clients send these messages, and expect these replies:"
  for _, pair in ipairs(form.messages) do
    lines[#lines + 1] = ("--   %s -> %s"):format(layout.pad(pair[1], width), pair[2])
  end
  lines[#lines + 1] = "--"
  lines[#lines + 1] = ("-- A unit test is a file like this, which `%s --lua` runs:"):format(
    program.node)
  lines[#lines + 1] = ('--   local nodes = require("hearsay.testing").start(%s)')
    :format(("%q"):format(layout.clean(path)))
  lines[#lines + 1] = ('--   assert(nodes:ask("n0", %s))'):format(form.request)
  return ("%s\n--\n-- Next: %s\n\n%s"):format(table.concat(lines, "\n"), command, form.code)
end

return starters
