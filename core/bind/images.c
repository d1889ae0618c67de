/* hearsay.images: see sim/images.h. Other processes open these files through Linux's /proc. */
#include "sim/images.h"

#include "bind/bind.h"

#include <stdio.h>
#include <unistd.h>

/* The descriptor of an open file of Lua's io library. Raises. */
static int check_file(lua_State *L, int argument)
{
  const luaL_Stream *stream = luaL_checkudata(L, argument, LUA_FILEHANDLE);
  luaL_argcheck(L, stream->closef != NULL, argument, "the file is closed");
  return fileno(stream->f);
}

static int push_path(lua_State *L, int fd)
{
  lua_pushfstring(L, "/proc/%d/fd/%d", (int)getpid(), fd);
  return 1;
}

/*** The path of an open file.
 * @tparam file file
 * @treturn string */
static int path(lua_State *L)
{
  return push_path(L, check_file(L, 1));
}

/*** The path of the file that was kept with a key.
 * @tparam string key
 * @treturn ?string */
static int find(lua_State *L)
{
  const int fd = images_find(bind_check_slice(L, 1));
  return fd >= 0 ? push_path(L, fd) : 0;
}

/*** Keeps a file. The caller may close it afterwards.
 * @tparam string key
 * @tparam file file
 * @return true, or nil and a message */
static int keep(lua_State *L)
{
  return luaL_fileresult(L, images_keep(bind_check_slice(L, 1), check_file(L, 2)) == 0, NULL);
}

/*** Closes all files that were kept. */
static int forget(lua_State *L)
{
  (void)L;
  images_forget();
  return 0;
}

int bind_images(lua_State *L)
{
  static const luaL_Reg functions[] = {
    {"find", find}, {"forget", forget}, {"keep", keep}, {"path", path}, {NULL, NULL}};
  luaL_newlib(L, functions);
  return 1;
}
