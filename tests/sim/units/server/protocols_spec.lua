-- The protocols that clients of servers speak. Replies arrive whole, and also byte by byte.

local base64 = require "sim.server.protocols.base64"
local errors = require "hearsay.errors"
local http = require "sim.server.protocols.http"
local json = require "hearsay.json"
local msgpack = require "sim.server.protocols.msgpack"
local resp = require "sim.server.protocols.resp"
local streams = require "sim.server.protocols.stream"

local function stream_of(bytes, size)
  local at = 1
  return streams.new(function(may_end)
    if at > #bytes then
      return not may_end and error(errors.new("crash", "closed")) or nil
    end
    at = at + size
    return bytes:sub(at - size, at - 1)
  end)
end

-- What a parser returns. It must leave the bytes that follow.
local function read(parser, bytes, ...)
  local results = {}
  for i, size in ipairs({ 1, 1000 }) do
    local stream = stream_of(bytes .. "next", size)
    results[i] = { parser.read(stream, ...) }
    assert.equal("next", stream:rest())
  end
  assert.same(results[1], results[2])
  return results[1][1], results[1][2]
end

local function refusal(parser, bytes)
  local ok, err = pcall(parser.read, stream_of(bytes, 3), "GET")
  assert.is_true(not ok and errors.is(err) and not err.definite, bytes)
  return err.text
end

describe("RESP", function()
  it("encodes a command", function()
    assert.equal("*3\r\n$3\r\nSET\r\n$0\r\n\r\n$2\r\n12\r\n", resp.encode("SET", "", 12))
    assert.error_matches(function() resp.encode("GET", nil) end, "word 2 of the command is nil")
  end)

  it("reads each kind of reply", function()
    assert.same({ "OK" }, { (read(resp, "+OK\r\n")) })
    assert.same({ nil, "LOADING" }, { read(resp, "-LOADING\r\n") })
    assert.same({ -7, "a\r\nb", false, false, {}, { error = "ERR" } },
      (read(resp, "*6\r\n:-7\r\n$4\r\na\r\nb\r\n$-1\r\n*-1\r\n*0\r\n-ERR\r\n")))
    assert.equal("[]", json.encode((read(resp, "*0\r\n"))))
  end)

  it("writes numbers without rounding them", function()
    assert.equal(resp.encode("5", "1767225600.123456", "0.1", "-inf"),
      resp.encode(10 / 2, 1767225600.123456, 0.1, -math.huge))
  end)

  it("skips attributes, and push messages that the command does not expect", function()
    local push = ">1\r\n+news\r\n"
    assert.equal(7, (read(resp, push .. "|1\r\n+a\r\n_\r\n:+7\r\n", "GET")))
    assert.same({ "news" }, (read(resp, push, "PSUBSCRIBE")))
    assert.same({ nil, "ERR" }, { read(resp, "!3\r\nERR\r\n") })
  end)

  it("refuses others", function()
    for _, bytes in ipairs({ "\r\n", "$x\r\n", "$-2\r\n", "$1\r\nab\r\n", ":1.5\r\n", "?1\r\n",
      ("*1\r\n"):rep(100), "$99999999999999999999\r\n" }) do
      assert.matches("the reply is not RESP", refusal(resp, bytes))
    end
  end)
end)

