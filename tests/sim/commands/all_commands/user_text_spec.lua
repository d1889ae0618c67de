-- #full
-- Users' text stays text in all that ./sim and ./node print.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local quote = shell.quote

local LOUD = [[
local node, errors = require "hearsay", require "hearsay.errors"
local TEXT = "\27[31mRED\27]0;TITLE\7\u{9b}2J\r."
local count = 0
node.on(TEXT, function() end)
node.on("echo", function()
  count = count + 1
  print(TEXT, "\255")
  node.send(node.peers[1], { type = TEXT, [TEXT] = TEXT })
  if count == 1 then
    error(TEXT)
  elseif count == 2 then
    error(errors.new("abort", TEXT))
  end
  return { type = "echo_ok", echo = TEXT }
end)
]]

describe("users' text", function()
  local sh = shell.open(teardown)
  local store = " --store " .. sh:path("store")

  local function assert_plain(ran)
    local text = ran.out .. ran.err
    assert.is_nil(text:find("[\0-\8\11-\31\127]") or text:find("\xc2[\x80-\x9f]"), text)
    assert.truthy(utf8.len(text))
    assert.matches("RED", text)
  end

  it("reaches no terminal as an escape sequence", function()
    local run = " -w echo --time-limit 2 --node-count 2 " .. quote(sh:write("\27[31mRED.lua", LOUD))
    for _, command in ipairs({ "replay", "test --log-stderr --log-net-send" .. store, "compare",
      "test --json" .. store, "explore --seeds 1", "shrink", "compare --csv", "test \27RED" }) do
      assert_plain(sh:run("./sim " .. command .. run))
    end
    for _, command in ipairs({ "--check", "--lua", "--data" }) do
      assert_plain(sh:run(("./node %s %s"):format(command, quote(sh:path("\27[31mRED.lua")))
        .. (command == "--data" and " \27RED.lua" or "")))
    end
    assert.is_nil(sh:run("./sim replay --color always" .. run).out:find("\27[31mRED", 1, true))
  end)

  it("reaches none as the id of a node", function()
    assert_plain(sh:run("./node challenges/echo_1.lua", { input = '{"src":"c1","dest":"n0","body":'
      .. '{"type":"init","node_id":"\\u001bRED","node_ids":["\\u001bRED"]}}\njunk\n' }))
  end)

  it("is quoted in the command that repeats a run", function()
    for _, name in ipairs({ "it's $x.lua", 'a "b" `c` -d.lua', "\27[2J\n.lua", "a=b.lua" }) do
      local path = quote(sh:write(name, shell.read("challenges/echo_1.lua")))
      local ran = sh:run("./sim test --json --time-limit 1 " .. path .. store)
      assert.equal(0, ran.status, ran.err)
      assert.equal(0, sh:run(json.decode(ran.out).command .. store).status, name)
    end
  end)

  it("is no formula in CSV", function()
    sh:write("@1+1.lua", shell.read("challenges/echo_1.lua"))
    local ran = sh:run(sh.root .. "/sim compare --csv --time-limit 1 --bin @1+1.lua",
      { cwd = sh.folder })
    assert.matches("\n'@1+1.lua,", ran.out, 1, true)
  end)
end)
