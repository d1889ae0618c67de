/* ./live: nodes on real machines. The connection to NATS is in core/live, the rest in lua/live. */
#include "live/live.h"
#include "main/embedded.h"
#include "main/program.h"
#include "sim/bind/modules.h"

static void open_modules(lua_State *L)
{
  bind_all_modules(L);
  luaL_requiref(L, "live.core", bind_live, 0);
  lua_pop(L, 1);
}

int main(int argc, char **argv)
{
  os_catch_usr1();
  bundle_use(embedded_files);
  return program_run("live.main", argc, argv, open_modules);
}
