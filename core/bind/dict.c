/* dict.c - the private module hearsay.dict_core. Its type holds the items of a dict (store/dict.h).
 * lua/hearsay/dict.lua has the methods that scripts call, and lua/hearsay/durable/dict.lua those for
 * the store.
 *
 * Almost any call of Lua may run a finalizer, and that may change the dict. So no function here uses
 * an item, or the state's buffer, across such a call. */
#include "store/dict.h"

#include "bind/bind.h"
#include "node/disk/gate.h"
#include "node/disk/reserve.h"
#include "node/intake.h"
#include "node/tasks/undo.h"
#include "wire/json_read.h"
#include "wire/json_write.h"

#define ITEMS_TYPE "hearsay.dict_core.items"
#define READER_TYPE "hearsay.dict_core.reader"

enum { KEPT_BUFFER_BYTES = 64 << 10, SWEEP_BYTES = 4 << 10 };

/* The userdata. */
struct items {
  struct dict dict; /* must be first */
  struct undo_object undo;
  struct dict_history *history; /* null unless the dict is kept; the registry holds it */
};

static struct dict *check(lua_State *L)
{
  return bind_check_self(L, ITEMS_TYPE);
}

/* Brings the count of the state's memory up to date. Raises at the hard limit. */
static void charge(lua_State *L)
{
  struct state_dicts *all = &state_data(L)->dicts;
  if (all->charged_bytes != all->pool.bytes)
    state_charge(L, &all->charged_bytes, all->pool.bytes);
}

static void check_memory(lua_State *L, int result)
{
  if (result != 0)
    luaL_error(L, "out of memory");
}

/* --- reading ---------------------------------------------------------------- */

static bool is_plain_string(struct slice text)
{
  return text.data[0] == '"' && text.data[text.length - 1] == '"' &&
         memchr(text.data, '\\', text.length) == nullptr;
}

static void push_decoded(lua_State *L, struct slice text)
{
  struct error e;
  if (value_decode(L, text, VALUE_WIDE, &e) != 0)
    luaL_error(L, "%s", e.text);
}

/* Pushes the value of an item. It decodes a copy of the text, since the item may go meanwhile. */
static void push_value(lua_State *L, const struct btree_item *item)
{
  char copy[512];
  const struct slice text = btree_text(item);
  if (is_plain_string(text)) {
    lua_pushlstring(L, text.data + 1, text.length - 2);
  } else if (text.length <= sizeof copy) {
    push_decoded(L, (struct slice){memcpy(copy, text.data, text.length), text.length});
  } else {
    push_decoded(L, (struct slice){lua_pushlstring(L, text.data, text.length), text.length});
    lua_remove(L, -2);
  }
}

/* items:get(key) */
static int get(lua_State *L)
{
  const struct dict *d = check(L);
  if (lua_type(L, 2) != LUA_TSTRING)
    bind_refuse(L, "dict:get", 2, "a key, a string");
  const struct btree_item *item = btree_get(&d->items, bind_check_slice(L, 2));
  if (item == nullptr)
    lua_pushnil(L);
  else
    push_value(L, item);
  return 1;
}

static int length(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)check(L)->items.count);
  return 1;
}

/* --- changing --------------------------------------------------------------- */

/* Call this right before a change. Raises as undo_note_change. */
static void note_change(lua_State *L, struct dict *d)
{
  struct items *items = (struct items *)d;
  enum { SCRIPT_LEVEL = 2 }; /* above the method in dict.lua */
  if (undo_note_object(L, &items->undo, SCRIPT_LEVEL))
    dict_begin(d, items->history);
}

static int end_undo(lua_State *L, struct undo_object *self, bool is_undone)
{
  struct items *items = (void *)((char *)self - offsetof(struct items, undo));
  (void)L;
  return dict_end(&items->dict, is_undone);
}

