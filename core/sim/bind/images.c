/* hearsay.images: temporary files that all threads share, such as the prepared disk of a server
 * (sim/images.h). Other processes open these files through Linux's /proc. */
#include "sim/images.h"

#include "base/stamp.h"
#include "sim/bind/modules.h"

#include <stdio.h>
#include <unistd.h>

/* Returns the descriptor of the open Lua file at index `argument`. Raises. */
static int check_file(lua_State *L, int argument)
{
  const luaL_Stream *stream = luaL_checkudata(L, argument, LUA_FILEHANDLE);
  luaL_argcheck(L, stream->closef != nullptr, argument, "the file is closed");
  return fileno(stream->f);
}

static int push_path(lua_State *L, int fd)
{
  lua_pushfstring(L, "/proc/%d/fd/%d", (int)getpid(), fd);
  return 1;
}

/*** Returns a path in /proc through which other processes can open a file that is open here.
 * @tparam file file
 * @treturn string */
static int path(lua_State *L)
{
  return push_path(L, check_file(L, 1));
}

/*** Returns the path of the file that `keep` stored under a key, or nothing.
 * @tparam string key
 * @treturn ?string */
static int find(lua_State *L)
{
  const int fd = images_find(bind_check_slice(L, 1));
  return fd >= 0 ? push_path(L, fd) : 0;
}

/*** Keeps a file open under a key, for all threads, unless the key already has a file. The caller
 * may close its own handle afterwards.
 * @tparam string key
 * @tparam file file
 * @return true, or nil and a message */
static int keep(lua_State *L)
{
  return luaL_fileresult(L, images_keep(bind_check_slice(L, 1), check_file(L, 2)) == 0, nullptr);
}

/*** Closes all files that were kept. */
static int forget(lua_State *L)
{
  (void)L;
  images_forget();
  return 0;
}

/*** Returns two numbers that show whether a file has changed. `identity` changes when the file is
 * replaced or gets other permissions. `content` also changes when the file is written. A symbolic
 * link is not followed.
 * @tparam string path
 * @treturn table `identity` and `content`; both are 0 if the path does not exist */
static int stamps(lua_State *L)
{
  struct stat file;
  const int exists = lstat(luaL_checkstring(L, 1), &file) == 0;
  lua_createtable(L, 0, 2);
  lua_pushinteger(L, exists ? stamp_of_identity(&file) : 0);
  lua_setfield(L, -2, "identity");
  lua_pushinteger(L, exists ? stamp_of_content(&file) : 0);
  lua_setfield(L, -2, "content");
  return 1;
}

/*** Returns a 64-bit hash of a string.
 * @tparam string bytes
 * @tparam integer seed the initial value, such as the hash of the preceding bytes
 * @treturn integer */
static int hash(lua_State *L)
{
  const struct slice bytes = bind_check_slice(L, 1);
  const uint64_t seed = (uint64_t)luaL_checkinteger(L, 2);
  lua_pushinteger(L, (lua_Integer)hash_bytes(bytes.data, bytes.length, seed));
  return 1;
}

int bind_images(lua_State *L)
{
  static const luaL_Reg functions[] = {{"find", find},    {"forget", forget}, {"hash", hash},
                                       {"keep", keep},    {"path", path},     {"stamps", stamps},
                                       {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}
