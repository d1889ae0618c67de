/*** The methods of hearsay.world that inject disk faults. core/sim/disk/disk_rules.h describes how
 * a faulty disk behaves.
 * @module hearsay.world */
#include "bind/bind.h"
#include "sim/bind/world_box.h"

static const char *const calls[] = {"overwrite", "append", "truncate", "sync", "rename", nullptr};
static const char *const outcomes[] = {"works", "watched", "full", "fails", "hangs", nullptr};

static struct member *check_virtual_node(lua_State *L)
{
  struct member *m = world_check_node(L);
  luaL_argcheck(L, m->vtable->damage != nullptr, 2, "a process has the disk of this machine");
  return m;
}

static bool is_possible(int call, int outcome)
{
  if (outcome == DISK_WORKS || outcome == DISK_WATCHED)
    return true;
  if (call == DISK_SYNC)
    return outcome != DISK_FULL;
  return (call == DISK_OVERWRITE || call == DISK_APPEND) && outcome != DISK_HANGS;
}

/* Returns the optional file pattern at `index`. The default is the empty pattern, which matches
 * every file. Raises. */
static const char *opt_pattern(lua_State *L, int index)
{
  size_t length;
  const char *pattern = luaL_optlstring(L, index, "", &length);
  luaL_argcheck(L, strcspn(pattern, "\n") == length, index, "expected one line without zero bytes");
  return pattern;
}

/*** Sets how one kind of call to a node's disk turns out from now on. For example, every sync of
 * the files "*.log" can be made to fail.
 * @tparam string id
 * @tparam string call "overwrite", "append", "truncate", "sync" or "rename"
 * @tparam string outcome "works", or "watched", which works and also triggers `watch_disk`. An
 *   overwrite or append also allows "fails" or "full", and a sync "fails" or "hangs". With "full",
 *   the whole disk is full
 * @tparam[opt] string file a pattern that limits the rule to the paths whose last names match it. A
 *   star matches any part of a name. Each pattern has its own rule; if several match, the worst
 *   outcome wins */
static int disk_rule(lua_State *L)
{
  struct member *m = check_virtual_node(L);
  const int call = luaL_checkoption(L, 3, nullptr, calls);
  const int outcome = luaL_checkoption(L, 4, nullptr, outcomes);
  const char *pattern = opt_pattern(L, 5);
  luaL_argcheck(L, is_possible(call, outcome), 4, "that call cannot have this outcome");
  const bool has_hung =
    disk_look_up(bytes_slice(&m->disk.rules), (enum disk_call)call, pattern) == DISK_HANGS;
  if (disk_set_rule(&m->disk.rules, (enum disk_call)call, (enum disk_outcome)outcome, pattern) != 0)
    return luaL_error(L, "out of memory");
  if (has_hung && outcome != DISK_HANGS && m->is_running)
    m->vtable->release_syncs(m);
  return 0;
}

/* Returns the first tally, from `t` on, that matches the Lua arguments `call`, `outcome` and
 * `file`; or NULL. */
static const struct disk_tally *select_tally(lua_State *L, const struct disk_tally *t)
{
  const int call = luaL_checkoption(L, 3, nullptr, calls);
  const int outcome = luaL_checkoption(L, 4, nullptr, outcomes);
  const char *pattern = opt_pattern(L, 5);
  while (t != nullptr &&
         ((int)t->call != call || (int)t->outcome != outcome || !disk_matches(pattern, t->path)))
    t = t->next;
  return t;
}

/*** Counts the calls of one kind to a node's disk that have had the given outcome so far.
 * @tparam string id
 * @tparam string call the kind of call, such as "append" or "sync"
 * @tparam string outcome an outcome of `disk_rule`, such as "fails". "works" is counted only for
 *   syncs
 * @tparam[opt] string file a pattern that selects the files, such as "*.log"
 * @treturn integer */
