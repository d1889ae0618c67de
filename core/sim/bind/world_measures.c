/*** The method of hearsay.world that returns what nodes have measured.
 * @module hearsay.world */
#include "bind/bind.h"
#include "sim/bind/world_box.h"

/* Sets a field of the table at the top of the stack. */
static void set_number(lua_State *L, const char *field, double value)
{
  lua_pushnumber(L, value);
  lua_setfield(L, -2, field);
}

static void push_series(lua_State *L, const struct series *s)
{
  const size_t kept = s->readings.length / sizeof(struct reading);
  lua_createtable(L, 0, 9);
  lua_pushlstring(L, s->name, s->name_length);
  lua_setfield(L, -2, "name");
  if (s->group != MEASURES_ALL)
    set_integer(L, "group", s->group);
  set_integer(L, "count", (lua_Integer)s->count);
  set_number(L, "sum", s->sum);
  set_number(L, "min", s->min);
  set_number(L, "max", s->max);
  lua_createtable(L, (int)kept, 0);
  lua_createtable(L, (int)kept, 0);
  lua_createtable(L, (int)kept, 0); // series nodes times values
  for (size_t i = 0; i < kept; i++) {
    struct reading r;
    memcpy(&r, s->readings.data + i * sizeof r, sizeof r);
    lua_pushstring(L, r.node);
    lua_rawseti(L, -4, (lua_Integer)i + 1);
    lua_pushinteger(L, r.time_us);
    lua_rawseti(L, -3, (lua_Integer)i + 1);
    lua_pushnumber(L, r.value);
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
  lua_setfield(L, -4, "values");
  lua_setfield(L, -3, "times");
  lua_setfield(L, -2, "nodes"); // series
}

/*** Returns the numbers that nodes have recorded with node.measure.
 * @treturn table array of `{name, count, sum, min, max, values, times, nodes}`, one for each name.
 *   `values`, `times` and `nodes` are parallel lists; beyond 100,000 numbers, they hold a random
 *   sample of that size. Times are on the clock of `now_us`. If the cluster mixes programs, each
 *   program's nodes also get their own entry, which has the field `group`
 * @treturn ?table `{count, node, text}` if some numbers were refused: how many, the node that sent
 *   the first, and why it was refused */
static int measures(lua_State *L)
{
  const struct measures *m = &world_check(L)->world->measures;
  lua_Integer count = 0;
  lua_newtable(L); // list
  for (const struct series *s = m->oldest; s != nullptr; s = s->next) {
    push_series(L, s);
    lua_rawseti(L, -2, ++count);
  }
  if (m->refused_count == 0)
    return 1;
  lua_createtable(L, 0, 3); // list refused
  set_integer(L, "count", (lua_Integer)m->refused_count);
  lua_pushstring(L, m->refused_node);
  lua_setfield(L, -2, "node");
  lua_pushstring(L, m->refusal.text);
  lua_setfield(L, -2, "text");
  return 2;
}

const luaL_Reg world_measures_methods[] = {{"measures", measures}, {nullptr, nullptr}};
