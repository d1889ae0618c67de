/* A build tool. `embed [--compile] DATA FILE..` packs the files for the executable's bundle into
 * the file DATA. It prints C source that embeds DATA from its own folder, and lists the files; see
 * embedded.h. It adds a file called `version`, with a hash of all the others. --compile also adds the
 * bytecode of the modules, which works only in an executable that has the same Lua as this tool. */
#include "base/bundle.h"
#include "base/hash.h"
#include "base/lz.h"
#include "script/precompiled.h"

#include <lauxlib.h>

#include <inttypes.h>
#include <stdio.h>

static void print_string(struct slice s)
{
  putchar('"');
  for (size_t i = 0; i < s.length; i++)
    printf("\\%o", (unsigned char)s.data[i]);
  putchar('"');
}

/* Appends the packed bytes to `data`, and prints their place and size as two fields of an entry. */
static int print_packed(FILE *data, struct slice content)
{
  struct bytes packed = {};
  int result = lz_pack(content, &packed);
  printf("(const char *)data + %ld, %zu", ftell(data), content.length);
  if (result == 0 && fwrite(packed.data, 1, packed.length, data) != packed.length)
    result = -1;
  bytes_free(&packed);
  return result;
}

static int print_entry(FILE *data, const char *name, struct slice content, struct slice code)
{
  printf("{BUNDLE_ROOT \"/\" ");
  print_string(slice_of(name));
  printf(", ");
  int result = print_packed(data, content);
  printf(", ");
  if (code.length == 0)
    printf("nullptr, 0");
  else if (result == 0)
    result = print_packed(data, code);
  printf("},\n");
  return result;
}

/* Returns whether a file is a Lua module. The files of lua/types are not modules, since only
 * editors read them. */
static bool is_module(const char *path)
{
  const char *extension = strrchr(path, '.');
  return strncmp(path, "lua/", strlen("lua/")) == 0 &&
         strncmp(path, "lua/types/", strlen("lua/types/")) != 0 && extension != nullptr &&
         strcmp(extension, ".lua") == 0;
}

/* Compiles a module under the name that it has in the executable. A module with a syntax error gets
 * no bytecode, so that `require` reports the error as it does in a clone. */
static int compile(const char *path, struct slice source, struct bytes *code)
{
  lua_State *L = luaL_newstate();
  if (L == nullptr)
    return -1;
  const char *name = lua_pushfstring(L, "@" BUNDLE_ROOT "/%s", path);
  const int status = precompiled_dump(L, source, name, code);
  lua_close(L);
  return status == LUA_ERRMEM ? -1 : 0;
}

static int embed_file(FILE *data, const char *path, bool compiles, uint64_t *hash)
{
  struct bytes content = {}, code = {};
  int result = bundle_read(path, &content);
  struct slice source = {content.data, content.length};
  if (result == 0 && compiles && is_module(path))
    result = compile(path, source, &code);
  /* Skip empty files: some systems cannot open them from memory. */
  if (result == 0 && source.length > 0) {
    result = print_entry(data, path, source, (struct slice){code.data, code.length});
    *hash = hash_bytes(source.data, source.length, hash_bytes(path, strlen(path), *hash));
  }
  bytes_free(&content);
  bytes_free(&code);
  return result;
}

int main(int argc, char **argv)
{
  uint64_t hash = 0;
  const bool compiles = argc > 1 && strcmp(argv[1], "--compile") == 0;
  const int first = compiles ? 2 : 1;
  FILE *data = first < argc ? fopen(argv[first], "wb") : nullptr;
  if (data == nullptr) {
    perror("embed: cannot write the data");
    return 1;
  }
  const char *slash = strrchr(argv[first], '/');
  printf("#include \"main/embedded.h\"\n"
         "static const unsigned char data[] = {\n#embed \"%s\"\n};\n"
         "const struct bundle_file embedded_files[] = {\n",
         slash == nullptr ? argv[first] : slash + 1);
  static const char id_path[] = "version";
  int result = 0;
  for (int i = first + 1; result == 0 && i < argc; i++) {
    if (strcmp(argv[i], i + 1 < argc ? argv[i + 1] : id_path) >= 0) { /* bundle_find needs that */
      (void)fprintf(stderr, "embed: %s is not in the order of the bytes\n", argv[i]);
      result = -1;
      break;
    }
    result = embed_file(data, argv[i], compiles, &hash);
    if (result != 0)
      perror(argv[i]);
  }
  char id[17];
  (void)snprintf(id, sizeof id, "%016" PRIx64, hash);
  if (result == 0)
    result = print_entry(data, id_path, slice_of(id), (struct slice){});
  printf("{}}; /* %s */\n", id);
  return fclose(data) != 0 || fflush(stdout) != 0 || result != 0;
}
