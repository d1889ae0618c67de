-- One real Raft server, n0. The test plays the others: it decides what they send, and looks at what
-- n0 sends to them.

local json = require "hearsay.json"
local testing = require "hearsay.testing"

local Lab = {}
Lab.__index = Lab

local lab = { SCRIPT = "tests/lua/fixtures/raft.lua" }

-- Starts n0 among `count` servers, with arguments of the fixture and options of testing.start.
-- With `has_new_disk`, the test answers n0's surveys itself.
function lab.start(count, args, options)
  options = options or {}
  local is_new_group = not options.has_new_disk
  options.has_new_disk = nil
  options.nodes, options.args, options.init = { "n0" }, args, false
  local nodes = testing.start(lab.SCRIPT, options)
  local self = setmetatable({ nodes = nodes, ids = testing.ids(count), got = {},
    is_new_group = is_new_group }, Lab)
  for i = 2, count do
    local id = self.ids[i]
    nodes.world:add(id, "service", function(body)
      body.to = id
      if body.type == "raft_survey" and self.is_new_group then
        self:send(id, "raft_surveyed", { in_reply_to = body.msg_id, term = 0, is_whole = true,
          last = { term = 0, index = 0 } })
      else
        table.insert(self.got, body)
      end
    end)
  end
  self:init()
  self:run(0.001)
  return self
end

-- A server that was elected in term 1. Its first appends are still to be taken.
function lab.leader(count, args, options)
  local self = lab.start(count, args, options)
  self:elect()
  return self
end

-- Entries as a message has them.
function lab.entries(...)
  local list = json.array()
  for i, entry in ipairs({ ... }) do
    list[i] = json.array(entry)
  end
  return list
end

-- The command for a change that a client of n9 has asked for.
function lab.command(number, value, floor)
  return json.array({ "n9", number, floor or 1, value })
end

function Lab:init()
  assert(self.nodes:ask("n0", { type = "init", node_id = "n0", node_ids = self.ids,
    all_started_in = 0 }))
end

function Lab:restart()
  self.nodes:kill("n0")
  self.nodes.world:start("n0")
  self:init()
end

function Lab:run(seconds)
  self.nodes:run(seconds)
end

function Lab:look()
  return assert(self.nodes:ask("n0", { type = "look" }))
end

-- Sends n0 a message from a peer, and lets no time pass.
function Lab:send(id, type, fields)
  local body = { type = type, msg_id = 1 }
  for name, value in pairs(fields) do
    body[name] = value
  end
  self.nodes.world:send(id, "n0", body)
end

-- The same, and lets n0 handle it.
function Lab:tell(id, type, fields)
  self:send(id, type, fields)
  self:run(0.005)
end

-- Answers a request that `take` has returned.
function Lab:answer(request, fields)
  fields.in_reply_to, fields.version = request.msg_id, 2
  self:tell(request.to, request.type == "raft_vote" and "raft_voted" or "raft_appended", fields)
end

-- Takes the messages of a type that n0 has sent, to one peer or to all.
function Lab:take(type, id)
  local taken, rest = {}, {}
  for _, body in ipairs(self.got) do
    local is_meant = (not type or body.type == type) and (not id or body.to == id)
    table.insert(is_meant and taken or rest, body)
  end
  self.got = rest
  return taken
end

function Lab:take_last(type, id)
  return table.remove(self:take(type, id))
end

-- A peer leads in a term, and sends the entries after an index. Returns the reply.
function Lab:append(id, term, prev_index, prev_term, entries, commit)
  self:tell(id, "raft_append", { term = term, prev_index = prev_index, prev_term = prev_term,
    entries = entries or json.array(), commit = commit or 0 })
  return self:take_last("raft_appended")
end

-- A peer asks for a vote. Returns the reply.
function Lab:vote(id, term, last_index, last_term, is_trial)
  self:tell(id, "raft_vote", { term = term, last_index = last_index, last_term = last_term,
    is_trial = is_trial or false })
  return self:take_last("raft_voted")
end

-- Waits for n0's next candidacy, and has a majority grant it.
function Lab:elect()
  self:take()
  for _, is_trial in ipairs({ true, false }) do
    local asked
    self.nodes:eventually(1, function()
      self:run(0.003)
      asked = self:take("raft_vote")
      return asked[1]
    end)
    for i = 1, #self.ids // 2 do
      assert(asked[i].is_trial == is_trial)
      self:answer(asked[i], { term = asked[i].term - (is_trial and 1 or 0), is_granted = true })
    end
  end
  assert(self:look().is_leader)
end

-- A peer confirms the last append that it got.
function Lab:confirm(id, match)
  local append = assert(self:take_last("raft_append", id), "no append was sent")
  self:answer(append, { term = append.term, match = match or append.prev_index + #append.entries })
end

-- n1 forwards a change of its session 1 in term 1, and lets no time pass.
function Lab:forward(number, operation, fields)
  fields = fields or {}
  self:send("n1", "raft_forward", { term = fields.term or 1, session = 1, floor = 1,
    requests = { { number, fields.expires_ms or math.maxinteger, operation } } })
end

-- A client's request. Returns a table that gets its `reply` or `err`.
function Lab:ask(body)
  local answer = {}
  self.nodes.cluster:client():request("n0", body, 5, function(reply, err)
    answer.reply, answer.err = reply, err
  end)
  self:run(0.04) -- longer than a window
  return answer
end

return lab
