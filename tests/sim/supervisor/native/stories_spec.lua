-- #full
-- The stories of applications: roles, the witness's value, and the requests that faults strike.

local json = require "hearsay.json"
local lab = dofile("tests/sim/supervisor/native/lab.lua")
local lists = require "sim.base.lists"

describe("the story of an application", function()
  if lab.obstacle() then
    pending(lab.obstacle())
    return
  end
  local sh = lab.open(teardown)

  local function story(arguments)
    sh.sim([[test jobs.lua --time-limit 4 --load '[ [0.1,0,"add",7] ]' ]] .. arguments)
    return table.concat(lists.map(json.decode(sh:read("store/latest/run.json")).story,
      function(event) return event.text end), "\n")
  end

  it("follows the lost value to the worker, and not a counter with the same number", function()
    local text = story("")
    assert.matches('\napi gets add 7: ok', text)
    assert.matches('\nworker sends "GET /take%?poll=%d+" to api, which answers "200 OK job 7"',
      text)
    assert.not_matches("poll=7", text)
    assert.matches("\nLost: value 7 .*, although api acknowledged it", text)
    assert.matches('"roleNames":%["api","worker"%]', sh:read("store/latest/report.html"))
  end)

  it("shows the requests that a fault held", function()
    local text = story("--faults hold:worker@1-2,pause:api@2.6-3.8")
    assert.matches('hold: messages from worker to api wait\nworker sends "GET /take[^\n]*, which '
      .. 'gets it at 2.000 s and answers "200 OK none"', text)
    assert.matches('pause: api paused\nworker sends [^\n]*answers "200 OK none" at 3.80%d s', text)
  end)

  it("shows the request that a reset cut, and the exit that restart covered", function()
    local text = story("worker=fragile --faults reset:api@1-1.6")
    assert.matches('reset: connections of api are reset\n.*worker sends "GET /take[^\n]* to api; '
      .. "the connection ends at 1.%d+ s, without an answer", text)
    assert.matches("a program of worker exited with status 1, and starts again: Error: the api is "
      .. "gone", text)
  end)

  it("says which answer a reset has replaced, and not that of earlier ones", function()
    local text = story("--faults reset:worker@1-1.6")
    assert.matches('are reset\nworker sends [^\n]*"200 OK none"; '
      .. 'the reply is lost in a connection reset', text)
    assert.matches('"200 OK job 7"\n', text)
    assert.matches('"200 OK job 7"\n', story("--faults power:worker@1-1.6,kill:api@3-3.1"))
  end)

  it("blames no reset for an answer to a caller that has closed its connection", function()
    local text = story("--faults pause:api@1-2,kill:worker@1.7-1.8")
    assert.matches("at 2.00%d s; the caller has closed the connection by then", text)
    assert.not_matches("reset", text)
  end)

  it("shows a wait from before the load, and the connection that a stuck node leaks", function()
    sh.sim("test pool.lua --time-limit 3 --recovery 5 --faults kill:db@0.2-0.3,pause:db@1-2.5 "
      .. [[--load '[ [0.8,0,"echo","a"], [1.1,0,"echo","b"] ]' ]])
    local text = table.concat(lists.map(json.decode(sh:read("store/latest/run.json")).story,
      function(event) return event.text end), "\n")
    assert.matches('app has sent "wait" to db; the connection ends at 0.200 s', text)
    assert.matches('app sends "begin" to db, which answers "begun"\n', text)
    assert.matches('"begun" at 2.50%d s; that connection is neither used again nor closed', text)
  end)

  it("names a role that exits once", function()
    sh:write("ends.lua", (sh:read("jobs.lua"):gsub("restart = [^,}]+", "restart = false")))
    sh.sim("test ends.lua worker=fragile --time-limit 2 --load [] --faults reset:api@1-1.6")
    local events = json.decode(sh:read("store/latest/run.json")).story
    assert.matches("^worker exited with status 1; its log ends", events[#events].text)
  end)

  it("names roles in a checker's words, and leaves quoted values alone", function()
    sh:write("says.lua", [[return { operations = { add = { reply = {} } },
      generator = function() return function() return "add" end end,
      check = function()
        return { ["valid?"] = false, errors = { 'n0 wrote "to n1 " into n0.db for n1.' } }
      end }]])
    sh:write("fixed.lua", (sh:read("jobs.lua"):gsub("request.element", "7")))
    sh.sim([=[test fixed.lua -w says.lua --time-limit 1 --load '[[0.1,0,"add"]]']=])
    local events = json.decode(sh:read("store/latest/run.json")).story
    assert.matches('api wrote "to n1 " into n0.db for worker.', events[#events].text, 1, true)
  end)

  it("tells the requests of operations that overlap apart", function()
    sh.sim([[test jobs.lua --time-limit 2 --concurrency 3 --faults pause:api@0.05-1 ]]
      .. [[--load '[ [0.1,0,"add",7], [0.2,1,"add",8], [0.3,2,"add",9] ]' ]])
    local stored = sh:read("store/latest/run.json")
    for time, value in pairs({ ["0.100"] = 7, ["0.200"] = 8, ["0.300"] = 9 }) do
      assert.matches(('the add of %s s sends \\"GET /add/%d'):format(time, value), stored)
    end
  end)

  it("is told for such an exit alone, and the dump stops there", function()
    sh:write("any.lua", [[return { operations = { add = { reply = {} } },
      generator = function() return function() return "add" end end,
      check = function() return { ["valid?"] = true } end }]])
    sh:write("exits.lua", (sh:read("jobs.lua"):gsub("request.element", "7")))
    local out = sh.sim([=[test exits.lua worker=fragile -w any.lua --time-limit 2 ]=]
      .. [=[--load '[[0.1,0,"add"]]' --faults reset:api@1-1.6]=]).out
    assert.matches("! WARNING", out)
    assert.matches("a program of worker exited", sh:read("store/latest/run.json"))
    assert.matches("run at 1.%d+ s, when it fails", sh.sim(out:match("sim (replay .*)\n$")).out)
  end)

  it("has no run of unreadable messages between equal servers", function()
    sh:write("beats.lua", [[local server = require "sim.server"
      return { workload = "g-set", nodes = { 2 }, env = { PATH = "/usr/bin:$PATH" },
        files = { ["beat.py"] = "import _socket, time\ns = _socket.socket(2, 2)\n"
          .. "s.bind(('', 9))\nwhile not time.sleep(0.004):\n  for n in 'n0', 'n1':\n"
          .. "    s.sendto(bytes(60), (n, 9))\n" },
        programs = { "exec python3 -S -I beat.py" },
        operations = { add = function() end,
          read = function() return { value = server.array() } end } }]])
    sh.sim([[test beats.lua --time-limit 1 --quiet-time 0.1 --load '[ [0.5,0,"add",7] ]' ]])
    assert.matches('"type":"udp"', sh:read("store/latest/messages.jsonl"))
    local stored = sh:read("store/latest/run.json")
    assert.matches("n0 gets add 7", stored)
    assert.not_matches("60 bytes", stored)
  end)

  it("shows a term, without the lines of the next start", function()
    local text = story("--faults term:api@1-2")
    assert.matches("\nterm: api .*\nthe term fault ends, and api runs again", text)
    assert.not_matches("logs:", text)
    assert.matches("open\nthe api starts\n", sh:read("store/latest/node-logs/n0.log"))
  end)
end)
