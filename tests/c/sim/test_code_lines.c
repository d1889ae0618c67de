#include "unit.h"

#include "sim/recorder/code_lines.h"

#include <lauxlib.h>
#include <string.h>

static const char SCRIPT[] = "--[[ a comment\n"
                             "x = 1 ]]\n"
                             "y = 2\n";

TEST(lists_each_line_with_code_once)
{
  lua_State *L = luaL_newstate();
  struct code_lines lines = {0};
  lua_Debug function;
  assert_int_equal(luaL_loadbuffer(L, SCRIPT, strlen(SCRIPT), "@mine.lua"), LUA_OK);
  lua_pushvalue(L, -1);
  assert_true(lua_getinfo(L, ">S", &function));
  code_lines_add(&lines, L, &function);
  code_lines_add(&lines, L, &function);
  assert_int_equal(bytes_append_byte(&lines.text, '\0'), 0);
  assert_string_equal(lines.text.data, "3 mine.lua\n");
  code_lines_free(&lines);
  lua_close(L);
}