static int disk_count(lua_State *L)
{
  const struct disk_tally *t = world_check_node(L)->disk.calls.first;
  uint64_t count = 0;
  for (; (t = select_tally(L, t)) != nullptr; t = t->next)
    count += t->count;
  lua_pushinteger(L, (lua_Integer)count);
  return 1;
}

/*** Counts calls as `disk_count` does, but for each file separately. Files are listed in the order
 * of their first matching call.
 * @tparam string id
 * @tparam string call
 * @tparam string outcome
 * @tparam[opt] string file
 * @treturn table array of `{path, count, last_us}`. The path is empty for a sync of the whole disk,
 *   and for a file without a name */
static int disk_files(lua_State *L)
{
  const struct disk_tally *t = world_check_node(L)->disk.calls.first;
  lua_settop(L, 5);
  lua_newtable(L); // list
  for (lua_Integer count = 0; (t = select_tally(L, t)) != nullptr; t = t->next) {
    lua_createtable(L, 0, 3); // list file
    lua_pushstring(L, t->path);
    lua_setfield(L, -2, "path");
    lua_pushinteger(L, (lua_Integer)t->count);
    lua_setfield(L, -2, "count");
    lua_pushinteger(L, t->last_us);
    lua_setfield(L, -2, "last_us");
    lua_rawseti(L, -2, ++count);
  }
  return 1;
}

/*** Returns how disk faults have affected a node.
 * @tparam string id
 * @treturn table `has_failed`: a disk call has failed since the node started. `has_given_up`: after
 *   a failed call or a damaged file, the program has exited or the script has raised an error.
 *   `zero_tails`: how many files power failures have left with zeros at the end */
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

/*** Calls a function once, right after the node makes a disk call that `disk_rule` has marked as
 * "watched". The function is also called if the node exits or raises an error after a disk fault.
 * @tparam string id
 * @tparam function fn */
static int watch_disk(lua_State *L)
{
  struct member *m = check_virtual_node(L);
  luaL_checktype(L, 3, LUA_TFUNCTION);
  m->disk.alarm = world_push_event(L, world_check(L), 3);
  return 0;
}

/*** Damages a file on the disk of a node, or repairs the latest damage. If that changes a file, the
 * node is killed.
 * @tparam string id
 * @tparam string kind "flip", "cut" or "repair"
 * @tparam[opt=0] integer file a number that selects one of the files
 * @tparam[opt=0] integer bit a number that selects the position in that file
 * @tparam[opt] string pattern limits the choice to matching files, as for `disk_rule`
 * @treturn ?string the name of the changed file; nil if no file has changed */
static int damage_disk(lua_State *L)
{
  static const char *const kinds[] = {"flip", "cut", "repair", nullptr};
  struct member *m = check_virtual_node(L);
  const uint64_t bit = (uint64_t)luaL_optinteger(L, 5, 0);
  const struct disk_damage damage = {.kind = (uint8_t)luaL_checkoption(L, 3, nullptr, kinds),
                                     .mask = (uint8_t)(1u << bit % 8),
                                     .file = (uint16_t)luaL_optinteger(L, 4, 0),
                                     .place = (uint32_t)(bit / 8)};
  const char *pattern = opt_pattern(L, 6);
  const char *path = m->endpoint->is_waiting ? nullptr : m->vtable->damage(m, damage, pattern);
  if (lua_pushstring(L, path) != nullptr) {
    m->disk.was_damaged = 1;
    (void)world_kill(m);
  }
  return 1;
}

/*** Returns the log of a node, without the parts that a fault may explain. Those are what it logged
 * after a file was damaged, between a disk error and its next start, or while `low_memory` was on.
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

const luaL_Reg world_disks_methods[] = {
  {"damage_disk", damage_disk}, {"disk_count", disk_count},
  {"disk_files", disk_files},   {"disk_rule", disk_rule},
  {"disk_status", disk_status}, {"unexcused_log", unexcused_log},
  {"watch_disk", watch_disk},   {nullptr, nullptr}};
