-- How ./node handles its input: line ends, init, and malformed lines. Each of these gets an error
-- reply if there is somebody to reply to, and one line on stderr. Then the node serves the next
-- message.

local shell = dofile("tests/helpers/shell.lua")

local ECHO = "./node challenges/echo_1.lua"

describe("./node", function()
  local sh = shell.open(teardown)
  local talk = dofile("tests/helpers/talk.lua")(sh)
  local good = talk.message({ type = "echo", msg_id = 99, echo = "good" }, "c9")

  -- A message of c1 with the rest of its body, as text.
  local function echo(rest)
    return '{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":7' .. rest .. "}}"
  end

  -- Sends a line before or after init, and then a good message, which the node must serve. Returns
  -- the replies to the line, and what stderr says of it.
  local function send(line, is_first, script)
    local init = talk.init()
    local said = talk.raw("./node " .. (script or "challenges/echo_1.lua"),
      is_first and { line, init, good } or { init, line, good })
    assert.same({ src = "n1", dest = "c9", body = { type = "echo_ok", in_reply_to = 99,
      echo = "good" } }, table.remove(said.replies))
    assert.equal("init_ok", table.remove(said.replies, is_first and #said.replies or 1).body.type)
    assert.equal(0, said.status)
    local texts = {}
    for i, text in ipairs(said.errors) do
      texts[i] = text:match("^ *%d+%.%d%d%d %S+ line [12](.*)$") or text
    end
    return said.replies, table.concat(texts, "\n")
  end

  local function refused(code, line, text, is_first)
    local replies, errors = send(line, is_first)
    assert.equal(1, #replies, line)
    local body = replies[1].body
    assert.same({ "c1", "error", 7, code }, { replies[1].dest, body.type, body.in_reply_to,
      body.code })
    assert.equal(text, body.text:sub(1, #text))
    assert.equal(", from c1: " .. body.text, errors)
  end

  local function dropped(line, text, is_first)
    local replies, errors = send(line, is_first)
    assert.same({}, replies, line)
    assert.equal(text, errors:sub(1, #text))
  end

  it("answers a line that is not JSON, if it shows who asks", function()
    for rest, text in pairs({
      [",}"] = "byte 57: expected a key",
      [',"echo":undefined'] = "byte 64: expected a value",
      [',"echo":1e400'] = "byte 64: number is too large for a double",
      [',"echo":9223372036854775808'] = "byte 64: integer does not fit in 64 bits",
      [',"echo":"a\xff"'] = "byte 66: expected valid UTF-8",
      [ [[,"echo":"\ud83d"]] ] = "byte 65: a surrogate",
      [',"echo":"a\0b"'] = "byte 66: a control character in a string must be escaped",
      [',"echo":1,"echo":2'] = "byte 66: the same key twice in one object",
      [',"echo":' .. ("["):rep(100000)] = "byte 191: nested too deeply",
    }) do
      refused(12, echo(rest), text)
    end
    refused(12, echo("") .. good, "byte 58: expected nothing")
    dropped("junk", ": byte 0: expected a value")
    dropped('{"src":"c1","dest":"n1","body":{"type":"echo"', ", from c1: byte 45: expected ','")
  end)

  it("takes its input as editors save it: with a BOM, CRLF and blank lines", function()
    local init = '{"src":"c1","dest":"n1","body":{"type":"init","msg_id":1,"node_id":"n1",'
      .. '"node_ids":["n1"]}}'
    local script = sh:write("saved.lua", "\xEF\xBB\xBF" .. shell.read("challenges/echo_1.lua"))
    local ran = sh:run("./node " .. script,
      { input = "\xEF\xBB\xBF" .. init .. "\r\n\r\n \n\n" .. good .. "\r\njunk" })
    assert.matches('^[^\n]*"init_ok"[^\n]*\n[^\n]*"echo_ok"[^\n]*\n$', ran.out)
    assert.matches("^[^\n]* line 6: byte 0: expected a value\n$", ran.err)
  end)

  it("takes a script with a BOM in the #simulator too", function()
    local script = sh:write("saved.lua", "\xEF\xBB\xBF" .. shell.read("challenges/echo_1.lua"))
    assert.equal(0, sh:run(("./sim test --time-limit 1 %s --store %s"):format(script,
      sh:path("store"))).status)
  end)

  it("answers JSON that is not a message", function()
    for line, text in pairs({
      ['{"src":"c1","body":{"type":"echo","msg_id":7}}'] = 'expected "src" and "dest", strings',
      ['{"src":"c1","dest":"n1","body":{"msg_id":7}}'] = 'expected a string "type" in the body',
      [echo(',"in_reply_to":"5"')] = 'expected "in_reply_to" to be an integer',
    }) do
      refused(12, line, text)
    end
    for line, text in pairs({
      null = ": byte 0: expected an object", ["{}"] = ': expected "src" and "dest", strings',
      ["[" .. good .. "]"] = ": byte 0: expected an object",
      ['{"src":"c1","dest":"n1","body":"echo"}'] =
        ', from c1: byte 31: expected "body" to be an object',
      ['{"src":"c1","dest":"n1","body":{"type":"echo","msg_id":7.0}}'] =
        ', from c1: expected "msg_id" to be an integer',
    }) do
      dropped(line, text)
    end
  end)

  it("answers types without a handler, and ignores replies that nobody waits for", function()
    local known = "; this script handles: echo"
    refused(10, '{"src":"c1","dest":"n1","body":{"type":"nosuch","msg_id":7}}',
      'no handler for message type "nosuch"' .. known)
    refused(10, [[{"src":"c1","dest":"n1","body":{"type":"a\n\tb\u001b[31m","msg_id":7}}]],
      'no handler for message type "a b [31m"' .. known)
    local replies = send(talk.message({ type = ("é"):rep(2000), msg_id = 7 }))
    assert.matches('^no handler for message type "éééé', replies[1].body.text)
    for _, body in ipairs({ '{"type":"echo_ok","in_reply_to":5}',
      '{"type":"error","in_reply_to":5,"code":11,"text":"later"}' }) do
      dropped(talk.message(body), "")
    end
  end)

  it("answers handlers' errors", function()
    local script = sh:write("fails.lua", [[
      local node = require "hearsay"
      node.on("fail", function(msg) return msg.body.nothing.more end)
      node.on("echo", { echo = "string" }, function(msg)
        return { type = "echo_ok", echo = msg.body.echo }
      end)
    ]])
    local replies, errors = send(talk.message({ type = "fail", msg_id = 7 }), false, script)
    assert.equal(13, replies[1].body.code)
    assert.matches("fails%.lua:2: attempt to index a nil value", replies[1].body.text)
    assert.matches("fails%.lua:2: attempt to index a nil value.*\nstack traceback:\n", errors)
    replies, errors = send(echo(',"echo":5'), false, script)
    assert.same({ type = "error", in_reply_to = 7, code = 12,
      text = 'echo: expected "echo" to be of type string, got 5' }, replies[1].body)
    assert.equal("", errors)
  end)

  it("needs init first", function()
    refused(11, echo(""), "a message before init: the node has no id yet", true)
    dropped("junk", ": byte 0", true)
    for _, fields in ipairs({ '"node_ids":["n1"]', '"node_id":"n1"',
      '"node_id":"","node_ids":["","n1"]', '"node_id":1,"node_ids":["n1"]',
      '"node_id":"n1","node_ids":["n2","n3"]', '"node_id":"n1","node_ids":["n1",2]',
      '"node_id":"n1","node_ids":{"n1":"n1"}' }) do
      refused(12, talk.message('{"type":"init","msg_id":7,' .. fields .. "}"),
        'init: expected "node_id"', true)
    end
    refused(22, talk.message('{"type":"init","msg_id":7,"node_id":"n2","node_ids":["n2"]}'),
      "a second init: this node is n1 already")
  end)

  it("answers init with an error when the script fails in it", function()
    local said = talk.raw("./node " .. sh:write("fails.lua", [[
      require("hearsay").on_init(function() error("no good") end)
    ]]), { talk.init() })
    assert.same({ 13, 1 }, { said.replies[1].body.code, said.replies[1].body.in_reply_to })
    assert.matches("fails.lua:1: no good", said.errors[1], 1, true)
  end)

  it("takes lines with CR, white space, no newline at the end, and byte by byte", function()
    local init = talk.init()
    for _, input in ipairs({ init .. "\r\n" .. good .. "\r\n", init .. "\n" .. good,
      "  " .. init .. "\t\n\t \r" .. good:gsub("[,:]", " %0\t") .. "\n" }) do
      local said = talk.raw(ECHO, input)
      assert.same({ 2, {} }, { #said.replies, said.errors })
    end
    local ran = sh:run(("dd bs=1 if=%s 2>/dev/null | %s"):format(
      shell.quote(sh:write("input", init .. "\n" .. good .. "\n")), ECHO))
    assert.same({ 2, "" }, { #shell.lines(ran.out), ran.err })
  end)

  it("refuses lines longer than --max-line, and serves those up to it", function()
    local function of_length(length)
      return echo(',"echo":"' .. ("x"):rep(length - #echo(',"echo":""')) .. '"')
    end
    local said = talk.raw("./node --max-line 2000 challenges/echo_1.lua", { talk.init(),
      of_length(2000), of_length(2001), good })
    assert.equal("echo_ok", said.replies[2].body.type)
    assert.same({ 12, "longer than 2000 bytes; the limit is set by --max-line" },
      { said.replies[3].body.code, said.replies[3].body.text })
    assert.equal("good", said.replies[4].body.echo)
    assert.equal(1, #said.errors)
  end)
end)
