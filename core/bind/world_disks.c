/*** The methods of hearsay.world that make disks fail. core/wire/disk_rules.h has their rules.
 * @module hearsay.world */
#include "bind/bind.h"
#include "bind/world_box.h"

static const char *const calls[] = {"overwrite", "append", "truncate", "sync", "rename", NULL};
static const char *const outcomes[] = {"works", "watched", "full", "fails", "hangs", NULL};

static struct member *check_virtual_node(lua_State *L)
{
  struct member *m = world_check_node(L);
  luaL_argcheck(L, m->vtable->damage != NULL, 2, "a process has the disk of this machine");
  return m;
}

static int is_possible(int call, int outcome)
{
  if (outcome == DISK_WORKS || outcome == DISK_WATCHED)
    return 1;
  if (call == DISK_SYNC)
    return outcome != DISK_FULL;
  return (call == DISK_OVERWRITE || call == DISK_APPEND) && outcome != DISK_HANGS;
}

/*** Sets the outcome of one kind of call to a node's disk.
 * @tparam string id
 * @tparam string call "overwrite", "append", "truncate", "sync" or "rename"
 * @tparam string outcome "works" or "watched"; for the first two also "fails" or "full", and for a
 *   sync "fails" or "hangs" */
static int disk_rule(lua_State *L)
{
  struct member *m = check_virtual_node(L);
  const int call = luaL_checkoption(L, 3, NULL, calls);
  const int outcome = luaL_checkoption(L, 4, NULL, outcomes);
  luaL_argcheck(L, is_possible(call, outcome), 4, "that call cannot have this outcome");
  const int has_hung = m->disk.rules.outcomes[call] == DISK_HANGS;
  m->disk.rules.outcomes[call] = (uint8_t)outcome;
  if (has_hung && outcome != DISK_HANGS && m->is_running)
    m->vtable->release_syncs(m);
  return 0;
}

/*** Counts the calls to a node's disk that have had an outcome so far.
 * @tparam string id
 * @tparam string call as for `disk_rule`
 * @tparam string outcome any but "works"
 * @treturn integer */
static int disk_count(lua_State *L)
{
  const struct member *m = world_check_node(L);
  const int call = luaL_checkoption(L, 3, NULL, calls);
  lua_pushinteger(L, (lua_Integer)m->disk.counts[call][luaL_checkoption(L, 4, NULL, outcomes)]);
  return 1;
}

/*** What the faults of its disk have done to a node.
 * @tparam string id
 * @treturn table `has_failed`: a call has failed since the node started. `has_given_up`: after that,
 *   or after damage, the program has exited or the script has raised an error. `zero_tails`: how many
 *   files power failures have left with zeros at the end */
static int disk_status(lua_State *L)
{
  const struct member *m = world_check_node(L);
  lua_createtable(L, 0, 3);
  lua_pushboolean(L, m->disk.has_failed);
  lua_setfield(L, -2, "has_failed");
  lua_pushboolean(L, m->disk.has_given_up);
  lua_setfield(L, -2, "has_given_up");
  lua_pushinteger(L, (lua_Integer)m->disk.zero_tails);
  lua_setfield(L, -2, "zero_tails");
  return 1;
}

/*** Calls a function once, right after a watched call to a node's disk, or when the node gives up.
 * @tparam string id
 * @tparam function fn */
static int watch_disk(lua_State *L)
{
  struct member *m = check_virtual_node(L);
  luaL_checktype(L, 3, LUA_TFUNCTION);
  m->disk.alarm = world_push_event(L, world_check(L), 3);
  return 0;
}

/*** Damages a synced file of a node, or repairs the latest damage. If that changes a file, the node
 * is killed.
 * @tparam string id
 * @tparam string kind "flip", "cut" or "repair"
 * @tparam[opt=0] integer file chooses the file
 * @tparam[opt=0] integer bit chooses the place in it
 * @treturn ?string the name of the file; nil if none has changed */
static int damage_disk(lua_State *L)
{
  static const char *const kinds[] = {"flip", "cut", "repair", NULL};
  struct member *m = check_virtual_node(L);
  const uint64_t bit = (uint64_t)luaL_optinteger(L, 5, 0);
  const struct disk_damage damage = {.kind = (uint8_t)luaL_checkoption(L, 3, NULL, kinds),
                                     .mask = (uint8_t)(1u << bit % 8),
                                     .file = (uint16_t)luaL_optinteger(L, 4, 0),
                                     .place = (uint32_t)(bit / 8)};
  if (lua_pushstring(L, m->endpoint->is_waiting ? NULL : m->vtable->damage(m, damage)) != NULL) {
    m->disk.was_damaged = 1;
    (void)world_kill(m);
  }
  return 1;
}

/*** The diagnostics of a node, without those that followed an error or damage of its disk.
 * @tparam string id
 * @treturn string */
static int unexcused_log(lua_State *L)
{
  const struct member *m = world_check_node(L);
  const size_t *borders = (const size_t *)(void *)m->disk.log_borders.data;
  const size_t count = m->disk.log_borders.length / sizeof *borders;
  luaL_Buffer text;
  luaL_buffinit(L, &text);
  for (size_t i = 0; i <= count && m->log.length > 0; i += 2) {
    const size_t start = i > 0 ? borders[i - 1] : 0, end = i < count ? borders[i] : m->log.length;
    luaL_addlstring(&text, m->log.data + start, end - start);
  }
  luaL_pushresult(&text);
  return 1;
}

const luaL_Reg world_disks_methods[] = {{"damage_disk", damage_disk},
                                        {"disk_count", disk_count},
                                        {"disk_rule", disk_rule},
                                        {"disk_status", disk_status},
                                        {"unexcused_log", unexcused_log},
                                        {"watch_disk", watch_disk},
                                        {NULL, NULL}};
