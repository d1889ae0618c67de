-- The options of ./sim: what a command line means, and which messages a wrong one gets.

local commands = require "sim.commands"
local description = require "sim.options.description"
local kinds = require "sim.base.kinds"
local parser = require "sim.options.parser"
local printer = require "sim.options.printer"

-- Parses the arguments of a command. Returns its own options and those of its run in one table.
local function parse_all(args, name)
  local opts, why = parser.parse(args, commands.find(name or "test"), commands)
  if opts then
    for key, value in pairs(description.copy(opts.run)) do
      opts[key] = value
    end
    opts.run = nil
  end
  return opts, why
end

-- Parses options of `./sim test x.lua`.
local function parse(...)
  return parse_all({ "x.lua", ... })
end

describe("options", function()
  it("have Maelstrom's defaults", function()
    local opts = assert(parse_all({ "--bin", "./node x.lua" }))
    assert.same({
      args = {}, bin = { "./node", "x.lua" }, given = { bin = "./node x.lua" },
      nodes = { "n1", "n2", "n3", "n4", "n5" }, node_count = 5, concurrency = 5, rate = 5,
      time_limit = 60, latency = 0, latency_dist = "constant", head_of_line = true,
      batch_time = 0, warm_up = 0,
      fast_start = false, disk = false,
      client_nodes = { "n1", "n2", "n3", "n4", "n5" }, native = false,
      wasm = false, build = false, virtual_time = false, sandbox = true, profile = false,
      sync_time = 1, topology = "grid", real_time = false, nemesis = {}, nemesis_interval = 10,
      faults = {},
      consistency_models = { "strict-serializable" }, converge = false, max_txn_length = 4,
      max_writes_per_key = 16, seed = 1, test_count = 1, json = false, store = "store",
      report = true, open = false, log_stderr = false, log_net_send = false,
      log_net_recv = false, color = "auto", help = false,
      notes = {}, is_neutral = { build = true, color = true }, edn = false, ambush = {},
      adversary = {}, fault_scale = 1, may_refuse = false, outlast_timers = false, strict = false,
      no_strict = false, no_file_latencies = false,
      has_bin_option = true, typed = { "bin" }, verbose = false,
    }, opts)
  end)

  for _, case in ipairs({
    { "test", "--nemesis", "kill,loss", "loss,pause", "kill,loss,pause" },
    { "test", "--nemesis", "partition", "partition", "partition" },
    { "test", "--faults", "kill:n1@1-2", "loss@3-4", "kill:n1@1-2,loss@3-4" },
    { "test", "--ambush", "kill", "pause", "kill,pause" },
    { "test", "--adversary", "kill", "pause", "kill,pause" },
    { "explore", "--also", "kill", "skew", "kill,skew" },
    { "explore", "--without", "kill", "skew", "kill,skew" },
    { "compare", "--limits", "messages=20", "median=1000", "messages=20,median=1000" },
    { "test", "--rate", "10", "20", "20" },
  }) do
    local name, flag, first, second, whole = table.unpack(case)
    it(("read %s %s, and then %s, as %s"):format(flag, first, second, whole), function()
      assert.same(assert(parse_all({ "x.lua", flag, whole }, name)),
        assert(parse_all({ "x.lua", flag, first, flag, second }, name)))
    end)
  end

  it("keep the last consistency models, as Maelstrom does, and say so", function()
    local opts = assert(parse("--consistency-models", "serializable",
      "--consistency-models", "read-committed"))
    assert.same({ "read-committed" }, opts.consistency_models)
    assert.matches("read%-committed replaces serializable", opts.notes[1])
  end)

  for line, expected in pairs({
    ["-w broadcast"] = { workload = "broadcast" },
    ["--workload=echo --rate=2.5 --rate 7"] = { workload = "echo", rate = 7 },
    ["--store=a=b"] = { store = "a=b" },
    ["--nodes a,b --concurrency 3n"] = { nodes = { "a", "b" }, node_count = 2, concurrency = 6 },
    ["--nodes a,b --concurrency 3"] = { concurrency = 3 },
    ["--node-count 2 --nodes a,b,c"] = { nodes = { "n0", "n1" }, node_count = 2 },
    ["--availability total"] = { availability = "total" },
    ["--availability 0.99"] = { availability = 0.99 },
    ["--nemesis loss,skew --fault-windows 2,4"] = { nemesis = { "loss", "skew" },
      fault_windows = { [2] = true, [4] = true } },
    ["--faults kill:n1+n2@0.5-9,loss@1-2"] = { faults = {
      { name = "kill", nodes = { "n1", "n2" }, from = 0.5, to = 9 },
      { name = "loss", from = 1, to = 2 } } },
    ["--consistency-models read-committed,serializable"] = {
      consistency_models = { "read-committed", "serializable" } },
    ["--no-head-of-line --no-report"] = { head_of_line = false, report = false },
    ["--rate 9 -- y.lua --rate --"] = { rate = 9, args = { "y.lua", "--rate", "--" } },
    ["window=0.1 --rate 9 hubs=2 -- y"] = { rate = 9, args = { "window=0.1", "hubs=2", "y" } },
    ["-h"] = { help = true },
  }) do
    it("understand " .. line, function()
      local opts = assert(parse(table.unpack(kinds.command_words(line))))
      for key, value in pairs(expected) do
        assert.same(value, opts[key])
      end
    end)
  end

  it("split --bin at spaces, but not in quotes", function()
    assert.same({ "./node", "a.lua", "counter" },
      assert(parse_all({ "--bin", "  ./node  a.lua\tcounter " })).bin)
    assert.same({ "./my node", "it's", "", "ab c" },
      assert(parse_all({ "--bin", [["./my node" "it's" '' a"b c"]] })).bin)
    assert.same({ "a b/x.lua" }, assert(parse_all({ "a b/x.lua" })).bin)
    assert.same({ "./mine.py" }, assert(parse_all({ "mine.py" })).bin)
  end)

  for _, case in ipairs({
    { { "--topolgy", "grid" }, "unknown option --topolgy; did you mean --topology?" },
    { { "--frobnicate" }, "unknown option --frobnicate; ./sim help test lists them all" },
    { { "--seeds", "5" },
      "test does not take --seeds; use --test-count to run several seeds" },
    { { "counter" }, 'unexpected word "counter"; the program is x.lua already, and its arguments '
      .. "go after --" },
    { { "--rate" }, "--rate needs a value: HZ" },
    { { "--rate", "-w", "echo" }, "--rate needs a value: HZ" },
    { { "--json=yes" }, "--json takes no value, got yes" },
    { { "--rate", "-5" }, "--rate -5: expected 0, or a number from 0.000001 to 1000000" },
    { { "--rate", "0x10" }, "--rate 0x10: expected 0, or a number from 0.000001 to 1000000" },
    { { "--latency=1e999" }, "--latency 1e999: expected a number from 0 to 1000000" },
    { { "--time-limit", "0" }, "--time-limit 0: expected seconds, from 0.001 to 10000000" },
    { { "--node-count", "2.5" }, "--node-count 2.5: expected a whole number from 1 to 100000" },
    { { "--seed", "-1" }, "--seed -1: expected a whole number from 0 to 9223372036854775807" },
    { { "--concurrency", "0n" }, "--concurrency 0n: expected a whole number from 1 to 100000, or "
      .. "that many for each node, as in 2n" },
    { { "--topology", "gird" }, "--topology gird: did you mean grid?" },
    { { "--latency-dist", "x" },
      "--latency-dist x: expected one of constant, uniform, exponential, exact" },
    { { "--nemesis", "los,skew" }, "--nemesis los,skew: did you mean loss?" },
    { { "--nemesis", "" }, '--nemesis "": expected a comma-separated list of '
      .. table.concat(require("sim.nemesis.faults").all, ", ") },
    { { "--fault-windows", "a" },
      "--fault-windows a: expected whole numbers with commas between them; 0 for none" },
    { { "--faults", "kill:n1" }, "--faults kill:n1: expected faults such as kill:n3@4-9 or "
      .. "partition:n1+n2@12-15, in seconds" },
    { { "--faults", "kill@5-4" }, "--faults kill@5-4: expected faults such as kill:n3@4-9 or "
      .. "partition:n1+n2@12-15, in seconds" },
    { { "--faults", "kil:n1@4-5" }, "--faults kil:n1@4-5: did you mean kill?" },
    { { "--faults", "reorder:n1@4-5" },
      "--faults reorder:n1@4-5: reorder does not take nodes: leave them out" },
    { { "--node-count", "5", "--faults", "kill:n9@4-5" }, "--faults kill:n9@4-5: there is no node "
      .. 'n9; expected a node such as n0, "leader", a share such as 20%, or a region of '
      .. "--network" },
    { { "--faults", "kill:n1@4.5" },
      "--faults kill:n1@4.5: the end of the fault is missing; add it as in kill:n1@4.5-9.5" },
    { { "--availability", "2" }, "--availability 2: expected total or a number from 0 to 1" },
    { { "--nodes", "a,,b" },
      "--nodes a,,b: expected node ids with commas between them, as in n1,n2,n3" },
    { { "--nodes", "a,b,a" }, "--nodes a,b,a: expected node ids that differ; a is there twice" },
    { { "--nodes", "a,c1" },
      "--nodes a,c1: expected node ids other than c1, which is a service or a client" },
    { { "--store", "" }, '--store "": expected a name' },
  }) do
    it("refuse " .. table.concat(case[1], " "), function()
      assert.same({ nil, case[2] }, { parse(table.unpack(case[1])) })
    end)
  end

  it("refuse a command line without a program, or with open quotes", function()
    assert.matches("^expected a script, as in ./sim shrink ",
      select(2, parse_all({}, "shrink")))
    assert.matches("a command whose quotes are closed$",
      select(2, parse_all({ "--bin", "./node 'x" })))
  end)

  it("become the command that repeats a run", function()
    local opts = assert(parser.parse({ "--rate", "100", "--bin", "./node a b.lua", "--json",
      "-w", "echo", "--color", "never", "--", "it's $5" }, commands.find("test"))).run
    assert.equal(
      [[./sim test -w echo --bin "./node a b.lua" --rate 100 --seed 1 -- 'it'"'"'s $5']],
      printer.command(opts))
    assert.equal([[./sim test -w echo --bin "./node a b.lua" --seed 13 -- 'it'"'"'s $5']],
      printer.command(description.vary(opts, { seed = 13, rate = false })))
    local again = assert(parse_all(printer.words(opts)))
    assert.same({ opts.bin, opts.rate, opts.args }, { again.bin, again.rate, again.args })
  end)
end)

it("a Lua file that is named without its extension is suggested", function()
  local file = "challenges/examples/cart_workload"
  for option, text in pairs({ ["-w"] = file, ["--nemesis"] = "kill," .. file }) do
    assert.matches(": did you mean " .. file .. ".lua?", select(2, parse(option, text)), 1, true)
  end
  assert.matches("expected one of echo, ", select(2, parse("-w", "no-such-file")))
end)