/* Whether the library's messages could not carry a value: see hearsay.internal.intake. */
static bool is_too_deep(lua_State *L, struct slice text)
{
  enum { LEVELS = 124 };
  if (text.length <= 2 * (size_t)LEVELS || text.data[0] == '"')
    return false;
  struct json_reader r;
  json_reader_init(&r, text, LEVELS, value_scratch(L));
  r.takes_wide = true;
  return json_skip(&r) != 0;
}

/* Appends the text of the value at 3. A string may have any length, as in a Lua table. */
static int encode(lua_State *L, struct bytes *out, struct error *e)
{
  if (lua_type(L, 3) != LUA_TSTRING)
    return value_encode(L, 3, 0, out, e);
  return json_write_string(out, bind_check_slice(L, 3)) == 0 ? 0 : error_set(e, "out of memory");
}

/* Whether a callback that hears of loaded data only sets what the dict has. That is harmless. */
static bool is_repeated(lua_State *L, const struct dict *d, struct slice key, struct slice text)
{
  const struct node *n = node_of(L);
  if (n == nullptr || n->current == nullptr || n->current->role != ROLE_REPLAY)
    return false;
  const struct btree_item *item = btree_get(&d->items, key);
  return item != nullptr && slice_equal(btree_text(item), text);
}

/* Returns 0, or -1 with `e` filled if the dict cannot take the value at 3. */
static int store_value(lua_State *L, struct dict *d, struct slice key, struct error *e)
{
  charge(L);
  intake_check(L, 2);
  struct bytes *buffer = &state_data(L)->text;
  const size_t start = buffer->length;
  int result = encode(L, buffer, e);
  const size_t text_bytes = buffer->length - start;
  buffer->length = start;
  if (result != 0)
    return -1;
  const struct slice text = {buffer->data + start, text_bytes};
  if (d->notes_changes && is_too_deep(L, text))
    return error_set(e, "nested too deeply");
  if (is_repeated(L, d, key, text))
    return 0;
  state_sweep(L, SWEEP_BYTES + key.length + text.length); /* so garbage makes room for the item */
  note_change(L, d);
  result = dict_set(d, key, text);
  bytes_trim(buffer, KEPT_BUFFER_BYTES);
  check_memory(L, result);
  return 0;
}

static void remove_key(lua_State *L, struct dict *d, struct slice key)
{
  if (d->notes_changes)
    intake_check_removal(L, RESERVE_REMOVAL_BYTES);
  const struct btree_item *item = btree_get(&d->items, key);
  if (item != nullptr) {
    intake_note_freed(L, key.length + item->text_length);
    note_change(L, d);
  }
  check_memory(L, dict_remove(d, key));
  state_sweep(L, SWEEP_BYTES);
}

/* items:set(key, value): returns nothing. But if the key or the value is wrong, it changes nothing,
 * and returns a text that says why. */
static int set(lua_State *L)
{
  struct dict *d = check(L);
  struct error e;
  lua_settop(L, 3);
  if (lua_type(L, 2) != LUA_TSTRING || !utf8_is_valid(lua_tostring(L, 2), lua_rawlen(L, 2))) {
    lua_pushliteral(L, "a wrong key");
    return 1;
  }
  if (lua_isnil(L, 3)) {
    remove_key(L, d, bind_check_slice(L, 2));
  } else if (store_value(L, d, bind_check_slice(L, 2), &e) != 0) {
    lua_pushstring(L, e.text);
    return 1;
  }
  if (d->notes_changes)
    gate_store_change(node_of(L));
  charge(L);
  return 0;
}

static int collect(lua_State *L)
{
  struct dict *d = check(L);
  if (d->history != nullptr) /* the node ends before a commit */
    (void)dict_end(d, false);
  dict_clear(d);
  state_sweep(L, SWEEP_BYTES);
  return 0;
}

/* items:clear(), which tells the store nothing. */
static int clear(lua_State *L)
{
  struct dict *d = check(L);
  note_change(L, d);
  intake_note_freed(L, d->items.data_bytes);
  dict_clear(d);
  state_sweep(L, SWEEP_BYTES);
  return 0;
}

/* --- readers ---------------------------------------------------------------- */

