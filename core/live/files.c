/*** A host's folders and claim files. They are private to their owner, and they survive a power
 * failure once a function here has returned.
 * @module live.files */
#include "base/system.h"
#include "bind/bind.h"
#include "live/live.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#define LOCK_TYPE "live.lock"

enum { MAX_DEPTH = 16 }; /* a folder that is nested deeper counts as a file */

/* A file that is locked until it is closed. Its path is the userdata's user value. */
struct lock {
  int fd; /* -1 once it is closed */
};

static void close_keeping_errno(int fd)
{
  const int error = errno;
  (void)close(fd);
  errno = error;
}

/* Syncs the folder that contains `path`, so that the name is durable. Some file systems have no
 * such sync. Returns 0, or -1 with errno set. */
static int sync_parent(const char *path)
{
  char parent[PATH_MAX] = ".";
  const char *slash = strrchr(path, '/');
  if (slash != nullptr)
    (void)snprintf(parent, sizeof parent, "%.*s/", (int)(slash - path), path);
  const int fd = open(parent, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (fd < 0)
    return -1;
  const int result = system_sync(fd) == 0 || errno == EINVAL ? 0 : -1;
  close_keeping_errno(fd);
  return result;
}

/* Returns 0, or -1 with errno set. */
static int make_one_folder(const char *path)
{
  struct stat s;
  if (mkdir(path, 0700) == 0)
    return sync_parent(path);
  const int error = errno;
  if (stat(path, &s) == 0 && S_ISDIR(s.st_mode))
    return 0;
  errno = error == EEXIST ? ENOTDIR : error;
  return -1;
}

/*** Makes a folder and its missing parents.
 * @tparam string path
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not */
static int make_folder(lua_State *L)
{
  const struct slice path = bind_check_slice(L, 1);
  int result = 0;
  for (size_t end = 1; end <= path.length && result == 0; end++)
    if (end == path.length || path.data[end] == '/') {
      lua_settop(L, 1);
      result = make_one_folder(lua_pushlstring(L, path.data, end));
    }
  return luaL_fileresult(L, result == 0, nullptr);
}

/* Returns whether the name is anything but a tree of empty folders. An unreadable one may be. */
static bool is_filled(int parent_fd, const char *name, int depth)
{
  const int fd = openat(parent_fd, name, O_RDONLY | O_DIRECTORY | O_CLOEXEC | O_NONBLOCK);
  if (fd < 0)
    return depth > 0 || (errno != ENOENT && errno != ENOTDIR);
  DIR *folder = depth < MAX_DEPTH ? fdopendir(fd) : nullptr;
  if (folder == nullptr) {
    (void)close(fd);
    return true;
  }
  bool has_file = false;
  for (const struct dirent *entry; !has_file && (entry = readdir(folder)) != nullptr;)
    if (strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0)
      has_file = is_filled(fd, entry->d_name, depth + 1);
  (void)closedir(folder);
  return has_file;
}

/*** Returns whether a folder or one of its subfolders has a file.
 * @tparam string path
 * @treturn boolean false also if there is no such folder */
static int has_files(lua_State *L)
{
  lua_pushboolean(L, is_filled(AT_FDCWD, luaL_checkstring(L, 1), 0));
  return 1;
}

/* A file system without locks grants every lock. */
static int try_lock(int fd)
{
  return flock(fd, LOCK_EX | LOCK_NB) == 0 || errno != EWOULDBLOCK;
}

static bool is_named(int fd, const char *path)
{
  struct stat opened, named;
  return fstat(fd, &opened) == 0 && stat(path, &named) == 0 && opened.st_dev == named.st_dev &&
         opened.st_ino == named.st_ino;
}

/*** Releases the lock. */
static int close_lock(lua_State *L)
{
  struct lock *l = bind_check_self(L, LOCK_TYPE);
  if (l->fd >= 0)
    (void)close(l->fd);
  l->fd = -1;
  return 0;
}

/*** Opens or creates a file, and locks it. Programs that start later do not inherit the lock.
 * @tparam string path
 * @treturn[1] lock
 * @treturn[2] boolean false if another process has the lock
 * @treturn[3] nil the file cannot be written */
static int lock(lua_State *L)
{
  const char *path = luaL_checkstring(L, 1);
  struct lock *l = lua_newuserdatauv(L, sizeof *l, 1);
  l->fd = -1;
  luaL_setmetatable(L, LOCK_TYPE);
  lua_pushvalue(L, 1);
  lua_setiuservalue(L, -2, 1);
  l->fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
  if (l->fd < 0)
    return luaL_fileresult(L, 0, nullptr);
  /* The holder may have replaced the file since we opened it. It then locks the new file. */
  if (try_lock(l->fd) && is_named(l->fd, path))
    return 1;
  (void)close(l->fd);
  l->fd = -1;
  lua_pushboolean(L, 0);
  return 1;
}

/* Returns 0, or -1 with errno set. */
static int write_durably(int fd, struct slice text)
{
  size_t written;
  errno = system_write(fd, text, &written);
  return errno == 0 ? system_sync(fd) : -1;
}

/*** Replaces the file with a new one, and keeps the lock. After a crash, the path has either the
 * old text or the new one.
 * @tparam string text
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not */
static int replace(lua_State *L)
{
  struct lock *l = bind_check_self(L, LOCK_TYPE);
  const struct slice text = bind_check_slice(L, 2);
  luaL_argcheck(L, l->fd >= 0, 1, "the lock is closed");
  lua_getiuservalue(L, 1, 1);
  const char *path = lua_tostring(L, -1), *draft = lua_pushfstring(L, "%s+new", path);
  (void)unlink(draft); /* a crash may have left one */
  const int fd = open(draft, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0600);
  if (fd < 0)
    return luaL_fileresult(L, 0, nullptr);
  if (!try_lock(fd) || write_durably(fd, text) != 0 || rename(draft, path) != 0) {
    const int error = errno;
    (void)unlink(draft);
    (void)close(fd);
    errno = error;
    return luaL_fileresult(L, 0, nullptr);
  }
  (void)close(l->fd);
  l->fd = fd;
  return luaL_fileresult(L, sync_parent(path) == 0, nullptr);
}

static int close_stream(lua_State *L)
{
  const luaL_Stream *stream = luaL_checkudata(L, 1, LUA_FILEHANDLE);
  return luaL_fileresult(L, fclose(stream->f) == 0, nullptr);
}

/* Pushes a file of Lua's io library for the path at index 1, or the results of a failed io.open. */
static int push_stream(lua_State *L, int flags, const char *mode)
{
  const char *path = luaL_checkstring(L, 1);
  luaL_Stream *stream = lua_newuserdatauv(L, sizeof *stream, 0);
  *stream = (luaL_Stream){};
  luaL_setmetatable(L, LUA_FILEHANDLE);
  const int fd = open(path, flags | O_CLOEXEC, 0600);
  if (fd < 0)
    return luaL_fileresult(L, 0, path);
  stream->f = fdopen(fd, mode);
  if (stream->f == nullptr) {
    close_keeping_errno(fd);
    return luaL_fileresult(L, 0, path);
  }
  stream->closef = close_stream;
  return 1;
}

/*** Opens a file for reading, as io.open does. Programs that start later do not inherit it.
 * @tparam string path
 * @return as io.open */
static int open_file(lua_State *L)
{
  return push_stream(L, O_RDONLY, "rb");
}

/*** Creates a private file, and opens it for writing. It fails if the path exists.
 * @tparam string path
 * @return as io.open */
static int create_file(lua_State *L)
{
  return push_stream(L, O_WRONLY | O_CREAT | O_EXCL, "wb");
}

/*** Makes the content of an open file durable. Its name needs `rename`.
 * @tparam file file
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string why not */
static int sync_file(lua_State *L)
{
  const luaL_Stream *stream = luaL_checkudata(L, 1, LUA_FILEHANDLE);
  luaL_argcheck(L, stream->closef != nullptr, 1, "the file is closed");
  return luaL_fileresult(L, fflush(stream->f) == 0 && system_sync(fileno(stream->f)) == 0, nullptr);
}

/*** Renames a file or a folder, as os.rename does, and makes the new name durable.
 * @tparam string from
 * @tparam string to
 * @return as os.rename */
static int rename_durably(lua_State *L)
{
  const char *from = luaL_checkstring(L, 1), *to = luaL_checkstring(L, 2);
  return luaL_fileresult(L, rename(from, to) == 0 && sync_parent(to) == 0, from);
}

void bind_files(lua_State *L)
{
  static const luaL_Reg functions[] = {
    {"create_file", create_file}, {"has_files", has_files}, {"lock", lock},
    {"make_folder", make_folder}, {"open_file", open_file}, {"rename", rename_durably},
    {"sync_file", sync_file},     {nullptr, nullptr}};
  static const luaL_Reg methods[] = {
    {"close", close_lock}, {"replace", replace}, {nullptr, nullptr}};
  static const luaL_Reg meta[] = {{"__gc", close_lock}, {nullptr, nullptr}};
  bind_new_type(L, LOCK_TYPE, meta, methods);
  luaL_setfuncs(L, functions, 0);
}
