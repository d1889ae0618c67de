-- The files that `watch` follows for a program whose reads it cannot see.

local files = require "sim.program.files"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")

describe("the files of a program", function()
  local sh = shell.open(teardown)

  setup(function()
    assert(os.execute(("cd %s && mkdir app shared && touch app/main.py shared/peers.py "
      .. "&& ln -s ../shared app/lib && ln -s . app/loop"):format(shell.quote(sh.folder))))
  end)

  local function modules(opts)
    return lists.distinct(lists.filter(files.list(opts), function(path)
      return path:find("%.py$")
    end))
  end

  it("include those in a linked folder, for an interpreter", function()
    assert.same({ sh:path("app/main.py"), sh:path("app/lib/peers.py") }, modules({ engine = {},
      program = { words = { "python3", sh:path("app/main.py") } }, args = {} }))
  end)

  it("include those in a linked folder, for a server", function()
    local server = { path = sh:path("app/server.lua"), modules = {}, source = "cd {dir}" }
    assert.same({ sh:path("app/lib/peers.py"), sh:path("app/main.py") },
      modules({ engine = { server = server } }))
  end)
end)
