/* The reader of EDN. It either refuses a text with one short line that gives a line of that text,
 * or returns values in the order of their lines. */
#include "fuzz_lua.h"

static const char prelude[] =
  "local edn_reader = require 'sim.store.edn_reader'\n"
  "local failure = require 'sim.base.failure'\n"
  "return function(text)\n"
  "  local lines, last = select(2, text:gsub('\\n', '')) + 1, 1\n"
  "  local _, why = failure.catch(edn_reader.each, text, function(v, line)\n"
  "    assert(v ~= nil and line >= last and line <= lines)\n"
  "    last = line\n"
  "  end)\n"
  "  if why then\n"
  "    local line = tonumber(why:match('^line (%d+): [^\\n]+$'))\n"
  "    assert(line and line <= lines and #why < 400, why)\n"
  "  end\n"
  "end\n";

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
  check_in_lua(prelude, data, size);
  return 0;
}
