/*** The methods of hearsay.world that cause faults.
 * @module hearsay.world */
#include "bind/bind.h"
#include "sim/bind/world_box.h"
#include "sim/members/disk.h"

#include <math.h>

/*** Cuts a link: the receiver no longer gets messages from the sender.
 * @tparam string receiver
 * @tparam string sender
 * @treturn integer the messages that the cuts of this link have lost so far */
static int cut(lua_State *L)
{
  struct box *b = world_check(L);
  struct endpoint *receiver = world_check_endpoint(L, b, 2),
                  *sender = world_check_endpoint(L, b, 3);
  if (network_cut(&b->world->network, receiver, sender) != 0)
    return luaL_error(L, "out of memory");
  lua_pushinteger(L, (lua_Integer)network_cut_losses(receiver, sender));
  return 1;
}

/*** Raises unless a node, a service or a client has this id.
 * @tparam string id */
static int check_id(lua_State *L)
{
  (void)world_check_endpoint(L, world_check(L), 2);
  return 0;
}

/*** Ends one cut of a link.
 * @tparam string receiver
 * @tparam string sender
 * @treturn integer as for `cut` */
static int mend(lua_State *L)
{
  struct box *b = world_check(L);
  const struct endpoint *receiver = world_check_endpoint(L, b, 2),
                        *sender = world_check_endpoint(L, b, 3);
  network_mend(&b->world->network, receiver, sender);
  lua_pushinteger(L, (lua_Integer)network_cut_losses(receiver, sender));
  return 1;
}

/*** Ends all cuts. */
static int heal(lua_State *L)
{
  network_heal(&world_check(L)->world->network);
  return 0;
}

/*** Ends a node. For a script that is a power failure: its disk keeps synced data, and a random
 * prefix of later writes. A program keeps all that it wrote, as after SIGKILL.
 * @tparam string id
 * @tparam[opt] boolean loses_power then a program in virtual time loses unsynced writes too
 * @tparam[opt] boolean leaves_zeros then files keep their sizes, and lost appends read as zeros
 * @raise if the node does not run */
static int kill_node(lua_State *L)
{
  struct member *m = world_check_node(L);
  luaL_argcheck(L, m->is_running, 2, "expected a node that runs");
  m->loses_power = lua_toboolean(L, 3);
  m->disk.leaves_zeros = lua_toboolean(L, 4);
  (void)world_kill(m);
  return 0;
}

/*** Cuts the power of a node that is down already. A program in virtual time loses unsynced writes.
 * @tparam string id
 * @raise if the node runs */
static int power_off(lua_State *L)
{
  struct member *m = world_check_node(L);
  luaL_argcheck(L, !m->is_running, 2, "expected a node that is down");
  world_power_off(m);
  return 0;
}

/*** How many unsynced writes, creations and renames a node's disk has lost so far. For a script every
 * kill counts, and for a program every power failure. It is 0 in real time.
 * @tparam string id
 * @treturn integer */
static int lost_writes(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)world_check_node(L)->lost_writes);
  return 1;
}

/*** Whether a node runs.
 * @tparam string id
 * @treturn boolean */
static int is_running(lua_State *L)
{
  lua_pushboolean(L, world_check_node(L)->is_running);
  return 1;
}

/*** Starts a node that was killed. It has only its disk, and needs an init.
 * @tparam string id
 * @tparam[opt] {string,...} words what it runs from now on, as for `add_node`
 * @treturn[1] boolean true
 * @treturn[2] nil
 * @treturn[2] string what is wrong with the script */
static int start_node(lua_State *L)
{
  struct member *m = world_check_node(L);
  if (!lua_isnoneornil(L, 3) && !m->is_running) {
    char *words[WORLD_WORDS_MAX];
    const int count = world_check_words(L, 3, words);
    if (world_set_words(m, count, words) != 0)
      return luaL_error(L, "out of memory");
  }
  struct error e;
  return bind_push_result(L, world_start(m, &e), &e);
}

static struct disk *check_disk(lua_State *L)
{
  struct disk *d = member_disk(world_check_node(L));
  luaL_argcheck(L, d != nullptr, 2, "expected the id of a simulated node");
  return d;
}

/*** Returns the bytes of a file on a node's disk. Can also change them.
 * @tparam string id
 * @tparam string name as `files` lists it
 * @tparam[opt] string|boolean bytes the new bytes, or false to remove the file. It must be closed, as
 *   it is when the node was killed
 * @treturn ?string the bytes before the change; nil if there is no such file */
static int file(lua_State *L)
{
  struct disk *d = check_disk(L);
  struct slice name = bind_check_slice(L, 3);
  struct slice content = disk_content(d, name);
  lua_settop(L, 4); /* so that the result is not taken for new bytes */
  if (content.data == nullptr)
    lua_pushnil(L);
  else
    lua_pushlstring(L, content.data, content.length);
  if (lua_isnoneornil(L, 4))
    return 1;
  int result =
    lua_toboolean(L, 4) ? disk_replace(d, name, bind_check_slice(L, 4)) : disk_delete(d, name);
  if (result != 0)
    return luaL_error(L, "%s is open, or memory is out", name.data);
  return 1;
}

/*** The names of the files on a node's disk, in the order in which they were made.
 * @tparam string id
 * @treturn table array of strings */
static int files(lua_State *L)
{
  const struct disk_file *f = check_disk(L)->files;
  lua_newtable(L); // names
  for (lua_Integer count = 0; f != nullptr; f = f->next)
    if (f->name[0] != '\0') {
      lua_pushstring(L, f->name);
      lua_rawseti(L, -2, ++count);
    }
  return 1;
}

