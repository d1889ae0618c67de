/* The files of a stored run, which ./sim check and report read: whatever stands in them is either
 * taken or refused with one line that says where it is wrong; and every history that is taken can
 * be judged, unless two transactions write the same in it, which no run of the bench has and the
 * checkers name. The first line of an input says what the rest is: run.json, messages.jsonl,
 * history.edn, or the history of the workload that it names. */
#include "fuzz_lua.h"

static const char prelude[] =
  "local data = require 'sim.report.data'\n"
  "local parser = require 'sim.options.parser'\n"
  "local store = require 'sim.store'\n"
  "local workloads = require 'sim.workloads'\n"
  "local readers = {\n"
  "  ['run.json'] = store.meta,\n"
  "  ['history.edn'] = function(text)\n"
  "    return require('sim.base.failure').catch(function()\n"
  "      local history, name = require('sim.store.lone_history').read(text)\n"
  "      local opts = assert(parser.parse_run({ '-w', name, '--bin', 'node.lua' }))\n"
  "      local ok, why = xpcall(workloads.get(name).check, debug.traceback, history, opts)\n"
  "      assert(ok or why:match('^[^\\n]*'):find(' is written to key '), why)\n"
  "      return history\n"
  "    end)\n"
  "  end,\n"
  "  ['messages.jsonl'] = function(text) return data.messages(text, 0) end,\n"
  "}\n"
  "for _, name in ipairs(workloads.names) do\n"
  "  local opts = assert(parser.parse_run({ '-w', name, '--bin', 'node.lua' }))\n"
  "  readers[name] = function(text)\n"
  "    local history, message = store.history(text, name)\n"
  "    if history then\n"
  "      local ok, built = xpcall(workloads.get(name).check, debug.traceback, history, opts)\n"
  "      if not ok then\n"
  "        local line = built:match('^[^\\n]*')\n"
  "        assert(line:find(' is written to key '), built)\n"
  "      else\n"
  "        assert(({ [true] = 1, [false] = 1, unknown = 1 })[built['valid?']])\n"
  "      end\n"
  "    end\n"
  "    return history, message\n"
  "  end\n"
  "end\n"
  "return function(input)\n"
  "  local what, text = input:match('^([^\\n]*)\\n(.*)$')\n"
  "  if not readers[what] then return end\n"
  "  local taken, message = readers[what](text)\n"
  "  assert(taken or type(message) == 'string' and not message:find('\\n'), message)\n"
  "end\n";

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
  check_in_lua(prelude, data, size);
  return 0;
}