/* Goes through the items that a dict had when the reader was made. Its user value is the prefix. */
struct reader {
  struct btree items; /* empty once the reader is closed */
  struct btree_cursor cursor;
  struct slice prefix;
};

static void finish(lua_State *L, struct reader *r)
{
  r->cursor = (struct btree_cursor){};
  btree_clear(&state_data(L)->dicts.pool, &r->items);
  state_sweep(L, SWEEP_BYTES);
}

static int close_reader(lua_State *L)
{
  finish(L, bind_check_self(L, READER_TYPE));
  return 0;
}

/* Pushes the next key and its value, and returns their length; or returns 0 at the end. */
static size_t push_next(lua_State *L, struct reader *r)
{
  const struct btree_item *item = btree_next(&r->cursor);
  if (item == nullptr || item->key_length < r->prefix.length ||
      memcmp(item->data, r->prefix.data, r->prefix.length) != 0) {
    finish(L, r);
    return 0;
  }
  const size_t bytes = (size_t)item->key_length + item->text_length;
  lua_pushlstring(L, item->data, item->key_length);
  if (r->items.count == 0) /* a finalizer has read to the end */
    return 0;
  push_value(L, item);
  return bytes;
}

/* The iterator of `scan`. Its upvalue is the reader. */
static int next_item(lua_State *L)
{
  if (push_next(L, lua_touserdata(L, lua_upvalueindex(1))) == 0) {
    lua_pushnil(L);
    return 1;
  }
  return 2;
}

/* The iterator of `parts`. Its upvalue is the reader. */
static int next_part(lua_State *L)
{
  enum { PART_BYTES = 128 << 10 };
  struct reader *r = lua_touserdata(L, lua_upvalueindex(1));
  size_t total = 0;
  lua_settop(L, 0);
  lua_newtable(L);
  for (size_t bytes; total < PART_BYTES && (bytes = push_next(L, r)) > 0; total += bytes)
    lua_rawset(L, 1);
  lua_settop(L, 1);
  if (total == 0)
    lua_pushnil(L);
  return 1;
}

/* Pushes a reader that stands before the prefix at 2. */
static struct reader *push_reader(lua_State *L, const struct dict *d)
{
  const struct slice prefix = bind_check_slice(L, 2);
  struct reader *r = lua_newuserdatauv(L, sizeof *r, 1);
  *r = (struct reader){.prefix = prefix};
  luaL_setmetatable(L, READER_TYPE);
  lua_pushvalue(L, 2);
  lua_setiuservalue(L, -2, 1);
  r->items = btree_copy(&d->items);
  btree_seek(&r->cursor, &r->items, prefix);
  return r;
}

/* items:scan(prefix, after): returns the four values of a `for` loop. `after` may be nil. */
static int scan(lua_State *L)
{
  lua_settop(L, 3);
  struct reader *r = push_reader(L, check(L)); // items prefix after reader
  if (!lua_isnil(L, 3)) {
    struct slice first = bind_check_slice(L, 3);
    first
      .length++; /* with the zero that ends a Lua string, it is the lowest key after that string */
    if (slice_compare(&first, &r->prefix) > 0)
      btree_seek(&r->cursor, &r->items, first);
  }
  lua_pushvalue(L, 4);
  lua_pushcclosure(L, next_item, 1);
  lua_pushnil(L);
  lua_pushnil(L);
  lua_pushvalue(L, 4);
  return 4;
}

/* items:parts(): returns an iterator over tables of keys and values. */
static int parts(lua_State *L)
{
  const struct dict *d = check(L);
  lua_settop(L, 1);
  lua_pushliteral(L, "");
  (void)push_reader(L, d);
  lua_pushcclosure(L, next_part, 1);
  return 1;
}

/* --- for the store ---------------------------------------------------------- */

/* items:allow_undo(): says that durable.keep has the dict, with or without a disk. */
static int allow_undo(lua_State *L)
{
  struct items *items = (struct items *)check(L);
  bind_check_node(L);
  items->history = lua_newuserdatauv(L, sizeof *items->history, 0);
  (void)luaL_ref(L, LUA_REGISTRYINDEX);
  undo_keep(L, &items->undo, end_undo);
  return 0;
}