describe("HTTP", function()
  it("encodes a request", function()
    assert.equal("GET /a HTTP/1.1\r\nhost: h:1\r\n\r\n", http.encode("h:1", "GET", "/a"))
    assert.equal("PUT / HTTP/1.1\r\ncontent-length: 7\r\ncontent-type: text/x\r\nhost: h\r\n\r\n"
      .. '{"a":1}', http.encode("h", "PUT", "/", { a = 1 }, { ["Content-Type"] = "text/x" }))
    assert.error_matches(function() http.encode("h", "GET", "/", nil, { a = "\r\nb" }) end, "break")
  end)

  it("reads a body by its length, in chunks, or to the end", function()
    local head = "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nA: 1 \r\na:2\r\n"
    assert.same({ status = 200, headers = { a = "1, 2", ["content-length"] = "2" }, body = "hi",
      closes = false }, (read(http, head .. "Content-Length: 2\r\n\r\nhi", "GET")))
    assert.same({ 1, 2 }, read(http, head .. "Transfer-Encoding: chunked\r\nContent-Type: "
      .. "application/json\r\n\r\n2;x\r\n[1\r\n03\r\n,2]\r\n0\r\nT: 1\r\n\r\n", "GET").body)
    local response = http.read(stream_of("HTTP/1.0 404\r\n\r\ngone", 2), "GET")
    assert.same({ 404, "gone", true }, { response.status, response.body, response.closes })
  end)

  it("reads no body where there is none", function()
    assert.equal("", read(http, "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n", "HEAD").body)
    assert.equal("", read(http, "HTTP/1.1 204 No Content\r\n\r\n", "GET").body)
  end)

  it("leaves the stream to another protocol", function()
    assert.equal(101, read(http, "HTTP/1.1 101 Switching\r\nUpgrade: x\r\n\r\n", "GET").status)
    assert.is_false(read(http, "HTTP/1.0 200 OK\r\n\r\n", "CONNECT").closes)
  end)

  it("reads JSON's false, folded headers and a repeated length", function()
    local response = read(http, "HTTP/1.0 200 OK\r\nContent-Type: application/JSON\r\n"
      .. "Connection: a,\r\n Keep-Alive\r\nContent-Length: 5, 5\r\n\r\nfalse", "GET")
    assert.same({ false, false, "a, Keep-Alive" },
      { response.body, response.closes, response.headers.connection })
  end)

  it("never sends both a length and a transfer coding", function()
    assert.not_matches("length",
      http.encode("h", "POST", "/", "0\r\n\r\n", { ["Transfer-Encoding"] = "chunked" }))
  end)

  it("refuses what is not HTTP", function()
    local ok = "HTTP/1.1 200 OK\r\n"
    for _, bytes in ipairs({ "+OK\r\n", ok .. "x\r\n", ok .. "Content-Length: -1\r\n\r\n",
      ok .. "Transfer-Encoding: chunked\r\n\r\nz\r\n",
      ok .. "Transfer-Encoding: chunked\r\n\r\n1\r\nab\r\n" }) do
      assert.matches("the reply is not HTTP", refusal(http, bytes))
    end
  end)
end)

describe("MessagePack", function()
  it("reads what it has encoded", function()
    local value = { 0, 127, 128, -32, -33, math.mininteger, 0.5, true, false, json.null, "",
      ("x"):rep(32), ("y"):rep(70000), { a = { [2] = "b" } }, json.array(), {}, 17 }
    assert.same(value, msgpack.read(stream_of(msgpack.encode(value), 1000)))
    assert.equal("\x82\xa1a\x90\xa1b\x80", msgpack.encode({ b = {}, a = json.array() }))
  end)

  it("writes back what it has read", function()
    local largest = "\xcf" .. ("\xff"):rep(8)
    for _, bytes in ipairs({ "\xcc\x80", largest, "\xc4\1\xff", "\xd4\1\2", "\x81\1\7" }) do
      assert.equal(bytes, msgpack.encode((read(msgpack, bytes))))
    end
    assert.equal("18446744073709551615", tostring((read(msgpack, largest))))
    assert.equal("\xc4\1a", msgpack.encode(msgpack.binary("a")))
  end)

  it("reads forms that are longer than they need to be", function()
    assert.same({ 255, 65535, -1, 1.5, "a", "b", { extension = -1, data = "zz" }, { k = 1 } },
      (read(msgpack, "\xdc\0\8\xcc\xff\xcd\xff\xff\xd0\xff\xca\x3f\xc0\0\0\xc4\1a\xd9\1b\xd5\xffzz"
        .. "\xdf\0\0\0\1\xa1k\1")))
  end)

  it("refuses others", function()
    for _, bytes in ipairs({ "\xc1", ("\x91"):rep(100), "\x81\xca\x7f\xc0\0\0\1" }) do
      assert.matches("the reply is not MessagePack", refusal(msgpack, bytes))
    end
    assert.equal("closed", refusal(msgpack, "\xdd\xff\xff\xff\xff\1"))
  end)
end)

describe("Base64", function()
  it("pads, and decodes with or without that", function()
    local cases = { [""] = "", a = "YQ==", ab = "YWI=", ["\xff\xfe\0a"] = "//4AYQ==" }
    for bytes, text in pairs(cases) do
      assert.same({ text, bytes, bytes },
        { base64.encode(bytes), base64.decode(text), base64.decode((text:gsub("=", ""))) })
    end
    assert.is_true(errors.is(select(2, pcall(base64.decode, "a b"))))
  end)
end)
