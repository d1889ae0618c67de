-- #full
-- The command console, from a pipe and on a terminal.

local running = dofile("tests/helpers/running.lua")
local shell = dofile("tests/helpers/shell.lua")

local FLOOD = "challenges/broadcast_3b.lua"

describe("the console", function()
  local sh = shell.open(teardown)

  local odd = sh:write("odd.lua", [[
    local node = require "hearsay"
    local settings = node.parameters({ word = "hi" }, ...)
    node.on("echo", function(msg) return { type = "echo_ok", echo = msg.body.echo } end)
    node.on("say", function(msg)
      for i = 1, msg.body.count do print(settings.word, i) end
      return { type = "say_ok" }
    end)
    node.on("raise", function() error("mine") end)
    node.on("loop", function() while true do end end)
  ]])

  local function piped(arguments, input)
    return sh:run("./sim console " .. arguments, { input = input })
  end

  -- Saves the steps, runs the spec, and returns its text.
  local function saved(arguments, input)
    local path = sh:path("typed_spec.lua")
    os.remove(path)
    piped(arguments, input .. ("\nsave(%q)\n"):format(path))
    local text, ran = shell.read(path), sh:run("./sim test " .. path)
    assert.equal(0, ran.status, text .. ran.out .. ran.err)
    return text
  end

  it("goes on after a script error, and saves a spec that expects it", function()
    local text = saved(odd, 'nodes:ask("n0", { type = "raise" })\nnodes:run(1)')
    assert.matches('strict = false.*"raise".*nodes:run%(1%)', text)
    assert.not_matches("strict", saved(odd, "nodes:run(1)"))
  end)

  it("shows the values of each step, and the messages that it caused", function()
    local ran = piped(FLOOD .. " --node-count 3 --topology line --latency 100", [[
nodes:ask("n0", { type = "broadcast", message = 7 })
nodes:isolate("n2"); nodes:run(2)
nodes:ask("n1", { type = "read" }).messages
#nodes:sent()
]])
    assert.same({ 0, "" }, { ran.status, ran.err })
    assert.matches('^> nodes:ask[^\n]*\n +0.000 n0 %-> n1 [^\n]*7[^\n]* %(not arrived%)\n'
      .. '{ type = "broadcast_ok", in_reply_to = 1 }\n> nodes:isolate[^\n]*\n'
      .. ' +0.100 n0 %-> n1 [^\n]*}\n +0.100 n1 %-> n2 [^\n]* %(not arrived%)\n'
      .. '> nodes:ask[^\n]*\n{ 7 }\n> #nodes:sent%(%)\n2\n$', ran.out)
  end)

  it("cuts many messages, log lines and values, and keeps to 80 columns", function()
    local out = piped(FLOOD .. " --node-count 25", 'nodes:ask("n0", { type = "broadcast", '
      .. 'message = ("x"):rep(200) })\nnodes:run(1)\n'
      .. 't = {} for i = 1, 1000 do t[i] = i end\nt').out
    assert.matches("and %d+ more messages; nodes:sent%(%) returns them\n.* 950 more ", out)
    assert.not_matches(("[^\n]"):rep(81), out)
    assert.matches("ho\t12\n  and 88 more log lines",
      piped(odd .. " word=ho", 'nodes:ask("n1", { type = "say", count = 100 })').out)
  end)

  it("goes on after mistakes, and tells a pipe by its status", function()
    local ran = piped(odd, 'x = = 1\nnodes:aks()\nnodes.run(1)\nnodes:ask("n9", { type = "a" })\n'
      .. 'nodes:ask("n0")\nerror({})\nsave("name")\n'
      .. 'nodes:ask("n0", { type = "raise" })\n6 * 7\n{ 1,')
    assert.equal(1, ran.status)
    assert.matches("odd.lua:8: mine.*code = 13.*\n42\n", ran.out)
    assert.equal(8, select(2, ran.err:gsub("%f[^\n%z]error: ", "")), ran.err)
    assert.matches('colon.*\nerror: nodes:ask: .*, got "n9".*\nerror: nodes:ask: ', ran.err)
  end)

  it("can begin again after a cluster has ended", function()
    local steps = 'nodes:ask("n0", { type = "loop" })\nnodes = start()\n'
      .. 'nodes:ask("n0", { type = "echo", echo = 5 }).echo'
    local ran = piped(odd, steps)
    assert.matches("odd.lua:9: .*nodes = start%(%)", ran.err)
    assert.matches("\n5\n$", ran.out)
    assert.matches("assert.has_error.*assert.same%(5, ", saved(odd, steps))
  end)

  it("prints no control character of a script or a step", function()
    local ran = piped(odd .. " word=" .. shell.quote("\27[2J"), 'print("\\27[2J")\n"\\27[2J\\xff"\n'
      .. '"a\\n\\27[2J"\nerror("\\27[2J")\nnodes:ask("n0", { type = "say", count = 1 })')
    assert.not_matches("[\27\255]", ran.out .. ran.err)
  end)

  it("saves a spec that passes, and fails once the script answers otherwise", function()
    local copy = sh:write("copy.lua", shell.read(odd))
    local text = saved(copy .. " --nodes a,b --seed 3", [==[
> local reply = nodes:ask("a", { type = "echo", echo = { 0.1 + 0.2, json.null, "é\n\0" } })
reply -- a comment
reply.echo = 1
nodes:aks()
nodes:run(1); oops()
nodes:now();
nodes:ask("b", { type = "unknown" })
local function twice(x)
  return 2 * x
end
long = [[a
  b]]
#long, twice(2), nil, { ["end"] = true, [1.5] = false }
(twice)(1); y = 1
y = 2; return y
t = {}; t.t = t
t
tostring(t)
nodes
nodes:describe("a")
nodes:ask("b", { type = "echo", echo = 9 }).echo
math.random(1 << 40)
]==])
    assert.not_matches("aks", text)
    assert.equal(6, select(2, text:gsub("assert%.", "")), text)
    shell.write(copy, (shell.read(copy):gsub("msg.body.echo", "0")))
    assert.not_equal(0, sh:run("./sim test " .. sh:path("typed_spec.lua")).status)
  end)

  it("takes no word in a string or a comment for code", function()
    local lines = {}
    for _, word in ipairs({ "the next train", "save", "os.x io.x", "return", "a -- b", "[[",
      "local x", "math.random", "pairs" }) do
      table.insert(lines, ('nodes:ask("n0", { type = "echo", echo = %q }).echo -- %s')
        :format(word, word))
      table.insert(lines, ("x = { next = %q }"):format(word))
    end
    local text = saved(odd, table.concat(lines, "\n"))
    assert.equal(9, select(2, text:gsub("assert%.same", "")), text)
    assert.not_matches(" do ", text)
  end)

  it("says in a spec why a step has no assertion", function()
    local text = saved(odd, 'print\nnodes:describe("n0")\nroll = math.random\n1\nroll(9)\n2')
    assert.matches("No assertion: its value is too large, or cannot be written.*several lines.*"
      .. "assert.same%(1, 1%).*steps used math.random.*roll%(9%).*steps used math.random", text)
  end)

  it("asserts no clock that a step has read through _G", function()
    assert.matches("No assertion: the steps used _G", saved(odd, "_G.os.clock()"))
  end)

  it("asserts no clock that a step has read through another way into the libraries", function()
    for _, step in ipairs({ 'require("os").clock()', "package.loaded.os.clock()",
      'load("return os.clock()")()' }) do
      assert.matches("No assertion: the steps used", saved(odd, step))
    end
  end)

  it("saves a spec that passes after steps that set Lua's own globals", function()
    local text = saved(odd, 'type(1)\nassert = 4\ntype, pcall, start = 1, 2, 3\nassert + type\n'
      .. 'nodes:ask("n0", { type = "echo", echo = 9 }).echo\nnodes:ask("n9", {})')
    assert.matches("same%(5, assert %+ type%).*same%(9, .*has_error", text)
  end)

  it("cuts no link in a step that names nobody", function()
    local ran = piped(FLOOD .. " --node-count 2", [[nodes:cut("n0", { "n1", "n9" })
      nodes:isolate({ "n0", "n9" })
      nodes:ask("n1", { type = "broadcast", message = 7 })
      nodes:ask("n0", { type = "broadcast", message = 8 }); nodes:run(1)
      #nodes:ask("n0", { type = "read" }).messages + #nodes:ask("n1", { type = "read" }).messages]])
    assert.matches("n9.*n9", ran.err)
    assert.matches("\n4\n$", ran.out)
  end)

  it("keeps no trace of a step that has raised", function()
    local path = sh:path("never_spec.lua")
    local ran = piped(odd, ([[nodes:ask("n9", { type = "echo" })
      nodes:ask("n0", { type = "echo", echo = print })
      nodes:ask_now({ "n0" }, function() return { type = "echo", echo = print } end)
      nodes:kill({ "n0", "n9" })
      save(%q); error("no")
      nodes:run(10); return nodes:now() // 1
      nodes:ask_now({ "n0" }, function() return { type = "echo" } end) ~= nil
      nodes:ask("n0", { type = "echo", echo = 5 }).echo
      nodes:kill("n1")
      select(2, nodes:ask("n1", { type = "echo" })).cause.text]]):format(path))
    assert.matches('\n10.0\n.*\ntrue\n.*\n5\n.*\n"n1 is down"\n$', ran.out)
    assert.is_nil(sh:read("never_spec.lua"))
  end)

  it("reads lines that end in CR, or in CR and LF", function()
    assert.equal("> 1\n1\n> [[a\n>> b]] == 'a\\nb'\ntrue\n> 3\n3\n",
      piped(odd, "1\r[[a\r\nb]] == 'a\\nb'\r3").out)
  end)

  it("saves a spec that runs on after a step with return", function()
    local copy = sh:write("returns.lua", shell.read(odd))
    saved(copy, 'nodes:run(1); return 1\nif nodes then return end\n'
      .. 'nodes:ask("n0", { type = "echo", echo = 9 }).echo')
    shell.write(copy, (shell.read(copy):gsub("msg.body.echo", "0")))
    assert.not_equal(0, sh:run("./sim test " .. sh:path("typed_spec.lua")).status)
  end)

  it("saves a spec that passes after a refused save, and after many steps", function()
    local lines = { 'save("name")', 'x = 1; save("name")' }
    for i = 1, 210 do
      table.insert(lines, ("v%d = print\nv%d"):format(i, i))
    end
    saved(odd .. " --node-count 1", table.concat(lines, "\n"))
  end)

  it("asserts only the steps that ran with the present script", function()
    local copy = sh:write("edited.lua", shell.read(odd))
    local edited = sh:write("second.lua", (shell.read(odd):gsub("msg.body.echo", "0")))
    local first, path = sh:path("before_edit_spec.lua"), sh:path("after_edit_spec.lua")
    local before = sh:write("before.txt", ([[
      function echo() return nodes:ask("n0", { type = "echo", echo = 9 }).echo end
      echo()
      save(%q)
    ]]):format(first))
    local after = sh:write("after.txt", ("echo()\nnodes = start()\necho()\nsave(%q)"):format(path))
    sh:run(("{ cat %s; until [ -s %s ]; do sleep 0.05; done; mv %s %s; cat %s; }"
      .. " | ./sim console %s"):format(before, first, edited, copy, after, copy))
    local text = shell.read(path)
    assert.equal(0, sh:run("./sim test " .. path).status, text)
    assert.matches("assert.same%(0, echo", text)
    assert.equal(1, select(2, text:gsub("assert%.", "")), text)
  end)

  it("writes each spec that a step asks for", function()
    local first, second = sh:path("first_spec.lua"), sh:path("second_spec.lua")
    piped(odd, ("save(%q) save(%q)"):format(first, second))
    assert.equal(shell.read(first), shell.read(second))
  end)

  it("takes what a learner types", function()
    local ran = piped(odd, 'help\nprint({ 1 }, 2)\nlocal c <const> = 3\nc\nlocal c\nc\n'
      .. 'start({ nodes = 2 })\nquit = 4\nquit\nexit()\n"late"')
    assert.matches("lists all calls.*\n{ 1 }\t2\n.*\n3\n.*\nnil\n.*\n4\n> exit%(%)\n$", ran.out)
    assert.not_matches(("[^\n]"):rep(81), ran.out)
    assert.matches("^error: start: expected no arguments[^\n]*\n$", ran.err)
  end)

  it("counts the memory of each log in the total", function()
    local script = sh:write("logs.lua", [[
      local kept = require("hearsay.log").new()
      kept:append("k", 1)
      require("hearsay").on("read", function() return kept end)
    ]])
    assert.matches("Lua, (%d+) bytes of sets and logs\n  log: 1 value, %1 bytes",
      piped(script, 'nodes:describe("n0")').out)
  end)

  it("replaces no file but its own spec", function()
    local path = sh:write("mine_spec.lua", "mine")
    assert.matches("mine_spec.lua exists", piped(odd, ("save(%q)"):format(path)).err)
    assert.equal("mine", shell.read(path))
    os.remove(path)
    assert.equal(0, piped(odd, ("save(%q)\n1\nsave(%q)"):format(path, path)).status)
    assert.matches("assert.same%(1, 1%)", shell.read(path))
  end)

  it("says why it cannot start", function()
    for arguments, why in pairs({ [""] = "expected a script", ["a.py"] = "not a Lua script",
      ["missing.lua"] = "missing.lua",
      [sh:write("bad.lua", "x = = 1")] = "bad.lua:1[^\n]*\n\t> bad.lua:1 | x = = 1",
      [odd .. " wrod=1"] = "wrod", [odd .. " --topology line"] = "topology",
      [odd .. " --nodes a --node-count 2"] = "either" }) do
      local ran = piped(arguments, "")
      assert.is_true(ran.status >= 254, arguments)
      assert.matches("^hearsay: [^\n]*" .. why .. "[^\n]*\n$", ran.err)
    end
  end)

  describe("on a terminal", function()
    if sh:run("script -qec 'test -t 2' /dev/null").status ~= 0 then
      return pending("needs script(1) of util-linux")
    end

    local function open(command, term)
      local console = running.start(sh, ("env TERM=%s NO_COLOR=1 INPUTRC=/dev/null script -qfec %s "
        .. "/dev/null"):format(term, shell.quote("stty cols 80; exec " .. command)))
      console:expect("> ")
      return console
    end

    for _, term in ipairs({ "xterm", "dumb" }) do
      it("drops a line or stops a step at ^C, and ends at ^D: " .. term, function()
        local console <close> = open("./sim console challenges/lin_kv.lua", term)
        console:write("for i = 1, 2 do\n")
        console:expect(">> ")
        console:write("\3")
        console:expect("\n[^>]*> ")
        for _, endless in ipairs({ "while true do end", "while true do nodes:run(1) end",
          "while true do pcall(function() while true do end end) end",
          "coroutine.wrap(function() while true do end end)()",
          "repeat until coroutine.resume(coroutine.create(function() while true do end end))" }) do
          console:write('io.stdout:write(6 * 7, "\\n"):flush(); ' .. endless .. "\n")
          console:expect("42")
          console:write("\3")
          console:expect("error: interrupted.-> ")
        end
        console:write('nodes:run(3); return '
          .. 'nodes:ask("n0", { type = "write", key = 1, value = 2 })\n')
        console:expect("write_ok.-> ")
        console:write("\4")
        assert.equal(0, console:finish())
        assert.matches("^5 nodes of lin_kv.lua: n0 to n4", console:output())
      end)
    end

    -- The shell's parent is the console.
    local function kill(name)
      return ('io.popen("kill -%s $PPID"):close()'):format(name)
    end

    it("goes on after a ^C that comes while it reports a step", function()
      local console <close> = open("./sim console " .. odd, "dumb")
      console:write(("nodes.collect_journal = function() nodes.collect_journal = nil; %s end\n")
        :format(kill("INT")))
      console:expect("interrupted; nodes:sent.-> ")
      console:write(kill("INT") .. "\n")
      console:expect("error: interrupted.-> ")
      console:write("\4")
      assert.equal(0, console:finish())
    end)

    describe("with Readline", function()
      if not package.loadlib("libreadline.so.8", "*") then
        return pending("is not installed")
      end

      it("drops the rest of a paste, and ends a search, at ^C", function()
        local console <close> = open("./sim console " .. odd, "xterm")
        console:write("\27[200~" .. kill("INT") .. "\nprint(6 * 7)\27[201~\n")
        console:expect("error: interrupted.-> ")
        console:write("\18pri")
        console:expect("search")
        console:write("\3")
        console:expect("\n[^>]*> ")
        console:write("6 * 8\n")
        console:expect("48.-> ")
        console:write("\4")
        assert.equal(0, console:finish())
        assert.not_matches("42", console:output())
      end)

      it("draws the line again after ^Z", function() -- which stops no orphaned process group
        local console <close> = open("./sim console " .. odd, "xterm")
        console:write("6 * 7")
        console:expect("6 %* 7")
        console:write("\26")
        console:expect("> 6 %* 7")
        console:write("\n")
        console:expect("42.-> ")
        console:write("\4")
        assert.equal(0, console:finish())
      end)
    end)

    local reader = sh:write("reader.lua", [[
      local prompt = require("sim.console.prompt").open({ ... })
      for step in function() return prompt:read({}) end do print("is " .. step.fn()) end
    ]])

    for _, library in ipairs({ "libreadline.so.8", "libedit.so.2" }) do
      it("edits lines, and has a history, with " .. library, function()
        if not package.loadlib(library, "*") then
          return pending("is not installed")
        end
        local console <close> = open(("./node --lua %s %s"):format(reader, library), "xterm")
        console:write("+ 2\00140 \n") -- ^A goes to the start of the line
        console:expect("is 42.-> ")
        console:write("\27[A + 1\n")
        console:expect("is 43.-> ")
        console:write("\4")
        assert.equal(0, console:finish())
      end)
    end
  end)
end)
