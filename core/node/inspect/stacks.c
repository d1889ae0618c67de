#include "node/inspect/stacks.h"

#include "node/inspect/snapshot.h"

enum { MAX_CALLS = 10, MAX_DEPTH = 4, MAX_FIELDS = 20, MAX_BYTES = 4000 };

/* The stack slots that a snapshot needs. A waiting task is inside a C function, which has
 * LUA_MINSTACK free slots. SLOTS is less than that, so the task's stack need not grow. */
enum { SLOTS = 2 * MAX_DEPTH + 3 };

int stacks_value(lua_State *L, struct bytes *to)
{
  struct snapshot_context context = {
    .node = node_of(L), .depth = MAX_DEPTH, .opens_protocols = 1, .is_thorough = true};
  struct snapshot copy = {};
  const bool is_printed = lua_checkstack(L, SLOTS) && snapshot_take(&copy, &context, L) == 0 &&
                          snapshot_print_root(&copy, MAX_BYTES, MAX_FIELDS, to) == 0;
  snapshot_free(&copy);
  snapshot_context_free(&context);
  return is_printed ? 0 : -1;
}

int stacks_call(const char *indent, const lua_Debug *frame, struct bytes *to)
{
  return bytes_format(to, "%s%s:%d: in %s\n", indent, frame->short_src, frame->currentline,
                      frame->name != nullptr ? frame->name : "a function");
}

int stacks_calls(lua_State *co, const char *indent, struct bytes *to)
{
  lua_Debug frame;
  int result = 0, count = 0;
  for (int level = 0; lua_getstack(co, level, &frame); level++) {
    (void)lua_getinfo(co, "Sln", &frame);
    if (frame.currentline < 0)
      continue;
    if (count++ == MAX_CALLS)
      return result | bytes_format(to, "%s..\n", indent);
    result |= stacks_call(indent, &frame, to);
  }
  return result;
}

int stacks_outermost_level(lua_State *co)
{
  lua_Debug frame;
  int level = 0;
  for (int step = 1 << 24; step > 0; step /= 2)
    if (lua_getstack(co, level + step, &frame))
      level += step;
  return level;
}
