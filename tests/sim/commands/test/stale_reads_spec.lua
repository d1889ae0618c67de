-- #slow
-- A counter that is wrong because seq-kv answered from an old state.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("a stale read of seq-kv", function()
  local sh = shell.open(teardown)

  local function sim(arguments)
    return (sh:run(sh.root .. "/sim " .. arguments, { cwd = sh.folder }).out:gsub("%s+", " "))
  end
  local function counter(add, read)
    sh:write("counter.lua", ([[
      local node, kv = require "hearsay", require "hearsay.kv"
      node.on("add", function(msg)
        local delta = msg.body.delta
        %s
        return { type = "add_ok" }
      end)
      node.on("read", function() return { type = "read_ok", value = %s } end)
    ]]):format(add, read))
    return "counter.lua -w g-counter --node-count 5 --rate 20 --time-limit 3"
  end
  local CAS = 'assert(kv.seq:update("n", function(n) return n + delta end, 0))'

  it("is named as the cause by test and check, and marked in replay and on the page", function()
    local run = counter(CAS, 'kv.seq:read("n", 0)')
    local screen = sim("test " .. run)
    local verdict = "final reads wrong, because seq%-kv answered from an old state"
    assert.matches(verdict, screen)
    local node, seen = screen:match("Wrong: (n%d) had (%d+) at")
    local read = ('seq-kv answered %s from an old state, in which key "n" had %s; the newest value '
      .. "was %s"):format(node, seen, screen:match("Expected: (%d+)"))
    assert.matches(read, screen, 1, true)
    assert.matches(read, sim("check"), 1, true)
    assert.matches(("STALE, the cause: seq%%-kv told %s that key %%S+ has %s;"):format(node, seen),
      sim("replay " .. run))
    local data = json.decode(sh:read("store/latest/report.html"):match('id="data">(.-)</script>'))
    local marked = {}
    for _, case in ipairs(data.anomalies) do
      marked[#marked + 1] = case.stale
    end
    assert.equal(node, marked[1].node)
  end)

  it("is named when a node writes on top of it", function()
    local fresh = '(kv.seq:write(node.id, node.now()) and kv.seq:read("n", 0))'
    assert.matches("The node then wrote the key without a cas",
      sim("test " .. counter('kv.seq:write("n", kv.seq:read("n", 0) + delta)', fresh)))
  end)

  it("is not blamed for a counter that is wrong anyway", function()
    local screen = sim("test " .. counter(CAS, 'kv.seq:read("n", 0) + 1000'))
    assert.matches("5 of 5 final reads wrong", screen)
    assert.not_matches("because", screen)
  end)
end)
