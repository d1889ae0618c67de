-- Which edits of a script change its fingerprint. The scripts run in this Lua state.

local new_host = dofile("tests/lua/hearsay/raft/units/fake_node.lua")

local chunks = {}

-- Runs the script "main.lua" of some files, and returns its rules and the module. The script
-- returns the options of raft.start. `files.main_part` is the host's record of what it has read.
local function take(files, arguments)
  local host = new_host({ "n0" })
  local loaded = { hearsay = host.node, string = string, math = math, table = table }
  local inherit = load("return _G[select(2, ...)]", "@lua/hearsay/globals.lua")
  local globals = setmetatable({ math = math, table = table, rawset = rawset,
    arg = { [0] = "main.lua" } }, { __index = inherit })
  local main_part = files.main_part or {}
  globals.os, globals.io = { getenv = load("local all = ... return function(name) "
    .. "return all[name] end", "@lua/hearsay/os.lua")(files.environment or {}) }, {}
  loaded.os = globals.os
  function globals.io.open(path)
    return files[path] and setmetatable({ lines = function() return files[path]:gmatch(".") end },
      { __close = function() end })
  end
  function host.node.spawn(...)
    main_part.calls = main_part.calls or {}
    table.insert(main_part.calls, { ... })
  end
  local group = { commit = 0 }
  host.startup.on_init = { print }
  function host.node.on_init(fn) table.insert(host.startup.on_init, fn) end
  host.node.log = print
  function host.calls.read_source(path) return files[path] end
  function host.calls.upvalue(fn, index) return debug.getupvalue(fn, index) end
  local function search(name)
    local path = name .. ".lua"
    return files[path] and load(files[path], "@" .. path, "t", globals), path
  end
  globals._G = globals
  globals.package = { loaded = loaded, preload = { cjson = print }, searchers = { type, search } }
  local script_hash = { of = require("hearsay.internal.script_hash").of,
    running = function() return ("%016x"):format(#files["main.lua"]) end }
  function globals.require(name)
    if name:find("fingerprint") and not loaded[name] then
      local path = ("lua/%s.lua"):format(name:gsub("%.", "/"))
      chunks[name] = chunks[name] or string.dump(assert(loadfile(path)))
      loaded[name] = load(chunks[name], "@" .. path, "b", globals)()
    end
    loaded[name] = loaded[name] or name == "hearsay.internal.script_hash" and script_hash
      or files[name .. ".lua"] and search(name)() or host:require(name)
    return loaded[name]
  end
  table.move(arguments or {}, 1, 9, 1, globals.arg)
  local source = files["main.lua"]:gsub("^#[^\n]*", "")
  group.options = assert(load(source, "@main.lua", "t", globals))(group, files.input)
  local fingerprint = globals.require("hearsay.raft.fingerprint")
  return fingerprint.take(group, main_part), fingerprint
end

local function are_alike(files, others, arguments)
  local rules, fingerprint = take(files)
  return fingerprint.are_alike(rules.fingerprint, take(others, arguments).fingerprint)
end

-- Whether a script stays alike if X is replaced by 1 and then by 2.
local function survives(source, module)
  local function files(value)
    return { ["main.lua"] = ("local group, input = ...\n" .. source):gsub("X", value),
      ["module.lua"] = module and module:gsub("X", value) }
  end
  return are_alike(files("1"), files("2"))
end

local function with_apply(before, body)
  return ("%s\nreturn { apply = function(op)\n%s\nend }"):format(before, body)
end

local NODE, DICT = 'local node = require "hearsay" ', 'local d = require("hearsay.dict").new() '

describe("a script's fingerprint changes with", function()
  for what, case in pairs({
    ["the code of `apply`"] = { "", "return X" },
    ["its nested blocks"] = { "",
      "if op then for _ = 1, 2 do op = function() end end end\nreturn X" },
    ["an upvalue"] = { "local n = X", "return n" },
    ["the type of a number"] = { "local n = ({ 1, 1.0 })[X]", "return n" },
    ["a constant"] = { "local N <const> = X", "return N" },
    ["a constant in a constant"] = { "local M <const> = X\nlocal N <const> = M + 1", "return N" },
    ["a function that it calls"] = { "local function f() return X end", "return f()" },
    ["the choice between functions of one line"] = {
      "local f = ({ function() return 1 end, function() return 2 end })[X]", "return f()" },
    ["the choice between functions that end in one line"] = {
      "local f = ({ function()\nreturn 1 end, function() return 2 end })[X]", "return f()" },
    ["a named field"] = { "local t = { a = X, b = 0 }", "return t.a, t.b" },
    ["any field of a table that it passes on"] = { "local t = { a = 0, b = X }", "return t, t.a" },
    ["any field of a table that it indexes"] = { "local t = { a = 0, b = X }",
      "return t.a, t[op]" },
    ["a key"] = { "local t = { [X] = true }", "return t" },
    ["the key of a nested table"] = { "local t = { [X] = {} }", "return t" },
    ["a nested table"] = { "local t = { { X } } t.t = t", "return t" },
    ["which tables are the same"] = { "local a, b = {}, {} local t = { a, b, ({ a, b })[X] }",
      "return t" },
    ["a metatable"] = { "local t = setmetatable({}, { __index = { a = X } })", "return t.a" },
    ["a function of Lua"] = { "local f = ({ math.min, math.max })[X]", "return f()" },
    ["a module of Lua"] = { "local t = ({ math, string })[X]", "return t" },
    ["a module of which it names a field"] = { "local t = ({ math, string })[X]", "return t.none" },
    ["a field of a module with a metatable"] = {
      NODE .. "setmetatable(node, {}).limit = X", "return node.limit" },
    ["a number of which it names a field"] = { "local n = X", "return n.a" },
    ["a global"] = { "_G.limit = X", "return limit" },
    ["a field that it has given a module"] = { NODE .. "node.limit = X", "return node.limit" },
    ["a field that it has given the group"] = { "group.limit = X", "return group" },
    ["a field that has the name of one of the node"] = { "local t = { id = X }", "return t.id" },
    ["the contents of a dict"] = { DICT .. "d:set('a', X)", "return d:get(op)" },
    ["a method that it has given a dict"] = { DICT .. "function d.f() return X end",
      "return d:f()" },
    ["an error"] = { 'local e = require("hearsay.errors").new("abort", "X")', "return nil, e" },
    ["what on_init assigns"] = { NODE .. "local n = 0 node.on_init(function() n = X end)",
      "return n" },
    ["what on_init puts into a table"] = {
      NODE .. "local t = {} node.on_init(function() t.a = X end)", "return t" },
    ["what on_init puts into a field"] = {
      NODE .. "local t = {} node.on_init(function() t.a = X end)", "return t.a" },
    ["what on_init may put into a field"] = {
      NODE .. "local t = {} node.on_init(function() t['a'] = X end)", "return t.a" },
    ["what one on_init prepares for another"] = { NODE .. "local a, b = 0, 0\n"
      .. "node.on_init(function() a = X end)\nnode.on_init(function() b = a end)", "return b" },
    ["a module that it has preloaded"] = { "local m = { X } package.loaded.own = m\n"
      .. "package.preload.own = function() end", "return m" },
    ["the argument of a task"] = {
      NODE .. "local n = 0 node.spawn(function(given) n = given end, X)", "return n" },
  }) do
    it(what, function()
      assert.is_false(survives(with_apply(case[1], case[2])))
      assert.is_true(survives(with_apply("local _ = X\n" .. case[1]:gsub("X", "1"),
        (case[2]:gsub("X", "1")))) or what:find("of one line") ~= nil)
    end)
  end

  it("its version, `save`, `load` or `state`", function()
    for _, field in ipairs({ "version = X", "save = function() return X end",
      "load = function() return X end", "state = { X }" }) do
      assert.is_false(survives(("return { %s }"):format(field)))
    end
  end)

  it("a value of a module", function()
    assert.is_false(survives(with_apply('local m = require "module"', "return m.a"),
      "return { a = X }"))
    assert.is_true(survives(with_apply('local m = require "module"', "return m.a"),
      "return { b = X }"))
  end)

  it("a value of a module that it passes on, or of one that is in C", function()
    assert.is_false(survives(with_apply('local m = require "module"', "return m"), "return { X }"))
    local source = with_apply("local _, n = ...\npackage.searchers[3] = function(name)\n"
      .. "return name == 'c' and print, 'c.so' end package.loaded.c = {}", "return n")
    assert.is_false(are_alike({ ["main.lua"] = source, input = 1 },
      { ["main.lua"] = source, input = 2 }))
  end)

  it("a string whose method it names, or a function that another one encloses", function()
    assert.is_false(survives(with_apply("local s = 'X'", "return s.len")))
    local nested = "local f = (function() return function() return X end\nend)()"
    assert.is_false(survives(with_apply(nested, "return f()")))
    assert.is_true(survives(with_apply("local _ = X\n" .. nested:gsub("X", "1"), "return f(op)")))
  end)

  it("a method that it has given strings", function()
    local is_alike = survives(with_apply("function string.own() return X end", "return op:own()"))
    rawset(string, "own", nil)
    assert.is_false(is_alike)
  end)

  it("what the globals fall back on", function()
    assert.is_false(survives(with_apply("local own, all = { limit = X }, getmetatable(_G).__index\n"
      .. "getmetatable(_G).__index = function(t, k) return own[k] or all(t, k) end",
      "return limit")))
  end)

  it("a variable of the environment that its code names, if that calls os.getenv", function()
    for body, is_alike in pairs({ ["return os.getenv('A')"] = false, ['return get("A")'] = false,
      ["return os.getenv('B')"] = true, ["return 'A', os.time"] = true }) do
      local source = with_apply("local get = os.getenv", body)
      assert.equal(is_alike, are_alike({ ["main.lua"] = source, environment = { A = "1" } },
        { ["main.lua"] = source, environment = { A = "2" } }), body)
    end
  end)
end)

describe("a call that the main part has deferred", function()
  local BEFORE = NODE .. "_G.global = 0\n"
    .. "local n, m, t, rows, limit = 0, 0, { a = 0, b = 0, list = {} }, {}, 0\n"
    .. "local other, object = { { rows }, [t] = true }, setmetatable({}, { __index = { t = t } })\n"
    .. "local function set(x) n = x end\n"
    .. "local first, second = function() end, function(x) limit = x end\n"
  local BODY = "return n, t.a, t.list, rows, limit, global, node.limit, group"

  for statement, counts in pairs({
    ["n = X"] = true, ["n, m = X"] = true, ["m, t.a = 0, X"] = true, ["set(X)"] = true,
    ["n, other[m + 1].x, set(1):f().y = X"] = true, ["function n() return X end"] = true,
    ["t.a = X"] = true, ["t.b, t.a = 0, X"] = true, ["rawset(t, m, X)"] = true,
    ["table.insert(t.list, X)"] = true, ["rows[1] = X"] = true, ["other[1][1][1] = X"] = true,
    ["object.t.a = X"] = true, ["print(#t:set(X))"] = true, ["print(#set(X))"] = true,
    ["second(X)"] = true, ["global = X"] = true, ["_G.global = X"] = true,
    ["_ENV.global = X"] = true, ["node.limit = X"] = true, ["group.limit = X"] = true,
    ["rawset(node, 'limit', X)"] = true,
    ["t = { a = X }"] = true, ["(rows)[1] = X"] = true, ["(t).a = X"] = true,
    ["for _, list in pairs(t) do list[1], m = X end"] = true,
    ["function t:a() return X end"] = true,
    ["print(next(rows), t:get(1), X)"] = false, ["for _ in pairs(t) do m = X end"] = false,
    ["node.other = #rows + #t.list + X"] = false,
    ["print(#t.list:set(X))"] = true, ["group[m] = X"] = true, ["group:add(X)"] = false,
    ["print(rows[1], t.a.b, X)"] = false, ["other.x = t.a + X"] = false,
    ["print({ rawset = X })"] = false,
    ["print(n, t.a, limit, global, X)"] = false, ["print(#rows, #t.list, X)"] = false,
    ["m = n + X"] = false, ["t.b = X"] = false, ["group:change(X)"] = false,
    ["print({ type = X })"] = false, ["node.log(node.limit, X)"] = false,
  }) do
    it((counts and "counts if it has " or "does not count if it has ") .. statement, function()
      for _, defer in ipairs({ "on_init", "spawn" }) do
        local setup = ("%snode.%s(function()\n%s\nend)"):format(BEFORE, defer, statement)
        assert.equal(not counts, survives(with_apply(setup, BODY)))
      end
    end)
  end

  it("counts if it has other globals, another name for them, or no source", function()
    for _, setup in ipairs({ "do local _ENV = t node.spawn(function() a = X end) end",
      "local all = _G node.spawn(function() all.global = X end)",
      "node.spawn(load('global = X', '=f', 't', _G))" }) do
      assert.is_false(survives(with_apply(NODE .. "_G.global = 0 local t = { a = 0 }\n" .. setup,
        "return t.a, global")), setup)
    end
  end)

  it("counts if it reaches the state through a key, or through a field of the group", function()
    for _, setup in ipairs({ "local u = { [t] = true } node.spawn(function() next(u).a = X end)",
      "group.t = t node.spawn(function() group:set(X) end)" }) do
      assert.is_false(survives(with_apply(NODE .. "local t = {}\n" .. setup, "return t")))
    end
  end)
end)

describe("an unchanged script", function()
  local VARIES, IN_DOUBT = "local _, n = ...", "local n = coroutine.create(print)"

  local function start(before, value, changes)
    local files = { ["main.lua"] = with_apply(before, "return n"), input = value,
      ["etc/conf"] = "abc", environment = { A = "1", B = "1" }, main_part = {
        variables = { A = true, UNSET = true }, files = { ["etc/conf"] = true, missing = true } } }
    for name, change in pairs(changes or {}) do
      files[name] = change
    end
    return files
  end

  it("is alike to itself if it has read the same, whatever else differs", function()
    assert.is_true(are_alike(start(VARIES, 1), start(VARIES, 2, { environment = { A = "1" } })))
  end)

  it("differs if it has read something else that may matter", function()
    for _, changes in ipairs({ { ["etc/conf"] = "abd" }, { environment = { A = "2" } },
      { missing = "" } }) do
      assert.is_false(are_alike(start(VARIES, 1), start(VARIES, 2, changes)))
      assert.is_false(are_alike(start(IN_DOUBT), start(IN_DOUBT, nil, changes)))
      assert.is_true(are_alike(start(VARIES, 1), start(VARIES, 1, changes)))
    end
  end)

  it("differs if it has read a pipe, and `apply` reaches another value", function()
    local pipe = { main_part = { has_stream = true } }
    assert.is_false(are_alike(start(VARIES, 1, pipe), start(VARIES, 2, pipe)))
  end)

  it("is named with what it has read, apart from its own source", function()
    local files = start(VARIES)
    files.main_part.files["main.lua"] = true
    assert.matches("^main.lua %(script %x+, with settings %x%x%x%x from $A conf%)$",
      take(files).script)
    assert.not_equal(take(files).script, take(start(VARIES, nil, { ["etc/conf"] = "" })).script)
    assert.matches(" from $B%)$", take({ ["main.lua"] = with_apply("", "return os.getenv('B')"),
      environment = { B = "" } }).script)
  end)
end)

describe("any edit changes the fingerprint of a script whose `apply` reaches", function()
  for what, case in pairs({
    ["a coroutine"] = { "local c = coroutine.create(print)", "return c" },
    ["a closure of the library"] = { "local f = ('a'):gmatch('.')", "return f" },
    ["a class of the library"] = { "local t = setmetatable({}, { __index = math.min })",
      "return t" },
    ["an object of the library"] = { "local t = setmetatable({}, { __index = rawget })",
      "return t" },
    ["a hidden metatable"] = { "local t = setmetatable({}, { __metatable = false })",
      "return t.a" },
    ["a kept dict"] = { DICT .. 'require("hearsay.durable.registry").shelves[d] = {}', "return d" },
    ["a table as a key"] = { "local t = { [{}] = 1 }", "return t" },
    ["a variable that is set later"] = { "local n\nlocal function f() n = 1 end", "return n" },
    ["all globals"] = { "", "return _G[op]" },
    ["its environment"] = { "", "return _ENV[op]" },
    ["all globals by another name"] = { "local t = _G", "return t.a" },
    ["a module that it loads"] = { "", "return require('module')" },
    ["a global from a function without source"] = { "local f = load('return a', '=f', 't', _G)",
      "return f" },
  }) do
    it(what, function()
      assert.is_false(survives(with_apply("local _ = X " .. case[1], case[2])))
      assert.is_true(survives(with_apply("--[[ X ]] " .. case[1], case[2])))
    end)
  end

  it("anything in doubt, also an edit of a module or a parameter", function()
    local source = with_apply("", "return require('module')")
    assert.is_false(survives(source, "return X"))
    assert.is_false(are_alike({ ["main.lua"] = source }, { ["main.lua"] = source }, { "a=1" }))
  end)
end)

describe("a script's fingerprint stays the same if it changes", function()
  for what, case in pairs({
    ["a comment"] = { "", "return 0 -- X" },
    ["a field that `apply` does not name"] = { "local t = { a = 0, b = X }",
      "return t.a, op.t, op:t()" },
    ["a constant that it does not name"] = { "local N <const> = 0\nlocal M <const> = X",
      "return N" },
    ["a comparison after a name that it uses"] = { "local n = 0 local _ = n < X", "return n" },
    ["an option of the group"] = { "group.commit = X", "return group" },
    ["a module of the library"] = { NODE .. "node.id = X", "return node" },
    ["a module that comes with the host"] = { "local m = { X } package.loaded.cjson = m",
      "return m" },
    ["a handler, beside a global of Lua"] = { "local _ = X _G.max = ('a'):gmatch('.')",
      "return max" },
    ["the node's id"] = { NODE .. "node.id = X", "return node.id, node.log" },
    ["the library"] = { NODE .. "node.f = ({ math.min, math.max })[X]", "return node.f" },
    ["a handler, beside a state that is nil"] = { "local n local _ = X", "n = op return n" },
    ["a handler, beside a module of the library"] = { "local _ = X",
      'return require "hearsay.json", require("hearsay")' },
    ["an on_init that shares nothing"] = { NODE .. "local t = { a = 0, b = X }\n"
      .. "node.on_init(function() node.log(t.b) end)", "return t.a, node.log" },
  }) do
    it(what, function()
      assert.is_true(survives(with_apply(case[1], case[2])))
    end)
  end

  it("the lines of its functions, or its first line", function()
    local source = with_apply("local n = 1", "return n")
    assert.is_true(are_alike({ ["main.lua"] = source },
      { ["main.lua"] = "#!/bin/it's\n\nlocal _ = function() end\n" .. source }))
  end)
end)

describe("the rules of a script", function()
  it("are the same in every release", function()
    local source = with_apply("local t = { 1.5, a = { math.min } }", "return t, math.pi")
    assert.equal("cef03d2b4fec23d9a70e8562a93d25da",
      take({ ["main.lua"] = source }).fingerprint)
  end)

  it("name it with the parameters that cannot be secrets", function()
    assert.equal("main.lua a=5 b=true c=false key=.. .. (script 00000009)",
      take({ ["main.lua"] = "return {}" },
        { "a=5", "b=true", "c=false", "key=abc", "abc", "durable=true" }).script)
  end)
end)
