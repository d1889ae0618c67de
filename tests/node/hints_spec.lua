-- What a script's author sees: printed tables, the lines of errors, and hints.

local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)

local INIT = '{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0","n1"]}}\n'
local GO = '{"src":"c1","dest":"n0","body":{"type":"go","msg_id":2}}\n'

-- The code begins at line 2.
local function script(code)
  return sh:write("mine.lua", 'local node = require "hearsay"\n' .. code .. "\n")
end

local function run(code, messages)
  return sh:run("./node " .. script(code), { input = INIT .. (messages or "") })
end

local function has(part, text)
  assert.matches(part, text, 1, true)
end

describe("a printed table", function()
  it("shows its contents with sorted keys, unless it has __tostring", function()
    local log = run([[local t = { b = { 1, "x\n" }, a = true } t.c = t print(t)
      node.log("100%% %d %s", 1, { 2 }, { 3 })
      print(setmetatable({}, { __tostring = function() return "own" end }), tostring(t))]]).err
    has('{a = true, b = {1, "x\\x0A"}, c = (cycle)}\n', log)
    has("100% 1 {2}\t{3}\n", log)
    has("own\ttable: 0x", log)
  end)

  it("may be a set", function()
    has("set {7}", run('print(require("hearsay.seen").new({ 7 }))').err)
  end)

  it("is one bounded line", function()
    local log = run("local t = {} for i = 1, 1e5 do t[i] = i end print(t)").err
    assert.matches("^[^\n]*{1, 2, 3, [^\n]*entries%)\n$", log)
    assert.is_true(#log < 1200)
  end)

  it("calls the __tostring of a nested table, which may print too", function()
    local log = run([[local Entry = { __tostring = function(e)
        print({ "inner" })
        return "entry " .. e.n
      end }
      local e = setmetatable({ n = 1 }, Entry)
      print({ e }, { last = e })]]).err
    has("{entry 1}\t{last = entry 1}\n", log)
    assert.not_matches('"inner"}{', log)
  end)

  it("survives a __tostring that changes the table around it", function()
    has("{item = x}\n", run([[local holder = {}
      holder.item = setmetatable({}, { __tostring = function()
        holder.item = nil
        for i = 1, 100 do holder["k" .. i] = i end
        return "x"
      end })
      print(holder)]]).err)
  end)

  it("keeps a table closed if its __tostring fails, unless it is one of our errors", function()
    local log = run([[local login = setmetatable({ "secret" }, { __tostring = error })
      print({ { login }, require("hearsay.errors").new("abort", "why") })]]).err
    assert.matches('{{%(error in __tostring%)}, {code = 14, .*text = "why"}}', log)
  end)

  it("is the text of an error in the log, but not in a reply", function()
    has("{why = 1}", run("error({ why = 1 })").err)
    for _, ending in ipairs({ "error({ why = 1 })", "return nil, { why = 1 }" }) do
      local code = 'node.on("go", function() ' .. ending .. " end)"
      local result = run(code, GO)
      has("{why = 1}", result.err)
      has('"code":13,"text":"the script\'s error is not a string; see the node\'s log"', result.out)
      has("{why = 1}", run(code, (GO:gsub(',"msg_id":2', ""))).err)
    end
    assert.not_matches("why", run("node.on_init(function() error({ why = 1 }) end)").out)
  end)
end)

describe("a script's error", function()
  it("quotes its line, with advice for habits from other languages", function()
    for code, advice in pairs({
      ["if 1 != 2 then end"] = "~=", ["if !x then end"] = "not", ["x = a && b"] = "and",
      ["x = a || b"] = "or", ["n += 1"] = "n + 1", ["n++"] = "n + 1", ["n -= 1"] = "n - 1",
      ["n := 1"] = "local", ["; // note"] = "--", ["# note"] = "--", ["x = [1]"] = "{ 1, 2 }",
      ['x = {"a": 1}'] = "key = value", ["if a then elif b then end"] = "elseif",
      ['print("a" + "b")'] = "a .. b", ["print(len({}))"] = "#x", ["print(str(1))"] = "tostring",
      ["local t = {} t.append(1)"] = "table.insert", ["for x in {} do end"] = "pairs",
      ['print(node.id .. "-")'] = "on_init", ["if 1 == 0 {"] = "then", ["while 1:"] = "do and",
      ['print("a" .. {})'] = "json.encode", ["print(None)"] = "nil",
    }) do
      local err = run("  " .. code).err
      has("\n\t> mine.lua:2 | " .. code .. "\n\t> ", err)
      has(advice, err:match("[^\n]*\n$"))
    end
  end)

  it("advises on a brace or a colon that Lua notices on a later line", function()
    for _, code in ipairs({ "if x {\nreturn 1 }", "for p in t:\nprint(p)\nreturn" }) do
      has("A block begins with then or do", run(code).err)
    end
  end)

  it("gives no such advice if no line has a brace or a colon at its end", function()
    local err = run("if not x then return\nif x then return 1 end").err
    has("unexpected symbol near 'if'", err)
    assert.not_matches("A block begins", err)
  end)

  it("quotes the line of a module that does not compile", function()
    sh:write("part.lua", "return 1 != 2")
    has("> part.lua:1 | return 1 != 2", run('require "part"').err)
  end)

  it("quotes the line of a module however long its path is", function()
    for _, depth in ipairs({ 1, 4, 12 }) do
      local folder = ("a-folder-with-a-name-of-ordinary-length-and-some-more/"):rep(depth)
      sh:run("mkdir -p " .. sh:path(folder))
      local main = sh:write(folder .. "mine.lua", 'require "part"')
      for code, hint in pairs({ ["return 1 != 2"] = "~=", ['return "a" + "b"'] = "a .. b" }) do
        sh:write(folder .. "part.lua", code)
        local err = sh:run("./node " .. main).err
        assert.matches("part.lua:1: [^\n]+\n\t> part", err)
        has("> part.lua:1 | " .. code .. "\n", err)
        has(hint .. "\n", err)
      end
    end
  end)

  it("keeps the source out of the reply", function()
    local result = run('node.on("go", function(msg)\n return msg.src + "secret" end)', GO)
    has('> mine.lua:3 | return msg.src + "secret" end)\n\t> Lua joins strings', result.err)
    assert.matches('"code":13', result.out)
    assert.not_matches("secret", result.out)
  end)

  it("names the line that spawned its task", function()
    assert.matches("spawned at %S*mine.lua:3", run([[local function fail(peer) return peer.id end
      node.on("go", function() node.spawn(fail) node.sleep(0) end)]], GO).err)
  end)

  it("is quoted by challenge and explore, and for a graph file #simulator #slow", function()
    local function sim(words)
      return sh:run(sh.root .. "/sim " .. words .. " 2>&1", { cwd = sh:path("") }).out
    end
    for _, call in ipairs({ "fail()", "node.spawn(fail)" }) do
      script('local function fail() return "a" + "b" end\nnode.on("echo", function(msg) ' .. call
        .. ' return { type = "echo_ok", echo = msg.body.echo } end)')
      has("Lua joins strings", sim("challenge 1 mine.lua --seeds 1"))
      has("Lua joins strings", sim("explore mine.lua --seeds 1"))
    end
    sh:write("graph.lua", "return 1 != 2")
    has("> graph.lua:1 | return 1 != 2", sim("topology graph.lua"))
  end)

  it("has its line on the simulator's screen #simulator #slow", function()
    for field, words in pairs({ ["msg.a.b"] = "mine.lua:3: attempt to index",
      ["msg.echo"] = '"body.echo"' }) do
      script('node.on("echo", function(msg) return { type = "echo_ok",\necho = ' .. field
        .. " } end)")
      local out = sh:run(sh.root .. "/sim test mine.lua --time-limit 1", { cwd = sh:path("") }).out
      has(words, out)
      has("3 | echo = " .. field, out)
    end
  end)
end)

describe("a hint", function()
  it("names a dropped reply once, and only if the script handles its type", function()
    local code = 'node.on("go", function() return { type = "go_ok" } end)'
    local sent = ('{"src":"n1","dest":"n0","body":{"type":"go"}}\n'):rep(2)
    assert.equal("", run(code, sent).err)
    assert.matches('^[^\n]*the reply "go_ok" is dropped[^\n]*\n$',
      run(code .. ' node.on("go_ok", print)', sent).err)
  end)

  it("names the missing topology only after a test has failed #simulator #slow", function()
    local path = script('node.on("topology", print)')
    for _, passes in ipairs({ true, false }) do
      local spec = sh:write("mine_spec.lua", ([[it("spreads", function()
        require("hearsay.testing").start(%q, { nodes = 2 }) assert(%s) end)]]):format(path, passes))
      assert.equal(passes, not sh:run("./sim test " .. spec).out:find('no "topology" message'))
    end
  end)
end)

describe("a real node", function()
  it("flushes text of the main part, but never to a host", function()
    local path = script('io.write("a") io.flush() io.stderr:write("b") node.on("go", print)')
    assert.equal("ab", sh:run("./node " .. path .. " </dev/null 2>&1").out)
    assert.equal("", sh:run("./node " .. path).out)
  end)

  it("counts a time-out from when the request leaves", function()
    local path = script([[node.on_init(function()
      local began = node.now()
      local stop = os.clock() + 0.03
      repeat until os.clock() > stop
      node.rpc("n1", { type = "ask" }, 0.03)
      os.exit(node.now() - began >= 0.059)
    end)]])
    local command = "mkfifo %s && exec 3<>%s && cat >&3 && ./node %s <&3" -- its input stays open
    assert.equal(0,
      sh:run(command:format(sh:path("in"), sh:path("in"), path), { input = INIT }).status)
  end)

  it("names the line or the handler when a list or the stack cannot grow", function()
    for _, code in ipairs({ "local t = {} for i = 1, 1e7 do t[i] = i end",
      "local function f(...) f(1, 2, 3, 4, ...) end f()" }) do
      local path = script('node.on("go", function() ' .. code .. " end)")
      local log = sh:run("./node --max-memory 1000000 " .. path, { input = INIT .. GO .. GO }).err
      assert(log:find("mine.lua:2: over 2000000") or log:find('handler of "go": over'), log)
    end
  end)
end)
