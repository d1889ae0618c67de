/* hearsay.folders: the calls for folders and links that Lua lacks. Each stored run needs a dozen of
 * them, and a shell for each would take longer than a short run does. */
#include "sim/bind/modules.h"

#include <dirent.h>
#include <errno.h>
#include <limits.h>
#include <sys/stat.h>
#include <unistd.h>

/*** Makes a folder. It fails if the path exists, or if its parent does not.
 * @tparam string path
 * @return true; or nil, the system's message and its error number */
static int make(lua_State *L)
{
  return luaL_fileresult(L, mkdir(luaL_checkstring(L, 1), 0777) == 0, nullptr);
}

/* Makes a folder unless it exists. Returns false with errno if there is no such folder afterwards. */
static bool ensure_folder(const char *path)
{
  struct stat found;
  if (mkdir(path, 0777) == 0)
    return true;
  const int why = errno;
  const bool is_folder = stat(path, &found) == 0 && S_ISDIR(found.st_mode);
  errno = why;
  return is_folder;
}

/*** Makes a folder and its parents, unless they exist, as `mkdir -p` does.
 * @tparam string path
 * @return as for `make` */
static int make_all(lua_State *L)
{
  const char *path = luaL_checkstring(L, 1);
  for (const char *slash = path; (slash = strchr(slash, '/')) != nullptr; slash++) {
    const char *parent = lua_pushlstring(L, path, (size_t)(slash - path));
    /* If a file is in the way, the next call says "Not a directory". */
    if (slash != path && !ensure_folder(parent) && errno != EEXIST)
      return luaL_fileresult(L, false, nullptr);
    lua_pop(L, 1);
  }
  return luaL_fileresult(L, ensure_folder(path), nullptr);
}

/*** Makes a symbolic link.
 * @tparam string target
 * @tparam string path
 * @return as for `make` */
static int make_link(lua_State *L)
{
  return luaL_fileresult(L, symlink(luaL_checkstring(L, 1), luaL_checkstring(L, 2)) == 0, nullptr);
}

/*** Returns the target of a symbolic link, or nil if the path is no link.
 * @tparam string path
 * @treturn ?string */
static int read_link(lua_State *L)
{
  char target[PATH_MAX + 1] = {};
  lua_pushstring(L, readlink(luaL_checkstring(L, 1), target, PATH_MAX) >= 0 ? target : nullptr);
  return 1;
}

/*** Returns the path of the working folder, without links, or nil if that folder was removed.
 * @treturn ?string */
static int current(lua_State *L)
{
  char path[PATH_MAX];
  lua_pushstring(L, getcwd(path, sizeof path));
  return 1;
}

/*** Returns whether a path exists, and this process may write to it.
 * @tparam string path
 * @treturn boolean */
static int is_writable(lua_State *L)
{
  lua_pushboolean(L, access(luaL_checkstring(L, 1), W_OK) == 0);
  return 1;
}

static int close_listing(lua_State *L)
{
  DIR **folder = lua_touserdata(L, 1);
  if (*folder != nullptr)
    (void)closedir(*folder);
  *folder = nullptr;
  return 0;
}

static const char *kind_of(DIR *folder, const char *name)
{
  struct stat found;
  if (fstatat(dirfd(folder), name, &found, 0) != 0)
    return "other";
  if (S_ISDIR(found.st_mode))
    return "folder";
  return S_ISREG(found.st_mode) ? "file" : "other";
}

/*** Lists a folder. A link counts as its target.
 * @tparam string path
 * @return a table that maps each name to "file", "folder" or "other"; or as for `make` */
static int list(lua_State *L)
{
  const char *path = luaL_checkstring(L, 1);
  DIR **folder = (DIR **)lua_newuserdatauv(L, sizeof(DIR *), 0);
  *folder = nullptr;
  if (luaL_newmetatable(L, "hearsay.listing")) {
    lua_pushcfunction(L, close_listing);
    lua_setfield(L, -2, "__close");
  }
  lua_setmetatable(L, -2);
  lua_toclose(L, -1);
  *folder = opendir(path);
  if (*folder == nullptr)
    return luaL_fileresult(L, false, path);
  lua_newtable(L);
  for (;;) {
    errno = 0;
    const struct dirent *entry = readdir(*folder);
    if (entry == nullptr)
      return errno == 0 ? 1 : luaL_fileresult(L, false, path);
    if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0) {
      lua_pushstring(L, kind_of(*folder, entry->d_name));
      lua_setfield(L, -2, entry->d_name);
    }
  }
}

int bind_folders(lua_State *L)
{
  static const luaL_Reg functions[] = {{"current", current},     {"is_writable", is_writable},
                                       {"list", list},           {"make", make},
                                       {"make_all", make_all},   {"make_link", make_link},
                                       {"read_link", read_link}, {nullptr, nullptr}};
  luaL_newlib(L, functions);
  return 1;
}
