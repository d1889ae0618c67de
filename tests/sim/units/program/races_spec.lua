-- The reports of Go's race detector.

local races = require "sim.program.races"
local system = require "sim.base.system"

local NODE = "github.com/jepsen-io/maelstrom/demo/go.(*Node)."

local function call(name, place)
  return ("  %s()\n      %s +0x1c\n"):format(name, place)
end

local function report(write)
  return "==================\nWARNING: DATA RACE\nRead at 0x10 by goroutine 7:\n"
    .. call(NODE .. "ID", "/lib/node.go:60") .. call("main.gossip", "/mine/main.go:28")
    .. "\nPrevious write at 0x10 by goroutine 9:\n" .. write
    .. "\nGoroutine 7 (running) created at:\n" .. call("main.main", "/mine/main.go:50")
end

describe("a data race", function()
  local init = call(NODE .. "handleInitMessage", "/lib/node.go:180")
  local of_library = report(call(NODE .. "Init", "/lib/node.go:50") .. init)

  it("with the library's init does not count, but one with the user's handler does", function()
    assert.is_nil(races.first(of_library))
    local both = races.first(of_library .. report(call("runtime.mapassign",
      "/go/src/runtime/map.go:5") .. call("main.main.func1", "/mine/main.go:12") .. init))
    assert.same({ "write", "main.go:12", "read", "main.go:28" },
      { both[1].verb, both[1].place, both[2].verb, both[2].place })
  end)

  it("names the user's line wherever Go is installed", function()
    for _, root in ipairs({ "/opt/homebrew/Cellar/go/1.21.13/libexec/src/", "/usr/local/go/src/",
      "/opt/hostedtoolcache/go/1.22.0/x64/src/", "/sdk/src/", "" }) do
      local race = races.first(report(call("reflect.Value.Int", root .. "reflect/value.go:1461")
        .. call("encoding/json.Marshal", root .. "encoding/json/encode.go:162")
        .. call("mine/store.Save", "/gopath/src/mine/store/store.go:19")))
      assert.equal("store.go:19", race[1].place)
    end
  end)

  it("counts without its earlier stack", function()
    assert.equal("an unknown line",
      races.first(report("  [failed to restore the stack]\n"))[1].place)
  end)

  it("cannot be detected without a C compiler", function()
    local real = system.run
    finally(function() system.run = real end)
    function system.run(command, ...)
      return not command:find("command -v", 1, true) and real(command, ...) or nil
    end
    local opts = setmetatable({ program = { source = "challenges/examples/go-bug" } },
      { __index = require("sim.options.parser").parse_run({ "./mine" }) })
    assert.matches("install a C compiler",
      require("sim.show.next_step").race_detector(opts, {}).heading)
  end)
end)
