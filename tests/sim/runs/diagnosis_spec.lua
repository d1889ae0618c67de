-- #full
-- A node that does not answer is told why, with the evidence.

local bench = dofile("tests/helpers/bench.lua")
local verdicts = require "sim.show.verdict"
local shell = dofile("tests/helpers/shell.lua")
local sorted = require "hearsay.sorted"

local function said(run)
  local texts = { bench.verdict(run) }
  for _, row in ipairs(verdicts.of(run).rows) do
    texts[#texts + 1] = row.label .. ": " .. row.text
  end
  return table.concat(texts, "\n")
end

describe("a process that does not answer init", function()
  local sh = shell.open(teardown)

  local function reply(src, dest, fields)
    return ([['{"src":"%s","dest":"%s","body":{"type":"init_ok"%s}}']]):format(src, dest, fields)
  end
  local RIGHT = reply("n0", "c0", ',"in_reply_to":1')

  -- What the program does after it has read init, and what the user is told.
  local cases = {
    silent = { ":", "it wrote nothing at all. Flush stdout" },
    unread = { ":", "it has not read its input, where ", reads = "" },
    newline = { "printf %s " .. RIGHT, 'without a newline, which must end each message: {"src"' },
    stderr = { "echo >&2 " .. RIGHT, "nothing to stdout, and its reply is on stderr" },
    missing = { "echo " .. reply("n0", "c0", ',"msg_id":1'), "has no in_reply_to" },
    spelling = { "echo " .. reply("n0", "c0", ',"InReplyTo":1'), 'says "InReplyTo", which must' },
    dashes = { "echo " .. reply("n0", "c0", ',"in-reply-to":1'), 'says "in-reply-to", which must' },
    string = { "echo " .. reply("n0", "c0", ',"in_reply_to":"1"'), 'is "1" in its reply, and must '
      .. "be the integer 1" },
    float = { "echo " .. reply("n0", "c0", ',"in_reply_to":1.0'), "is 1.0 in its reply" },
    null = { "echo " .. reply("n0", "c0", ',"in_reply_to":null'), "is null in its reply" },
    number = { "echo " .. reply("n0", "c0", ',"in_reply_to":0'), "is 0 in its reply, and must be "
      .. "the request's msg_id, 1" },
    swapped = { "echo " .. reply("c0", "n0", ',"in_reply_to":1'), "src and dest of its reply are "
      .. "not swapped" },
    crash = { "echo " .. reply("c0", "n0", ',"in_reply_to":1') .. "; read -r own; exit 1",
      "exited with status 1", "the error above; src and dest of its reply are not swapped" },
    itself = { "echo " .. reply("n0", "n0", ',"in_reply_to":1'), "dest must be the request's src" },
  }

  setup(function() -- each waits for ten seconds, so all run at once
    local commands = {}
    for i, name in ipairs(sorted.keys(cases)) do
      local script = sh:write(name .. ".sh",
        ("%s\n%s\nsleep 60\n"):format(cases[name].reads or "read -r init", cases[name][1]))
      commands[i] = ("./sim test %s -w echo --node-count 1 --no-report --store %s >%s &"):format(
        script, sh:path(name), sh:path(name .. ".txt"))
    end
    sh:run(table.concat(commands, "\n") .. "\nwait")
  end)

  for name, case in pairs(cases) do
    it("is told the cause: " .. name, function()
      local text = sh:read(name .. ".txt"):gsub("%s+", " ")
      for i = 2, #case do
        assert.matches(case[i], text, 1, true)
      end
      assert.equal(name == "silent", text:find("Flush") ~= nil)
    end)
  end
end)

describe("a request without a reply", function()
  local ECHO = [[
    node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
  ]]

  it("is blamed on the handler if the script stays silent", function()
    local text = said(bench.run("node.on('echo', function() end)\n", "--time-limit 1"))
    assert.matches('No reply: 5 "echo" requests .* handler at %S+:2 returned nothing each', text)
  end)

  it("is blamed on the fault first, if the handler has passed it on during a partition", function()
    local text = said(bench.run([[
      node.on("echo", function(msg) node.send(node.peers[1], { type = "copy", of = msg }) end)
      node.on("copy", function(msg) node.send(msg.src, { type = "copied", of = msg.body.of }) end)
      node.on("copied", function(msg) node.reply(msg.body.of, { type = "echo_ok" }) end)
    ]], "-w echo --node-count 2 --time-limit 1 --faults partition:n0@0-12"))
    assert.matches("No echo: [^\n]* cut off .*No reply: ", text)
  end)

  for fault, verb in pairs({ kill = "killed", pause = "paused" }) do
    it("is blamed on the nemesis that " .. verb .. " the node", function()
      local text = said(bench.run(ECHO,
        ("--node-count 1 --time-limit 1 --faults %s:n0@0-30"):format(fault)))
      assert.matches("; the nemesis had " .. verb .. " it from 0.000 s to ", text)
      assert.not_matches("handler", text)
    end)
  end

  it("is blamed on the partition if the node waits for a peer", function()
    local text = said(bench.run([[
      node.on("echo", function(msg)
        node.sleep(0.1)
        node.send(node.peers[1], { type = "pass", client = msg.src, id = msg.body.msg_id })
      end)
      node.on("pass", function() end)
    ]], "-w echo --node-count 2 --time-limit 1 --faults partition:n0@0-30"))
    assert.matches("; it was cut off from other nodes from 0.000 s", text)
  end)

  it("gives a warning if only some replies have the wrong number", function()
    local text = said(bench.run([[
      node.on("echo", function(msg)
        node.send(msg.src, { type = "echo_ok", echo = msg.body.echo, in_reply_to = 1 })
      end)
    ]], "--node-count 1 --time-limit 2"))
    assert.matches("^VALID.*Unmatched replies: n0 at .*in_reply_to is 1 in its reply, and must be "
      .. "the request's msg_id, 2", text)
  end)

  it("does not take a late reply for a wrong one", function()
    local text = said(bench.run([[
      node.on("txn", function(msg)
        node.sleep(6)
        return { type = "txn_ok", txn = msg.body.txn }
      end)
    ]], "-w txn-rw-register --node-count 1 --time-limit 12"))
    assert.not_matches("in_reply_to", text)
  end)
end)

describe("a reply that does not fit its request", function()
  local function answering(change)
    return said(bench.run(([[
      node.on("txn", function(msg)
        local txn = msg.body.txn
        for _, op in ipairs(txn) do %s end
        return { type = "txn_ok", txn = txn }
      end)
    ]]):format(change), "-w txn-list-append --node-count 1 --time-limit 2 --rate 50"))
  end

  it("is quoted, and heads a verdict that the checker cannot give", function()
    local text = answering("if op[1] == 'r' then op[1], op[3] = 'append', json.array() end")
    assert.matches("^INVALID: %d+ replies do not fit their requests", text)
    assert.matches('the read %["r",%d+,null%] came back as %["append",%d+,%[%]%]', text)
    assert.not_matches("0x", text)
  end)

  it("may have another key, another value or fewer steps", function()
    assert.matches("Wrong replies: .* came back as", answering("op[2] = op[2] + 100"))
    assert.matches("the append .* came back as", answering("if op[1] ~= 'r' then op[3] = 0 end"))
    assert.matches("the request had %d steps, and the reply has 1", answering("txn = { op }"))
    assert.not_matches("Wrong replies", answering(""))
  end)
end)

describe("registers", function()
  local function running(step, options)
    return said(bench.run(([[
      local db = {}
      node.on("txn", function(msg)
        for _, op in ipairs(msg.body.txn) do %s end
        return { type = "txn_ok", txn = msg.body.txn }
      end)
    ]]):format(step), "-w txn-rw-register --time-limit 3 --rate 100 " .. options))
  end
  local READ = " else op[3] = db[op[2]] or json.null end "
  local RIGHT = "if op[1] == 'w' then db[op[2]] = op[3]" .. READ

  for _, model in ipairs({ "strict-serializable", "read-committed" }) do
    it("that drop acknowledged writes have a defect under " .. model, function()
      local options = "--node-count 1 --max-txn-length 1 --consistency-models " .. model
      assert.matches("^INVALID: %d+ acknowledged writes are missing.*Dropped writes: ",
        running("if op[1] == 'w' then db[op[2]] = db[op[2]] or op[3]" .. READ, options))
      assert.not_matches("Dropped", running(RIGHT, options))
    end)
  end

  it("may lag at other nodes unless the model asks for real time", function()
    local options = "--node-count 2 --consistency-models read-committed"
    assert.not_matches("Dropped", running(RIGHT, options))
  end)

  it("whose transactions interleave their writes have a defect", function()
    local options = "--node-count 1 --concurrency 10 --key-count 1 --max-txn-length 20 "
      .. "--max-writes-per-key 1000000 --consistency-models read-uncommitted"
    assert.matches("^INVALID: %d+ transactions.*Interleaved writes: ",
      running(RIGHT .. "node.sleep(0.005)", options))
    assert.not_matches("Interleaved", running(RIGHT, options))
  end)
end)

describe("an unknown verdict", function()
  it("leads with the lost messages", function()
    local run = bench.run([[
      local count = {}
      node.on("send", function(msg)
        count[msg.body.key] = (count[msg.body.key] or 0) + 1
        return { type = "send_ok", offset = count[msg.body.key] }
      end)
      node.on("poll", function(msg)
        local msgs = {}
        for key in pairs(msg.body.offsets) do msgs[key] = json.array() end
        return { type = "poll_ok", msgs = msgs }
      end)
      node.on("commit_offsets", function() return { type = "commit_offsets_ok" } end)
      node.on("list_committed_offsets", function()
        return { type = "list_committed_offsets_ok", offsets = {} }
      end)
    ]], "--node-count 1 --time-limit 2 --rate 50")
    assert.equal("unknown", run.results["valid?"])
    assert.matches("^INVALID: %d+ messages never polled$", bench.verdict(run))
  end)
end)
