#include "unit.h"

#include "script/chunks.h"
#include "script/require.h"
#include "script/state_data.h"
#include "script_helpers.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static const struct state_options sandboxed = {.root = ".", .is_sandboxed = 1};

TEST(nothing_may_seed_or_set_a_locale)
{
  struct state_options o = {.root = "."};
  for (o.is_sandboxed = 0; o.is_sandboxed <= 1; o.is_sandboxed++) {
    lua_State *L = make_state(&o);
    assert_run_has(L, "math.randomseed(1)", "math.randomseed is not available to a script here: ");
    assert_run_has(L, "os.setlocale('C')", "os.setlocale is not available to a script here: ");
    state_close(L);
  }
  lua_State *L = make_state(&(struct state_options){.root = ".", .is_plain = 1});
  assert_run(L, "math.randomseed(1) return os.setlocale('C')", "C");
  state_close(L);
}

TEST(there_are_no_files_processes_or_clocks)
{
  lua_State *L = make_state(&sandboxed);
  assert_run(L,
             "for name in ([[os.clock os.date os.execute os.exit os.getenv os.remove os.rename "
             "os.time os.tmpname io.open io.lines io.read io.write io.popen io.tmpfile io.output "
             "dofile loadfile package.loadlib package.searchpath debug.sethook debug.getregistry "
             "debug.getupvalue debug.setuservalue]]):gmatch('%S+') do "
             "local ok, why = pcall(load('return ' .. name .. '(1, 2)')) "
             "local text = name .. ' is not available to a script here: ' "
             "if ok or not why:find(text, 1, true) then return name end end return 'none'",
             "none");
  /* require returns the same libraries, and no file is open in them. */
  assert_run_has(L, "return require('os').time()", "not available");
  assert_run_has(L, "return require('io').open('x')", "not available");
  assert_run(L, "return tostring(io.stdout) .. tostring(io.stdin)", "nilnil");
  /* A script cannot find the original function through a stack frame. */
  assert_run(L, "return tostring(debug.getinfo(1, 'f').func)", "nil");
  assert_run(L, "return #package.searchers", "2");
  assert_run(L, "return load('return ...', 'x', 't', {})(5) .. load('return x', '', nil, {x=6})()",
             "56");
  state_close(L);
}

static const char *const files[][2] = {
  {"/lua/a.lua", "return 'library a'"},          {"/lua/b/init.lua", "#!lua\nreturn 'library b'"},
  {"/beside/a.lua", "return 'beside a'"},        {"/beside/c.lua", "return 'beside c'"},
  {"/lua/e.lua", "return {f = function() end}"}, {"/lua/broken.lua", "\n= 1"}};
static const char *const folders[] = {"/lua", "/lua/b", "/beside"};

enum { FILES = COUNT_OF(files), FOLDERS = COUNT_OF(folders) };

static char *path_of(const char *root, const char *name)
{
  static char path[64];
  (void)snprintf(path, sizeof path, "%s%s", root, name);
  return path;
}

static void make_files(char *root)
{
  assert_non_null(mkdtemp(root));
  for (size_t i = 0; i < FOLDERS; i++)
    assert_int_equal(mkdir(path_of(root, folders[i]), 0700), 0);
  for (size_t i = 0; i < FILES; i++) {
    FILE *f = fopen(path_of(root, files[i][0]), "w");
    assert_non_null(f);
    assert_true(fputs(files[i][1], f) >= 0);
    assert_int_equal(fclose(f), 0);
  }
}

static void remove_files(const char *root)
{
  for (size_t i = 0; i < FILES; i++)
    assert_int_equal(unlink(path_of(root, files[i][0])), 0);
  for (size_t i = FOLDERS; i-- > 0;)
    assert_int_equal(rmdir(path_of(root, folders[i])), 0);
  assert_int_equal(rmdir(root), 0);
}

TEST(require_looks_into_the_library_then_beside_the_script)
{
  char root[] = "/tmp/hearsay-XXXXXX";
  make_files(root);
  lua_State *L = make_state(&(struct state_options){.root = root, .is_sandboxed = 1});
  assert_run_has(L, "require 'c.d'", "no file 'lua/c/d.lua'\n\tno file 'lua/c/d/init.lua'");
  assert_null(strstr(run(L, "require 'c.d'"), root));
  lua_settop(L, 0);
  require_add_folder(L, path_of(root, "/beside"));
  assert_int_equal(lua_gettop(L), 0);
  assert_run(L, "return require 'a' .. require 'b' .. require 'c'", "library alibrary bbeside c");
  assert_run(L, "return debug.getinfo(require('e').f, 'S').source", "@lua/e.lua");
  assert_run_has(L, "return require 'broken'",
                 "error loading module 'broken' from file 'lua/broken.lua':\n\tlua/broken.lua:2: ");
  static const char *const compiled[] = {"/lua/e.lua", "/beside/c.lua", "/lua/b/init.lua",
                                         "/lua/a.lua"};
  const struct chunk *c = state_data(L)->own_chunks;
  for (size_t i = 0; i < COUNT_OF(compiled); i++, c = c->next)
    assert_string_equal(c->path, path_of(root, compiled[i]));
  assert_null(c);
  state_close(L);
  L = make_state(&(struct state_options){.root = root}); /* the same without a sandbox */
  require_add_folder(L, path_of(root, "/beside"));
  assert_run(L, "return require 'a' .. require 'b' .. require 'c'", "library alibrary bbeside c");
  state_close(L);
  remove_files(root);
}
