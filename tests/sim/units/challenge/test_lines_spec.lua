-- #slow
-- Which challenges the `maelstrom test` lines of a repository give its programs.

local challenges = require "sim.options.challenges"
local search = require "sim.program.find.search"
local shell = dofile("tests/helpers/shell.lua")
local test_lines = require "sim.challenge.test_lines"

local GO = "package main\nfunc main() {}\n"

describe("a maelstrom test line", function()
  local sh, count = shell.open(teardown), 0

  -- By the path of each program that a line is about, its challenges.
  local function read(files)
    count = count + 1
    for path, text in pairs(files) do
      os.execute("mkdir -p " .. sh:path(count .. "/" .. path):match("^(.*)/"))
      sh:write(count .. "/" .. path, text)
    end
    local root, found = sh:path(tostring(count)), {}
    for candidate, stated in pairs(test_lines.read(root, search.programs(root))) do
      found[candidate.path:sub(#root + 2)] = table.concat(stated.challenges, " ")
        .. (stated.is_guess and ", a guess" or "")
    end
    return found
  end

  it("stands for the challenge that has its options, or for both that have them", function()
    local files, wanted = {}, {}
    local same = { ["3d"] = "3d 3e", ["3e"] = "3d 3e", ["5b"] = "5b 5c", ["5c"] = "5b 5c" }
    for i, task in ipairs(challenges.all) do
      local folder = "p" .. ("x"):rep(i)
      files[folder .. "/main.go"], wanted[folder] = GO,
        (same[task.name] or task.name) .. ", a guess"
      files[folder .. "/README.md"] = "./maelstrom test --bin ~/go/bin/node " .. task.options
    end
    assert.same(wanted, read(files))
  end)

  it("leaves the choice between two such challenges to the name", function()
    assert.same({ ["3e"] = "3e, a guess" }, read({ ["3e/main.go"] = GO,
      ["3e/test.sh"] = "maelstrom test -w broadcast --node-count 25 --nemesis partition" }))
  end)

  it("finds its program by --bin, and takes none that it does not name", function()
    assert.same({ ["cmd/ping"] = "1" }, read({ ["cmd/ping/main.go"] = GO,
      ["cmd/other/main.go"] = GO,
      Makefile = "a:\n\t$(MAELSTROM) test -w echo --bin bin/ping\n"
        .. "b:\n\t$(MAELSTROM) test -w kafka --bin bin/later\n"
        .. "c:\n\t$(MAELSTROM) test -w $(W) --bin bin/other\n" }))
    assert.same({ echo = "1, a guess" }, read({ ["echo/main.go"] = GO,
      README = "maelstrom test -w echo --bin a\nmaelstrom test -w kafka --bin b\n" }))
  end)

  for name, text in pairs({
    Makefile = "TEST = maelstrom test\na:\n\t$(TEST) -w ${W} --bin $(NODE)\nW := echo\n"
      .. "NODE = $(CURDIR)/$(NAME) # the new one\nNAME = new\nNAME ?= echo\n",
    justfile = 'node := "new"\na:\n  maelstrom test -w echo --bin {{ node }}\n',
    ["test.sh"] = 'export BIN="./new"\nmaelstrom test -w echo --bin "$BIN"\nBIN=echo\n',
  }) do
    it("has the simple variables of its " .. name, function()
      assert.same({ new = "1" },
        read({ ["echo/main.go"] = GO, ["new/main.go"] = GO, [name] = text }))
    end)
  end

  local LINE = "maelstrom test -w echo --bin "
  for what, file in pairs({
    ["a target's own variable"] = { "Makefile",
      "B = echo\na: B = new\nb: B = echo\na:\n\t" .. LINE .. "$(B)\n" },
    ["no other target's variable"] = { "Makefile",
      "B = new\nb: B = echo\nb:\n\ttrue\na:\r\n\t" .. LINE .. "$(B)\n" },
    ["the first prerequisite"] = { "Makefile", "B = new\na: $(B) echo\n\t" .. LINE .. "$<\n" },
    ["make's own folder"] = { "Makefile", "B := $(shell pwd)/new\na:\n\t" .. LINE .. "$(B)\n" },
    ["abspath"] = { "Makefile", "B = new\na:\n\t" .. LINE .. "$(abspath $(B))\n" },
    ["a script's own folder"] = { "run.sh", LINE .. '"$(dirname "$0")/new"\n' },
    ["a default"] = { "run.sh", 'B="${1:-./new}"\n' .. LINE .. '"${B:-echo}"\n' },
    ["a line that replaced a comment"] = { "run.sh", "# " .. LINE .. "echo\n" .. LINE .. "new\n" },
    ["a comment that nothing replaced"] = { "run.sh", "# " .. LINE .. "new\n" },
  }) do
    it("follows " .. what, function()
      assert.same({ new = "1" },
        read({ ["echo/main.go"] = GO, ["new/main.go"] = GO, [file[1]] = file[2] }))
    end)
  end

  it("is not about our own host, as the line in our README is", function()
    local folder = sh:path("clone")
    sh:run(("mkdir %s && ln -s %s/node %s/node"):format(folder, sh.root, folder))
    sh:write("clone/README", LINE .. '"./node echo.lua"')
    assert.same({}, search.programs(folder))
    sh:write("clone/node.c", "int main(void) { return 0; }\n")
    assert.same({}, test_lines.read(folder, search.programs(folder)))
  end)

  it("that starts a script through ./node leaves the other scripts their challenges", function()
    assert.same({}, read({ ["broadcast_3b.lua"] = "", ["broadcast_3c.lua"] = "",
      README = "maelstrom test -w broadcast --bin ./node --node-count 5 -- broadcast_3c.lua" }))
  end)

  it("keeps a variable that has no end, or that only a command could give", function()
    for _, value in ipairs({ "$(NODE)$(NODE)$(NODE)$(NODE)$(NODE)", "$(shell ls)" }) do
      assert.same({ echo = "1, a guess" }, read({ ["echo/main.go"] = GO, ["new/main.go"] = GO,
        Makefile = "NODE = " .. value .. "\na:\n\tmaelstrom test -w echo --bin $(NODE)\n"
          .. "\tmaelstrom test -w kafka --bin b\n" }))
    end
  end)
end)
