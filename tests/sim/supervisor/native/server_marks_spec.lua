-- #full
-- Maelstrom's rules do not apply to a real server.

local desk = dofile("tests/sim/findings/verdicts/workspace.lua")
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local lists = require "sim.base.lists"

-- A server that answers each line with the value of that Python expression.
local PROGRAM = [[
import ctypes, logging, os, socket, time
data = {}
%s
s = socket.create_server(('', 7000))
while True:
  with s.accept()[0] as c:
    line = c.recv(999)
    if line: c.send(str(eval(line)).encode())
]]

local FILE = [[
local server = require "sim.server"
local function ask(node, text, ...)
  local c = node:connect(7000)
  c:send(text:format(...))
  return c:rest()
end
local OPERATIONS = {
  echo = { echo = function(node, request) return { echo = ask(node, "%%q", request.echo) } end },
  ["unique-ids"] = { generate = function(node) return { id = ask(node, "next_id()") } end },
  ["g-counter"] = {
    add = function(node, request) ask(node, "open('sum', 'a').write('x' * %%d)", request.delta) end,
    read = function(node) return { value = tonumber(ask(node, "open('sum', 'a').tell()")) } end,
  },
  ["lin-kv"] = {
    read = function(node, request)
      return { value = tonumber(ask(node, "data.get(%%d)", request.key))
        or server.fail("key_does_not_exist") }
    end,
    write = function(node, of) ask(node, "data.update({%%d: %%d})", of.key, of.value) end,
    cas = function() server.fail("temporarily_unavailable") end,
  },
}
local workload = %q
return { workload = workload, nodes = { 1 }, files = { ["s.py"] = %q }, programs = { %q },
  ready = function(node) return ask(node, "1") end, operations = OPERATIONS[workload] }
]]

local REFUSED = "ctypes.CDLL(None).vmsplice(1, 0, 0, 0)\n"
local SLOW_RESTART = "if os.path.exists('old'): time.sleep(30)\nopen('old', 'w').close()"

describe("a server", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local at = desk.open(teardown)

  -- Returns the mark, the code and the exit status, and the whole record.
  local function test(workload, start, options)
    at.sh:write("s.lua", FILE:format(workload, PROGRAM:format(start), lab.python .. " -S s.py"))
    local ran = at:run("./sim test s.lua --no-report --time-limit 3 " .. (options or ""))
    assert.is_true(ran.status <= 2, ran.err)
    assert.not_matches("Maelstrom", ran.out)
    assert.equal(ran.status, at:run("./sim check").status)
    local record = at:stored("results.json")["verdict-record"]
    return { record.mark, record.kind, ran.status }, record
  end

  it("is invalid for a wrong history, with a note of the call that we refused", function()
    local found, record = test("unique-ids", REFUSED .. "next_id = lambda: 1")
    assert.same({ "INVALID", "history", 1 }, found)
    assert.same({ "refused call", "limit" },
      { record.findings[1].location, record.rows[1].severity })
  end)

  it("cannot be judged if it only ends after such a call", function()
    assert.same({ "UNKNOWN", "cannot judge", 2 },
      (test("unique-ids", REFUSED .. "next_id = lambda: os._exit(1)")))
  end)

  it("may log an error that it has handled", function()
    local found, record = test("unique-ids", "next_id = lambda: os.urandom(8).hex()\n"
      .. "try: 1 / 0\nexcept Exception: logging.exception('going on')", "--strict")
    assert.same({ "VALID", "valid", 0 }, found)
    assert.is_table(lists.find(record.rows, function(row) return row.kind == "logged errors" end))
  end)

  it("is invalid if it forgets a key", function()
    assert.same({ "INVALID", "defect", 1 }, (test("lin-kv", "", "--faults kill:n0@1-1.5 --load "
      .. [['[ [0,0,"write",{"key":1,"value":1}], [2.9,0,"read",{"key":1}] ]']])))
  end)

  it("may refuse an echo while it is down", function()
    assert.same({ "VALID", "valid", 0 }, (test("echo", "", "--rate 20 --faults kill:n0@1-2")))
    assert.is_true(at:stored("results.json").stats["fail-count"] > 0)
  end)

  it("is unknown if faults keep it down", function()
    local found, record = test("lin-kv", "", "--faults kill:n0@0-3")
    assert.same({ "UNKNOWN", "no success", 2 }, found)
    assert.matches("faults kept n0 down", record.headline)
  end)

  it("gets its final reads when it has recovered", function()
    assert.same({ "VALID", "valid", 0 }, (test("g-counter", SLOW_RESTART, "--faults kill:n0@2-3")))
    assert.same({ "INVALID", "defect", 1 },
      (test("lin-kv", SLOW_RESTART, "--faults kill:n0@2-3 --rate 20 --read-back 0.1")))
  end)
end)
