-- Checks that looking inside the nodes does not change a run.

local assert = require "luassert"
local json = require "hearsay.json"
local options = require "sim.options"
local runs = require "sim.run"

-- All that a run has shown. A journal cuts long segments unless the run is inspected.
local function observe(opts, on_start)
  local run = assert(runs.make(opts, function(world)
    world:journal()
    on_start(world)
  end))
  local world <close> = run.world
  local seen = { fingerprint = run.fingerprint, history = json.encode(run.history),
    journal = run.journal:gsub("[^\n]+", function(line) return line:sub(1, 2000) end) }
  for _, id in ipairs(opts.nodes) do
    seen[id] = { world:log(id), world:activity(id), world:lost_writes(id) }
  end
  return seen
end

--- Runs a test twice. The second run is dumped at intervals, into the folder of a shell.
return function(sh, arguments, seconds)
  local opts, count = options.describe(arguments), 0
  local plain = observe(opts, function() end)
  local dumped = observe(opts, function(world)
    world:inspect()
    for i = 1, 8 do
      world:after(i * seconds, function()
        for _, id in ipairs(opts.nodes) do
          local folder = sh:path("unchanged")
          count = count + 1
          if not world:stacks(id) then
            assert(os.execute(("rm -rf %s && mkdir %s"):format(folder, folder)))
            assert(world:dump(id, folder))
            assert.same({}, world:notes(id, "dump failed"))
          end
        end
      end)
    end
  end)
  assert.equal(8 * #opts.nodes, count)
  assert.same(plain, dumped)
end
