-- ./node --lua: plain Lua with Hearsay's modules, in which the specs themselves run.

local shell = dofile("tests/helpers/shell.lua")

describe("./node --lua", function()
  local sh = shell.open(teardown)

  local function run(code, options)
    options = options or {}
    sh:write("plain.lua", code)
    return sh:run(("%s/node --lua plain.lua %s %s"):format(shell.quote(sh.root),
      options.arguments or "", options.behind or ""), { input = options.input, cwd = sh.folder })
  end

  -- Each case has a name, a file, its output, and its arguments or standard input.
  for _, case in ipairs({
    { "runs a file to its end", 'print("hello", 1)', "hello\t1\n" },
    { "passes over a first line with #",
      "#!/usr/bin/env lua\nprint(debug.getinfo(1).currentline)", "2\n" },
    { "gives it its arguments, as lua does", "print(arg[0], arg[1], arg[2], #arg, ...)",
      "plain.lua\ta\tb c\t2\ta\tb c\n", { arguments = "a 'b c'" } },
    { "is ordinary Lua: globals, standard input, os, io, math.randomseed", [[
      x = undeclared
      math.randomseed(1)
      print(x, io.read("a"), os.time() > 0, os.getenv("HOME") ~= "", io.popen("echo sub"):read("a"))
    ]], "nil\tin\0put\ttrue\ttrue\tsub\n\n", { input = "in\0put" } },
    { "has Hearsay's modules and cjson", [[
      local json, seen = require "hearsay.json", require "hearsay.seen"
      local values = seen.new()
      values:add(3)
      print(json.encode({ 9007199254740993, json.array {}, {}, 1.0 }), json.encode(values:values()))
      print(require("hearsay.errors").new(20), #require("hearsay.topology").names > 3)
      print(require("cjson").encode({ true }))
      print(pcall(require, "hearsay"))
    ]], "[9007199254740993,[],{},1.0]\t[3]\nkey_does_not_exist (20): the key does not exist\ttrue\n"
      .. "[true]\nfalse\tthere is no node here: run the script as a node, or in the "
      .. "simulator\n" },
  }) do
    it(case[1], function()
      assert.same({ out = case[3], err = "", status = 0 }, run(case[2], case[4]))
    end)
  end

  it("has the modules of the #simulator", function()
    assert.equal("function\n", run('print(type(require("hearsay.world").new))').out)
  end)

  it("exits as the script says", function()
    assert.same({ out = "", err = "there\n", status = 3 },
      run('io.stderr:write("there\\n") os.exit(3)'))
    assert.equal(0, run("os.exit(true, true)").status)
  end)

  it("exits with status 1 and a traceback, all of it, when the script fails", function()
    local ran = run([[
      local function deep(n) if n == 0 then error("boom") end deep(n - 1) return 1 end
      io.write("before") deep(15)
    ]])
    assert.equal(1, ran.status)
    assert.equal("before", ran.out)
    assert.matches("^hearsay: plain%.lua:1: boom\nstack traceback:\n", ran.err)
    assert.matches("\n\tplain.lua:2: in main chunk\n", ran.err, 1, true)
    assert.matches("^hearsay: %(error object is a table value%)\n", run("error({})").err)
  end)

  it("says in one line that a file does not load", function()
    local ran = run("local x = = 1")
    assert.equal(1, ran.status)
    assert.equal("hearsay: plain.lua:1: unexpected symbol near '='\n", ran.err)
    ran = sh:run("LC_ALL=C ./node --lua nosuch.lua")
    assert.equal(1, ran.status)
    assert.equal("hearsay: cannot open nosuch.lua: No such file or directory\n", ran.err)
    assert.equal(2, sh:run("./node --lua").status)
  end)

  it("loses no output to a slow reader", function()
    local ran = run("for i = 1, 50000 do print(i) end", { behind = "| { sleep 0.3; cat; }" })
    assert.equal(50000, #shell.lines(ran.out))
  end)

  it("is ended by a reader that goes away", function()
    local ran = run("while true do print('y') end", { behind = "| head -n 2" })
    assert.same({ out = "y\ny\n", err = "", status = 0 }, ran)
  end)
end)
