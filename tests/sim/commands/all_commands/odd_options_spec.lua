-- #full
-- No option of any command ends in a traceback or a crash, whatever its value. For a longer search:
--
--     FIRST=1000 SEEDS=5000 busted tests/sim/commands/all_commands/odd_options_spec.lua

local commands = require "sim.commands"
local isolation = dofile("tests/helpers/isolation.lua")
local lists = require "sim.base.lists"
local odd = dofile("tests/helpers/odd_options.lua")
local parser = require "sim.options.parser"
local shell = dofile("tests/helpers/shell.lua")

local FIRST, SEEDS = tonumber(os.getenv("FIRST")) or 1, tonumber(os.getenv("SEEDS")) or 40

describe("odd options", function()
  local sh = shell.open(teardown)

  it("are each taken, or refused with the option's name", function()
    local tried = {}
    for _, name in ipairs(commands.names) do
      for _, option in ipairs(odd.options_of(name)) do
        for _, value in ipairs(tried[option] and {} or odd.values_of(option)) do
          local opts, why = parser.parse({ "--help", "--" .. option.name .. "=" .. value },
            commands.find(name))
          if not opts and not why:find("--" .. option.name, 1, true) then
            error(("%s --%s=%q: %s"):format(name, option.name, value, why))
          end
        end
        tried[option] = true
      end
    end
    assert.truthy(next(tried))
  end)

  -- Tries the command line that draw(seed) returns, for each seed.
  local function search(program, count, draw)
    odd.prepare(sh)
    local wrong = {}
    for seed = FIRST, FIRST + count - 1 do
      local why = odd.try(sh, draw(seed), program)
      wrong[#wrong + 1] = why and ("seed %d: %s"):format(seed, why)
    end
    assert(not wrong[1], table.concat(wrong, "\n"))
  end

  it("of ./sim end with a verdict or a reason", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    search("sim", SEEDS, odd.draw)
  end)

  it("of ./node do so too", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    local help = sh:run("./node --help").out
    search("node", SEEDS, function(seed)
      local words, text = odd.draw_from_help(seed, help)
      return lists.append(words, { seed % 4 == 0 and text or "challenges/kafka_5a.lua", text })
    end)
  end)

  it("of ./live do so too", function()
    if isolation.obstacle() then
      return pending(isolation.obstacle())
    end
    if not os.execute("[ -x live ] && command -v nats-server >/dev/null") then
      return pending("there is no ./live or no nats-server")
    end
    local lab = dofile("tests/live/lab.lua")(sh)
    finally(lab.close)
    local url = lab.serve("nats", "-js -sd " .. sh:path("nats")).url
    local names = lists.matches(sh:run("./live help").out:match("Commands:(.-)\n\n"), "\n  (%l+)")
    search("live", SEEDS // 3, function(seed)
      local name = names[seed % #names + 1]
      local words, text = odd.draw_from_help(seed, sh:run("./live help " .. name).out)
      local rest = { ask = { text, seed % 2 == 0 and '{"type":"a"}' or "7" },
        node = { "--", sh.root .. "/node", "challenges/echo_1.lua" } }
      return lists.append(lists.append({ name, "--nats", url }, words), rest[name] or {})
    end)
  end)
end)
