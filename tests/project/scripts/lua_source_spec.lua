-- #slow
-- How the build finds its Lua: scripts/libs and scripts/lua-source.

local shell = dofile("tests/helpers/shell.lua")

describe("the build", function()
  local sh = shell.open(teardown)

  it("takes no headers of one Lua with the library of another", function()
    if sh:run("scripts/libs has lua").status ~= 0 then
      return pending("needs the system's Lua")
    end
    sh:run("mkdir -p other/include", { cwd = sh.folder })
    sh:write("other/include/lua.h",
      '#define LUA_VERSION_RELEASE "99"\n#define LUA_VERSION_NUM 504\n')
    local ran = sh:run(("LUA_FROM=system LUA_PREFIX=%s scripts/libs write lua %s")
      :format(sh:path("other"), sh:path("out")))
    assert.equal(0, ran.status, ran.err)
    assert.not_matches(sh:path("other"), shell.read(sh:path("out/lua.cflags")), 1, true)
  end)

  it("unpacks an archive only if it has the named checksum", function()
    local script = shell.quote(shell.output("pwd"):match("[^\n]+") .. "/scripts/lua-source")
    local function run(command)
      return sh:run(command, { cwd = sh.folder })
    end
    local sum = run([[mkdir -p vendor/local/archives x/src && touch x/src/lua.c x/src/luac.c \
      x/src/lapi.c && tar czf vendor/local/archives/x.tar.gz x &&
      (sha256sum || shasum -a 256) <vendor/local/archives/x.tar.gz]]).out:match("^%x+")
    sh:write("vendor/sources.txt", "lua5.4 file:///x.tar.gz " .. ("0"):rep(64) .. "\n")
    assert.matches("does not have the checksum", run(script .. " got").err)
    assert.equal("", run("ls got").out)
    sh:write("vendor/sources.txt", "lua5.4 file:///x.tar.gz " .. sum .. "\n")
    assert.equal("lapi.c\n", run(script .. " got && ls got").out)
    -- A second name stands for a compiler that has the file open.
    assert.equal("older\n", run("echo older >got/lapi.c && ln got/lapi.c open && " .. script
      .. " got && cat got/lapi.c open").out)
  end)
end)
