-- A small Raft, whose leader answers reads without asking whether it still leads.
local node = require "hearsay"
local errors = require "hearsay.errors"

local term, voted, role, leader, deadline = 0, nil, "follower", nil, 0
local log, commit, data, clients, next_at, match = {}, 0, {}, {}, {}, {}

local function term_at(i) return log[i] and log[i].term or 0 end
local function postpone() deadline = node.now() + 0.5 + node.random() * 0.5 end
local function observe(t)
  if t > term then term, voted, role, leader = t, nil, "follower", nil end
end

local function execute(op)
  if op.type == "write" then data[op.key] = op.value return { type = "write_ok" } end
  if data[op.key] == nil then return errors.body(errors.new(20)) end
  if op.type == "read" then return { type = "read_ok", value = data[op.key] } end
  if data[op.key] ~= op.from then return errors.body(errors.new(22)) end
  data[op.key] = op.to
  return { type = "cas_ok" }
end

local function advance(to)
  while commit < to do
    commit = commit + 1
    local result, client = execute(log[commit].op), clients[commit]
    if client and client.term == log[commit].term then node.reply(client.msg, result) end
    clients[commit] = nil
  end
end

local function replicate(peer)
  if role ~= "leader" then return end
  local t, prev = term, next_at[peer] - 1
  local entries = table.move(log, prev + 1, #log, 1, {})
  local r = node.rpc(peer, { type = "append", term = t, prev = prev, prev_term = term_at(prev),
    entries = entries, commit = commit })
  if r then observe(r.term) end
  if not r or term ~= t or role ~= "leader" then return end
  if not r.ok then next_at[peer] = r.commit + 1 return end
  match[peer] = math.max(match[peer], prev + #entries)
  next_at[peer] = match[peer] + 1
  local n, count = match[peer], 1
  for _, p in ipairs(node.peers) do if match[p] >= n then count = count + 1 end end
  if count * 2 > #node.ids and term_at(n) == term then advance(n) end
end

local function campaign()
  term, voted, role, leader = term + 1, node.id, "candidate", nil
  postpone()
  local t, votes = term, 1
  for _, peer in ipairs(node.peers) do
    node.spawn(function()
      local r = node.rpc(peer, { type = "vote", term = t, last = #log, last_term = term_at(#log) })
      if r then observe(r.term) end
      if not (r and r.granted and term == t and role == "candidate") then return end
      votes = votes + 1
      if votes * 2 <= #node.ids then return end
      role, leader = "leader", node.id
      for _, p in ipairs(node.peers) do next_at[p], match[p] = #log + 1, 0 end
    end)
  end
end

node.on("vote", function(msg)
  local b = msg.body
  observe(b.term)
  local fresh = b.last_term > term_at(#log) or b.last_term == term_at(#log) and b.last >= #log
  local granted = b.term == term and fresh and (voted == nil or voted == msg.src)
  if granted then voted = msg.src postpone() end
  return { type = "vote_ok", term = term, granted = granted }
end)

node.on("append", function(msg)
  local b = msg.body
  observe(b.term)
  if b.term == term then role, leader = "follower", msg.src postpone() end
  if b.term < term or b.prev > #log or term_at(b.prev) ~= b.prev_term then
    return { type = "append_ok", term = term, ok = false, commit = commit }
  end
  for i, entry in ipairs(b.entries) do
    if term_at(b.prev + i) ~= entry.term then
      for j = #log, b.prev + i, -1 do log[j] = nil end
      log[b.prev + i] = entry
    end
  end
  advance(math.min(b.commit, b.prev + #b.entries))
  return { type = "append_ok", term = term, ok = true }
end)

local function request(msg)
  local b = msg.body
  local op = { type = b.type, key = b.key, value = b.value, from = b.from, to = b.to }
  if role ~= "leader" then
    if not leader or msg.src:sub(1, 1) == "n" then return nil, errors.new(11) end
    return node.rpc(leader, op)
  end
  if op.type == "read" and commit > 0 and term_at(commit) == term then return execute(op) end
  log[#log + 1] = { term = term, op = op }
  clients[#log] = { msg = msg, term = term }
end
for _, kind in ipairs({ "read", "write", "cas" }) do node.on(kind, request) end

node.on_init(function()
  postpone()
  node.every(0.05, function()
    if role ~= "leader" and node.now() > deadline then campaign() end
    for _, peer in ipairs(role == "leader" and node.peers or {}) do node.spawn(replicate, peer) end
  end)
end)
