-- #slow
-- Each form of a script's graph has the same links in each host: under ./sim, in a spec, and as a
-- process that starts in another folder, as Maelstrom starts it.

local bench = dofile("tests/helpers/bench.lua")
local isolation = dofile("tests/helpers/isolation.lua")
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local sorted = require "hearsay.sorted"
local testing = require "hearsay.testing"
local topology = require "hearsay.topology"

local IDS = testing.ids(5)
local TREE, STAR = "n0-n1 n0-n2 n1-n3 n1-n4", "n0-n1 n0-n2 n0-n3 n0-n4"
local LINE, OWN = "n0-n1 n1-n2 n2-n3 n3-n4", "n0-n2 n1-n3 n2-n3 n3-n4"
local TABLE = '{ n0 = { "n2" }, n1 = { "n3" }, n2 = { "n0", "n3" }, n3 = { "n1", "n2", "n4" }, '
  .. 'n4 = { "n3" } }'
local ONE_WAY = "function(ids) return { n0 = { ids[2], ids[3] }, n1 = { ids[4], ids[5] } } end"

local sh = shell.open(teardown)
assert(os.execute("mkdir " .. sh:path("elsewhere")))
for name, text in pairs({
  ["links.txt"] = "n0 n2\nn2 n3\nn3 n1\nn3 n4\n",
  ["elsewhere/links.txt"] = "not the one beside the script\n",
  ["elsewhere/here.txt"] = "0 2\n2 3\n3 1\n3 4\n",
  ["slow.txt"] = "n0 n2 700\nn2 n3 700\nn3 n1 700\nn3 n4 700\n",
  ["names.txt"] = "ann cy\ncy dan\ndan bob\ndan eve\n",
  ["counted.txt"] = "4 3\n0 1\n1 2\n2 3\n",
  ["numbers.txt"] = "1 3\n3 4\n4 2\n4 5\n",
  ["links.gml"] = "graph [ edge [ source 0 target 2 ] edge [ source 2 target 3 ]\n"
    .. "edge [ source 3 target 1 ] edge [ source 3 target 4 ] ]",
  ["stranger.txt"] = "n0 n9\n", ["apart.txt"] = "n0 n1\n",
  ["table.lua"] = "return " .. TABLE, ["one_way.lua"] = "return " .. ONE_WAY,
  ["drawn.lua"] = "return function(ids, random) random:shuffle(ids) "
    .. 'return require("hearsay.topology").line(ids) end',
}) do
  sh:write(name, text)
end

local function edited(word, challenge)
  local text, count = shell.read(("challenges/broadcast_%s.lua"):format(challenge or "3b"))
    :gsub('topology = "%l+"', function() return "topology = " .. word end)
  assert.equal(1, count)
  return sh:write("edited.lua", text)
end

local function links_of(messages)
  local set = {}
  for _, m in ipairs(messages) do
    if m.dest:find("^n") then
      set[m.src < m.dest and m.src .. "-" .. m.dest or m.dest .. "-" .. m.src] = true
    end
  end
  return table.concat(sorted.keys(set), " ")
end

-- Each host gives the nodes a line. It returns the links that values took, and what it has said.
local HOSTS = {}

function HOSTS.sim(script)
  local run, why = bench.try(script, "--node-count 5 --topology line --time-limit 2 --seed 3")
  local places, messages = run and run.picture and run.picture.links or {}, {}
  for i = 1, #places, 2 do
    table.insert(messages, { src = IDS[places[i]], dest = IDS[places[i + 1]] })
  end
  return links_of(messages), why or json.encode({ run.warnings, run.problems })
end

function HOSTS.spec(script)
  local has_started, nodes = pcall(testing.start, script,
    { nodes = 5, topology = require("hearsay.topology").line(IDS), strict = false })
  if not has_started then
    return "", nodes
  end
  nodes:restart("n3")
  nodes:run(1)
  nodes:ask("n0", { type = "broadcast", message = 7 })
  nodes:run(5)
  return links_of(nodes:sent()), nodes:log("n0")
end

function HOSTS.process(script)
  local messages, ran = {}, nil
  for _, id in ipairs(IDS) do
    local lines = {}
    for i, body in ipairs({ { type = "init", node_id = id, node_ids = IDS },
      { type = "topology", topology = topology.line(IDS) },
      { type = "broadcast", message = 7 } }) do
      body.msg_id = i
      lines[i] = json.encode({ src = "c1", dest = id, body = body }) .. "\n"
    end
    ran = sh:run(shell.quote(sh.root .. "/node") .. " " .. script,
      { cwd = sh:path("elsewhere"), input = table.concat(lines) })
    for _, line in ipairs(shell.lines(ran.out)) do
      table.insert(messages, (json.decode(line)))
    end
  end
  if messages[1].body.type == "error" then
    return "", messages[1].body.text
  end
  return links_of(messages), ran.err
end

