-- #full
-- The starters that new writes.

local shell = dofile("tests/helpers/shell.lua")

describe("a starter", function()
  local sh = shell.open(teardown)
  local REASONS = { ["1"] = "echoes wrong", ["2"] = "handed out more than once",
    ["3b"] = "values lost", ["4"] = "final reads wrong", ["5a"] = "offset",
    ["6a"] = "no txn succeeded", ["g-set"] = "values lost", ["lin-kv"] = "not linearizable" }
  -- A build takes seconds, so compiled languages try one challenge of each form of reply.
  local LANGUAGES = {
    { "python", "python3", "1", "2", "3b", "4", "5a", "6a", "g-set", "lin-kv" },
    { "js", "node", "3b", "5a", "6a" }, { "go", "go", "5a" }, { "rust", "cargo", "3b" },
  }

  for _, language in ipairs(LANGUAGES) do
    it("in " .. language[1] .. " runs, and fails for the right reason", function()
      if sh:run("command -v " .. language[2], { cwd = sh.folder }).status ~= 0 then
        return pending(language[2] .. " is not installed")
      end
      for i = 3, #language do
        local path = ("%s_%s"):format(language[1], i) .. ({ python = ".py", js = ".js", go = "",
          rust = "" })[language[1]]
        local function sim(words)
          return sh:run(shell.quote(sh.root .. "/sim") .. " " .. words, { cwd = sh.folder })
        end
        assert.equal(0, sim(("new %s --lang %s %s"):format(language[i], language[1], path)).status)
        local workload = require("sim.options.challenges").tasks[language[i]].options
          :match("%-w %S+")
        local ran = sim(("test %s %s --node-count 1 --rate 60 --time-limit 0.5 --quiet-time 0 "
          .. "--concurrency 2 --no-report"):format(path, workload))
        assert.equal(1, ran.status, ran.out .. ran.err)
        assert.matches("INVALID.*" .. REASONS[language[i]], (ran.out:gsub("%s+", " ")))
        assert.not_matches("[Mm]alformed", ran.out)
      end
    end)
  end

  it("is never written over a file, or for a solution", function()
    sh:write("mine_3b.py", "mine")
    local command = shell.quote(sh.root .. "/sim") .. " new 3b --lang python"
    assert.matches("mine_3b.py already exists", sh:run(command, { cwd = sh.folder }).err)
    assert.equal("mine", sh:read("mine_3b.py"))
    assert.equal(254, sh:run(command .. " --solution", { cwd = sh.folder }).status)
  end)
end)

