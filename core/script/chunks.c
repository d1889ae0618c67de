#include "script/chunks.h"

#include "base/bundle.h"
#include "base/error.h"

#include <lauxlib.h>

#include <stdio.h>
#include <stdlib.h>

struct source {
  FILE *file;
  char text[4096];
};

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

static const char *read_source(lua_State *L, void *ctx, size_t *length)
{
  struct source *s = ctx;
  (void)L;
  *length = fread(s->text, 1, sizeof s->text, s->file);
  return s->text;
}

static int append_code(lua_State *L, const void *data, size_t length, void *code)
{
  (void)L;
  return bytes_append(code, data, length);
}

/* Compiles in a separate state, so the first node's memory looks like that of the others. */
static int compile(struct chunk *c, struct source *s, const char *name, struct error *e)
{
  lua_State *compiler = luaL_newstate();
  int status = compiler == nullptr ? LUA_ERRMEM : lua_load(compiler, read_source, s, name, "t");
  if (status == LUA_OK && lua_dump(compiler, append_code, &c->code, 0) != 0)
    status = LUA_ERRMEM;
  if (status == LUA_ERRSYNTAX)
    error_set(e, "%s", lua_tostring(compiler, -1));
  if (compiler != nullptr)
    lua_close(compiler);
  return status;
}

int chunks_load(struct chunk **chunks, lua_State *L, const char *path, const char *name)
{
  struct chunk *c = *chunks;
  while (c != nullptr && strcmp(c->path, path) != 0)
    c = c->next;
  if (c == nullptr) {
    chunks_note_look(path);
    struct source s = {.file = bundle_open(path)};
    struct error e = {"out of memory"};
    if (s.file == nullptr)
      return -1;
    /* Skips a byte order mark and a #! line, as luaL_loadfile does. */
    (void)!fscanf(s.file, "\xEF\xBB\xBF");
    (void)!fscanf(s.file, "#%*[^\n]");
    c = calloc(1, sizeof *c + strlen(path) + 1);
    int status = c == nullptr ? LUA_ERRMEM : compile(c, &s, name, &e);
    (void)fclose(s.file);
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
