-- #slow
-- `./sim data` on the folders of nodes. tests/live/backup_spec.lua has it read backups.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local STORED = "tests/project/compatibility/releases/stored/"

-- Sends the node one request after another, and kills it, so that Raft takes no last snapshot.
local RUN = [[mkfifo in out; %s/node --data store %s/tests/helpers/all_kinds.lua <in >out &
  exec 3>in 4<out
  ask() { echo '{"src":"c1","dest":"n0","body":'"$1}" >&3; read -r reply <&4; echo "$reply"; }
  ask '{"type":"init","msg_id":0,"node_id":"n0","node_ids":["n0"]}'
  for n in $(seq 10); do ask '{"type":"add","msg_id":'$n',"n":'$n'}'; done
  %s/sim data store/n0 >running
  kill -9 $!]]

describe("./sim data", function()
  local sh = shell.open(teardown)

  local function data(words)
    return sh:run(("%s/sim data %s"):format(sh.root, words), { cwd = sh.folder })
  end

  local function lines_of(words)
    local ran, lines = data(words), {}
    assert.equal("", ran.err)
    assert.equal(0, ran.status)
    for i, line in ipairs(shell.lines(ran.out)) do
      lines[i] = assert(json.decode(line))
    end
    return lines
  end

  -- The lines of an object, without the fields that all of them share.
  local function contents(object)
    local shared = ('"node":"n0","object":"%s",'):format(object)
    return (data("store/n0 --object " .. object).out:gsub(shared, ""))
  end

  setup(function()
    local ran = sh:run(RUN:format(sh.root, sh.root, sh.root), { cwd = sh.folder })
    assert.equal(10, select(2, ran.out:gsub("add_ok", "")), ran.out .. ran.err)
  end)

  it("prints the present contents of each kind of object", function()
    local log = '{"kind":"log","key":"k","offset":8,"value":9}\n'
      .. '{"kind":"log","key":"k","offset":9,"value":10}\n'
      .. '{"kind":"committed","key":"k","offset":9}\n'
    for object, expected in pairs({
      items = '{"kind":"dict","key":"k10","value":{"n":10}}\n'
        .. '{"kind":"dict","key":"k9","value":{"n":9}}\n',
      events = log, ["own.log"] = log,
      cells = '{"kind":"registers","key":"last","value":10}\n',
      or_set = '{"kind":"or_set","value":10}\n',
      map = '{"kind":"map","key":"all","value":[1,10,2,3,4,5,6,7,8,9]}\n'
        .. '{"kind":"map","key":"k10","value":10}\n{"kind":"map","key":"sum","value":55}\n',
    }) do
      assert.equal(expected, contents(object))
    end
    assert.equal(10, #lines_of("store --object numbers"))
    assert.same({ 10 }, lines_of("store --object lww_register")[1].value.value)
    assert.equal(55, select(2, next(lines_of("store --object g_counter")[1].value)))
  end)

  it("prints Raft's snapshot, and only the entries after it", function()
    local lines, numbers = lines_of("store/n0/raft.log"), {}
    local snapshot = table.remove(lines, 1)
    assert.equal("snapshot", snapshot.kind)
    for _, n in pairs(snapshot.value) do
      table.insert(numbers, n)
    end
    for i, line in ipairs(lines) do
      assert.same({ "n0", "entry", snapshot.index + i }, { line.node, line.kind, line.index })
      numbers[#numbers + 1] = line.value
    end
    table.sort(numbers)
    assert.same({ 1, 2, 3, 4, 5, 6, 7, 8, 9, 10 }, numbers)
  end)

  it("prints what the manual shows", function()
    local words, shown = shell.read("lua/docs/operations.md")
      :match("\nhearsay data (store[^\n]*)\n```\n\n```text\n(.-)```")
    sh:run("mkdir -p " .. sh:path("manual/store/live/demo/n0"))
    sh:run(("%s/node --data manual/store/live/demo/n0 %s/challenges/examples/cart.lua")
      :format(sh.root, sh.root), {
      cwd = sh.folder, input = '{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,'
        .. '"node_id":"n0","node_ids":["n0"]}}\n{"src":"c1","dest":"n0","body":{"type":"add",'
        .. '"msg_id":2,"cart":"ann","item":"milk"}}\n' })
    assert.equal(shown, data("manual/" .. words).out)
  end)

  it("reads the folder of a running node, and changes no file", function()
    local state = "ls -l --full-time store/n0; cksum store/n0/*"
    local before = sh:run(state, { cwd = sh.folder }).out
    local function without_raft(text)
      return (text:gsub('[^\n]*"raft.log"[^\n]*\n', ""))
    end
    assert.equal(without_raft(sh:read("running")), without_raft(data("store/n0").out))
    assert.equal(before, sh:run(state, { cwd = sh.folder }).out)
  end)

  it("names a damaged file, and still prints the others", function()
    sh:run("cp -R store damaged; printf XXXX | dd of=damaged/n0/own.log bs=1 seek=50 conv=notrunc",
      { cwd = sh.folder })
    local ran = data("damaged")
    assert.equal(1, ran.status)
    assert.matches("cannot read damaged/n0/own.log: the record at byte 40 is damaged", ran.err)
    assert.matches('"object":"items"', ran.out)
  end)

  it("explains a wrong object or path", function()
    sh:run("mkdir -p empty two/a two/b; cp -R store/n0 two/a; cp -R store/n0 two/b",
      { cwd = sh.folder })
    for words, why in pairs({
      ["store --object item"] = 'no object "item"; it has cells, events, g_counter, items, ',
      [""] = "expected a folder or a backup", missing = "missing: No such file",
      empty = "empty has no stored data", running = "running is not a backup",
      two = "two folders of n0",
    }) do
      local ran = data(words)
      assert.is_true(ran.status >= 254)
      assert.equal("", ran.out)
      assert.matches(why, ran.err, 1, true)
    end
  end)

  it("reads the objects and the copies in raft.rescue that earlier releases wrote", function()
    for _, name in ipairs({ "c4dcd62c2-disks", "7dc08c2d-rescue" }) do
      sh:run(("mkdir %s; tar -xzf %s%s.tar.gz -C %s"):format(sh:path(name), STORED, name,
        sh:path(name)))
    end
    local kinds = {}
    for _, line in ipairs(lines_of("c4dcd62c2-disks/objects")) do
      kinds[line.kind] = true
    end
    assert.is_true(kinds.set and kinds.state)
    local copy = lines_of("7dc08c2d-rescue/data --object raft.rescue")[1]
    assert.equal("copy", copy.kind)
    assert.matches("^snapshot %d+$", copy.name)
    assert.is_not_nil(copy.value.c)
  end)
end)
