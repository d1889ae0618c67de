-- Each request gets a whole reply, whatever else the script writes or the line holds.

local json = require "hearsay.json"
local shell = dofile("tests/helpers/shell.lua")

local sh = shell.open(teardown)

local INIT = '{"src":"c1","dest":"n0","body":{"type":"init","msg_id":1,"node_id":"n0",'
  .. '"node_ids":["n0"]}}\n'
local PING = '{"src":"c1","dest":"n0","body":{"type":"ping","msg_id":2}}\n'

-- The bodies after init_ok, and the log.
local function serve(handler, input, main)
  local script = sh:write("node.lua", ('%s require("hearsay").on("ping", function() %s '
    .. 'return { type = "pong" } end)'):format(main or "", handler))
  local ran, bodies = sh:run("./node " .. script, { input = INIT .. input }), {}
  for i, line in ipairs(shell.lines(ran.out)) do
    bodies[i] = assert(json.decode(line)).body
  end
  assert.equal("init_ok", table.remove(bodies, 1).type)
  return bodies, ran.err
end

describe("io.write", function()
  for _, call in ipairs({ 'io.write("a ping of ", 1.5, "\\n")', 'io.write("a ping of 1.5")',
    'io.stdout:write("a ping"):write(" of 1.5\\n"):flush()' }) do
    it("sends text to the log, with one warning: " .. call, function()
      local bodies, log = serve(call, PING:rep(500), 'io.write("starting\\n")')
      assert.equal(500, #bodies)
      assert.equal(500, select(2, log:gsub("a ping of 1.5", "")))
      assert.equal(1, select(2, log:gsub("warning[^\n]*Use print", "")))
      assert.matches("starting", log)
    end)
  end

  it("sends a message that is written in pieces", function()
    local bodies, log = serve([[io.write('{"src":"n0","dest":"c1",')
      io.write('"body":{"type":"', ("x"):rep(100000), '"}}', "\n")]], PING:rep(3))
    assert.same({ 6, 100000, "pong", "" }, { #bodies, #bodies[5].type, bodies[6].type, log })
  end)

  it("sends a message after the unfinished text of an earlier handler", function()
    assert.equal(4, #serve([[io.write('{"src":"n0","dest":"c1","body":{}}\n', "done.")]],
      PING:rep(2)))
  end)

  it("still writes to other files", function()
    serve('io.write("kept"):flush()', PING, ("io.output(%q)"):format(sh:path("own.txt")))
    assert.equal("kept", sh:read("own.txt"))
  end)

  it("keeps the output of a script that never serves", function()
    for _, ending in ipairs({ "", "os.exit(0)" }) do
      assert.same({ out = "a\nb", err = "", status = 0 },
        sh:run("./node " .. sh:write("tool.lua", 'io.write("a\\nb") ' .. ending)))
    end
  end)
end)

it("a value that cannot be read gets error 12, wherever it stands", function()
  for _, bad in ipairs({ '"\\udc00"', '"\xff\\""', "1e999", '{"msg_id":9,"a":"\\q"}',
    ("["):rep(2000) .. ("]"):rep(2000) }) do
    local bodies = serve("", (table.concat({
      '{"src":"c1","dest":"n0","body":{"msg_id":2,"type":"ping","x":BAD}}',
      '{"src":"c1","dest":"n0","body":{"x":BAD,"type":"ping","msg_id":2}}',
      '{"body":{"x":BAD,"type":"ping","msg_id": 2},"dest":"n0","src":"c1"}',
    }, "\n"):gsub("BAD", bad)))
    assert.equal(3, #bodies)
    for _, body in ipairs(bodies) do
      assert.same({ 12, 2 }, { body.code, body.in_reply_to })
    end
  end
end)
