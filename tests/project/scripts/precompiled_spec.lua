-- The bytecode in build/precompiled stands in for a module's source, and nothing shows that.

local built = dofile("tests/helpers/built.lua")
local shell = dofile("tests/helpers/shell.lua")

local SOURCE = 'local text = "first"\nreturn function()\n  return text\nend\n'
-- Prints what the module returns, where its function is defined, and the file that it came from.
local SHOW = [[
package.path = "./?.lua"
local ok, get, path = pcall(require, "mine")
local info = ok and debug.getinfo(get, "S")
print(ok and ("%s %s:%d %s"):format(get(), info.source, info.linedefined, path) or get)]]

describe("a precompiled module", function()
  local sh = shell.open(teardown)

  local function run(command)
    local ran = sh:run(command, { cwd = sh.folder })
    assert(ran.status == 0, ran.err)
    return ran.out
  end

  local function show()
    return run("./node --lua show.lua")
  end

  setup(function()
    run(("mkdir build && cp %s/node . && ln -s %s/lua ."):format(sh.root, sh.root))
    sh:write("show.lua", SHOW)
    sh:write("broken.lua", "return (")
  end)

  -- The stored bytecode gets another string, so that a test can tell it from the source.
  before_each(function()
    local bytes = shell.output(("%s/precompile %s %s; echo"):format(built.folder,
      sh:path("broken.lua"), sh:write("mine.lua", SOURCE)))
    sh:write("build/precompiled", (bytes:gsub("first", "built")))
  end)

  it("is loaded under the name of its file, with its lines", function()
    assert.equal("built @./mine.lua:2 ./mine.lua\n", show())
  end)

  it("is compiled after an edit that keeps the file's size and time", function()
    sh:write("edited.lua", (SOURCE:gsub("first", "later")))
    run("touch -r mine.lua edited.lua && mv edited.lua mine.lua")
    assert.equal("later @./mine.lua:2 ./mine.lua\n", show())
  end)

  it("is compiled if the bytecode is cut short or missing", function()
    local whole = sh:read("build/precompiled")
    for _, length in ipairs({ #whole - 1, 12, 3, 0 }) do
      sh:write("build/precompiled", whole:sub(1, length))
      assert.equal("first @./mine.lua:2 ./mine.lua\n", show())
    end
    os.remove(sh:path("build/precompiled"))
    assert.equal("first @./mine.lua:2 ./mine.lua\n", show())
  end)

  it("has Lua's own errors", function()
    run("cp broken.lua mine.lua")
    assert.matches("^error loading module 'mine' from file './mine.lua':\n\t./mine.lua:1: ", show())
    os.remove(sh:path("mine.lua"))
    assert.matches("^module 'mine' not found:\n.*\n\tno file './mine.lua'\n", show())
  end)
end)
