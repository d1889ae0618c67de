-- #full
-- The exit status of ./sim explore, and what --merge reads and refuses.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local ECHO = "challenges/echo_1.lua --time-limit 1 --node-count 1 --latency 0 --nemesis skew "

local function echo_script(body)
  return 'local node = require "hearsay"\nnode.on("echo", function(msg)\n' .. body .. "\nend)\n"
end

describe("./sim explore", function()
  local sh = shell.open(teardown)

  it("finds a script error, even in a valid history, and shrinks it", function()
    local path = sh:write("rare.lua", echo_script([[
      if node.random(5) == 1 then return msg.bdy.echo end
      return { type = "echo_ok", echo = msg.body.echo }]]))
    local ran = sh:run("./sim explore --seeds 5 --time-limit 2 --rate 20 " .. path)
    assert.equal(1, ran.status)
    assert.matches("script error on n%d: .*rare.lua:3: attempt to index", shell.flat(ran.out))
    assert.matches("1 node, no faults.*script error on n0", ran.out)
    local again = sh:run(shell.next_command(ran.out) .. " --store " .. sh:path("store"))
    assert.equal(1, again.status)
  end)

  it("has status 2 and a reason when no run could be judged", function()
    local path = sh:write("objects.lua", [[local node, count = require "hearsay", 0
      node.on("generate", function()
        count = count + 1
        return { type = "generate_ok", id = { node = node.id, count = count } }
      end)]])
    local ran = sh:run("./sim explore --seeds 2 --time-limit 1 " .. path)
    assert.equal(2, ran.status)
    assert.matches("No run could be judged: in seed 1, Jepsen's checker cannot compare",
      shell.flat(ran.out))
    sh:write("objects.json", sh:run("./sim explore --json --seeds 2 --time-limit 1 " .. path).out)
    assert.equal(2, sh:run("./sim explore --merge " .. sh:path("objects.json")).status)
    assert.equal(2, sh:run("./sim explore --seeds 2 --rate 0 " .. ECHO).status)
  end)
end)

describe("--merge", function()
  local sh = shell.open(teardown)
  local count = 0

  local function write(text)
    count = count + 1
    return sh:write("part" .. count, text)
  end

  local function part(command, arguments)
    return write(sh:run(("./sim %s --json --seeds 2 %s"):format(command, arguments)).out)
  end

  local function merge(command, ...)
    return sh:run(("./sim %s --json --merge %s"):format(command, table.concat({ ... }, " ")))
  end

  local function refused(pattern, ran)
    assert.same({ 255, "" }, { ran.status, ran.out })
    assert.matches("^hearsay: [^\n]*" .. pattern .. "[^\n]*\n$", ran.err:match("[^\n]*\n$"))
  end

  for _, command in ipairs({ "explore", "compare" }) do
    it(command .. " refuses parts that do not belong together", function()
      local first, second = part(command, ECHO), part(command, ECHO .. "--seed 3")
      assert.equal(0, merge(command, first, second).status)
      refused("both have seed 1", merge(command, first, first))
      refused("both have seed 2", merge(command, first, part(command, ECHO .. "--seed 2")))
      refused("both have seed 3", merge(command, write(merge(command, first, second).out), second))
      refused("different options",
        merge(command, first, part(command, ECHO .. "--seed 3 --rate 7")))
      refused("different scripts", merge(command, first,
        part(command, ECHO:gsub("echo_1", "unique_ids_2") .. "--seed 3")))
    end)

    it(command .. " notices that the script was edited", function()
      local text = shell.read("challenges/echo_1.lua")
      local line = ECHO:gsub("^%S+", sh:write("mine.lua", text))
      local before = part(command, line)
      sh:write("mine.lua", text .. "\nlocal _ = 1")
      refused("different versions", merge(command, before, part(command, line .. "--seed 3")))
    end)

    it(command .. " refuses files that it cannot read", function()
      refused("format 9, which is newer", merge(command, write('{"format": 9}')))
      refused("unknown format", merge(command, write('{"format": "x"}')))
      for _, text in ipairs({ "", "7", "[]", "{}", "[1]", '{"valid-count": 1}', '{"format": 2}',
        '[{"script": "a"}]', '{"seeds": 1' }) do
        refused("expected what ./sim " .. command, merge(command, write(text)))
      end
      refused("cannot read", merge(command, sh.folder))
    end)
  end

  it("prints figures of any size", function()
    local sum = json.decode(shell.read(part("explore", ECHO)))
    sum.seeds = math.maxinteger
    assert.matches("9,223,372,036,854,775,807 seeds",
      sh:run("./sim explore --merge " .. write(json.encode(sum))).out)
  end)

  it("reads files of format 1", function()
    local function old(seed, fingerprint)
      return write(json.encode({ seed = seed, seeds = 2, ["valid-count"] = 2, ["invalid-count"] = 0,
        ["unknown-count"] = 0, operations = 5, messages = 10, fingerprint = fingerprint,
        failures = json.array() }))
    end
    local ran = merge("explore", old(1, "0a"), old(3, "0b"), old(nil, "01"))
    local sum = json.decode(ran.out)
    assert.same({ 0, 6, "0000000000000016" }, { ran.status, sum.seeds, sum.fingerprint })
    assert.matches("format 1 does not record the script", ran.err)
    refused("both have seed 2", merge("explore", old(1, "0a"), old(2, "0b")))
    refused("the same part", merge("explore", old(nil, "0a"), old(nil, "0a")))
    local row = write(json.encode({ { script = "a.lua", topology = "grid", valid = "valid",
      msgs_per_op = 1, median = 2, most = 3, fault_valid = "valid", fault_msgs_per_op = 4,
      fault_median = 5, fault_most = 6 } }))
    assert.equal(6, json.decode(merge("compare", row).out)[1].fault_most)
    refused("the same part", merge("compare", row, row))
  end)

  it("compare puts scripts with the same options and seeds side by side", function()
    local ran = merge("compare", part("compare", ECHO),
      part("compare", (ECHO:gsub("echo_1", "unique_ids_2"))))
    assert.equal(2, #json.decode(ran.out))
  end)
end)

describe("./sim compare --faults", function()
  local sh = shell.open(teardown)

  it("has them in the faulty column only, and no others", function()
    local line = "./sim compare --json challenges/broadcast_3b.lua --node-count 3 --time-limit 3 "
      .. "--seeds 1 "
    local calm = json.decode(sh:run(line).out)[1]
    local row = json.decode(sh:run(line .. "--faults partition:n0@0-3").out)[1]
    assert.same({ "valid", calm.msgs_per_op, "INVALID" },
      { row.valid, row.msgs_per_op, row.fault_valid })
    row = json.decode(sh:run(line .. "--ambush kill,pause").out)[1]
    assert.same({ "valid", calm.msgs_per_op }, { row.valid, row.msgs_per_op })
  end)
end)
