#include "unit.h"

#include "script/frames.h"

#include <lauxlib.h>

/* Gets the number of calls that must be under way. */
static int look(lua_State *L)
{
  const int count = (int)lua_tointeger(L, 1);
  assert_int_equal(frames_count(L), count);
  assert_true(frames_at_least(L, count));
  assert_false(frames_at_least(L, count + 1));
  assert_int_equal(frames_line(L).currentline, 2);
  assert_int_equal(frames_script_line(L).currentline, 2);
  return 0;
}

TEST(a_stack_of_any_depth_has_its_count_and_its_line)
{
  lua_State *L = luaL_newstate();
  assert_int_equal(frames_line(L).currentline, -1);
  lua_register(L, "look", look);
  assert_false(luaL_dostring(L, "local function dive(count)\n"
                                "  look(count)\n"
                                "  if count < 70 then dive(count + 1) end\n"
                                "end\n"
                                "dive(3)"));
  lua_close(L);
}
