/* The bench in a browser, see lua/playground. Each call of main is the command line of one run. The
 * Lua state stays, so the bench loads once. */
#include "main/program.h"
#include "sim/bind/modules.h"

#include <stdio.h>

int main(int argc, char **argv)
{
  static lua_State *L;
  struct error e;
  const struct state_options options = {.open_modules = bind_all_modules, .root = "."};
  if (L == nullptr && (L = state_new(&options, &e)) == nullptr) {
    fprintf(stderr, "%s\n", e.text);
    return 1;
  }
  return program_call(L, "playground", argc, argv);
}
