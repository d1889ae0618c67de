#include "script/chunks.h"

#include "base/bundle.h"
#include "base/error.h"
#include "script/precompiled.h"

#include <lauxlib.h>

#include <stdio.h>
#include <stdlib.h>

static void (*on_look)(const char *path);

void chunks_on_look(void (*note)(const char *path))
{
  on_look = note;
}

void chunks_note_look(const char *path)
{
  if (on_look != nullptr)
    on_look(path);
}

/* Reads a file's source into `text`, and applies `edit` to it. Returns LUA_OK, LUA_ERRMEM, or -1 if
 * there is no such file. */
static int read_source(const char *path, const struct chunks_edit *edit, struct bytes *text)
{
  enum { BLOCK_BYTES = 4096 };
  chunks_note_look(path);
  FILE *file = bundle_open(path);
  if (file == nullptr)
    return -1;
  /* Skips a byte order mark and a #! line, as luaL_loadfile does. */
  (void)!fscanf(file, "\xEF\xBB\xBF");
  (void)!fscanf(file, "#%*[^\n]");
  int status = LUA_OK;
  for (size_t length = BLOCK_BYTES; length == BLOCK_BYTES; text->length += length) {
    if (bytes_reserve(text, BLOCK_BYTES) != 0) {
      status = LUA_ERRMEM;
      break;
    }
    length = fread(text->data + text->length, 1, BLOCK_BYTES, file);
  }
  (void)fclose(file);
  if (status == LUA_OK && edit != nullptr && edit->apply(edit->ctx, text) != 0)
    status = LUA_ERRMEM;
  return status;
}

/* Compiles in a separate state, so the first node's memory looks like that of the others. */
static int compile(struct chunk *c, struct slice text, const char *name, struct error *e)
{
  lua_State *compiler = luaL_newstate();
  const int status =
    compiler == nullptr ? LUA_ERRMEM : precompiled_dump(compiler, text, name, &c->code);
  if (status == LUA_ERRSYNTAX)
    error_set(e, "%s", lua_tostring(compiler, -1));
  if (compiler != nullptr)
    lua_close(compiler);
  return status;
}

/* Loads a file as chunks_load does, but straight into `L`. */
static int load_uncached(lua_State *L, const char *path, const char *name,
                         const struct chunks_edit *edit)
{
  struct bytes text = {};
  const int read = read_source(path, edit, &text);
  const int status = read == LUA_OK ? precompiled_load(L, bytes_slice(&text), name) : read;
  bytes_free(&text);
  if (read == LUA_ERRMEM)
    lua_pushliteral(L, "out of memory"); /* may raise, so it comes last */
  return status;
}

int chunks_load(struct chunk **chunks, lua_State *L, const char *path, const char *name,
                const struct chunks_edit *edit)
{
  if (chunks == nullptr)
    return load_uncached(L, path, name, edit);
  struct chunk *c = *chunks;
  while (c != nullptr && strcmp(c->path, path) != 0)
    c = c->next;
  if (c == nullptr) {
    struct bytes text = {};
    struct error e = {"out of memory"};
    int status = read_source(path, edit, &text);
    if (status == -1)
      return -1;
    if (status == LUA_OK) {
      c = calloc(1, sizeof *c + strlen(path) + 1);
      status = c == nullptr ? LUA_ERRMEM : compile(c, bytes_slice(&text), name, &e);
    }
    bytes_free(&text);
    if (status != LUA_OK) {
      chunks_free(c);
      lua_pushstring(L, e.text); /* may raise, so it comes last */
      return status;
    }
    memcpy(c->path, path, strlen(path));
    c->next = *chunks;
    *chunks = c;
  }
  return luaL_loadbufferx(L, c->code.data, c->code.length, name, "b");
}

void chunks_free(struct chunk *chunks)
{
  while (chunks != nullptr) {
    struct chunk *c = chunks;
    chunks = c->next;
    bytes_free(&c->code);
    free(c);
  }
}

int chunks_is_library(const lua_Debug *info)
{
  return strstr(info->source, "lua/hearsay/") != nullptr &&
         strstr(info->source, "_spec.lua") == nullptr;
}