describe("in each host, the topology", function()
  local APART = "not connected: it has 4 parts, and no path leads from n0 to n2, n3, n4"
  for _, case in ipairs({
    { '"Tree2"', TREE }, { '"STAR"', STAR }, { '"tree5"', STAR }, { '"Given"', LINE },
    { 'require("hearsay.topology").tree', TREE }, { 'require("hearsay.topology").star', STAR },
    { TABLE, OWN }, { "function() return " .. TABLE .. " end", OWN },
    { '"./links.txt"', OWN }, { '"names.txt"', OWN }, { '"table.lua"', OWN },
    { "function(ids) local graph = {} for i, id in ipairs(ids) do graph[id] = "
      .. "{ ids[i // 2], ids[9], ids[2 * i], i < 3 and ids[2 * i + 1] } end return graph end",
      TREE },
    { '"counted.txt"', "", 'line 1: is ' }, { '"numbers.txt"', OWN }, { '"links.gml"', OWN },
    { ONE_WAY, TREE, "one-way links: n0 to n1" },
    { '"one_way.lua"', TREE, "one-way links: n0 to n1" },
    { '{ a = { "b", "c", "d", "e" } }', STAR, "one-way links: n0 to n1" },
    { '{ n0 = { "n1" }, n1 = { "n0" } }', "n0-n1", APART }, { '"apart.txt"', "n0-n1", APART },
    { '{ n0 = { "n9" } }', "", "there is no node n9" },
    { "function() return { n9 = {} } end", "", "there is no node n9" },
    { '"stranger.txt"', "", "there is no node n9" },
    { '{ a = { "b", "c", "d", "e", "f" } }', "", "names 6 nodes, and the cluster has only 5" },
    { '"./gone.txt"', "", "topology ./gone.txt: cannot read it" },
  }) do
    it(case[1], function()
      for name, host in pairs(HOSTS) do
        local links, said = host(edited(case[1]))
        assert.equal(case[2], links, name)
        if case[3] then
          assert.matches(case[3], said, 1, true)
        else
          assert.not_matches("warning", said)
        end
      end
    end)
  end

  it("is drawn alike, whatever the seed of the run is", function()
    for _, word in ipairs({ '"Random:2"', '"drawn.lua"' }) do
      local script = edited(word)
      local links = HOSTS.process(script)
      assert.matches("n4", links)
      assert.same({ links, links }, { HOSTS.sim(script), (HOSTS.spec(script)) })
    end
  end)
end)

describe("the graph of a script", function()
  it("works in 3c to 3e too", function()
    for _, challenge in ipairs({ "3c", "3d", "3e" }) do
      for word, links in pairs({ [TABLE] = OWN, ['"links.txt"'] = OWN, ['"given"'] = LINE }) do
        assert.equal(links, (HOSTS.sim(edited(word, challenge))))
      end
    end
  end)

  it("works in the tutorial's batch.lua too", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    local text = shell.read("lua/docs/tutorial.md"):match("```lua batch.lua\n(.-)```")
    for word, links in pairs({ ['"table.lua"'] = OWN, ['"links.txt"'] = OWN, [ONE_WAY] = TREE,
      ['"given"'] = LINE }) do
      assert.equal(links, (HOSTS.spec(sh:write("batch.lua", (text:gsub('"grid"', word))))))
    end
  end)

  it("is also found in the working folder", function()
    local script = edited('"./here.txt"')
    assert.equal(OWN, (HOSTS.process(script)))
    assert.equal(0, sh:run(("%s test %s --time-limit 2 --no-report"):format(
      shell.quote(sh.root .. "/sim"), script), { cwd = sh:path("elsewhere") }).status)
  end)

  it("names the nodes, unless an option does", function()
    assert.same(IDS, bench.valid(edited(TABLE), "--time-limit 2").opts.nodes)
    for _, more in ipairs({ "", "--topology " .. sh:path("names.txt") }) do
      local run = bench.valid(edited('"./names.txt"'), "--time-limit 2 " .. more)
      assert.same({ { "ann", "bob", "cy", "dan", "eve" }, {} }, { run.opts.nodes, run.warnings })
    end
  end)

  it("names the nodes anew at each save under watch, and for all rows of compare", function()
    local arguments = require "sim.cli.arguments"
    local opts = arguments.read({ edited('"apart.txt"'), "--time-limit", "1" }, "watch")
    edited(TABLE)
    assert.equal(4, require("sim.commands.watch").run(opts).graph.links)
    local _, runs = require("sim.compare.plan").make(
      arguments.read({ edited('"grid"'), "topology=star,apart.txt" }, "compare"))
    assert.same({ 2, 2 }, { runs[1].node_count, runs[4].node_count })
  end)

  it("gives a run its latencies, but not a challenge or the command that repeats it", function()
    local script = edited('"slow.txt"')
    assert.equal(2100, bench.valid(script, "--time-limit 5").results.spread["all-ms"]["1"])
    local command = ("./sim test %s --challenge 3b --no-report"):format(script)
    for _ = 1, 2 do
      local out = sh:run(command .. " --verbose --store " .. sh:path("store")).out
      assert.matches("a challenge ignores its latencies", (out:gsub("%s+", " ")))
      assert.is_true(json.decode(sh:read("store/latest/results.json")).spread["all-ms"]["1"] < 10)
      command = shell.again(out)
    end
  end)

  it("gives way to a handler that sets the neighbours", function()
    local text = shell.read(edited('"tree2"', "3e"))
      :gsub('"topology", function%(%)', "%0 spread.neighbours = node.peers")
    local links, said = HOSTS.sim(sh:write("edited.lua", text))
    assert.matches("n3%-n4", links)
    assert.is_nil(said:lower():find("warning"))
  end)
end)

describe("a warning names", function()
  it("an option of the hub on a graph that has none", function()
    assert.matches("margin has no effect", select(2, HOSTS.sim(edited('"line", margin = 1', "3e"))))
  end)

  it("an argument that the script cannot read", function()
    local words, text = "challenges/broadcast_3a.lua topology=line", "does not read its arguments"
    assert.matches(text, select(2, HOSTS.process(words)))
    assert.matches(text, select(2, require("sim.options").describe({ "--bin", words }))[1])
  end)

  it("one-way links in the given graph", function()
    local ring = sh:write("ring.lua", 'return { n0 = { "n1" }, n1 = { "n2" }, n2 = { "n0" } }')
    assert.matches("one-way links: n0 to n1", bench.valid("challenges/broadcast_3b.lua",
      "--node-count 3 --time-limit 2 --topology " .. ring).warnings[1].text, 1, true)
  end)
end)