-- Each edit is a pattern in the starter and its replacement. It does what a TODO says, and no more.
describe("a starter in Lua whose TODOs are done as they are worded", function()
  local sh = shell.open(teardown)
  local BROADCAST = { 'node.log%("got[^\n]*', [[
    if values:add(msg.body.message) then
      for _, id in ipairs(neighbours) do
        node.spawn(function()
          repeat until node.rpc(id, { type = "broadcast", message = msg.body.message })
        end)
      end
    end]] }
  local COUNTER = { "value = total }", "value = total + others() }", "local total = 0", [[%0
    local totals = {}
    local function others()
      local sum = 0
      for _, one in pairs(totals) do sum = sum + one end
      return sum
    end
    node.on("total", function(msg) totals[msg.src] = msg.body.total end)
    node.every(1, function()
      for _, id in ipairs(node.peers) do node.send(id, { type = "total", total = total }) end
    end)]] }
  local function txn(step)
    return { "node.on", "local store = {} %0", "node.log[^\n]*", step,
      'return nil, errors.new%("not_supported"%) %-%- TODO: ', "" }
  end
  local KAFKA = { "node.on", "local logs, committed = {}, {} %0",
    'node.log%("send[^\n]*', "local log = logs[msg.body.key] or {} logs[msg.body.key] = log "
      .. "table.insert(log, msg.body.msg)", "offset = 0", "offset = #log - 1",
    "local entries = {}", [[%0
      for i = msg.body.offsets[key] + 1, #(logs[key] or {}) do
        table.insert(entries, { i - 1, logs[key][i] })
      end]],
    'node.log%("commit[^\n]*', "committed[key] = math.max(committed[key] or 0, offset)",
    "offsets%[key%] = nil", "offsets[key] = committed[key]" }
  local APPEND = txn([[local key = operation[2]
    local list = store[key]
    if operation[1] == "r" then operation[3] = list and { table.unpack(list) } or json.null
    else store[key] = list or {} table.insert(store[key], operation[3]) end]])
  local STAR = { "msg.body.topology%[node.id%]",
    "node.id == node.ids[1] and node.peers or { node.ids[1] }" }
  local BATCHES = { 'node.log%("got[^\n]*', "take(msg.body.message)", "local neighbours = {}", [[%0
    local new = {}
    local function take(value) if values:add(value) then table.insert(new, value) end end
    node.on("batch", function(msg)
      for _, value in ipairs(msg.body.list) do take(value) end
      return { type = "batch_ok" }
    end)
    node.every(0.1, function()
      local body = { type = "batch", list = new }
      for _, id in ipairs(new[1] and neighbours or {}) do
        node.spawn(function() repeat until node.rpc(id, body) end)
      end
      new = {}
    end)]] }
  local FORWARD = { 'local node = require "hearsay"', [[local real = require "hearsay"
    local node = { on = function(name, fields, handler)
      real.on(name, fields, function(msg)
        if real.id == real.ids[1] then return handler(msg) end
        return real.rpc(real.ids[1], msg.body)
      end)
    end }]] }
  local COPY = { "node.on", [[local store, highest = {}, 0
    local function put(body)
      highest = math.max(highest, tonumber(body.stamp:match("%%d+")))
      for key, value in pairs(body.writes) do
        if not store[key] or store[key].stamp <= body.stamp then
          store[key] = { stamp = body.stamp, value = value }
        end
      end
      return { type = "copy_ok" }
    end
    node.on("copy", function(msg) return put(msg.body) end) %0]],
    "  for _, operation", [[local body = { type = "copy", writes = {},
      stamp = ("%%020d %%s"):format(highest + 1, node.id) } %0]],
    "node.log[^\n]*", [[local key = tostring(operation[2])
      if operation[1] == "w" then body.writes[key] = operation[3] put(body)
      else operation[3] = store[key] and store[key].value or json.null end]],
    'return nil, errors.new%("not_supported"%) %-%- TODO: ',
    "node.spawn(function() repeat until node.rpc(node.peers[1], body) end) " }
  local function both(first, second)
    return table.move(second, 1, #second, #first + 1, { table.unpack(first) })
  end
  local SMALL = " --rate 30 --time-limit 6 --nemesis-interval 2"
  local ONE_NODE = SMALL .. " --node-count 1 --concurrency 4"

  for _, case in ipairs({
    { "1", { '"TODO"', "msg.body.echo" }, SMALL },
    { "2", { "node.on", "local count = 0 %0", "  return { type",
      "count = count + 1 %0", "id = node.id }", 'id = node.id .. "-" .. count }' }, SMALL },
    { "3c", BROADCAST, SMALL }, { "4", COUNTER, SMALL }, { "pn-counter", COUNTER, SMALL },
    { "g-set", { "seen.new%(%)", [[%0
      node.on("all", function(msg) elements:merge(msg.body.list) end)
      node.every(1, function()
        for _, id in ipairs(node.peers) do node.send(id, { type = "all", list = elements }) end
      end)]] }, SMALL },
    { "3d", both(BATCHES, STAR) }, { "3e", both(BATCHES, STAR) },
    { "5a", KAFKA, SMALL }, { "5b", both(KAFKA, FORWARD), SMALL },
    { "6a", txn([[local key = operation[2]
      if operation[1] == "w" then store[key] = operation[3]
      else operation[3] = store[key] or json.null end]]), SMALL },
    { "6b", COPY, SMALL }, { "6c", COPY, SMALL },
    { "txn-list-append", both(APPEND, FORWARD), SMALL },
    { "lin-kv", { 'node.log%("cas.-"not_supported"%)', [[local value = values[msg.body.key]
      if value == nil then return nil, errors.new("key_does_not_exist") end
      if value ~= msg.body.from then return nil, errors.new("precondition_failed") end
      values[msg.body.key] = msg.body.to
      return { type = "cas_ok" }]] }, ONE_NODE },
  }) do
    local name, edits, options = table.unpack(case)
    it("passes " .. name, function()
      local sim, file = shell.quote(sh.root .. "/sim"), "mine_" .. name .. ".lua"
      sh:run(("%s new %s %s"):format(sim, name, file), { cwd = sh.folder })
      local is_harder = name:find("^3[de]$") or name:find("^[56][bc]$") or name:find("^txn")
      assert.equal(is_harder ~= nil, sh:read(file):find("TODO, once the code below is done") ~= nil)
      local text = sh:read(file):match("\nlocal .*")
      for i = 1, #edits, 2 do
        local edited, count = text:gsub(edits[i], edits[i + 1], 1)
        assert.equal(1, count, edits[i])
        text = edited
      end
      sh:write(file, text)
      local command = options and "%s test --challenge %s %s" .. options .. " --strict --no-report"
        or "%s challenge %s %s --seeds 1" -- only that judges the limits
      local ran = sh:run(command:format(sim, name, file), { cwd = sh.folder })
      assert.equal(0, ran.status, ran.out .. ran.err)
      assert.not_matches("Script errors", ran.out)
    end)
  end
end)
