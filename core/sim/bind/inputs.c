/* hearsay.inputs: the files that runs have read or looked for. See sim/inputs.h. */
#include "sim/inputs.h"
#include "sim/bind/modules.h"
#include "sim/interrupt.h"

/*** Forgets all recorded files, and starts a new record. */
static int begin(lua_State *L)
{
  (void)L;
  inputs_begin();
  return 0;
}

/*** Records a file, so that later changes to it are noticed. The file need not exist. Call this
 * before reading the file.
 * @tparam string path */
static int note(lua_State *L)
{
  inputs_note(luaL_checkstring(L, 1));
  return 0;
}

/*** Excludes a file from the record, because the run itself writes that file.
 * @tparam string path */
static int ignore(lua_State *L)
{
  inputs_ignore(luaL_checkstring(L, 1));
  return 0;
}

static int push_paths(lua_State *L)
{
  const struct bytes *paths = lua_touserdata(L, 1);
  lua_Integer count = 0;
  lua_newtable(L);
  for (size_t at = 0; at < paths->length; at += strlen(paths->data + at) + 1) {
    lua_pushstring(L, paths->data + at);
    lua_rawseti(L, -2, ++count);
  }
  return 1;
}

static int list(lua_State *L, int only_changed)
{
  struct bytes paths = {};
  lua_pushcfunction(L, push_paths);
  lua_pushlightuserdata(L, &paths);
  const bool is_pushed = inputs_list(&paths, only_changed) == 0 && lua_pcall(L, 1, 1, 0) == LUA_OK;
  bytes_free(&paths);
  return is_pushed ? 1 : luaL_error(L, "out of memory");
}

/*** Returns the paths of all recorded files.
 * @treturn {string,...} */
static int all(lua_State *L)
{
  return list(L, 0);
}

/*** Returns the paths of the files that were written, created or removed since they were recorded.
 * @treturn {string,...} */
static int changed(lua_State *L)
{
  return list(L, 1);
}

/*** From now on, interrupts the runs of this thread when a recorded file changes, as ^C would.
 * @tparam boolean is_on false turns this off, and also clears an interrupt that a change has
 *   caused */
static int cancel_on_change(lua_State *L)
{
  interrupt_when(lua_toboolean(L, 1) ? inputs_have_changed : nullptr);
  return 0;
}

int bind_inputs(lua_State *L)
{
  static const luaL_Reg functions[] = {
    {"all", all},         {"begin", begin},   {"cancel_on_change", cancel_on_change},
    {"changed", changed}, {"ignore", ignore}, {"note", note},
    {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}
