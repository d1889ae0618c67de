-- #slow
-- Every file that a user names is read as UTF-8, and wide characters keep a table aligned.

local format = require "sim.base.format"
local shell = dofile("tests/helpers/shell.lua")

local SHORT = " --time-limit 1 --node-count 3 "

describe("a user's file", function()
  local sh = shell.open(teardown)
  local TEST = "./sim test challenges/broadcast_3b.lua --time-limit 1 --no-report --store "
    .. sh:path("store")

  for name, case in pairs({
    ["links.csv"] = { "./sim topology ", "a,b\nb,c\n" },
    ["net.json"] = { TEST .. " --network ", '{\n"latency": 5}' },
    ["nodes.txt"] = { TEST .. " --nodes-file ", "a\nb\n" },
    ["history.edn"] = { "./sim check -w lin-kv ",
      "{:process 0, :type :invoke, :f :write, :value [0 1]}\n"
        .. "{:process 0, :type :ok, :f :write, :value [0 1]}\n"
        .. "{:process 0, :type :invoke, :f :read, :value [0 nil]}\n"
        .. "{:process 0, :type :ok, :f :read, :value [0 1]}\n" },
    ["part.json"] = { "./sim compare --merge " },
  }) do
    it("may have a byte order mark, and is refused in another encoding: " .. name, function()
      local text = case[2]
        or sh:run("./sim compare challenges/echo_1.lua --seeds 1 --json" .. SHORT).out
      local function run(bytes)
        local ran = sh:run(case[1] .. sh:write(name, bytes))
        return ran.status, (ran.err:gsub("%s+", " "))
      end
      assert.equal(0, run("\xEF\xBB\xBF" .. text:gsub("\n", "\r\n")))
      for line, bytes in ipairs({ "\xFF\xFE" .. text:gsub(".", "%0\0"),
        (text:gsub("\n", "\n\xF6", 1)) }) do
        local status, said = run(bytes)
        assert.is_true(status >= 254)
        assert.matches(("%s.*line %d: it is not UTF%%-8"):format(name, line), said)
      end
    end)
  end

  it("with a Chinese name keeps the columns of compare, whatever the locale", function()
    local script = shell.read("challenges/echo_1.lua")
    sh:write("回声节点.lua", script)
    sh:write("echo.lua", script)
    local out = sh:run(("LC_ALL=C %s/sim compare 回声节点.lua echo.lua --seeds 1%s")
      :format(shell.quote(sh.root), SHORT), { cwd = sh.folder }).out
    local chinese = assert(out:match("\n([^\n]-回声节点[^\n]-  )%d"), out)
    local english = assert(out:match("\n([^\n]-echo[^\n]-  )%d"), out)
    assert.equal(#english, utf8.len(chinese) + 4)
    assert.equal(#english, format.columns(chinese))
  end)
end)
