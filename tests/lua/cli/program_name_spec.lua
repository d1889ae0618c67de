-- #host
-- Messages get the program's name from cli.program, and the node does without the simulator.

local shell = dofile("tests/helpers/shell.lua")

describe("the program's name", function()
  it("stands in no other module's strings", function()
    local found = {}
    for _, path in ipairs(shell.lines(shell.output("find lua -name '*.lua' ! -path 'lua/types/*' "
      .. "! -path lua/cli/program.lua"))) do
      for number, line in ipairs(shell.lines(shell.read(path))) do
        local code = line:gsub("^%s*%-%-.*", ""):gsub(" %-%- [^\"']*$", "")
        for _, name in ipairs({ "sim", "node", "live" }) do
          if code:find("%f[%w./]%./" .. name .. "%f[^%w/_-]") then
            found[#found + 1] = ("%s:%d: use program.%s of cli.program"):format(path, number, name)
          end
        end
      end
    end
    assert.same({}, found)
  end)
end)

describe("the help and the trace of ./node", function()
  it("load no module of the simulator", function()
    local sh = shell.open(finally)
    local ran = sh:run("./node --lua " .. sh:write("loaded.lua", [[
      dofile("lua/cli/node_help.lua")
      require("cli.trace").node(true, "never")("in", "{}")
      for name in pairs(package.loaded) do
        assert(not name:find("^sim%f[%W]"), name)
      end
    ]]))
    assert.same({ 0, "" }, { ran.status, ran.err })
    assert.equal(sh:run("./node --help").out, ran.out)
  end)
end)
