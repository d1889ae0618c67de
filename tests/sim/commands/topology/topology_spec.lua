-- #slow
-- Graphs from files in ./sim test, and the command topology.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local store = require "sim.store"

local quote = shell.quote

describe("a graph from a file", function()
  local sh = shell.open(teardown)

  local function file(name, text)
    sh:write(name, text)
    return quote(sh:path(name))
  end

  local function test(arguments)
    return sh:run("./sim test challenges/broadcast_3b.lua --rate 20 --time-limit 2 --json --store "
      .. quote(sh:path("store")) .. " " .. arguments)
  end

  it("is made by a Lua function from the ids and the seed", function()
    local path = file("ring.lua", [[
return function(ids, random)
  local graph = {}
  assert(random() < 1 and random(3) <= 3 and random(5, 6) >= 5 and random:upto(2) <= 2)
  random:shuffle(ids)
  for i, id in ipairs(ids) do graph[id] = { ids[i % #ids + 1], id } end
  return graph
end]])
    local spread = json.decode(test("--node-count 9 --latency 10 --topology " .. path).out).spread
    assert.same({ 80, sh:path("ring.lua") }, { spread["all-ms"]["0"], spread.graph.name })
    local function drawing(seed)
      return sh:run(("./sim topology %s --dot --seed %d"):format(path, seed)).out
    end
    assert.equal(drawing(1), drawing(1))
    assert.not_equal(drawing(1), drawing(2))
  end)

  it("gives its latencies and its nodes to a run, which opens again without it", function()
    local path = file("edges.txt", "0 1 10\n1 2 200\n0 2\n")
    local results = json.decode(test("--latency 30 --topology " .. path).out)
    assert.same({ 30, 40 }, { results.spread["all-ms"]["0"], results.spread["all-ms"]["1"] })
    os.remove(sh:path("edges.txt"))
    local latest = quote(sh:path("store/latest"))
    assert.matches("results.json has the same", sh:run("./sim check " .. latest).out)
    assert.equal(0, sh:run("./sim report " .. latest).status)
    assert.matches("3 nodes, 3 links", sh:run("./sim topology " .. latest).out)
  end)

  it("names a line without a latency, and the latency that it takes", function()
    local ran = sh:run("./sim topology " .. file("gap.csv", "source,target,latency\na,b,\nb,c,100"))
    assert.matches("line 2 has none, so --latency applies there (default: 0 ms)",
      ran.out:gsub("%s+", " "), 1, true)
  end)

  it("is shown as a script gets it, with the reverse of each one-way link", function()
    local command = "./sim topology " .. file("hubs.lua", [[return function(ids)
      local graph = {}
      for i, id in ipairs(ids) do graph[id] = i <= 2 and {} or { ids[1], ids[2] } end
      return graph
    end]])
    local ran = sh:run(command)
    assert.same({ 0, "" }, { ran.status, ran.err })
    assert.matches("one%-way links: n2 to n0.* added here.*%-%-topology adds none", ran.out)
    assert.equal(2, json.decode(sh:run(command .. " --json").out).diameter)
  end)

  it("may name its nodes as it likes", function()
    local ran = test("--topology " .. file("cities.csv", "from,to\nOslo,Rome\nRome,New York\n"))
    assert.equal("Rome", json.decode(ran.out).spread["node-messages"].node)
  end)

  for text, nodes in pairs({
    ["1 2\n2 3\n3 4\n"] = { "n1", "n2", "n3", "n4" }, ["n1 n2\nn2 n9\n"] = { "n1", "n2", "n9" },
    ['7,"Dallas/Fort Worth, TX"\n7,New York\n'] = { "Dallas-Fort Worth TX", "New York", "n7" },
  }) do
    it("gives a run exactly its nodes: " .. table.concat(nodes, ", "), function()
      local path = file("nodes.txt", text)
      for _, words in ipairs({ "--topology " .. path, "topology=" .. path }) do
        assert.equal(0, test(words).status)
        assert.same(nodes, assert(store.meta(sh:read("store/latest/run.json"),
          sh:path("store/latest"))).opts.nodes)
      end
      assert.equal(#nodes, json.decode(sh:run("./sim topology --json " .. path).out).nodes)
    end)
  end

  it("leaves --latency in force if it has weights", function()
    local path = file("strength.csv", "Source,Target,Weight\na,b,1\nb,c,2\n")
    local results = json.decode(test("--latency 100 --topology " .. path).out)
    assert.equal(200, results.spread["all-ms"]["1"])
  end)

  it("says that it has ignored its weights, if the run has no other latency", function()
    local path, note = file("weights.csv", "source,target,weight\na,b,1\n"), "the weights in"
    local function screen(arguments)
      return sh:run(("./sim test --time-limit 2 --store %s challenges/%s")
        :format(quote(sh:path("store")), arguments)).out
    end
    assert.matches(note, screen("broadcast_3b.lua --topology " .. path))
    assert.matches(note, screen("broadcast_3e.lua topology=" .. path))
    for _, other in ipairs({ path .. " --latency 5", file("red.csv", "from,to,color\na,b,red") }) do
      local text = screen("broadcast_3b.lua --topology " .. other)
      assert.matches("✔ VALID", text)
      assert.is_nil(text:find(note))
    end
  end)

  it("names a line with a node that the cluster lacks", function()
    local ran = test("--node-count 3 --topology " .. file("unknown.txt", "n1 n2\nn2 n9\n"))
    assert.matches("line 2: there is no node n9; the nodes are n0, n1, n2", ran.err, 1, true)
  end)

  for name, case in pairs({
    ["apart.txt"] = { "n1 n2\nn2 n3\nn4 n5\n", "not connected: it has 2 parts, and no path leads "
      .. "from n1 to n4, n5" },
    ["titled.txt"] = { "Table 1\nfrom to\na b\n", 'line 1: is "Table 1" a link' },
    ["none.txt"] = { "n0 n1\nn1 none\n", 'line 2: is "none" one node?' },
    ["client.txt"] = { "a c1\n", "client.txt: expected node ids other than c1" },
    ["bad.txt"] = { "n1 n2\nn3\n", "line 2: expected two nodes" },
    ["windows.csv"] = { "source,target\nZ\xfcrich,Bern\n", "windows.csv: line 2: it is not UTF-8" },
    ["table.lua"] = { "return {}", "expected a file that returns function(ids, random)" },
    ["syntax.lua"] = { "return function(", "syntax.lua:1:" },
    ["raises.lua"] = { "return function()\nerror('mine') end", "raises.lua:2: mine" },
    ["nothing.lua"] = { "return function() end", "to return a table of id to a list of ids" },
    ["stranger.lua"] = { "return function() return { n1 = { 'x' } } end",
      "a neighbour of n1: there is no node x" },
    ["places.lua"] = { "return function() return { { 2 }, { 1 } } end", "there is no node 1" },
    ["set.lua"] = { "return function() return { n1 = { n2 = true } } end", "to be a list of ids" },
    ["one_way.lua"] = { "return function(ids) return { n1 = ids } end",
      "no path leads from n2 to n1" },
  }) do
    it("is refused: " .. name, function()
      local ran = test("--topology " .. file(name, case[1]))
      assert.equal(254, ran.status)
      assert.matches(case[2], ran.err, 1, true)
      if not name:find("%.lua$") then
        assert.matches(case[2], sh:run("./sim topology " .. file(name, case[1])).err, 1, true)
      end
    end)
  end

  it("is refused if it is not there, and a mistyped name gets a hint", function()
    assert.matches("--topology gone.txt: cannot read it", test("--topology gone.txt").err, 1, true)
    assert.matches("did you mean grid?", test("--topology gird").err, 1, true)
  end)

  it("is refused if it has more nodes than the simulator's limit", function()
    local lines = {}
    for i = 0, 100000, 2 do
      lines[#lines + 1] = ("n%d n%d\n"):format(i, i + 1)
    end
    local path, script = file("big.txt", table.concat(lines)), "challenges/broadcast_3b.lua"
    for _, words in ipairs({ "topology " .. path, ("test %s --topology %s"):format(script, path),
      ("test %s topology=%s"):format(script, path) }) do
      local ran = sh:run("./sim " .. words)
      assert.equal(254, ran.status)
      assert.matches("big.txt: it has more than 100,000 nodes, which is the simulator's limit",
        ran.err:gsub("%s+", " "), 1, true)
    end
  end)

  describe("in ./sim topology", function()
    it("has its figures printed, as a built-in one has", function()
      assert.equal([[
star: 9 nodes, 8 links
Degree                    min 1, mean 1.78, max 8
Diameter                  2 hops
Mean path                 1.78 hops
Clustering                0.0000
Single points of failure  n0
]], sh:run("./sim topology star --node-count 9").out)
      local found = json.decode(sh:run("./sim topology --json "
        .. file("bow.txt", "a b\nb c\nc a\nc d\n")).out)
      assert.same({ 4, 2, { "c" } }, { found.links, found.diameter, found["cut-nodes"] })
    end)

    it("is written as DOT, with its names as text", function()
      local text = sh:run("./sim topology --dot " .. file("odd.csv", 'a"x,b\\,7\n')).out
      assert.matches('  "a\\"x" -- "b\\\\" [label="7 ms"];\n', text, 1, true)
      local again = sh:run("./sim topology --dot " .. file("odd.dot", text)).out
      assert.equal(text:match("\n.*"), again:match("\n.*"))
    end)

    it("ends at the first ^C, while it builds and while it measures", function()
      for _, words in ipairs({ "random:8 --node-count 100000", "ring --node-count 100000" }) do
        local ran = sh:interrupt("./sim topology " .. words)
        assert.same({ 2, "" }, { ran.status, ran.out })
        assert.matches("hearsay: interrupted\n$", ran.err)
      end
    end)

    it("is refused at once if it cannot fit into memory", function()
      if not io.open("/proc/meminfo") then
        return pending("needs /proc")
      end
      local ran = sh:run("./sim topology total --node-count 100000")
      assert.equal(254, ran.status)
      assert.matches("the 4,999,950,000 links of total need at least", ran.err)
    end)

    it("has status 1 if it is not connected", function()
      local ran = sh:run("./sim topology " .. file("two.txt", "from to\na b\nc d\n"))
      assert.equal(1, ran.status)
      assert.matches("no path leads from a to c, d", ran.err)
    end)
  end)
end)
