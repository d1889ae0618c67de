-- #full
-- ./sim check and ./sim report need only the folder of a run, also of an earlier format.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

describe("a stored run", function()
  local sh = shell.open()
  local root = shell.output("pwd"):match("[^\n]*")
  teardown(function() sh:close() end)

  local function sim(folder, arguments)
    return sh:run(("cd %s && %s/sim %s"):format(sh:path(folder), root, arguments))
  end

  -- Runs a test in a folder with these files, and then removes all but the run. Returns its path.
  local function run(name, files, arguments)
    sh:run("mkdir " .. sh:path(name))
    for file, text in pairs(files) do
      sh:write(name .. "/" .. file, text)
    end
    local ran = sim(name, "test --time-limit 2 --no-report " .. arguments:gsub("ROOT", root))
    assert.equal(0, ran.status, ran.out .. ran.err)
    sh:run(("cd %s && cp -RL %s/store/latest %s.run && rm -r %s"):format(sh.folder, name, name,
      name))
    return name .. ".run"
  end

  local function assert_opens(folder)
    local ran = sim(".", "check " .. folder)
    assert.matches("✔ VALID .*results.json has the same results\n$", ran.out .. ran.err)
    ran = sim(".", "report " .. folder)
    assert.matches("^The page shows [^\n]*\n$", ran.err)
    assert.equal(0, ran.status)
    return sh:read(folder .. "/report.html")
  end

  local function edit(path, change)
    local content = json.decode(sh:read(path), true, true)
    change(content)
    sh:write(path, json.encode(content))
  end

  local FAULT = "return { begin = function() return 'nothing', function() end end }"

  it("has its own workload, with the files that it loads, and its faults", function()
    local folder = run("own", {
      ["mine.lua"] = [[
        local workload = dofile("base.lua")
        local check = workload.check
        workload.check = function(...) return require("helper")(check, ...) end
        return workload]],
      ["base.lua"] = [[
        local copy = {}
        for key, field in pairs(require "sim.workloads.echo") do copy[key] = field end
        return copy]],
      ["helper.lua"] = "return function(check, ...) return check(...) end",
      ["calm.lua"] = FAULT,
    }, "ROOT/challenges/echo_1.lua -w mine.lua --nemesis calm.lua --nemesis-interval 0.5")
    sh:write("mine.lua", "error('this is another file of that name')")
    assert_opens(folder)
    os.remove(sh:path(folder .. "/sources/1"))
    assert.matches("own.run: sources/1: No such file", sim(".", "check " .. folder).err)
  end)

  it("has its topology and its network", function()
    assert_opens(run("graph", {
      ["line.edges"] = "n0 n1\nn1 n2\n",
      ["net.lua"] = "return {}",
    }, "ROOT/challenges/broadcast_3b.lua --node-count 3 --topology line.edges --network net.lua"))
  end)

  it("opens in each command if its values left the script's graph", function()
    local folder = run("detours", {}, "ROOT/challenges/broadcast_3e.lua --node-count 5 --rate 20 "
      .. "--time-limit 10 --faults partition:n0@0.5-9")
    assert.is_true(json.decode(sh:read(folder .. "/run.json")).spread.graph["leaves-chosen"])
    assert_opens(folder)
    for _, command in ipairs({ "replay ", "topology " }) do
      local ran = sim(".", command .. folder)
      assert.same({ 0, "" }, { ran.status, ran.err })
    end
  end)

  it("opens with the caveat of its policy", function()
    local folder = run("rumor", {}, "ROOT/challenges/broadcast_3d.lua policy=rumor --node-count 2")
    assert.is_string(json.decode(sh:read(folder .. "/run.json")).spread.policy.caveat)
    assert_opens(folder)
  end)

  it("without copies opens although its faults are gone, and with numbers of its day", function()
    local folder = run("faults", { ["calm.lua"] = FAULT },
      "ROOT/challenges/echo_1.lua --nemesis calm.lua --faults calm.lua@1-2")
    edit(folder .. "/run.json", function(meta)
      meta.sources = nil
      table.insert(meta.arguments, "--nemesis-interval=1e9")
    end)
    assert_opens(folder)
  end)

  it("of a real cluster opens without it, and shows no password that it has", function()
    local folder = run("live", {}, "ROOT/challenges/echo_1.lua --node-count 3")
    local place = "nats://me:madeup42@127.0.0.1:1/demo"
    edit(folder .. "/run.json", function(meta)
      meta.script = place
      meta.arguments = { "--live", place, "-w", "echo", "--time-limit", "2" }
    end)
    local page = assert_opens(folder)
    assert.not_matches("madeup42", page)
    assert.matches("test %-w echo %-%-live nats://127.0.0.1:1/demo ", page)
    assert.matches("3 nodes", page)
  end)

  it("of format 1 opens", function()
    sh:run("mkdir " .. sh:path("old"))
    sh:write("old/run.json", '{"arguments":["echo.lua","--node-count","1","--nemesis","pause",'
      .. '"--no-report","--seed=4","--rate=0.02","--faults","loss@1-2","--faults=pause@3-4"],'
      .. '"duration-us":60000000,"faults":[{"fault":"pause",'
      .. '"from-us":5000,"number":1,"silenced":["n0"],"text":"n0","to-us":7000}],"format":1,'
      .. '"script":"echo.lua","workload":"echo"}\n')
    sh:write("old/history.jsonl", '{"complete_index":2,"complete_us":0,"f":"echo","invoke_index":1,'
      .. '"invoke_us":0,"node":"n0","outcome":"ok","process":0,"result":"a",'
      .. '"value":"a","worker":0}\n')
    sh:write("old/messages.jsonl", "")
    local results = '{"exceptions":{"exceptions":[],"valid?":true},'
      .. '"fingerprint":"30c7996004a9f764",'
      .. '"net":{"clients":{"recv-count":4,"send-count":4},"servers":{"recv-count":0,'
      .. '"send-count":0}},"seed":4,"start-us":1000000,"valid?":true}'
    sh:write("old/results.json", results)
    local page = assert_opens("old")
    assert.matches('"from_us":5000', page)
    assert.matches("30c7996004a9f764", page)
    assert.matches("--faults pause@3-4", page, 1, true)

    sh:write("old/results.json", (results:gsub('"seed":4', '"seed":5')))
    assert.matches("results.json differs in details", sim(".", "check old").out)
    sh:write("old/results.json", (results:gsub("%[%]", '[{"node":"n0","time":1,"text":"died"}]')))
    assert.equal(1, sim(".", "check old").status)
    sh:write("old/results.json", (results:gsub('"start%-us"', '"start"')))
    assert.equal('hearsay: old: results.json: the field "start-us" is missing\n',
      sim(".", "check old").err)
  end)
end)
