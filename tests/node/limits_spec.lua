-- #slow
-- The limits of a node: at each there is an error that names the option that raises it, and the
-- node serves the next message. tests/c/test_limits.c has each limit in virtual time.

local shell = dofile("tests/helpers/shell.lua")

describe("limits of ./node:", function()
  local sh = shell.open(teardown)
  local talk = dofile("tests/helpers/talk.lua")(sh)

  -- The bodies that a script's node answers to messages of these types, in the order of these, and
  -- its diagnostics as one text. The last message is a ping, which must be answered.
  local function ask(options, script, ...)
    sh:write("script.lua", 'local node = require "hearsay"\n' .. script
      .. '\nnode.on("ping", function() return { type = "pong" } end)\n')
    local lines, bodies, names = {}, {}, { ... }
    names[#names + 1] = "ping"
    for i, name in ipairs(names) do
      lines[i] = talk.message({ type = name, msg_id = i + 1 })
    end
    local said = talk.to(("%s %s"):format(options, shell.quote(sh:path("script.lua"))), lines)
    for _, reply in ipairs(said.replies) do
      bodies[(reply.body.in_reply_to or 0) - 1] = reply.body
    end
    assert.equal(0, said.status)
    assert.equal("pong", bodies[#lines] and bodies[#lines].type)
    return bodies, table.concat(said.errors, "\n")
  end

  it("memory", function()
    local bodies, diagnostics = ask("--max-memory 4000000", [[
      node.on("grow", function()
        local all = {}
        while true do all[#all + 1] = { #all } end
      end)
    ]], "grow")
    local text = "over 8000000 bytes of memory (the hard limit, twice --max-memory)"
    assert.same({ type = "error", in_reply_to = 2, code = 13, text = text }, bodies[1])
    assert.truthy(diagnostics:find(text, 1, true))
  end)

  it("memory, which a failed merge and a failed encoding give back or answer for", function()
    local bodies = ask("--max-memory 8000000", [[
      local json, seen = require "hearsay.json", require "hearsay.seen"
      local values, pad = seen.new(), ("x"):rep(10000)
      for i = 1, 100 do -- a client's list would be refused before its first value is added
        local list = {}
        for k = 1, 100 do list[k] = i .. " " .. k .. pad end
        list[101] = print -- no value of JSON
        pcall(values.merge, values, list)
      end
      node.on("merge", function() return { type = "merge_ok", kept = #values } end)
      node.on("encode", function()
        values = seen.new()
        collectgarbage()
        local large, failed = ("y"):rep(6000000), 0
        for _ = 1, 40 do
          failed = failed + (pcall(json.encode, { large, large }) and 0 or 1)
        end
        large = nil
        return { type = "encode_ok", failed = failed, length = #json.encode(("z"):rep(2000000)) }
      end)
    ]], "merge", "encode")
    assert(bodies[1].kept > 100 and bodies[1].kept < 1600, bodies[1].kept)
    assert.same({ 40, 2000002 }, { bodies[2].failed, bodies[2].length })
  end)

  -- All that one turn of the node sends waits until its end.
  it("what is sent and nobody has taken", function()
    sh:write("script.lua", [[
      local node = require "hearsay"
      node.on("flood", function()
        local text = ("x"):rep(1000)
        while true do node.send("n2", { type = "flood", text = text }) end
      end)
    ]])
    local said = talk.to("--max-memory 4000000 " .. sh:path("script.lua"),
      { talk.message({ type = "flood", msg_id = 2 }) })
    local last = said.replies[#said.replies].body
    assert.equal(13, last.code)
    assert.matches("script.lua:4: node.send: %d+ bytes of messages wait to be taken, and no "
      .. "more may %(the limit is set by %-%-max%-memory%)$", last.text)
    assert.matches("node.send: %d+ bytes of messages wait", table.concat(said.errors, "\n"))
  end)

  it("memory while the script loads", function()
    sh:write("script.lua", "local all = {} while true do all[#all + 1] = { #all } end")
    local ran = sh:run("./node --max-memory 4000000 " .. sh:path("script.lua"))
    assert.equal(1, ran.status)
    assert.equal(("hearsay: %s:1: over 8000000 bytes of memory (the hard limit, twice "
      .. "--max-memory)\n"):format(sh:path("script.lua")), ran.err)
  end)

  it("instructions, which a __close that waits does not renew", function()
    local bodies = ask("--max-instructions 100000", [[
      node.on("spin", function()
        pcall(function()
          local _ <close> = require("hearsay.scope").on_exit(function() node.sleep(0) end)
          while true do end
        end)
        return { type = "spin_ok" }
      end)
    ]], "spin")
    assert.matches("script.lua:5: over 100000 instructions", bodies[1].text)
  end)

  it("instructions, after which a lock is free again", function()
    local bodies = ask("--max-instructions 100000", [[
      local lock = require("hearsay.tasks").lock()
      node.on("spin", function() lock:run(function() while true do end end) end)
      node.on("look", function() return { type = "look_ok", is_held = lock:is_held() } end)
    ]], "spin", "look")
    assert.same({ 13, false }, { bodies[1].code, bodies[2].is_held })
  end)

  -- A hundred tables make a text of 2^100 bytes.
  it("a line that goes out, and any text that a value becomes", function()
    local bodies = ask("--max-line 100000", [[
      local json, seen = require "hearsay.json", require "hearsay.seen"
      local function twice(depth)
        local t = { 1 }
        for _ = 1, depth do t = { t, t } end
        return t
      end
      local function why(f, ...) return (select(2, pcall(f, ...))) end
      node.on("send", function() return { type = "x", nested = twice(100) } end)
      node.on("text", function()
        return { type = "text_ok", length = #json.encode(twice(10)), said = {
          why(json.encode, twice(100)), why(json.encode, twice(90), true),
          why(function() seen.new():add(twice(100)) end),
          why(json.encode, { ("x"):rep(300000) }) } }
      end)
      node.on("long", function()
        local function send(length)
          return node.send("c2", { type = "y", s = ("x"):rep(length) })
        end
        local room = 200000 - #'{"src":"n1","dest":"c2","body":{"type":"y","s":""}}'
        send(room)
        return { type = "long_ok", why = why(send, room + 3) }
      end)
    ]], "send", "text", "long")
    local limit = "longer than 200000 bytes (the limit is twice --max-line)"
    assert.equal(13, bodies[1].code)
    assert.truthy(bodies[1].text:find(limit, 1, true))
    assert.equal(4, #bodies[2].said)
    for _, text in ipairs(bodies[2].said) do
      assert.truthy(text:find(limit, 1, true), text)
    end
    assert.is_true(bodies[2].length > 2000)
    assert.truthy(bodies[3].why:find(limit, 1, true))
  end)

  -- The option, what a handler does, what is said in its error or on stderr, and the error's code.
  for option, case in pairs({
    ["--max-rpcs 3"] = {
      'for _ = 1, 4 do node.spawn(function() node.rpc("n2", { type = "q" }, 0.01) end) end',
      "node.rpc: 3 requests wait for a reply, and no more may" },
    ["--max-timers 3"] = { "for _ = 1, 4 do node.after(9, print) end",
      "too many timers: 3 are pending", 13 },
    ["--max-tasks 2"] = { "for _ = 1, 9 do node.spawn(print) end",
      "node.spawn: too many tasks: 2 coroutines have not ended", 13 },
  }) do
    it(option, function()
      local bodies, diagnostics = ask(option, ('node.on("go", function() %s end)'):format(case[1]),
        "go")
      local body = bodies[1] or { text = diagnostics }
      assert.matches(("script.lua:2: %s (the limit is set by %s)"):format(case[2],
        option:match("%S+")), body.text, 1, true)
      assert.equal(case[3], body.code)
    end)
  end

  describe("instructions", function()
    local function ended(name, body)
      it(name, function()
        local bodies, diagnostics = ask("--max-instructions 1000000",
          ('node.on("loop", function()\n%s\nend)'):format(body), "loop")
        assert.equal(13, bodies[1].code)
        assert.matches("over 1000000 instructions without an end: an endless loop%? %(the limit is "
          .. "set by %-%-max%-instructions%)", bodies[1].text .. diagnostics)
      end)
    end

    ended("in the handler", "while true do end")
    ended("in a coroutine that it made, behind a pcall",
      "local loop = coroutine.wrap(function() pcall(function() while true do end end) end)\n"
      .. "while true do pcall(loop) end")
    ended("between coroutines that yield",
      "local co = coroutine.create(function() while true do coroutine.yield() end end)\n"
      .. "while true do coroutine.resume(co) end")
    ended("in a variable that is closed with its coroutine",
      "local co = coroutine.create(function() local _ <close> = setmetatable({}, { __close = "
      .. "function() while true do end end }) coroutine.yield() end)\n"
      .. "coroutine.resume(co) error(select(2, coroutine.close(co)))")
  end)

  it("instructions of what a failed handler leaves: its __tostring, its __close", function()
    local bodies = ask("--max-instructions 1000000", [[
      local function loop() while true do end end
      node.on("text", function() error(setmetatable({}, { __tostring = loop })) end)
      node.on("close", function()
        local _ <close> = setmetatable({}, { __close = loop })
        error("why")
      end)
    ]], "text", "close")
    assert.matches("script.lua:2: over 1000000 instructions", bodies[1].text)
    assert.matches("script.lua:2: over 1000000 instructions", bodies[2].text)
  end)

  it("instructions of a function of on_init, which fail the init", function()
    sh:write("init.lua", 'require("hearsay").on_init(function() while true do end end)')
    sh:write("input", talk.message({ type = "init", msg_id = 1, node_id = "n1",
      node_ids = { "n1" } }) .. "\n")
    local said = sh:run(("./node --max-instructions 1000000 %s <%s"):format(
      shell.quote(sh:path("init.lua")), shell.quote(sh:path("input"))))
    assert.matches("the start failed: .*init.lua:1: over 1000000 instructions", said.out)
  end)
end)

describe("limits of nodes in the #simulator", function()
  local sh = shell.open(teardown)

  local function test(command)
    return sh:run(("./sim test -w echo --time-limit 1 --json --store %s --bin %s")
      :format(shell.quote(sh:path("store")), shell.quote(command)))
  end

  it("are options of the ./node that it is given", function()
    local script = sh:write("script.lua", [[
      local node = require "hearsay"
      node.on("echo", function(msg)
        local big = ("x"):rep(1 << 20)
        return { type = "echo_ok", echo = big and msg.body.echo }
      end)
    ]])
    assert.equal(0, test("./node --max-memory 2000000 --sandbox " .. script).status)
    local ran = test("./node --sandbox --max-memory 524288 " .. script)
    assert.equal(1, ran.status)
    assert.truthy(sh:read("store/latest/node-logs/n1.log"):find(
      "over 1048576 bytes of memory (the hard limit, twice --max-memory)", 1, true))
  end)

  it("are looked at before anything runs", function()
    local ran = test("./node --max-rpcs many challenges/echo_1.lua")
    assert.equal(255, ran.status)
    assert.equal('hearsay: --max-rpcs: expected a number, from 1 to 1000000000, not "many"\n',
      ran.err)
    ran = test("./node --max-speed 1 challenges/echo_1.lua")
    assert.equal("hearsay: no limit: --max-speed\n", ran.err)
  end)
end)
