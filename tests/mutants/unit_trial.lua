-- Runs specs on a changed Lua file within this process, which takes milliseconds. The specs may use
-- only `describe`, `it` and `assert`, and must read the subject's files with `loadfile`.

local lists = require "hearsay.internal.lists"
local luassert = require "luassert"
local shell = dofile("tests/cli/shell.lua")

local STEP = 1000 -- instructions between two calls of the hook
local SPARE_STEPS, FACTOR = 500, 3 -- a test that needs more than that, beyond its usual, never ends

local trial = {}

local create, load_file = coroutine.create, loadfile
local compiled, mutant_now, hook = {}, nil, {}

rawset(_G, "loadfile", function(path, _, environment)
  if mutant_now and mutant_now.file == path then
    return load(mutant_now.source(), "@" .. path, "t", environment)
  end
  compiled[path] = compiled[path] or string.dump(assert(load_file(path)))
  return load(compiled[path], "@" .. path, "b", environment)
end)
rawset(_G, "dofile", function(path) return assert(loadfile(path, "b", _G))() end)
rawset(coroutine, "create", function(fn)
  local task = create(fn)
  debug.sethook(task, table.unpack(hook))
  return task
end)

-- Returns the tests of a spec, each {name, fn}.
local function load_spec(path)
  local tests, names = {}, {}
  assert(loadfile(path, "b", setmetatable({
    assert = luassert,
    describe = function(name, fn)
      table.insert(names, name)
      fn()
      table.remove(names)
    end,
    it = function(name, fn)
      table.insert(tests, { name = table.concat(names, " ") .. " " .. name, fn = fn })
    end,
  }, { __index = _G })))()
  return tests
end

local function call_with_hook(fn, ...)
  hook = { ... }
  local task = coroutine.create(fn)
  local ok, why = coroutine.resume(task)
  return ok and coroutine.status(task) == "dead", why
end

-- Runs all tests unchanged, and notes the lines and the steps of each.
local function record(subject)
  local all = {}
  for _, spec in ipairs(shell.lines(shell.output("ls " .. subject.units))) do
    for place, test in ipairs(load_spec(spec)) do
      local known = { spec = spec, place = place, name = test.name, steps = 0, reaches = {},
        catches = 0 }
      local ok, why = call_with_hook(test.fn, function(event, line)
        if event == "count" then
          known.steps = known.steps + 1
        else
          known.reaches[debug.getinfo(2, "S").source:sub(2) .. ":" .. line] = true
        end
      end, "l", STEP)
      assert(ok, ("%s fails without any change: %s"):format(test.name, why))
      table.insert(all, known)
    end
  end
  return all
end

local function passes(test, known)
  local left = FACTOR * known.steps + SPARE_STEPS
  local function count()
    left = left - 1
    if left < 0 then
      debug.sethook(count, "", 1) -- so that no pcall can go on
      error("the test does not end")
    end
  end
  return call_with_hook(test.fn, count, "", STEP) and left >= 0
end

function trial.prepare() end

--- As in lua_trial.lua.
function trial.open(subject)
  local all = record(subject)
  return function(mutant, hint)
    local reaching, specs = lists.filter(all, function(known)
      for line = mutant.line, mutant.last_line do
        if known.reaches[mutant.file .. ":" .. line] then
          return true
        end
      end
    end), {}
    local function cost(known)
      return known.name == hint and -1 or (known.steps + 1) / (1 + known.catches)
    end
    table.sort(reaching, function(a, b)
      return cost(a) < cost(b) or cost(a) == cost(b) and a.name < b.name
    end)
    mutant_now = mutant
    for _, known in ipairs(reaching) do
      specs[known.spec] = specs[known.spec] or load_spec(known.spec)
      if not passes(specs[known.spec][known.place], known) then
        known.catches, mutant_now = known.catches + 1, nil
        assert(passes(load_spec(known.spec)[known.place], known),
          known.name .. " also fails without the change")
        return known.name
      end
    end
  end
end

return trial
