/* The parsers of servers' replies: any bytes give a value or an error of the operation, and the same
 * in whatever pieces they arrive. The first byte chooses the protocol, and the second the pieces. */
#include "fuzz_lua.h"

static const char prelude[] =
  "local base64 = require 'sim.server.protocols.base64'\n"
  "local errors = require 'hearsay.errors'\n"
  "local streams = require 'sim.server.protocols.stream'\n"
  "local parsers = { require 'sim.server.protocols.resp', require 'sim.server.protocols.http',\n"
  "  require 'sim.server.protocols.msgpack',\n"
  "  { read = function(stream) return base64.decode(stream:rest()) end } }\n"
  "local function parse(parser, bytes, size)\n"
  "  local at = 1\n"
  "  local stream = streams.new(function(may_end)\n"
  "    if at > #bytes then return not may_end and error(errors.new('crash')) or nil end\n"
  "    at = at + size\n"
  "    return bytes:sub(at - size, at - 1)\n"
  "  end)\n"
  "  local ok, value = pcall(parser.read, stream, 'GET')\n"
  "  assert(ok or errors.is(value) and utf8.len(value.text), tostring(value))\n"
  "  return ok and type(value) .. (type(value) == 'string' and value or '') .. stream:rest()\n"
  "    or value.text\n"
  "end\n"
  "return function(text)\n"
  "  local parser, bytes = parsers[(text:byte(1) or 0) % 4 + 1], text:sub(3)\n"
  "  assert(parse(parser, bytes, 1 << 20) == parse(parser, bytes, (text:byte(2) or 0) % 16 + 1))\n"
  "  assert(base64.decode(base64.encode(bytes)) == bytes)\n"
  "end\n";

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
  check_in_lua(prelude, data, size);
  return 0;
}
