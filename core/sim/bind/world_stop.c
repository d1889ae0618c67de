/*** The methods of hearsay.world that stop a script cleanly. lua/sim/nemesis/drain.lua calls them in
 * the order of this file.
 * @module hearsay.world */
#include "sim/bind/world_box.h"

/* The running script whose id is argument 2. Raises. */
static struct member *check_script(lua_State *L)
{
  struct member *m = world_check_node(L);
  luaL_argcheck(L, member_node(m) != nullptr, 2, "expected a script that runs");
  return m;
}

/*** Answers the clients of a script with error 11 from now on, as a draining host does. The script
 * still gets live_stop, and the messages of nodes and services.
 * @tparam string id */
static int refuse_clients(lua_State *L)
{
  member_refuse_clients(check_script(L));
  return 0;
}

/*** Tells whether a script is still at work.
 * @tparam string id
 * @treturn integer when it last sent or received a message, in microseconds
 * @treturn boolean whether it has a request that it has not answered yet */
static int pending_work(lua_State *L)
{
  const struct member *m = check_script(L);
  lua_pushinteger(L, m->wrote_us > m->read_us ? m->wrote_us : m->read_us);
  lua_pushboolean(L, member_owes_replies(m));
  return 2;
}

/*** Closes a script's input. It gets no more messages, and its calls fail at once.
 * @tparam string id */
static int close_input(lua_State *L)
{
  member_close_input(check_script(L));
  return 0;
}

/*** Ends a script as its process ends after its input. It stores its last changes, and its disk
 * keeps all writes.
 * @tparam string id */
static int exit_node(lua_State *L)
{
  member_exit(check_script(L));
  return 0;
}

const luaL_Reg world_stop_methods[] = {{"refuse_clients", refuse_clients},
                                       {"pending_work", pending_work},
                                       {"close_input", close_input},
                                       {"exit", exit_node},
                                       {nullptr, nullptr}};