static int set_paused(lua_State *L, int is_paused)
{
  luaL_argcheck(L, world_pause(world_check_node(L), is_paused) == 0, 2,
                "expected a node that runs");
  return 0;
}

/*** Pauses a node, as SIGSTOP does. Messages wait, and its clocks continue.
 * @tparam string id */
static int pause_node(lua_State *L)
{
  return set_paused(L, 1);
}

/*** Resumes a paused node.
 * @tparam string id */
static int resume_node(lua_State *L)
{
  return set_paused(L, 0);
}

/*** Gives a restarted node the first messages that came while it was down, as Maelstrom does.
 * @tparam string id */
static int redeliver(lua_State *L)
{
  network_redeliver(world_check_node(L)->endpoint);
  return 0;
}

/*** Makes the wall clock of a node wrong.
 * @tparam string id
 * @tparam number offset seconds, positive or negative */
static int skew(lua_State *L)
{
  struct member *m = world_check_node(L);
  lua_Number offset = luaL_checknumber(L, 3);
  luaL_argcheck(L, offset >= -1e9 && offset <= 1e9, 3, "expected seconds, from -1e9 to 1e9");
  luaL_argcheck(L, m->vtable != &member_of_process, 2, "a process has the clock of this machine");
  m->clock.skew_us = (int64_t)(offset * 1e6);
  return 0;
}

/*** Makes the clocks and timers of a node run at another rate. Each call corrects what its wall
 * clock has gained or lost by the earlier rate.
 * @tparam string id
 * @tparam number rate from 0.1 to 10; 1 ends the fault */
static int drift(lua_State *L)
{
  struct member *m = world_check_node(L);
  const lua_Number rate = luaL_checknumber(L, 3);
  luaL_argcheck(L, rate >= 0.1 && rate <= 10, 3, "expected a rate from 0.1 to 10");
  luaL_argcheck(L, m->vtable->follow_clock != nullptr, 2,
                "a process has the clock of this machine");
  sim_clock_set_rate(&m->clock, m->world->schedule.now_us,
                     llround(rate * (double)SIM_CLOCK_RATE_UNIT));
  m->vtable->follow_clock(m);
  return 0;
}

/*** Counts what a node in virtual time has done with its clocks, in all its lives.
 * @tparam string id
 * @treturn table `wall_readings`; and `uses`, its readings of any clock and its timers that were
 *   due */
static int clock_counts(lua_State *L)
{
  const struct sim_clock *c = &world_check_node(L)->clock;
  lua_createtable(L, 0, 2);
  lua_pushinteger(L, (lua_Integer)c->wall_readings);
  lua_setfield(L, -2, "wall_readings");
  lua_pushinteger(L, (lua_Integer)c->uses);
  lua_setfield(L, -2, "uses");
  return 1;
}

/*** Delays single threads of a native program, at system calls that the seed chooses.
 * @tparam string id
 * @tparam integer one_in about one in so many writes stalls its thread; 0 ends the fault */
static int stall(lua_State *L)
{
  struct member *m = world_check_node(L);
  const lua_Integer one_in = luaL_checkinteger(L, 3);
  luaL_argcheck(L, one_in >= 0 && one_in <= 1000000, 3, "expected 0 to 1000000");
  luaL_argcheck(L, m->is_native, 2, "expected a native program in virtual time");
  m->stalls = (uint64_t)one_in;
  return 0;
}

/*** Sets how long a message between servers takes at least, on average. At first that is 0.
 * @tparam number mean seconds */
static int pipe_time(lua_State *L)
{
  world_check(L)->world->network.options.pipe_us = bind_check_duration_us(L, 2);
  return 0;
}

/*** Sets a fault of the messages between servers.
 * @tparam string name loss, peer-loss (between nodes only), duplicate, reorder or spike
 * @tparam number amount a probability; for spike the added latency as a multiple, such as 9 for ten
 *   times as long. 0 ends the fault
 * @treturn integer the messages that this fault has struck so far */
static int fault(lua_State *L)
{
  static const char *const names[] = {"loss",  "duplicate", "reorder",
                                      "spike", "peer-loss", nullptr};
  struct box *b = world_check(L);
  int kind = luaL_checkoption(L, 2, nullptr, names);
  lua_Number amount = luaL_checknumber(L, 3);
  luaL_argcheck(L, amount >= 0 && amount <= (kind == NETWORK_SPIKE ? 1e6 : 1), 3,
                "expected a probability from 0 to 1, or for spike a multiple of the latency");
  b->world->network.faults[kind] = amount;
  lua_pushinteger(L, (lua_Integer)b->world->network.struck[kind]);
  return 1;
}

const luaL_Reg world_control_methods[] = {{"check_id", check_id},
                                          {"cut", cut},
                                          {"fault", fault},
                                          {"file", file},
                                          {"files", files},
                                          {"heal", heal},
                                          {"is_running", is_running},
                                          {"kill", kill_node},
                                          {"power_off", power_off},
                                          {"lost_writes", lost_writes},
                                          {"mend", mend},
                                          {"pause", pause_node},
                                          {"pipe_time", pipe_time},
                                          {"redeliver", redeliver},
                                          {"resume", resume_node},
                                          {"skew", skew},
                                          {"drift", drift},
                                          {"clock_counts", clock_counts},
                                          {"stall", stall},
                                          {"start", start_node},
                                          {nullptr, nullptr}};
