-- #slow
-- The lint's memory, with a stand-in for a checker.

local shell = dofile("tests/helpers/shell.lua")

-- It fails for a file that says "bad", and a file that says "edit" is changed while it is checked.
local CHECKER = [[
#!/bin/sh
[ "$1" != --strict ] || shift
printf '%s\n' "$@" >>checked
! grep -q edit "$@" || echo fine >"$1"
! grep -H bad "$@"
]]

describe("scripts/lint/changed", function()
  local sh = shell.open(teardown)

  local function run(command)
    return sh:run("unset FRESH; export XDG_CACHE_HOME=$PWD/memory; " .. command,
      { cwd = sh.folder })
  end

  -- Returns the files that the checker got, and the exit status.
  local function lint(options)
    options = options or {}
    local ran = run((": >checked; printf 'a.c a.h\\nb.c\\n' | %s %s 1 %s ./check %s"):format(
      options.variables or "", shell.quote(sh.root .. "/scripts/lint/changed"),
      options.settings or "v1", options.flags or ""))
    return run("sort checked | xargs").out:match("[^\n]*"), ran.status
  end

  before_each(function()
    sh:write("check", CHECKER)
    run("chmod +x check; rm -rf memory; for f in a.c a.h b.c; do echo fine >$f; done")
    assert.same({ "a.c b.c", 0 }, { lint() })
  end)

  it("checks a file again only if it, or what it includes, has changed", function()
    assert.same({ "", 0 }, { lint() })
    run("touch a.c; echo more >>b.c")
    assert.equal("b.c", (lint()))
    run("echo more >>a.h")
    assert.equal("a.c", (lint()))
  end)

  it("checks every file with another version, other flags, FRESH=1 or no memory", function()
    assert.equal("a.c b.c", (lint({ settings = "v2" })))
    assert.equal("a.c b.c", (lint({ flags = "--strict" })))
    assert.equal("a.c b.c", (lint({ variables = "FRESH=1" })))
    assert.equal("", (lint()))
    run("rm -r memory")
    assert.equal("a.c b.c", (lint()))
  end)

  it("fails for as long as a file has findings, and remembers the others", function()
    run("echo bad >a.c; echo more >>b.c")
    assert.same({ "a.c b.c", 1 }, { lint() })
    assert.same({ "a.c", 1 }, { lint() })
  end)

  it("takes a pass back if the same file fails later", function()
    sh:write("check", CHECKER .. "false\n")
    assert.equal(1, select(2, lint({ variables = "FRESH=1" })))
    assert.same({ "a.c b.c", 1 }, { lint() })
  end)

  it("does not remember a file that was edited while it was checked", function()
    run("echo edit >b.c")
    assert.equal("b.c", (lint()))
    run("echo edit >b.c")
    assert.equal("b.c", (lint()))
  end)

  it("passes if it cannot write its memory", function()
    assert.same({ "a.c b.c", 0 }, { lint({ variables = "XDG_CACHE_HOME=/dev/null" }) })
  end)
end)

describe("scripts/lint/lua-inputs", function()
  local sh = shell.open(teardown)

  it("follows requires and the names of types, directly and through other files", function()
    sh:run("mkdir -p lua/b lua/types", { cwd = sh.folder })
    sh:write("lua/a.lua", 'local function late() return require("b").x end')
    sh:write("lua/b/init.lua", "---@param point table<string, geo.Point[]>")
    sh:write("lua/types/b.lua", "")
    sh:write("lua/c.lua", '---@class (exact) geo.Point\nrequire "d"')
    sh:write("lua/d.lua", 'require "c"')
    sh:write("lua/other.lua", "---@alias geo.Line string")
    local ran = sh:run(("find lua -name '*.lua' | %s lua/a.lua lua/other.lua")
      :format(shell.quote(sh.root .. "/scripts/lint/lua-inputs")), { cwd = sh.folder })
    local lines = shell.lines(ran.out)
    assert.matches("^lua/a%.lua ", lines[1])
    assert.equal("lua/a.lua lua/b/init.lua lua/c.lua lua/d.lua lua/types/b.lua",
      shell.output(("printf '%%s\\n' %s | LC_ALL=C sort | xargs"):format(lines[1])))
    assert.equal("lua/other.lua", lines[2])
  end)
end)
