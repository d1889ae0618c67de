-- ./sim check reads the history.edn of a workload of one's own.

local shell = dofile("tests/helpers/shell.lua")

describe("the history.edn of one's own workload", function()
  local sh = shell.open(teardown)
  sh:write("mine.lua", [[
    local node = require "hearsay"
    node.on("put", function() return { type = "put_ok" } end)
    node.on("ping", function() return { type = "ping_ok" } end)
    node.on("flip", function(msg) return { type = "flip_ok", bit = not msg.body.value } end)
    node.on("same", function(msg) return { type = "same_ok", n = msg.body.value } end)]])
  sh:write("own.lua", [[
    local schema = require "sim.base.schema"
    local function request(v) return { value = v } end
    local OPS = { { "put", 7, true }, { "ping", nil, true }, { "flip", false, true },
      { "flip", true, false }, { "same", 3, 3 } }
    return {
      operations = {
        put = { value = schema.integer, request = request, reply = {} },
        ping = { reply = {} },
        flip = { value = schema.any, request = request, reply = { bit = schema.any } },
        same = { value = schema.integer, request = request, reply = { n = schema.any } },
      },
      generator = function()
        local i = 0
        return function()
          i = i + 1
          return table.unpack(OPS[(i - 1) % #OPS + 1], 1, 2)
        end
      end,
      check = function(history)
        local is_valid = #history >= #OPS
        for i, op in ipairs(history) do
          local f, v, result = table.unpack(OPS[(i - 1) % #OPS + 1], 1, 3)
          is_valid = is_valid and op.f == f and op.value == v and op.result == result
        end
        return { ["valid?"] = is_valid }
      end,
    }]])

  local function sim(arguments)
    local ran = sh:run(("%s/sim %s"):format(shell.quote(sh.root), arguments), { cwd = sh.folder })
    assert.equal(0, ran.status, ran.out .. ran.err)
  end

  setup(function()
    sim("test mine.lua -w own.lua --node-count 1 --rate 20 --time-limit 1 --no-report")
  end)

  it("gives each operation its value and result again", function()
    sh:write("history.edn", sh:read("store/latest/history.edn"))
    sim("check history.edn -w own.lua")
  end)

  it("needs no :result for an empty reply", function()
    sh:write("history.edn", (sh:read("store/latest/history.edn")
      :gsub("(:f :p%a+, :value %w+), :result true", "%1")))
    sim("check history.edn -w own.lua")
  end)
end)
