-- The files in which release 0.18.0 kept each object move into the store. The archives of
-- `make test-compatibility` have files that the releases themselves wrote.

local lab = dofile("tests/lua/hearsay/durable/lab.lua")(teardown)

-- Writes a set, a counter, an or_set and a map with a chunk, each in its own file.
local OLD = [==[
  local log = require "hearsay.log"
  local function write(name, key, ...)
    local file <close> = assert(log.open(name))
    for _, entry in ipairs({ ... }) do file:append(key, entry) end
  end
  node.on_init(function()
    write("set.log", "data", { 1, 2 }, { 3 })
    write("total.log", "data", { ["n0@a"] = 5 })
    write("open.log", "data", { seen = { a = 2 }, entries = { { "x", { a = 2 } } } })
    local record = '{"format":2,"wall":9,"expired":[],"forgotten":[],"chunks":[0],'
      .. '"delta":[true,["n0@a",0,1,[],[0,1]]]}'
    write("map.log", "cells", { "n0@a", { 1, "k", 1, "7", 5, false } })
    write("map.log", "data", { 0, #record, record:sub(1, 9) }, { 9, #record, record:sub(10) })
  end)]==]

local USE = [[
  on("add", function() set:add(#set + 1) total:add(1) open:add(#set) map:put("k", #set) end)
  on("read", function() return { #set, total:value(), #open:value(), map:get("k") } end)]]
local KEEP = [[
  local set, total = durable.keep("set", seen.new()), durable.keep("total", crdt.g_counter.new())
  local open = durable.keep("open", crdt.or_set.new())
  local map = durable.keep("carts", crdt.map.new(), { was = "map" })]] .. USE
local BY_FILE_NAMES = [[
  local set = durable.keep("set.log", seen.new())
  local total = durable.keep("total.log", crdt.g_counter.new())
  local open = durable.keep("open.log", crdt.or_set.new())
  local map = durable.keep("map.log", crdt.map.new())]] .. USE
local IMPORTED, CHANGED = { 3, 5, 1, 7 }, { 4, 6, 2, 4 }

it("the search for those files creates nothing, not even the target of a link", function()
  local sh = dofile("tests/helpers/shell.lua").open(finally)
  sh:run("mkdir -p data/n0 far && ln -s ../../far/notes.txt data/n0/notes && mkfifo data/n0/pipe",
    { cwd = sh.folder })
  local init = sh:write("init", '{"src":"c0","dest":"n0","body":{"type":"init","msg_id":1,'
    .. '"node_id":"n0","node_ids":["n0"]}}\n')
  assert.matches("init_ok",
    sh:run(("./node --data %s challenges/echo_1.lua <%s"):format(sh:path("data"), init)).out)
  assert.equal("", sh:run("ls " .. sh:path("far")).out)
end)

describe("the files of release 0.18.0", function()
  local files
  setup(function() files = lab.files(lab.start(OLD)) end)

  local function with(store)
    local all = { [lab.STORE] = store }
    for name, bytes in pairs(files) do
      all[name] = bytes
    end
    return all
  end

  it("are refused once they have moved, if the store is missing", function()
    local nodes = lab.start(KEEP)
    assert.is_nil(lab.boot(nodes, files))
    nodes:run(1)
    local emptied = lab.files(nodes)
    emptied[lab.STORE] = nil
    assert.matches("set.log, total.log, open.log, map.log has moved into hearsay.store, which is "
      .. "missing", lab.boot(nodes, emptied))
    assert.is_nil(lab.files(nodes)[lab.STORE])
  end)

  it("are refused at each start if the script has renamed or removed their object", function()
    for _, script in ipairs({ 'durable.keep("other", seen.new())', "" }) do
      for _, name in ipairs({ "set", "map" }) do
        local nodes, file = lab.start(script), name .. ".log"
        local why = lab.boot(nodes, { [file] = files[file] })
        assert.matches(file .. " has an object of release 0.18.0", why)
        assert.matches(('durable.drop("%s")'):format(name), why, 1, true)
        assert.equal(why, lab.boot(nodes, lab.files(nodes)))
        assert.equal(files[file], nodes:file("n0", file))
      end
    end
  end)

  for _, name in ipairs({ "set.db", "user.logins", "user.log.2", "pages" }) do
    it("are refused under the name " .. name .. ", until `was` names them", function()
      local old = { [name] = files["set.log"] }
      for _, kept in ipairs({ "other", name }) do
        assert.matches(name .. " has an object of release 0.18.0",
          lab.boot(lab.start(("durable.keep(%q, seen.new())"):format(kept)), old), 1, true)
      end
      local nodes = lab.start(([[local set = durable.keep(%q, seen.new(), { was = %q })
        on("read", function() return #set end)]]):format(name, name))
      assert.is_nil(lab.boot(nodes, old))
      assert.equal(3, lab.ask(nodes, "read"))
    end)
  end

  it("are not taken from an earlier log of the script that has the name of an object", function()
    local nodes = lab.start([[local set, own = durable.keep("pages", seen.new()), nil
      node.on_init(function() own = assert(require("hearsay.log").open("pages")) end)
      on("read", function() return { #set, #own:entries("data") > 0 } end)]])
    assert.is_nil(lab.boot(nodes, { pages = files["set.log"] }))
    assert.same({ 0, true }, lab.ask(nodes, "read"))
  end)

  it("are not taken from a later log that has the name of an object", function()
    local nodes = lab.start([[local set = durable.keep("pages", seen.new())
      on("write", function()
        local own <close> = assert(require("hearsay.log").open("pages"))
        return { own:append("data", { 1 }), #set }
      end)]])
    assert.same({ 0, 0 }, lab.ask(nodes, "write"))
    nodes:run(1)
    nodes:restart("n0")
    assert.same({ 1, 0 }, lab.ask(nodes, "write"))
  end)

  it("are found by `was` after such a refusal, and beside a backup", function()
    local script = [[local set = durable.keep("new", seen.new(), { was = %s })
      set:add(9)
      on("read", function() return #set end)]]
    local nodes = lab.start(script:format("nil"))
    assert.truthy(lab.boot(nodes, { ["set.log"] = files["set.log"],
      ["set.log.bak"] = files["set.log"] }))
    nodes:run(1)
    assert.equal(4, lab.ask(lab.deploy(nodes, script:format('"set"')), "read"))
  end)

  it("are emptied by durable.drop", function()
    local nodes = lab.start('durable.drop("set")')
    assert.is_nil(lab.boot(nodes, { ["set.log"] = files["set.log"] }))
    nodes:run(1)
    assert.equal(0, lab.ask(lab.deploy(nodes, [[local set = durable.keep("set", seen.new())
      on("read", function() return #set end)]]), "read"))
  end)

  it("are not confused with the script's own logs, or with other files", function()
    local nodes = lab.start([[local log = require "hearsay.log"
      local own = { durable.keep("other", seen.new()) }
      node.on_init(function() own.log = assert(log.open("set.log")) end)
      on("keys", function() return own.log:keys() end)
      on("write", function()
        local lazy <close> = assert(log.open("lazy.log"))
        lazy:append("data", 1)
        lazy:append("more", 2)
      end)]])
    assert.is_nil(lab.boot(nodes, { ["set.log"] = files["set.log"], ["notes.log"] = "text" }))
    lab.ask(nodes, "write")
    assert.is_nil(lab.boot(nodes, lab.files(nodes)))
  end)

  it("are not looked for in a folder that had none when its store was made", function()
    local nodes = lab.start([[durable.keep("other", seen.new())
      on("write", function()
        local lazy <close> = assert(require("hearsay.log").open("lazy.log"))
        return lazy:append("data", 1)
      end)]])
    assert.equal(0, lab.ask(nodes, "write"))
    assert.is_nil(lab.boot(nodes, lab.files(nodes)))
    assert.equal(1, lab.ask(nodes, "write"))
  end)

  it("are found by `was`, also without the ending .log", function()
    local nodes = lab.start([[local set = durable.keep("set", seen.new(), { was = "pages" })
      on("read", function() return #set end)]])
    assert.is_nil(lab.boot(nodes, { pages = files["set.log"] }))
    assert.equal(3, lab.ask(nodes, "read"))
  end)

  for name, script in pairs({ ["durable.keep"] = KEEP, ["the files' names"] = BY_FILE_NAMES }) do
    it("are imported once by " .. name, function()
      local nodes = lab.start(script)
      assert.is_nil(lab.boot(nodes, files))
      assert.same(IMPORTED, lab.ask(nodes, "read"))
      lab.ask(nodes, "add")
      for _ = 1, 2 do
        nodes:restart("n0")
        assert.same(CHANGED, lab.ask(nodes, "read"))
        nodes:run(1)
      end
      assert.matches("%-0%.18", nodes:file("n0", "set.log"))
      assert.not_matches("%[1,2%]", nodes:file("n0", "set.log"))
    end)
  end

  it("are imported whole under a power failure at any write of the store #slow", function()
    local nodes = lab.start(KEEP)
    local empty = nodes:file("n0", lab.STORE):sub(1, 40)
    lab.boot(nodes, files)
    for _, bytes in ipairs(lab.crashes(empty .. nodes:file("n0", lab.STORE):sub(41), 40)) do
      assert.is_nil(lab.boot(nodes, with(bytes)))
      assert.same(IMPORTED, lab.ask(nodes, "read"))
    end
  end)

  it("are imported whole under a power failure while they are emptied #slow", function()
    for seed = 1, 30 do
      local nodes = lab.start(KEEP, { seed = seed, sync_time = 4 })
      lab.boot(nodes, files)
      nodes:run(seed / 1000)
      nodes:restart("n0")
      assert.same(IMPORTED, lab.ask(nodes, "read"))
    end
  end)

  it("stay as they are if the script takes them for another type", function()
    local nodes = lab.start('durable.keep("total", seen.new())')
    assert.matches("total.log has the state of another type", lab.boot(nodes, files))
    nodes:run(1)
    assert.same(IMPORTED, lab.ask(lab.deploy(nodes, KEEP), "read"))
  end)

  it("are refused beside a store that has other data under that name", function()
    local nodes = lab.start(KEEP)
    lab.ask(nodes, "add")
    assert.matches('both hearsay.store and set.log have the object "set"',
      lab.boot(nodes, with(nodes:file("n0", lab.STORE))))
  end)

  it("are not ignored with durable=false", function()
    assert.matches("stored data in set.log, but `durable` is off",
      lab.boot(lab.start(KEEP, { args = { durable = false } }), files))
  end)
end)

describe("a map's file of release 0.18.0", function()
  local RECORD = '{"format":1,"wall":9,"expired":[],"forgotten":[],'
    .. '"delta":[true,["n0@a",0,1,[1,"k",1,"7",5,false],[0,1]]]}'
  local FIRST, SECOND = { 0, #RECORD, RECORD:sub(1, 19) }, { 19, #RECORD, RECORD:sub(20) }

  -- Starts a map on a file with these entries, by their offsets. Returns as lab.deploy.
  local function deploy(entries)
    local old = lab.start([[on("insert", function(body)
      local file <close> = assert(require("hearsay.log").open("map.log"))
      file:insert("data", body.offset, body.entry)
    end)]])
    for offset, entry in pairs(entries) do
      lab.ask(old, "insert", { offset = offset - 1, entry = entry })
    end
    return lab.deploy(old, [[local map = durable.keep("map", crdt.map.new())
      on("read", function() return map:value() end)]])
  end

  it("has long records in parts, of which a crash may have cut one", function()
    assert.same({ k = 7 }, lab.ask(deploy({ { 0, 500, '{"format":' }, FIRST, SECOND }), "read"))
  end)

  it("is refused with a remedy if it lacks a part of a record", function()
    for _, entries in ipairs({ { FIRST, { 20, #RECORD, RECORD:sub(21) } },
      { FIRST, [3] = SECOND } }) do
      assert.matches("map.log lacks a part .* Move the file away", (select(2, deploy(entries))))
    end
  end)

  it("is refused if its entries are no parts of records", function()
    for _, entry in ipairs({ 5, { "x", 1, "x" }, { 0, "x", "x" }, { 0, 1, 5 } }) do
      assert.matches("has the state of another type than a map", (select(2, deploy({ entry }))))
    end
  end)
end)
