-- The description of a run: it does not change, and each variation prints as a command that
-- describes the same run.

local description = require "sim.options.description"
local kinds = require "sim.base.kinds"
local option_table = require "sim.options.table"
local parser = require "sim.options.parser"
local printer = require "sim.options.printer"
local shell = dofile("tests/helpers/shell.lua")

local function parse(line)
  return assert(parser.parse_run(kinds.command_words("x.lua " .. line)))
end

describe("the description of a run", function()
  it("cannot be changed", function()
    local opts = parse("--rate 7")
    assert.error_matches(function() opts.rate = 8 end, "cannot set rate")
    assert.error_matches(function() opts.given.rate = "8" end, "cannot set rate")
    assert.equal(8, description.vary(opts, { rate = 8 }).rate)
    assert.equal(7, opts.rate)
    assert.error_matches(function() description.vary(opts, { rat = 8 }) end, "no option rat")
  end)

  it("derives the nodes and the clients anew in a variation", function()
    local opts = parse("--nodes a,b --concurrency 3n")
    local larger = description.vary(opts, { ["node-count"] = 3 })
    assert.same({ { "n0", "n1", "n2" }, 9 }, { larger.nodes, larger.concurrency })
    assert.same({ "a", "b" }, description.vary(larger, { ["node-count"] = false }).nodes)
  end)

  it("keeps the spelling of options that a variation leaves alone", function()
    local opts = description.vary(parse("--rate 1e2 --payload 10kB"), { latency = 0.1 })
    assert.equal("./sim test x.lua --rate 1e2 --payload 10kB --latency 0.1 --seed 1",
      printer.command(opts))
  end)

  it("prints each kind of value so that it parses to the same", function()
    local opts = description.vary(parse(""), {
      bin = { "./my node", "it's" }, args = { "a=1", "b" }, nodes = { "a", "b" }, rate = 1 / 3,
      concurrency = { count = 2, per_node = true }, nemesis = { "kill", "loss" }, strict = true,
      ["no-head-of-line"] = true, ["fault-windows"] = { [10] = true, [2] = true },
      faults = { { name = "hold", nodes = { "a" }, others = { "b" }, from = 0.000001, to = 2 },
        { name = "skew", turn = 3, from = 1, to = 1.5 } },
      load = { { time_us = 1500, worker = 1, f = "write", value = { key = 1 } } },
      availability = "total", seed = math.maxinteger,
    })
    assert.same(description.copy(opts),
      description.copy(assert(parser.parse_run(printer.words(opts)))))
  end)

  it("has a typed field for each option", function()
    local source = shell.read("lua/sim/options/description.lua")
    for _, option in ipairs(option_table.of_run) do
      local is_joined = option.name == "node" or option.name == "nodes-file" -- into `nodes`
      assert(is_joined or source:find("---@field " .. option_table.key(option) .. " ", 1, true),
        option.name)
    end
  end)
end)
