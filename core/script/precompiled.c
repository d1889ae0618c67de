#include "script/precompiled.h"

#include "base/bundle.h"
#include "base/hash.h"

#include <lauxlib.h>

#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

struct index {
  uint64_t count;
  struct precompiled_entry entries[];
};

static struct index *mapped; /* the whole file, or nullptr */
static size_t mapped_bytes;

uint64_t precompiled_key(struct slice source)
{
  return hash_bytes(source.data, source.length, LUA_VERSION_RELEASE_NUM);
}

int precompiled_compare(const void *left, const void *right)
{
  const struct precompiled_entry *a = left, *b = right;
  return (a->key > b->key) - (a->key < b->key);
}

void precompiled_open(const char *root)
{
  char path[PATH_MAX + sizeof PRECOMPILED_FILE];
  struct stat file;
  if (mapped != nullptr)
    (void)munmap(mapped, mapped_bytes);
  mapped = nullptr;
  (void)snprintf(path, sizeof path, "%s/" PRECOMPILED_FILE, root);
  /* The root of a bundle is no folder, and would be looked for in the working folder. */
  const int fd = strcmp(root, BUNDLE_ROOT) == 0 ? -1 : open(path, O_RDONLY | O_CLOEXEC);
  if (fd < 0)
    return;
  if (fstat(fd, &file) == 0 && (size_t)file.st_size >= sizeof *mapped) {
    mapped_bytes = (size_t)file.st_size;
    void *start = mmap(nullptr, mapped_bytes, PROT_READ, MAP_PRIVATE, fd, 0);
    mapped = start == MAP_FAILED ? nullptr : start;
  }
  (void)close(fd);
}

static int append_code(lua_State *L, const void *data, size_t length, void *code)
{
  (void)L;
  return bytes_append(code, data, length);
}

static int compile(lua_State *L, struct slice source, const char *name, struct bytes *code)
{
  int status = luaL_loadbufferx(L, source.data, source.length, name, "t");
  if (status == LUA_OK && lua_dump(L, append_code, code, 0) != 0)
    status = LUA_ERRMEM;
  if (status != LUA_ERRSYNTAX)
    lua_pop(L, 1);
  return status;
}

/* Returns the bytecode that the file has for a source, or an empty slice. */
static struct slice look_up(struct slice source)
{
  const struct precompiled_entry *entry = nullptr;
  if (mapped != nullptr && mapped->count <= (mapped_bytes - sizeof *mapped) / sizeof *entry) {
    const struct precompiled_entry wanted = {.key = precompiled_key(source)};
    entry =
      bsearch(&wanted, mapped->entries, (size_t)mapped->count, sizeof *entry, precompiled_compare);
  }
  if (entry == nullptr || (uint64_t)entry->offset + entry->size_bytes > mapped_bytes)
    return (struct slice){};
  return (struct slice){(const char *)mapped + entry->offset, entry->size_bytes};
}

/* Returns the position behind the chunk name in some bytecode, or 0 if it lacks that name. */
static size_t end_of_name(struct slice code, const char *name)
{
  const size_t at = slice_find(code, slice_of(name));
  return at < code.length ? at + strlen(name) : 0;
}

/* Fills the empty buffer `code` with a source's bytecode from the file, under the chunk name `name`.
 * Returns false if the file lacks it or on out of memory, and then the buffer is empty.
 *
 * Bytecode has its name once, behind a header that is the same for all chunks. So we take the header
 * and the name from an empty chunk, and the rest from the file. */
static bool find(lua_State *L, struct slice source, const char *name, struct bytes *code)
{
  const struct slice stored = look_up(source);
  const size_t rest = stored.length > 0 ? end_of_name(stored, PRECOMPILED_NAME) : 0;
  if (rest > 0 && compile(L, SLICE(""), name, code) == LUA_OK) {
    code->length = end_of_name(bytes_slice(code), name);
    if (bytes_append(code, stored.data + rest, stored.length - rest) == 0)
      return true;
  }
  bytes_free(code);
  return false;
}

int precompiled_dump(lua_State *L, struct slice source, const char *name, struct bytes *code)
{
  return find(L, source, name, code) ? LUA_OK : compile(L, source, name, code);
}

int precompiled_load(lua_State *L, struct slice source, const char *name)
{
  struct bytes code = {};
  const int status = find(L, source, name, &code)
                       ? luaL_loadbufferx(L, code.data, code.length, name, "b")
                       : luaL_loadbufferx(L, source.data, source.length, name, "t");
  bytes_free(&code);
  return status;
}

/* As luaL_loadfile, which also skips a #! line and accepts the output of luac. */
static int load_file(lua_State *L, const char *path, const char *name)
{
  struct bytes source = {}, code = {};
  const bool is_found = mapped != nullptr && bundle_read(path, &source) == 0 &&
                        find(L, bytes_slice(&source), name, &code);
  const int status = is_found ? luaL_loadbufferx(L, code.data, code.length, name, "b") : LUA_OK;
  bytes_free(&source);
  bytes_free(&code);
  return is_found ? status : luaL_loadfile(L, path); /* may raise, so it comes last */
}

/* The upvalues are the table `package`, and its original function `searchpath`. */
static int search(lua_State *L)
{
  const char *module = luaL_checkstring(L, 1);
  lua_pushvalue(L, lua_upvalueindex(2));
  lua_pushvalue(L, 1);
  if (lua_getfield(L, lua_upvalueindex(1), "path") != LUA_TSTRING)
    return luaL_error(L, "'package.path' must be a string");
  lua_call(L, 2, 2); // path nil, or: nil tried
  const char *path = lua_tostring(L, -2);
  if (path == nullptr)
    return 1;
  if (load_file(L, path, lua_pushfstring(L, "@%s", path)) != LUA_OK) // path nil name function
    return luaL_error(L, "error loading module '%s' from file '%s':\n\t%s", module, path,
                      lua_tostring(L, -1));
  lua_pushvalue(L, -4); // .. function path
  return 2;
}

void precompiled_replace_searcher(lua_State *L)
{
  lua_getglobal(L, "package");      // package
  lua_getfield(L, -1, "searchers"); // package searchers
  lua_pushvalue(L, -2);
  lua_getfield(L, -1, "searchpath"); // package searchers package searchpath
  lua_pushcclosure(L, search, 2);
  lua_rawseti(L, -2, 2);
  lua_pop(L, 2);
}