/* items:keep(): from now on, `set` notes its keys, and makes messages wait for the store. */
static int keep(lua_State *L)
{
  bind_check_node(L);
  check(L)->notes_changes = true;
  return 0;
}

/* items:has_changes() */
static int has_changes(lua_State *L)
{
  lua_pushboolean(L, check(L)->changed.count > 0);
  return 1;
}

/* items:forget_changes() */
static int forget_changes(lua_State *L)
{
  struct dict *d = check(L);
  btree_clear(d->pool, &d->changed);
  state_sweep(L, SWEEP_BYTES);
  return 0;
}

/* items:piece_bytes(): see dict_piece_bytes. */
static int piece_bytes(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)dict_piece_bytes(check(L)));
  return 1;
}

/* items:piece(only_changed, first, enough_bytes): returns a piece with the keys from `first` on.
 * Also returns the first key that it leaves out, if there is one. */
static int piece(lua_State *L)
{
  const struct dict *d = check(L);
  const size_t enough_bytes = (size_t)luaL_checkinteger(L, 4);
  struct btree_cursor keys;
  btree_seek(&keys, lua_toboolean(L, 2) ? &d->changed : &d->items, bind_check_slice(L, 3));
  struct bytes *out = value_scratch(L);
  check_memory(L, dict_write_piece(d, &keys, enough_bytes, out));
  const size_t piece_length = out->length;
  const struct btree_item *next = btree_next(&keys);
  check_memory(L, next == nullptr ? 0 : bytes_append_slice(out, btree_key(next)));
  const size_t key_length = out->length - piece_length;
  const char *both = lua_pushlstring(L, out->data, out->length);
  if (next == nullptr)
    return 1;
  lua_pushlstring(L, both, piece_length);
  lua_pushlstring(L, both + piece_length, key_length);
  return 2;
}

/* items:load(piece): applies a stored piece. Returns nothing, or a text that says why it cannot. */
static int load(lua_State *L)
{
  struct dict *d = check(L);
  const struct slice text = bind_check_slice(L, 2);
  const char *why = dict_load_piece(d, text);
  state_sweep(L, SIZE_MAX); /* nobody waits for a node that is loading */
  charge(L);
  lua_pushstring(L, why);
  return 1;
}

static int new_items(lua_State *L)
{
  struct items *items = lua_newuserdatauv(L, sizeof *items, 0);
  *items =
    (struct items){.dict.pool = &state_data(L)->dicts.pool, .undo.maker = undo_maker(node_of(L))};
  luaL_setmetatable(L, ITEMS_TYPE);
  return 1;
}

int bind_dict(lua_State *L)
{
  static const luaL_Reg methods[] = {{"allow_undo", allow_undo},
                                     {"clear", clear},
                                     {"forget_changes", forget_changes},
                                     {"get", get},
                                     {"has_changes", has_changes},
                                     {"keep", keep},
                                     {"load", load},
                                     {"parts", parts},
                                     {"piece", piece},
                                     {"piece_bytes", piece_bytes},
                                     {"scan", scan},
                                     {"set", set},
                                     {nullptr, nullptr}};
  static const luaL_Reg meta[] = {{"__gc", collect}, {"__len", length}, {nullptr, nullptr}};
  static const luaL_Reg reader_methods[] = {{nullptr, nullptr}};
  static const luaL_Reg reader_meta[] = {
    {"__close", close_reader}, {"__gc", close_reader}, {nullptr, nullptr}};
  static const luaL_Reg functions[] = {{"new", new_items}, {nullptr, nullptr}};
  bind_new_type(L, ITEMS_TYPE, meta, methods);
  bind_new_type(L, READER_TYPE, reader_meta, reader_methods);
  luaL_getmetatable(L, ITEMS_TYPE);
  state_data(L)->dicts.metatable = lua_topointer(L, -1);
  luaL_newlib(L, functions);
  return 1;
}
