#include "node/inspect/map_entries.h"

#include "node/inspect/raw_field.h"

#include <stdlib.h>

/* The indexes of `store.kinds`. If a key has several kinds, the highest counts. */
enum { VALUE = 1, COUNTER, SET };
/* The stack slots above the map. */
enum { KINDS = 1, ENTRIES, KEY, CELLS, SLOTS = 12 };
enum { MAX_CELLS = 1000 }; /* for each key */

/* Replaces the value at the top of the stack by its field, or by nil if it is no table. */
static int to_field(lua_State *L, const char *name)
{
  if (lua_istable(L, -1))
    (void)raw_field_push(L, name);
  else
    lua_pushnil(L);
  lua_remove(L, -2);
  return lua_type(L, -1);
}

/* Pops a value, and returns its text, or "" if it is no string. A table must still refer to it. */
static const char *pop_string(lua_State *L)
{
  const char *text = lua_type(L, -1) == LUA_TSTRING ? lua_tostring(L, -1) : "";
  lua_pop(L, 1);
  return text;
}

struct cell {
  const char *text, *writer;
  lua_Integer time;
};

/* Reads the cell at the top of the stack, and replaces it by the next cell of its key. */
static struct cell take_cell(lua_State *L)
{
  struct cell cell;
  (void)raw_field_push(L, "text");
  cell.text = pop_string(L);
  (void)raw_field_push(L, "life");
  (void)to_field(L, "name");
  cell.writer = pop_string(L);
  (void)raw_field_push(L, "time");
  cell.time = lua_tointeger(L, -1);
  lua_pop(L, 1);
  (void)to_field(L, "next");
  return cell;
}

/* Writes the latest of a key's concurrent values, or the sum of a counter's shares. */
static void write_cells(struct map_entries *m)
{
  struct cell latest = {.text = "null", .writer = "", .time = LUA_MININTEGER};
  uint64_t sum = 0;
  for (int count = 0; count < MAX_CELLS && lua_istable(m->L, -1); count++, m->work++) {
    const struct cell cell = take_cell(m->L);
    sum += (uint64_t)strtoll(cell.text, nullptr, 10);
    if (cell.time > latest.time ||
        (cell.time == latest.time && strcmp(cell.writer, latest.writer) > 0))
      latest = cell;
  }
  m->result |= m->kind == VALUE ? bytes_append_slice(&m->text, slice_of(latest.text))
                                : bytes_format(&m->text, "%lld", (long long)sum);
}

static int by_text(const void *left, const void *right)
{
  return strcmp(*(const char *const *)left, *(const char *const *)right);
}

/* Writes a set as a sorted array. The keys of its table are the JSON texts of its elements. */
static void write_set(struct map_entries *m)
{
  const char *elements[MAX_CELLS];
  size_t count = 0;
  for (lua_pushnil(m->L); count < MAX_CELLS && lua_next(m->L, m->top + CELLS) != 0; m->work++) {
    lua_copy(m->L, -2, -1); // element element
    elements[count++] = pop_string(m->L);
  }
  qsort((void *)elements, count, sizeof *elements, by_text);
  m->result |= bytes_append_byte(&m->text, '[');
  for (size_t i = 0; i < count; i++)
    m->result |= bytes_format(&m->text, "%s%s", i > 0 ? "," : "", elements[i]);
  m->result |= bytes_append_byte(&m->text, ']');
}

/* Returns whether the present key also has a higher kind. */
static bool is_hidden(const struct map_entries *m)
{
  bool is_found = false;
  for (int kind = m->kind + 1; kind <= SET && !is_found; kind++) {
    const bool has_kind = lua_rawgeti(m->L, m->top + KINDS, kind) == LUA_TTABLE;
    lua_pushvalue(m->L, m->top + KEY);
    is_found = has_kind && lua_rawget(m->L, -2) != LUA_TNIL;
    lua_pop(m->L, 2);
  }
  return is_found;
}

static void begin_kind(struct map_entries *m, int kind)
{
  lua_settop(m->L, m->top + KINDS);
  const bool exists = kind <= SET && lua_rawgeti(m->L, -1, kind) == LUA_TTABLE;
  m->kind = exists ? kind : 0;
  lua_pushnil(m->L); // map kinds entries key
}

void map_entries_begin(struct map_entries *m, lua_State *L)
{
  *m = (struct map_entries){.L = L, .top = lua_gettop(L)};
  if (!lua_checkstack(L, SLOTS)) {
    m->result = -1;
    return;
  }
  (void)raw_field_push(L, "store");
  if (to_field(L, "kinds") == LUA_TTABLE)
    begin_kind(m, VALUE);
}

bool map_entries_next(struct map_entries *m)
{
  while (m->kind != 0 && m->result == 0) {
    lua_settop(m->L, m->top + KEY);
    if (lua_next(m->L, m->top + ENTRIES) == 0) {
      begin_kind(m, m->kind + 1);
    } else if (lua_type(m->L, -2) == LUA_TSTRING && lua_istable(m->L, -1) && !is_hidden(m)) {
      m->key.data = lua_tolstring(m->L, -2, &m->key.length);
      m->text.length = 0;
      if (m->kind == SET)
        write_set(m);
      else
        write_cells(m);
      return m->result == 0;
    }
  }
  return false;
}

int map_entries_end(struct map_entries *m)
{
  lua_settop(m->L, m->top);
  bytes_free(&m->text);
  return m->result;
}
