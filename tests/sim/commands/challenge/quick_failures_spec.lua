-- #slow
-- `challenge` spends no seeds on a program that has clearly failed, and says what went wrong first.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

-- Twice a second, it sends its whole set and `bytes` of padding to every peer.
local WHOLE_SETS = [[
  local node = require "hearsay"
  local settings = node.parameters({ bytes = 0 }, ...)
  local values, padding = require("hearsay.seen").new(), ("x"):rep(settings.bytes)
  node.on("topology", function() return { type = "topology_ok" } end)
  node.on("read", function() return { type = "read_ok", messages = values } end)
  node.on("broadcast", function(m) values:add(m.body.message) return { type = "broadcast_ok" } end)
  node.on("gossip", function(m) values:merge(m.body.values) end)
  node.every(0.5, function()
    for _, peer in ipairs(node.peers) do
      node.send(peer, { type = "gossip", values = values, padding = padding })
    end
  end)]]

describe("challenge", function()
  local sh = shell.open(teardown)

  local function challenge(words)
    return sh:run(sh.root .. "/sim challenge " .. words, { cwd = sh.folder })
  end

  -- Returns the seeds that a command has run, and its exit status.
  local function seeds_of(words)
    local ran, seeds = challenge(words .. " --json"), {}
    for i, run in ipairs(json.decode(ran.out).challenges[1].runs) do
      seeds[i] = run.seed
    end
    return table.concat(seeds, " "), ran.status
  end

  it("stops at the first seed that fails, with any number of threads", function()
    sh:write("rare.lua", [[local node, is_unlucky = require "hearsay", math.random(4) == 1
      node.on("echo", function(m)
        return { type = "echo_ok", echo = is_unlucky and "" or m.body.echo }
      end)]])
    local all = json.decode(challenge("1 rare.lua --seed 2 --seeds 10 --json").out)
      .challenges[1].runs
    local expected = {}
    repeat
      local run = all[#expected + 1]
      table.insert(expected, run.seed)
    until run["verdict-record"].mark == "INVALID"
    assert.is_true(#all == 10 and #expected > 1 and #expected < 10)
    for _, threads in ipairs({ 1, 8 }) do
      assert.same({ table.concat(expected, " "), 1 },
        { seeds_of("1 rare.lua --seed 2 --threads " .. threads) })
    end
  end)

  it("stops if a limit is missed by far", function()
    assert.same({ "1", 1 }, { seeds_of("3e challenges/broadcast_3e.lua window=3") })
  end)

  it("goes on if a limit is missed narrowly #full", function()
    local seeds, status = seeds_of("3e challenges/broadcast_3e.lua window=1.9")
    assert.matches("^1 2", seeds)
    assert.equal(1, status)
  end)

  it("runs fewer seeds if the messages are large, but still several", function()
    sh:write("sets.lua", WHOLE_SETS)
    assert.same({ "1 2 3 4 5 6 7 8 9 10", 0 }, { seeds_of("3b sets.lua") })
    assert.same({ "1 2 3", 0 }, { seeds_of("3b sets.lua bytes=40000") })
  end)

  it("names malformed replies before the messages that were never polled", function()
    sh:write("log.lua", [[local node, count = require "hearsay", 0
      node.on("send", function() count = count + 1 return { type = "send_ok", offset = count } end)
      node.on("poll", function() return { type = "poll_ok", messages = {} } end)
      node.on("list_committed_offsets", function()
        return { type = "list_committed_offsets_ok", offsets = {} }
      end)]])
    assert.matches("INVALID: [%d,]+ replies are malformed, [%d,]+ messages never polled",
      challenge("5a log.lua").out)
  end)
end)

describe("a project that is configured while it is built", function()
  local sh = shell.open(teardown)

  local function find(makefile)
    sh:write("Makefile", makefile)
    return require("sim.challenge.build_flags").find(sh.folder)
  end

  it("has its command quoted, with the program that it builds", function()
    local found = find('run-%:\n\t@go build -o out \\\n\t  -ldflags "-X main.mode=$*"\n')
    assert.matches('`go build %-o out +%-ldflags "%-X main.mode=$%*"` in Makefile', found.text)
    assert.equal(sh:path("out"), found.output)
    assert.equal("PROGRAM", find("all:\n\tcargo build --features $(PART)\n").output)
    assert.equal("PROGRAM", find("all:\n\tgo build -tags $(PART) -o bin/$(PART)\n").output)
  end)

  it("is not one that only strips its program", function()
    assert.is_nil(find('all:\n\tgo build -ldflags "-s -w"\n\t# go build -tags old\n'))
  end)

  it("is told how to give a built program, if it fails #full", function()
    if sh:run("go version").status ~= 0 then
      return pending("needs Go")
    end
    sh:write("go.mod", "module example.test/modes\n\ngo 1.21\n")
    sh:write("main.go", "package main\n\nvar mode string\n\nfunc main() { panic(mode) }\n")
    sh:write("Makefile", 'echo:\n\tgo build -o out -ldflags "-X main.mode=echo"\n')
    for words, next_words in pairs({ ["."] = "./out", ["1 ."] = "1 ./out" }) do
      local ran = sh:run(sh.root .. "/sim challenge " .. words, { cwd = sh.folder })
      assert.matches("in Makefile. Build each variant .* challenge " .. next_words,
        ((ran.out .. ran.err):gsub("%s+", " ")))
    end
  end)
end)
