-- #full
-- ./sim new: starters, solutions and variants, and the settings for editors.

local challenges = require "sim.options.challenges"
local json = require "hearsay.json"
local lists = require "sim.base.lists"
local shell = dofile("tests/helpers/shell.lua")
local starters = dofile("tests/helpers/starters.lua")

local TOP = shell.quote(shell.output("pwd"):match("[^\n]+"))

describe("./sim new", function()
  local sh = shell.open(teardown)

  local function sim(arguments)
    return sh:run(TOP .. "/sim " .. arguments, { cwd = sh.folder })
  end

  local function after_preamble(path)
    return (select(2, require("cli.program").split_preamble(shell.read(path))))
  end

  it("writes the examples of the manual, also from the one executable", function()
    local hearsay = shell.quote(dofile("tests/project/docs/reader.lua").executable())
    local function new(words)
      return sh:run(hearsay .. " new " .. words, { cwd = sh.folder })
    end
    assert.equal("Wrote go-bug/, .busted for specs. Next:\n"
      .. "  hearsay help exploring#a-bug-in-a-go-node\n", new("go-bug").out)
    assert.equal(0, sh:run("diff -r challenges/examples/go-bug " .. sh:path("go-bug")).status)
    assert.equal(0, new("adapters raft").status)
    assert.equal(0,
      sh:run("diff -r challenges/examples/adapters " .. sh:path("raft")).status)
    assert.equal(0, new("caspaxos").status)
    assert.matches("caspaxos.lua already exists", new("caspaxos").err, 1, true)
  end)

  it("lets plain busted run a spec, whatever it has written #slow", function()
    if sh:run("busted --version", { cwd = "/" }).status ~= 0 then
      return pending("needs busted as a program")
    end
    for i, words in ipairs({ "cart", "lock-workload", "go-bug", "etcd", "3b", "plumtree", "policy",
      "3b --lang python", "3b --lang go mine/" }) do
      local at = { cwd = sh:path("busted" .. i) }
      assert(os.execute("mkdir " .. shell.quote(at.cwd)))
      assert.equal(0, sh:run(TOP .. "/sim new " .. words, at).status, words)
      shell.write(at.cwd .. "/a_spec.lua", 'it("loads", function() require "hearsay.testing" end)')
      assert.matches("1 success / 0 failures / 0 errors", sh:run("busted a_spec.lua", at).out)
    end
  end)

  it("points from each example to a page about it", function()
    local ABOUT = { ["go-bug"] = "new go-bug", caspaxos = "new caspaxos", adapters = "new adapters",
      cart = 'keep("carts"', ["cart-workload"] = "new cart-workload",
      registry = "Time to live", ["registry-workload"] = "generator =",
      lock = "group:schedule", ["lock-workload"] = "generator =" }
    for _, example in ipairs(require("sim.new.examples").all) do
      local name = example.name
      local topic = sim(("new %s pointed_%s"):format(name, name)).out:match(" help (%S+)\n$")
      assert.matches(ABOUT[name], require("sim.cli.topics").show(topic), 1, true)
    end
  end)

  it("takes the first challenge of a workload, and names the others", function()
    assert.matches("^This is challenge 3a; the others for broadcast are 3b, 3c, 3d, 3e.\n"
      .. "Wrote mine_3a.py", sim("new broadcast --lang python").out)
    assert.matches("are 5b, 5c.*challenge 5a mine_kafka.lua", sim("new kafka").out)
  end)

  for _, task in ipairs(lists.append({ table.unpack(challenges.tasks) }, challenges.others)) do
    it("writes a starter for " .. task.name .. " that answers, and solves nothing yet", function()
      local file = "mine_" .. task.name:gsub("%-", "_") .. ".lua"
      assert.equal(0, sim("new " .. task.name).status)
      local header = shell.read(sh:path(file)):match("^(.-)\n\n")
      assert.matches(task.title, header, 1, true)
      assert.matches("./sim challenge " .. task.name .. " " .. file, header, 1, true)
      local options = task.options:gsub("%-%-time%-limit %d+", "--time-limit 2")
        :gsub("%-%-rate %d+", "--rate 100")
      local results = json.decode(sim(("test %s %s --json --no-report"):format(file, options)).out)
      assert.is_true(results.stats["ok-count"] + results.stats["fail-count"] > 0)
      assert.not_matches("traceback", sh:run("cat store/latest/node-logs/*",
        { cwd = sh.folder }).out)
      assert.not_equal(true, results["valid?"])
    end)
  end

  it("shows a strict unit test in a starter", function()
    sim("new 1 tested.lua")
    local test = sh:read("tested.lua"):match("A unit test[^\n]*\n(.-)%-%-\n"):gsub("%-%-  ", "")
    assert.not_matches("strict = false", test)
    assert.matches("nodes:ask", test)
    local ran = sh:run(TOP .. "/node --lua " .. sh:write("test.lua", test), { cwd = sh.folder })
    assert.same({ 0, "" }, { ran.status, ran.err })
  end)

  it("writes our solution as a program", function()
    assert.equal(0, sim("new 1 --solution").status)
    assert.equal(after_preamble("challenges/echo_1.lua"), after_preamble(sh:path("echo_1.lua")))
    local ran = sh:run("./echo_1.lua", { cwd = sh.folder,
      input = dofile("tests/helpers/talk.lua")(sh).init() })
    assert.matches("init_ok", ran.out)
  end)

  it("lists the challenges and the starters on one screen, and the variants on request", function()
    local hearsay = shell.quote(dofile("tests/project/docs/reader.lua").executable())
    for _, list in ipairs({ sim("new").out, sh:run(hearsay .. " new").out }) do
      assert(select(2, list:gsub("\n", "")) < 24, list) -- the prompt needs a line too
      for _, line in ipairs(shell.lines(list)) do
        assert(#line <= 80, line)
      end
      assert.equal(#challenges.tasks, #starters.under(list, "Challenges"))
      assert.same({ "g-set", "pn-counter", "txn-list-append", "lin-kv", "membership" },
        starters.under(list, "Other workloads"))
      assert.equal(#require("sim.new.examples").all, #starters.under(list, "Examples"))
      assert(lists.contains(starters.under(list, "Real servers"), "etcd"))
      assert.matches(" new variants ", list)
      assert.not_matches("plumtree", list)
    end
    assert(lists.contains(starters.under(sim("new variants").out, "Gossip policies"), "policy hub"))
  end)

  it("writes each variant that it lists, and prints a command that runs it", function()
    local count = 0
    for _, name in ipairs(starters.under(sim("new variants").out, "Variants")) do
      local command = assert(sim("new " .. name).out:match("\n  %./sim ([^\n]*)"), name)
      assert.equal("", sim(command .. " --time-limit 0.1 --node-count 2 --no-report").err, name)
      count = count + 1
    end
    assert.equal(#shell.lines(shell.output("ls challenges/variants/*.lua")), count)
  end)

  it("knows a variant by the end of its name, also after a challenge", function()
    assert.matches("challenge 3d a.lua", sim("new 3d plumtree a.lua").out, 1, true)
    assert.equal(after_preamble("challenges/variants/broadcast_plumtree.lua"),
      after_preamble(sh:path("a.lua")))
  end)

  it("overwrites nothing, and follows no link", function()
    sh:run("mkdir kept && cd kept && echo 1 >a.lua && echo 2 >.luarc.json && ln -s gone link.lua",
      { cwd = sh.folder })
    for _, file in ipairs { "kept/a.lua", "kept/link.lua" } do
      local ran = sim("new 1 " .. file)
      assert.equal(255, ran.status)
      assert.matches(file, ran.err, 1, true)
    end
    assert.equal(0, sim("new 1 kept/b.lua").status)
    assert.equal("1\n2\n.busted\n.luarc.json\na.lua\nb.lua\nlink.lua\n",
      sh:run("cat a.lua .luarc.json; LC_ALL=C ls -A", { cwd = sh:path("kept") }).out)
  end)

  it("gives the editor the types of the library", function()
    sh:run("mkdir 'a b'", { cwd = sh.folder })
    assert.equal(0, sim("new 1 'a b/x.lua'").status)
    local library = json.decode(shell.read(sh:path("a b/.luarc.json"))).workspace.library[1]
    assert.equal("", sh:run("diff -r lua/types " .. shell.quote(sh:path("a b/" .. library))).out)
  end)

  it("tells the editor of busted, so that a spec has no warnings", function()
    local path = ("PATH=$PATH:%s/vendor/local/checkers/conda/bin "):format(TOP)
    if sh:run(path .. "command -v lua-language-server").status ~= 0 then
      return pending("needs lua-language-server; see make deps")
    end
    sh:run("mkdir editor", { cwd = sh.folder })
    assert.equal(0, sim("new 6a editor/x.lua").status)
    sh:write("editor/x_spec.lua", [[describe("x", function()
      before_each(function() finally(print) end)
      it("y", function()
        assert.equal(1, assert(tonumber("1")))
        assert.is_not.same({}, spy.new(print))
        descibe("a typo")
      end)
    end)]])
    local out = sh:run(path .. "lua-language-server --check editor --checklevel=Warning "
      .. "--logpath log --metapath meta", { cwd = sh.folder }).out
    assert.matches("Undefined global `descibe`.* 1 problem", out)
  end)

  for arguments, expected in pairs {
    ["3"] = { 254, "3 is ambiguous; it can be 3a, 3b, 3c, 3d, 3e" },
    ["cart_workload"] = { 254, 'there is no challenge or variant "cart_workload"' },
    ["7z"] = { 254, 'there is no challenge or variant "7z"' },
    ["1 a.lua b.lua"] = { 254, 'unexpected word "b.lua"' },
    ["1 no/a.lua"] = { 255, "cannot write no/a.lua" },
  } do
    it("refuses " .. arguments, function()
      local ran = sim("new " .. arguments)
      assert.equal(expected[1], ran.status)
      assert.matches(expected[2], ran.err, 1, true)
    end)
  end
end)
