-- Loaded into busted. With MUTANTS_RECORD it writes each test's name, processor time and lines to
-- that file. With MUTANTS_SELECT it runs only the tests that that file names.

local busted = require "busted"
local json = require "hearsay.json"

local function full_name(element, last)
  local names = { last }
  while element and element.descriptor ~= "file" do
    table.insert(names, 1, element.name)
    element = busted.parent(element)
  end
  return (table.concat(names, " "):gsub("%c", " "))
end

local function record(path)
  local worlds, out, spec, began = require "hearsay.world", assert(io.open(path, "w")), nil, 0
  busted.subscribe({ "file", "start" }, function(file)
    spec = file.name
    return nil, true
  end)
  busted.subscribe({ "test", "start" }, function()
    began = os.clock()
    return nil, true
  end)
  busted.subscribe({ "test", "end" }, function(test)
    local seconds, lines = os.clock() - began, {}
    for file, counts in pairs(worlds.take_coverage()) do
      local name, numbers = file:match("%f[%w]lua/%l+/.*") or "", json.array()
      for line in pairs(counts) do
        table.insert(numbers, line)
      end
      lines[name] = table.move(numbers, 1, #numbers, #(lines[name] or {}) + 1,
        lines[name] or json.array())
    end
    out:write(json.encode({ spec = spec, name = full_name(test), seconds = seconds,
      lines = lines }), "\n")
    out:flush()
    return nil, true
  end)
end

local function choose(path)
  local is_chosen = {}
  for name in io.lines(path) do
    is_chosen[name] = true
  end
  local stack = {}
  busted.subscribe({ "describe", "start" }, function(element)
    table.insert(stack, element)
    return nil, true
  end)
  busted.subscribe({ "describe", "end" }, function()
    table.remove(stack)
    return nil, true
  end)
  busted.subscribe({ "register", "it" }, function(name)
    return nil, is_chosen[full_name(stack[#stack], name)] == true
  end, { priority = 1 })
  busted.subscribe({ "test", "start" }, function(test)
    io.stderr:write("running: ", full_name(test), "\n")
    return nil, true
  end)
end

if os.getenv("MUTANTS_RECORD") then
  record(os.getenv("MUTANTS_RECORD"))
else
  choose(os.getenv("MUTANTS_SELECT"))
end
