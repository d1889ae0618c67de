-- #slow
-- The API reference and the editor's types are up to date, and list every public function with its
-- real parameters.

package.path = "scripts/?.lua;" .. package.path

local comments = require "docs.comments"
local describe_module = dofile("tests/project/docs/api.lua")
local files = require "docs.files"
local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local function lines_of(command)
  return shell.lines(shell.output(command))
end

local _, modules = files.modules()

-- Inspects the loaded modules. A node does not have the bench's modules.
local in_bench = { ["hearsay.testing"] = true, ["hearsay.random"] = true,
  ["hearsay.world"] = true }
local real = {}
do
  local names = {}
  for _, module in ipairs(modules) do
    if in_bench[module.name] or files.public[module.name] then
      real[module.name] = describe_module(module.name)
    else
      names[#names + 1] = module.name
    end
  end
  local text = table.concat(lines_of("./node tests/project/docs/api.lua "
    .. table.concat(names, " ") .. " </dev/null"))
  for name, description in pairs(assert(json.decode(text))) do
    real[name] = description
  end
end

local function names_of(params)
  local names = {}
  for i, param in ipairs(params) do
    names[i] = param.name
  end
  return names
end

local function each_function(visit)
  for _, module in ipairs(modules) do
    for _, item in ipairs(module.items) do
      if item.kind == "function" then
        visit(module, item, ("%s %s%s"):format(module.name, item.class and item.class .. ":" or "",
          item.name))
      end
    end
  end
end

describe("the reference", function()
  it("is as `make docs` makes it from the doc comments, and so are the editor's types", function()
    local made = {}
    for _, file in ipairs(files.texts()) do
      made[file.path] = true
      assert(os.rename(file.path, file.path), file.path .. " is not there: run `make docs`")
      assert(shell.read(file.path) == file.text, file.path .. " is out of date: run `make docs`")
    end
    for _, path in ipairs(lines_of("find lua/types lua/docs/api -type f")) do
      assert(made[path], path .. " belongs to no module")
    end
  end)

  it("has every module that scripts can require", function()
    local known = {}
    for _, module in ipairs(modules) do
      known[module.name] = true
    end
    for _, name in ipairs(files.internal) do
      known["hearsay." .. name] = true
    end
    for _, path in ipairs(lines_of("find lua/hearsay -name '*.lua'")) do
      local name = path:gsub("^lua/", ""):gsub("%.lua$", ""):gsub("/init$", ""):gsub("/", ".")
      assert(known[name] or files.is_in_private_folder(path),
        name .. " is in no group of scripts/docs/files.lua, nor internal")
    end
    for _, path in ipairs(lines_of("ls core/bind/*.c core/sim/bind/*.c")) do
      local name = comments.read(path).module
      assert(not name or known[name] or name == "hearsay.core", (name or "")
        .. " is in no group of scripts/docs/files.lua")
    end
  end)

  it("has the top of lua/hearsay, except for the files that keep their first names", function()
    local private = {}
    for _, name in ipairs(files.internal) do
      if os.execute(("test -e lua/hearsay/%s.lua"):format(name)) then
        table.insert(private, name)
      end
    end
    assert.same({ "brief", "codes", "dispatch", "malformed", "take_options" }, private)
  end)

  it("has every function of every module, and no other", function()
    for _, module in ipairs(modules) do
      local documented, here = {}, real[module.name]
      for _, item in ipairs(module.items) do
        if item.kind == "function" and not item.class then
          documented[item.name] = true
          assert(here.functions[item.name], ("%s has no function %s"):format(module.name,
            item.name))
        elseif item.kind == "field" then
          documented[item.name] = true
        end
      end
      for name in pairs(files.public[module.name] or here.functions) do
        assert(documented[name], ("%s.%s has no doc comment"):format(module.name, name))
      end
    end
  end)

  it("has no method that is not there, and every one that is in C", function()
    local documented = {}
    each_function(function(module, item, where)
      if item.class then
        local class = real[module.name].classes[item.class]
        assert(class and class[item.name], where .. " is not there")
        documented[where] = true
      end
    end)
    for name, description in pairs(real) do
      for class, methods in pairs(description.classes) do
        for method, params in pairs(methods) do
          local where = ("%s %s:%s"):format(name, class, method)
          local is_private = method:find("^hearsay%.")
          assert(params ~= "C" or is_private or documented[where], where .. " has no doc comment")
        end
      end
    end
  end)

  it("names the parameters that Lua functions have, in their order", function()
    local checked = 0
    each_function(function(module, item, where)
      local here = real[module.name]
      local params = item.class and here.classes[item.class][item.name] or here.functions[item.name]
      if params ~= "C" then
        local names = names_of(item.params)
        if item.class then
          table.insert(names, 1, "self")
        end
        local extra = params[#names + 1]
        if extra == "..." or extra == "surplus" then -- see core/sim/bind/surplus.c
          names[#names + 1] = extra
        end
        assert.same(params, json.array(names), where)
        checked = checked + 1
      end
    end)
    assert(checked > 100)
  end)

  it("names the first parameter of each function", function()
    each_function(function(_, item, where)
      local first = item.params[1]
      assert(not (first and first.name == "..." and first.type == "any"), where)
    end)
  end)

  it("has the fields of workloads that the check for misspelt ones knows", function()
    local documented = {}
    for _, item in ipairs(comments.read("lua/sim/workloads/fields.lua").items) do
      documented[item.name] = names_of(item.fields)
    end
    for name, known in pairs(require "sim.workloads.fields") do
      assert.same(known, documented[name])
    end
  end)

  -- So an editor knows each of them.
  it("has all that the challenges and their variants use", function()
    local has, checked = {}, 0
    for _, module in ipairs(modules) do
      has[module.name] = {}
      for _, item in ipairs(module.items) do
        has[module.name][item.class and "" or item.name or ""] = true
        for _, field in ipairs(item.kind == "fields" and item.fields or {}) do
          has[module.name][field.name] = true
        end
      end
    end
    for _, path in ipairs(lines_of("ls challenges/*.lua challenges/variants/*.lua")) do
      local text = shell.read(path):gsub("%-%-[^\n]*", "")
      for variable, name in text:gmatch('local ([%w_]+) = require "(hearsay[%w_.]*)"') do
        local code = text:gsub('"[^"\n]*"', '""')
        for used in code:gmatch("%f[%w_.]" .. variable .. "%.([%w_]+)") do
          assert(has[name] and has[name][used], ("%s: %s.%s is not in the reference"):format(path,
            name, used))
          checked = checked + 1
        end
      end
    end
    assert(checked > 300)
  end)
end)

describe("a definition file", function()
  for _, path in ipairs(lines_of("find lua/types -name '*.lua' | sort")) do
    it("is Lua whose annotations fit its functions: " .. path, function()
      local text, params = shell.read(path), {}
      assert(load(text, path))
      for line in text:gmatch("[^\n]+") do
        local arguments = line:match("^function [%w_.:]+(%b()) end$")
        if arguments then
          assert.equal("(" .. table.concat(params, ", ") .. ")", arguments)
          params = {}
        end
        params[#params + 1] = line:match("^%-%-%-@param ([%w_.]+)")
      end
    end)
  end
end)

describe("doc comments", function()
  local function parse(text, extension)
    local path = os.tmpname() .. (extension or ".lua")
    shell.write(path, text)
    local ok, result = pcall(comments.read, path)
    os.remove(path)
    return ok, result
  end

  it("are read with types, defaults, ways to return and fields", function()
    local ok, file = parse([[
--- A module. More.
-- @module m

local m = {}

--- Does it.
--
--     m.go(1)
-- @tparam[opt=1] {string,...} list of
--   names
-- @tparam table options
-- @tparam[opt] fun(a:integer,b:string):boolean options.test it
-- @treturn[1] boolean true
-- @treturn[2] nil
-- @treturn[2] string why
-- @raise on bad ones
function m.go(list, options) end

--- Of a class.
function Class:run(...) end
]])
    assert(ok, file)
    assert.equal("m", file.module)
    assert.equal("A module. More.", file.text)
    local go, run = file.items[1], file.items[2]
    assert.equal("Does it.\n\n    m.go(1)", go.text)
    assert.same({ "list", "options" }, go.args)
    assert.same({ "list", "{string,...}", "of\nnames", "1" },
      { go.params[1].name, go.params[1].type, go.params[1].text, go.params[1].default })
    assert.equal("fun(a:integer,b:string):boolean", go.params[2].fields[1].type)
    assert.is_true(go.params[2].fields[1].is_optional)
    assert.same({ 1, 2, 2 }, { go.returns[1].way, go.returns[2].way, go.returns[3].way })
    assert.equal("on bad ones", go.raise)
    assert.same({ "run", "Class" }, { run.name, run.class })
  end)

  it("are read from annotations of the language server", function()
    local ok, file = parse([[
---@class m.go.options
---@field every? number (default 0.5) seconds
---@field test fun(a: integer): boolean says
---  whether

---@param x integer
function Class:private(x) end

--- Does it.
--- Twice.
---@param graph table<string, string[]> neighbours
---@param options? m.go.options
---@return integer? # a count
function m.go(graph, options) end
]])
    assert(ok, file)
    assert.equal(1, #file.items)
    local go, plain = file.items[1], require("docs.types").plain
    local every, test = table.unpack(go.params[2].fields)
    assert.equal("Does it.\nTwice.", go.text)
    assert.equal("table<string, string[]>", plain(go.params[1].type))
    assert.same({ "every", "0.5", "seconds" }, { every.name, every.default, every.text })
    assert.same({ "fun(a: integer): boolean", "says\n whether" }, { plain(test.type), test.text })
    assert.same({ "integer?", "a count" }, { plain(go.returns[1].type), go.returns[1].text })
  end)

  it("with a tag that there is not are refused, with the place", function()
    local ok, message = parse("--- A.\n-- @module a\n\n--- B.\n-- @parm x\nfunction a.b(x) end\n")
    assert.is_false(ok)
    assert.is_truthy(message:find("%.lua: line 4: unknown tag @parm$"), message)
    ok, message = parse("--- A.\n-- @tparam integer o.x\nfunction a.b(x) end\n")
    assert.is_false(ok)
    assert.matches("o.x is not a field of the parameter before it", message, 1, true)
    ok, message = parse("--- A.\n-- @param x\n-- @tparam integer x\nfunction a.b(x, x) end\n")
    assert.is_false(ok)
    assert.is_truthy(message:find("line 1: x is there twice", 1, true), message)
  end)
end)
