-- Every executable script starts on Linux and on macOS, which split a #! line differently.

local built = dofile("tests/helpers/built.lua")
local preamble = dofile("tests/helpers/preamble.lua")
local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

describe("under both ways of splitting a #! line", function()
  local sh = shell.open(teardown)

  local function executables(folders)
    local paths = shell.lines(shell.output(("find %s -type f -perm -100"):format(folders)))
    assert.is_true(#paths > 0)
    return paths
  end

  -- Checks the scripts that `new` writes into a fresh folder.
  local function check_new(sim, folder, environment)
    sh:run("mkdir " .. quote(sh:path(folder)))
    for _, words in ipairs({ "1", "3e --solution", "plumtree", "policy" }) do
      local ran = sh:run(sim .. " new " .. words, { cwd = sh:path(folder) })
      assert.equal(0, ran.status, ran.err)
    end
    local paths = executables(quote(sh:path(folder)))
    assert.equal(4, #paths)
    for _, path in ipairs(paths) do
      preamble.check_node(sh, path, environment)
    end
  end

  it("each solution starts #slow", function()
    for _, path in ipairs(executables(sh.root .. "/challenges -name '*.lua'")) do
      preamble.check_node(sh, path, nil, path:find("durable") and "--data " .. sh:path("data"))
    end
  end)

  it("the solution in the README starts", function()
    preamble.check_node(sh, sh.root .. "/node challenges/broadcast_3e.lua")
  end)

  it("a copy with the first line of 0.15.0 still starts on Linux", function()
    local _, code = require("cli.program").split_preamble(shell.read("challenges/echo_1.lua"))
    sh:run(("mkdir -p old/challenges && ln -s %s/node old"):format(sh.root), { cwd = sh.folder })
    local copy = sh:write("old/challenges/copy.lua",
      [[#!/usr/bin/env -S sh -c 'exec "${0%/*}/../node" "$0" "$@"']] .. "\n" .. code)
    local talk = dofile("tests/helpers/talk.lua")(sh)
    assert.matches("init_ok", talk.raw(preamble.commands(copy)[1], { talk.init() }).out)
  end)

  it("every executable file and template gets the same command", function()
    local paths = executables("challenges lua scripts tests")
    table.insert(paths, "lua/sim/new/templates/js.txt")
    table.insert(paths, "lua/sim/new/templates/python.txt")
    for _, path in ipairs(paths) do
      local commands = preamble.commands(path)
      assert.equal(commands[1], commands[2])
    end
  end)

  it("the scripts from ./sim new start #slow", function()
    check_new(sh.root .. "/sim", "plain")
  end)

  it("the scripts from hearsay new start #slow", function()
    local hearsay = quote(sh.root .. "/" .. built.executable)
    sh:run(("mkdir bin && ln -s %s bin/hearsay"):format(hearsay), { cwd = sh.folder })
    check_new(hearsay, "embedded", ('PATH=%s:"$PATH"'):format(sh:path("bin")))
  end)

  for i, case in ipairs({ { "a blank and a quote", "Ann's code" }, { "a #", "C#" },
    { "260 characters", ("x"):rep(130) .. "/" .. ("y"):rep(130) } }) do
    it(("the scripts from a clone whose path has %s start #slow"):format(case[1]), function()
      local clone = quote(sh:path(case[2]))
      sh:run(('mkdir -p %s && cp sim node %s && ln -s "$PWD/lua" "$PWD/challenges" %s')
        :format(clone, clone, clone))
      check_new(clone .. "/sim", "odd" .. i)
    end)
  end
end)
