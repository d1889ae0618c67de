-- scripts/test, with stand-ins for test programs.

local shell = dofile("tests/cli/shell.lua")

describe("scripts/test", function()
  local sh = shell.open(teardown)

  ---@param name string of a program in the folder
  ---@return string command
  local function command_for(name)
    return ("ONLY= EXCEPT= scripts/test %s %s"):format(sh.folder, sh:path(name))
  end

  it("counts only its own tests, while another run uses the same build", function()
    sh:write("passes", "#!/bin/sh\necho 1..1; echo ok 1 - a\n")
    sh:write("fails", "#!/bin/sh\necho 1..1; echo not ok 1 - b\n" .. command_for("passes")
      .. " >" .. sh:path("other") .. "\n")
    sh:run("chmod +x passes fails", { cwd = sh.folder })
    local ran = sh:run(command_for("fails"))
    assert.matches("\n1 passed, 0 failed\n$", sh:read("other"))
    assert.matches("\n0 passed, 1 failed\n$", ran.out)
    assert.equal(1, ran.status)
    assert.equal("results\n", sh:run("ls -d results*", { cwd = sh.folder }).out)
  end)
end)
