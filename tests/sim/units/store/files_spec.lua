-- #slow
-- `./sim help format` describes the files of real runs.

local files = require "sim.store.files"
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")
local sorted = require "hearsay.sorted"

local RUNS = {
  "-w kafka --bin challenges/kafka_5a.lua --node-count 1",
  "-w echo --bin challenges/echo_1.lua --nemesis pause --nemesis-interval 2",
  "-w broadcast --bin challenges/broadcast_3b.lua --nemesis loss,duplicate --nemesis-interval 2",
}

describe("the files of a run", function()
  local root, names, fields, last = os.tmpname(), {}, {}, {}

  setup(function()
    os.remove(root)
    local workload <close> = assert(io.open(root .. ".lua", "w"))
    workload:write('return require "sim.workloads.broadcast"'):flush()
    RUNS[#RUNS] = RUNS[#RUNS] .. " -w " .. root .. ".lua"
    for _, options in ipairs(RUNS) do
      os.execute(("./sim test --json --time-limit 8 --rate 40 --store %s %s >/dev/null")
        :format(root, options))
      for _, name in ipairs({ "history.jsonl", "messages.jsonl", "drops.jsonl" }) do
        fields[name], last[name] = fields[name] or {}, {}
        for line in io.lines(root .. "/latest/" .. name) do
          local object = assert(json.decode(line, true))
          table.insert(last[name], object)
          for key in pairs(object) do
            fields[name][key] = true
          end
        end
      end
    end
    for name in shell.output(("cd %s/latest/ && find . -type f"):format(root)):gmatch("[^\n]+") do
      names[name:sub(3):gsub("n%d+%.log", "ID.log"):gsub("/%d+$", "/N")] = true
    end
  end)
  teardown(function() os.execute(("rm -rf %s %s.lua"):format(root, root)) end)

  it("are those that the help lists, with the same fields", function()
    local listed = {}
    for _, file in ipairs(files) do
      listed[file.name] = true
      if file.fields then
        local expected = {}
        for _, field in ipairs(file.fields) do
          expected[field[1]] = true
        end
        -- Only servers have a probe: see tests/sim/supervisor/servers/services_spec.lua.
        expected.probe = nil
        assert.same(sorted.keys(expected), sorted.keys(fields[file.name]))
      end
    end
    assert.same(sorted.keys(listed), sorted.keys(names))
  end)

  it("have one clock, but for when the load began", function()
    local start_us = json.decode(shell.read(root .. "/latest/results.json"))["start-us"]
    local sent = {}
    for _, line in ipairs(last["messages.jsonl"]) do
      local key = line.time .. line.message.dest .. line.message.body.type
      sent[key] = sent[key] or line.event == "send"
    end
    for _, op in ipairs(last["history.jsonl"]) do
      assert(op.f ~= "broadcast" or sent[op.invoke_us + start_us .. op.node .. op.f])
    end
  end)

  it("have one send of a message, and as many receipts as it had", function()
    local sends, receipts, seen = {}, {}, {}
    for _, line in ipairs(last["messages.jsonl"]) do
      local counts = line.event == "send" and sends or receipts
      counts[line.id] = (counts[line.id] or 0) + 1
    end
    for id, count in pairs(sends) do
      assert.equal(1, count)
      seen[receipts[id] or 0] = true
    end
    assert.same({ [0] = true, [1] = true, [2] = true }, seen)
    for _, line in ipairs(last["drops.jsonl"]) do
      assert.same({ 1, "loss-fault" }, { sends[line.id], line.reason })
      sends[line.id] = nil
    end
    for id in pairs(sends) do
      assert(receipts[id], "a message neither arrived nor was dropped")
    end
  end)
end)
