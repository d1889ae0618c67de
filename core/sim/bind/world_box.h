/* world_box.h - the userdata that the files of hearsay.world share. */
#ifndef HEARSAY_SIM_BIND_WORLD_BOX_H
#define HEARSAY_SIM_BIND_WORLD_BOX_H

#include "base/bytes.h"
#include "sim/world.h"

#include <lauxlib.h>
#include <lua.h>

struct box {
  struct world *world;
  lua_State *L; /* the state that is inside world:run, or NULL */
  int stop;
  int has_error; /* a callback has failed; its error is at the top of L */
  struct bytes journal;
  struct bytes line;
  struct bytes body; /* its body; as a Lua string, a long one would keep the collector busy */
};

/* The world at argument 1. Raises. */
struct box *world_check(lua_State *L);

/* The node in that world whose id is argument 2. Raises. */
struct member *world_check_node(lua_State *L);

/* The node, service or client whose name is this argument. Raises. */
struct endpoint *world_check_endpoint(lua_State *L, struct box *b, int argument);

enum { WORLD_WORDS_MAX = 64 };

/* Fills `words` from the list at this argument, and returns their number. It pushes the strings, so
 * they stay valid. Raises. */
int world_check_words(lua_State *L, int argument, char *words[static WORLD_WORDS_MAX]);

/* Pushes an event that calls the function at `index` once, when somebody schedules it. The world at
 * 1 keeps it until then. Raises. */
struct event *world_push_event(lua_State *L, struct box *b, int index);

/* Sets a field of the table at the top of the stack. Raises. */
static inline void set_integer(lua_State *L, const char *field, lua_Integer value)
{
  lua_pushinteger(L, value);
  lua_setfield(L, -2, field);
}

/* The same, for an unsigned number. */
static inline void set_count(lua_State *L, const char *field, uint64_t count)
{
  set_integer(L, field, (lua_Integer)count);
}

/* Methods of world_control.c and the other files of that name. */
extern const luaL_Reg world_control_methods[], world_disks_methods[], world_dump_methods[],
  world_evidence_methods[], world_measures_methods[], world_network_methods[],
  world_search_methods[], world_servers_methods[], world_stop_methods[], world_traffic_methods[];

#endif
