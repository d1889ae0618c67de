-- Runs specs on a changed Lua file within this process, which takes milliseconds. The specs may use
-- only `describe`, `it`, `before_each` and `assert`, and must read the subject's files with
-- `loadfile` or `dofile`. Tests with the tag #slow or #full are left out.

local lists = require "hearsay.internal.lists"
local luassert = require "luassert"
local shell = dofile("tests/helpers/shell.lua")

local STEP = 1000 -- instructions between two calls of the hook
local SPARE_STEPS, FACTOR = 500, 3 -- a test that needs more than that, beyond its usual, never ends

local trial = {}

local create, load_file = coroutine.create, loadfile
local compiled, hook = {}, {}

rawset(_G, "loadfile", function(path, _, environment)
  compiled[path] = compiled[path] or string.dump(assert(load_file(path)))
  return load(compiled[path], "@" .. path, "b", environment)
end)
rawset(_G, "dofile", function(path) return assert(loadfile(path, "b", _G))() end)
rawset(coroutine, "create", function(fn)
  local task = create(fn)
  debug.sethook(task, table.unpack(hook))
  return task
end)

local function followed_by(list, last)
  local copy = { table.unpack(list) }
  table.insert(copy, last)
  return copy
end

-- Returns the tests of a spec, each {name, fn}.
local function load_spec(path)
  local tests, names, setups = {}, {}, {}
  assert(loadfile(path, "b", setmetatable({
    assert = luassert,
    describe = function(name, fn)
      local outer = setups
      table.insert(names, name)
      fn()
      table.remove(names)
      setups = outer
    end,
    before_each = function(fn) setups = followed_by(setups, fn) end,
    it = function(name, fn)
      local steps = followed_by(setups, fn)
      if not name:find("#slow") and not name:find("#full") then
        table.insert(tests, { name = table.concat(followed_by(names, name), " "), fn = function()
          for _, step in ipairs(steps) do
            step()
          end
        end })
      end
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

local files = setmetatable({}, { __mode = "k", __index = function(self, fn)
  self[fn] = debug.getinfo(fn, "S").source:sub(2)
  return self[fn]
end })

-- Runs all tests unchanged, and notes the lines and the steps of each.
local function record(subject)
  local all = {}
  for _, spec in ipairs(shell.lines(shell.output("ls " .. subject.specs))) do
    for place, test in ipairs(load_spec(spec)) do
      local known = { spec = spec, place = place, name = test.name, steps = 0, reaches = {},
        catches = 0 }
      local ok, why = call_with_hook(test.fn, function(event, line)
        if event == "count" then
          known.steps = known.steps + 1
        else
          local file = files[debug.getinfo(2, "f").func]
          known.reaches[file] = known.reaches[file] or {}
          known.reaches[file][line] = true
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

--- Returns a function from a mutant, and the test that caught it last time, to the one that does.
function trial.open(subject)
  local all = record(subject)
  return function(mutant, hint)
    local reaching, specs = lists.filter(all, function(known)
      for line = mutant.line, mutant.last_line do
        if (known.reaches[mutant.file] or {})[line] then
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
    local original = compiled[mutant.file]
    compiled[mutant.file] = string.dump(assert(load(mutant.source(), "@" .. mutant.file)))
    local catcher = lists.find(reaching, function(known)
      specs[known.spec] = specs[known.spec] or load_spec(known.spec)
      return not passes(specs[known.spec][known.place], known)
    end)
    compiled[mutant.file] = original
    if catcher then
      assert(passes(load_spec(catcher.spec)[catcher.place], catcher),
        catcher.name .. " also fails without the change")
      for _, known in ipairs(all) do -- the next mutant is near this one
        known.catches = 0.8 * known.catches + (known == catcher and 10 or 0)
      end
      return catcher.name
    end
  end
end

return trial
