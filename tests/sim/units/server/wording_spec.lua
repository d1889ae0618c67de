-- What stories quote of servers: the readable part of their bytes, and lines of their logs.

local lists = require "sim.base.lists"
local server_logs = require "sim.show.story.server_logs"
local wording = require "sim.server.wording"

describe("the quotation of some bytes", function()
  local function postgres(kind, body)
    return (">c1I4"):pack(kind, #body + 4) .. body
  end

  it("leaves out their framing", function()
    for bytes, expected in pairs({
      ["*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"] = "GET k",
      ["*0\r\n"] = "(empty list)",
      ["HTTP/1.1 503 Busy\r\nA: b\r\n\r\nlater"] = "503 Busy later",
      [postgres("Q", "COMMIT\0")] = "COMMIT",
      [postgres("P", "\0SELECT $1\0\0\0") .. postgres("B", "\0\0\0\0\0\1\0\0\0\00242\0\0")
        .. postgres("S", "")] = "SELECT $1 (42)",
      [postgres("E", "SERROR\0C40001\0Mconflict\0\0") .. postgres("Z", "I")] = "ERROR: conflict",
      ["\9\0\0\0\3SELECT 1"] = "SELECT 1", -- MySQL
    }) do
      assert.equal('"' .. expected .. '"', wording.quote(bytes, 80))
    end
  end)

  it("keeps the end of a long body of JSON", function()
    local answer = 'HTTP/1.1 200 OK\r\n\r\n{"header":"' .. ("x"):rep(90) .. '","TTL":"5"}'
    assert.equal('"200 OK {"head..xxx","TTL":"5"}"', wording.quote(answer, 30))
  end)

  it("is nil for binary or broken data, and never has control characters", function()
    assert.is_nil(wording.quote("\23\3\3\0\9\200abcd\1\2\3\4", 80))
    assert.is_nil(wording.quote(postgres("B", "\0\0\255"), 80))
    assert.not_matches("%c", wording.quote("some \27[31m red text", 80))
  end)
end)

describe("a handshake", function()
  it("is what only sets up a connection", function()
    local HELLO, SET = "*2\r\n$5\r\nhello\r\n$1\r\n3\r\n", "*2\r\n$3\r\nGET\r\n$4\r\nINFO\r\n"
    for bytes, expected in pairs({
      ["\0\0\0\23\0\3\0\0user\0postgres\0\0"] = true, ["\22\3\1\2\0"] = true, [HELLO] = true,
      ['CONNECT {"verbose":false}\r\n'] = true, [HELLO .. SET] = false, [SET] = false,
      ["Q\0\0\0\13SELECT 1\0"] = false, ["GET / HTTP/1.1\r\n\r\n"] = false,
    }) do
      assert.equal(expected, wording.is_handshake(bytes), bytes)
    end
  end)
end)

describe("the log lines of a story", function()
  local function lines_of(texts)
    local time_us = 0
    return lists.map(texts, function(text)
      time_us = time_us + 100000
      return { node = "n0", time_us = time_us, text = text }
    end)
  end

  it("are errors, and those that the passing run lacks", function()
    local told = {}
    server_logs.add_events(lines_of({ "served in 9 ms", "second try", "an error",
      "  at f (a.js:1)" }),
      math.huge, function(_, _, text) table.insert(told, text) end,
      lines_of({ "served in 3 ms", "an error" }))
    assert.same({ "n0 logs: second try", "n0 logs: an error" }, told)
  end)
end)
