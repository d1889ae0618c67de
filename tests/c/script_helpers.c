#include "unit.h"

#include "script_helpers.h"

#include <lauxlib.h>

#include <stdio.h>
#include <string.h>

lua_State *make_state(const struct state_options *options)
{
  struct error e;
  lua_State *L = state_new(options, &e);
  if (L == NULL)
    fail_msg("%s", e.text);
  return L;
}

const char *run(lua_State *L, const char *chunk)
{
  lua_settop(L, 0);
  int status = luaL_loadbuffer(L, chunk, strlen(chunk), "@chunk");
  if (status == LUA_OK)
    status = lua_pcall(L, 0, 1, 0);
  return status == LUA_OK ? luaL_tolstring(L, -1, NULL) : state_error_text(L, status);
}

void assert_run(lua_State *L, const char *chunk, const char *result)
{
  assert_string_equal(run(L, chunk), result);
}

void assert_run_has(lua_State *L, const char *chunk, const char *part)
{
  const char *result = run(L, chunk);
  if (strstr(result, part) == NULL)
    fail_msg("%s: expected \"%s\" in: %s", chunk, part, result);
}

int count_timers(void)
{
  char line[256];
  int count = 0;
  FILE *f = fopen("/proc/self/timers", "r");
  if (f == NULL)
    return -1;
  while (fgets(line, sizeof line, f) != NULL)
    count += strncmp(line, "ID:", 3) == 0;
  (void)fclose(f);
  return count;
}
