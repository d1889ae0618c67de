#include "script/frames.h"

#include "script/chunks.h"

/* The most levels that a search visits. Each call of lua_getstack walks the stack from its top. */
enum { MAX_LEVELS = 500 };

lua_Debug frames_line(lua_State *L)
{
  lua_Debug at = {.source = "?", .short_src = "?", .currentline = -1};
  for (int level = 0; at.currentline < 0 && lua_getstack(L, level, &at); level++)
    (void)lua_getinfo(L, "Sl", &at);
  return at;
}

lua_Debug frames_script_line(lua_State *L)
{
  lua_Debug at;
  for (int level = 0; level < MAX_LEVELS && lua_getstack(L, level, &at); level++)
    if (lua_getinfo(L, "Sl", &at) && at.currentline >= 0 && !chunks_is_library(&at))
      return at;
  return frames_line(L);
}

bool frames_is_scripts(const lua_Debug *info)
{
  return info->source[0] == '@' && !chunks_is_library(info);
}

int frames_script_level(lua_State *L, int level, lua_Debug *frame)
{
  for (; level < MAX_LEVELS && lua_getstack(L, level, frame); level++)
    if (lua_getinfo(L, "Sl", frame) && frames_is_scripts(frame))
      return level;
  return -1;
}

int frames_find_script(lua_State *L, int level, lua_Debug *frame)
{
  return frames_script_level(L, level, frame) >= 0;
}

bool frames_at_least(lua_State *L, int count)
{
  lua_Debug at;
  return lua_getstack(L, count - 1, &at);
}

int frames_count(lua_State *L)
{
  int count = 0;
  for (int step = 1 << 20; step > 0; step /= 2) /* a stack has at most a million slots */
    if (frames_at_least(L, count + step))
      count += step;
  return count;
}
