/* A build tool. `precompile FILE..` prints the bytecode of some Lua files, in the format of
 * script/precompiled.h. It leaves out a file with a syntax error, so that `require` reports it. */
#include "script/precompiled.h"

#include "base/bundle.h"
#include "sim/bind/signatures.h"
#include "sim/bind/surplus.h"

#include <lauxlib.h>

#include <stdio.h>
#include <stdlib.h>

struct output {
  struct bytes entries; /* their offsets count from the start of `code` */
  struct bytes code;
};

/* Returns 0, or -1 on out of memory. */
[[nodiscard]] static int add_source(struct output *out, struct slice source)
{
  struct bytes code = {};
  lua_State *L = luaL_newstate();
  if (L == nullptr)
    return -1;
  const int status = precompiled_dump(L, source, PRECOMPILED_NAME, &code);
  lua_close(L);
  const struct precompiled_entry entry = {precompiled_key(source), (uint32_t)out->code.length,
                                          (uint32_t)code.length};
  const bool is_done =
    status == LUA_ERRSYNTAX ||
    (status == LUA_OK && bytes_append(&out->entries, &entry, sizeof entry) == 0 &&
     bytes_append_slice(&out->code, bytes_slice(&code)) == 0);
  bytes_free(&code);
  return is_done ? 0 : -1;
}

/* Adds a file as the simulator loads it, which for some modules is with the checks of surplus.h.
 * Returns 0, or -1 with errno. */
[[nodiscard]] static int add_file(struct output *out, const char *path)
{
  struct bytes source = {};
  int result = bundle_read(path, &source);
  for (const struct module_signatures *m = signatures; result == 0 && m->name != nullptr; m++)
    if (m->file != nullptr && strcmp(m->file, path) == 0)
      result = surplus_add_checks(m, &source);
  if (result == 0)
    result = add_source(out, bytes_slice(&source));
  bytes_free(&source);
  return result;
}

static void print(struct output *out)
{
  struct precompiled_entry *entries = (void *)out->entries.data;
  const uint64_t count = out->entries.length / sizeof *entries;
  (void)fwrite(&count, sizeof count, 1, stdout);
  if (count == 0)
    return;
  for (size_t i = 0; i < count; i++)
    entries[i].offset += (uint32_t)(sizeof count + out->entries.length);
  qsort(entries, (size_t)count, sizeof *entries, precompiled_compare);
  (void)fwrite(entries, 1, out->entries.length, stdout);
  (void)fwrite(out->code.data, 1, out->code.length, stdout);
}

int main(int argc, char **argv)
{
  struct output out = {};
  int result = 0;
  for (int i = 1; result == 0 && i < argc; i++) {
    result = add_file(&out, argv[i]);
    if (result != 0)
      perror(argv[i]);
  }
  print(&out);
  bytes_free(&out.entries);
  bytes_free(&out.code);
  return result != 0 || fflush(stdout) != 0 || ferror(stdout);
}
