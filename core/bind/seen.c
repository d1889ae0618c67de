/*** A set of JSON values that remembers the order in which they came. It only grows.
 *
 *     local node = require "hearsay"
 *     local seen = require "hearsay.seen"
 *
 *     local values = seen.new()
 *
 *     node.on("note", { note = "any" }, function(msg)
 *       local is_new = values:add(msg.body.note)
 *       return { type = "note_ok", is_new = is_new, notes = values } -- a set is sent as an array
 *     end)
 *
 * The set stores its values as JSON text, so putting it into a message only copies bytes. As in
 * JSON, 1, 1.0 and "1" are three values, and two objects are equal if they have the same keys and
 * values. A set is also a list that you can read: `#values`, `values[1]`, `ipairs(values)`.
 * lua-cjson knows neither a set nor the lists of `since` and `difference`: give it `values:values()`.
 *
 * Cost: add and has are O(1). A value takes its text and 28 to 38 bytes. See core/store/seen.h.
 * @module hearsay.seen */
#include "store/seen.h"

#include "bind/bind.h"
#include "node/disk/gate.h"
#include "node/intake.h"
#include "node/tasks/undo.h"
#include "script/lazy.h"

#define SEEN_TYPE "hearsay.seen"

struct set {
  struct value_splice splice; /* must be first: a set can be part of a message */
  struct seen *seen;          /* NULL: it was collected */
  size_t charged;
  bool is_stored;   /* by the store of hearsay.durable */
  bool is_pinned;   /* see bind_pin_set */
  bool is_gated;    /* messages wait for the values that the script adds */
  bool awaits_load; /* it is loaded at init */
  struct collection collection;
  struct undo_object undo;
  size_t count_before; /* the count to which an undo goes back */
};

static struct set *check(lua_State *L)
{
  struct set *s = bind_check_self(L, SEEN_TYPE);
  luaL_argcheck(L, s->seen != nullptr, 1, "the set was collected");
  return s;
}

/* Like `check`, for a method whose result would miss the stored values. */
static struct set *check_loaded(lua_State *L)
{
  struct set *s = check(L);
  if (s->awaits_load)
    bind_check_loaded(L);
  return s;
}

struct seen *bind_check_seen(lua_State *L, int argument)
{
  const struct set *s = luaL_checkudata(L, argument, SEEN_TYPE);
  luaL_argcheck(L, s->seen != nullptr, argument, "the set was collected");
  return s->seen;
}

static const char *items(const struct value_splice *self, lua_State *L, struct slice *text)
{
  const struct set *s = (const struct set *)self;
  *text = s->seen == nullptr ? SLICE("") : seen_since(s->seen, 0);
  return s->awaits_load && node_of(L)->id.length == 0 ? BIND_EARLY_READ : nullptr;
}

/* Pushes and returns the canonical text of a value. Raises if it cannot be encoded. */
static struct slice push_text(lua_State *L, int index)
{
  struct error e;
  luaL_checkany(L, index);
  if (value_push_text(L, index, VALUE_SORTED_KEYS, &e) != 0)
    luaL_error(L, "cannot be in the set: %s", e.text);
  return bind_check_slice(L, -1);
}

/* Raises when the set has grown past the limit of memory. */
static void charge(lua_State *L, struct set *s)
{
  state_charge(L, &s->charged, seen_bytes(s->seen));
}

/* Adds the value at `index`. Returns whether it is new. */
static int add_value(lua_State *L, const struct set *s, int index, bool checks_intake)
{
  int result;
  if (lua_isinteger(L, index)) {
    result = seen_add_int(s->seen, lua_tointeger(L, index));
  } else if (lua_isnil(L, index)) {
    return luaL_error(L, "cannot add nil to a set");
  } else {
    const struct slice text = push_text(L, index);
    if (checks_intake)
      bind_check_intake(L, "check_value", index, text);
    result = seen_add_text(s->seen, text);
  }
  return result >= 0 ? result : luaL_error(L, "out of memory");
}

/* Raises if the running task may not add values. A read may fill a set of its own, even in a full
 * memory. */
static void check_change(lua_State *L, const struct set *s)
{
  if (s->undo.is_kept)
    undo_check_role(L);
  if (!undo_is_scratch(node_of(L), s->undo.maker))
    intake_check(L, 2);
}

static int end_undo(lua_State *L, struct undo_object *self, bool is_undone)
{
  struct set *s = (void *)((char *)self - offsetof(struct set, undo));
  if (!is_undone)
    return 0;
  seen_truncate(s->seen, s->count_before);
  state_discharge(L, &s->charged, seen_bytes(s->seen));
  return 0;
}

/* Call this after the first new value of a call. The values of peers are never undone, since a peer
 * sends them only once. */
static void note_value(lua_State *L, struct set *s, bool is_own)
{
  if (!is_own)
    task_note_effect(node_of(L));
  else if (s->is_pinned)
    (void)undo_note_change(L, false, 1);
  else if (undo_note_object(L, &s->undo, 1))
    s->count_before = seen_count(s->seen) - 1;
  if (!s->is_stored)
    return;
  /* A set that is not gated also takes values from peers. But no peer has stored that of a client. */
  if (is_own && (s->is_gated || task_serves_client(node_of(L))))
    gate_store_change(node_of(L));
  else
    gate_store_news(node_of(L));
}

/*** Adds a value. O(1).
 * @param value any JSON value
 * @treturn boolean true if it is new
 * @raise if it cannot be encoded as JSON. In the handler of a client's request also as
 *   nesting.check, if the node could not keep the value or send it on */
static int add(lua_State *L)
{
  struct set *s = check(L);
  charge(L, s);
  check_change(L, s);
  const int is_new = add_value(L, s, 2, true);
  if (is_new)
    note_value(L, s, true);
  lua_pushboolean(L, is_new);
  return 1;
}

int bind_keep_set(lua_State *L)
{
  (void)bind_check_seen(L, 1);
  struct set *s = lua_touserdata(L, 1);
  s->is_stored = true;
  s->is_gated = lua_toboolean(L, 2);
  return 0;
}

/* Raises unless an argument is a list or a set. */
static void check_list(lua_State *L, int argument)
{
  if (value_is_array(L, argument))
    return;
  luaL_checktype(L, argument, LUA_TTABLE);
  lua_len(L, argument);
  luaL_argcheck(L, !lua_isnil(L, -1), argument, "expected a list, got the text of json.raw");
  const lua_Unsigned length = (lua_Unsigned)lua_tointeger(L, -1);
  lua_pop(L, 1);
  lazy_fill(L, argument);
  lua_Unsigned keys = 0, items = 0;
  for (lua_pushnil(L); lua_next(L, argument) != 0; lua_pop(L, 1), keys++)
    items += lua_isinteger(L, -2) && (lua_Unsigned)lua_tointeger(L, -2) - 1 < length;
  if (keys != length || items != length)
    bind_refuse(L, "seen", argument, "a list with only the keys 1, 2, ..");
}

/* Refuses a client's list before any of its values is added. */
static void check_values(lua_State *L, int list)
{
  const int top = lua_gettop(L);
  for (lua_Integer i = 1; lua_geti(L, list, i) != LUA_TNIL; i++) {
    if (!lua_isinteger(L, top + 1))
      bind_check_intake(L, "check_value", top + 1, push_text(L, top + 1));
    lua_settop(L, top);
  }
  lua_settop(L, top);
}

/* Adds the values of the list at an absolute index. Returns how many were new. */
static lua_Integer add_all(lua_State *L, struct set *s, int list, bool is_own)
{
  const int top = lua_gettop(L);
  lua_Integer count = 0;
  check_list(L, list);
  lazy_fill(L, list);
  int (*const get_item)(lua_State *, int, lua_Integer) =
    lua_istable(L, list) ? lua_rawgeti : lua_geti;
  for (lua_Integer i = 1; get_item(L, list, i) != LUA_TNIL; i++) {
    if (add_value(L, s, top + 1, false)) {
      if (count++ == 0)
        note_value(L, s, is_own);
      charge(L, s);
    }
    lua_settop(L, top);
  }
  lua_settop(L, top);
  return count;
}

static int merge_as(lua_State *L, bool is_own)
{
  struct set *s = lua_touserdata(L, 1);
  check_change(L, s);
  lua_pushinteger(L, add_all(L, s, 2, is_own));
  return 1;
}

/*** Adds the elements of an array, or of another set. O(length).
 * @tparam table|seen array
 * @treturn integer the number of new values
 * @raise as add */
static int merge(lua_State *L)
{
  (void)check(L);
  if (lua_istable(L, 2) && node_of(L) != nullptr && task_serves_client(node_of(L)))
    check_values(L, 2);
  return merge_as(L, true);
}

/* set["hearsay.form"](set, shelf): see lua/hearsay/durable/registry.lua. */
static int form(lua_State *L)
{
  lua_settop(L, 2);
  state_require(L, "hearsay.durable.set"); // set shelf new_form
  lua_insert(L, 1);
  lua_call(L, 2, 1);
  return 1;
}

/* set["hearsay.keep"](set): the same. */
static int keep(lua_State *L)
{
  bind_check_node(L);
  undo_keep(L, &check(L)->undo, end_undo);
  return 0;
}

int bind_pin_set(lua_State *L)
{
  (void)bind_check_seen(L, 1);
  ((struct set *)lua_touserdata(L, 1))->is_pinned = true;
  return 0;
}

int bind_await_load(lua_State *L)
{
  (void)bind_check_seen(L, 1);
  ((struct set *)lua_touserdata(L, 1))->awaits_load = true;
  return 0;
}

int bind_merge_stored(lua_State *L)
{
  (void)bind_check_seen(L, 1);
  return merge_as(L, false);
}

/*** Whether a value is in the set. O(1).
 * @param value
 * @treturn boolean */
static int has(lua_State *L)
{
  struct set *s = check_loaded(L);
  lua_pushboolean(L, lua_isinteger(L, 2) ? seen_has_int(s->seen, lua_tointeger(L, 2))
                                         : seen_has_text(s->seen, push_text(L, 2)));
  return 1;
}

/*** The version of the set: the number of its values.
 * @treturn integer */
static int version(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)seen_count(check_loaded(L)->seen));
  return 1;
}

/* __len, which gets its operand twice. */
static int length(lua_State *L)
{
  lua_pushinteger(L, (lua_Integer)seen_count(check_loaded(L)->seen));
  return 1;
}

static size_t check_version(lua_State *L, int argument)
{
  lua_Integer version = luaL_optinteger(L, argument, 0);
  luaL_argcheck(L, version >= 0, argument, "expected a version, from 0");
  return (size_t)version;
}

/*** The values that came after a version. Copies their text, and decodes it only if the script
 * looks at the values.
 *
 * It has two results, so `next(set:since(v))` takes the count for a key. To test for news, write
 * `set:version() > v`.
 * @tparam[opt=0] integer version 0 for all
 * @tparam[opt] integer max_bytes only the first values whose JSON text fits, and at least one
 * @treturn table array
 * @treturn integer the number of values in it */
static int since(lua_State *L)
{
  struct set *s = check_loaded(L);
  size_t max_bytes = SIZE_MAX;
  if (lua_type(L, 3) == LUA_TNUMBER && lua_tonumber(L, 3) < (lua_Number)SIZE_MAX)
    max_bytes = lua_tonumber(L, 3) > 0 ? (size_t)lua_tonumber(L, 3) : 0;
  size_t count = 0;
  const struct slice text = seen_since_within(s->seen, check_version(L, 2), max_bytes, &count);
  lazy_push(L, text, (lua_Integer)count);
  lua_pushinteger(L, (lua_Integer)count);
  return 2;
}

/*** The values as a Lua table, in the order in which they came.
 * @tparam[opt=0] integer version only those that came after it
 * @treturn table array */
static int values(lua_State *L)
{
  struct set *s = check_loaded(L);
  return bind_push_decoded(L, seen_since(s->seen, check_version(L, 2)));
}

static size_t check_buckets(lua_State *L, lua_Integer count, int argument)
{
  luaL_argcheck(L, count > 0 && count <= SEEN_BUCKETS && (count & (count - 1)) == 0, argument,
                "expected a power of two, from 1 to 256");
  return (size_t)count;
}

/*** A hash for each bucket of values. Two nodes compare these lists to find the buckets in which
 * their sets differ. O(buckets).
 * @tparam[opt=64] integer buckets a power of two up to 256
 * @treturn table array of integers */
static int digest(lua_State *L)
{
  struct set *s = check_loaded(L);
  size_t count = check_buckets(L, luaL_optinteger(L, 2, 64), 2);
  uint64_t sums[SEEN_BUCKETS];
  seen_digest(s->seen, count, sums);
  lua_createtable(L, (int)count, 0);
  for (size_t i = 0; i < count; i++) {
    lua_pushinteger(L, (lua_Integer)sums[i]);
    lua_rawseti(L, -2, (lua_Integer)i + 1);
  }
  value_mark_array(L);
  return 1;
}

/*** The values in all buckets in which another set differs. O(1) if there are none, else O(number
 * of values).
 * @tparam table digest of the other set, with any number of buckets
 * @treturn table array, as from `since`
 * @treturn integer the number of values in it */
static int difference(lua_State *L)
{
  struct set *s = check_loaded(L);
  luaL_checktype(L, 2, LUA_TTABLE);
  lazy_fill(L, 2);
  size_t buckets = check_buckets(L, (lua_Integer)lua_rawlen(L, 2), 2);
  uint64_t theirs[SEEN_BUCKETS];
  size_t count = 0;
  for (size_t i = 0; i < buckets; i++) {
    lua_rawgeti(L, 2, (lua_Integer)i + 1);
    luaL_argcheck(L, lua_isinteger(L, -1), 2, "expected an array of integers");
    theirs[i] = (uint64_t)lua_tointeger(L, -1);
    lua_pop(L, 1);
  }
  struct bytes *text = value_scratch(L);
  if (seen_difference(s->seen, buckets, theirs, text, &count) != 0)
    return luaL_error(L, "out of memory");
  lazy_push(L, bytes_slice(text), (lua_Integer)count);
  lua_pushinteger(L, (lua_Integer)count);
  return 2;
}

/* Pushes the value at a place, from 1, or nil. */
static void push_at(lua_State *L, const struct set *s, lua_Integer place)
{
  struct error e;
  if (place < 1 || (lua_Unsigned)place > seen_count(s->seen)) {
    lua_pushnil(L);
    return;
  }
  const struct slice text = seen_value(s->seen, (size_t)place - 1);
  lua_pushlstring(L, text.data, text.length); /* a finalizer may move the set's own text */
  if (value_decode(L, bind_check_slice(L, -1), VALUE_WIDE, &e) != 0)
    luaL_error(L, "%s", e.text);
  lua_remove(L, -2);
}

/* __index. Its second upvalue is the table of methods. */
static int get(lua_State *L)
{
  if (lua_type(L, 2) == LUA_TNUMBER)
    push_at(L, check_loaded(L), lua_tointeger(L, 2));
  else
    lua_gettable(L, lua_upvalueindex(2));
  return 1;
}

static int next_value(lua_State *L)
{
  const struct set *s = check_loaded(L);
  const lua_Integer before = luaL_checkinteger(L, 2);
  if ((lua_Unsigned)before >= seen_count(s->seen))
    return 0;
  lua_pushinteger(L, before + 1);
  push_at(L, s, before + 1);
  return 2;
}

static int iterate(lua_State *L)
{
  lua_pushvalue(L, lua_upvalueindex(1));
  lua_pushcclosure(L, next_value, 1);
  lua_pushvalue(L, 1);
  lua_pushinteger(L, 0);
  return 3;
}

static int refuse_change(lua_State *L)
{
  return luaL_error(L, "a set changes only by add and merge; its method values returns a copy");
}

static int to_string(lua_State *L)
{
  lua_pushfstring(L, "seen: %I values", (LUAI_UACINT)seen_count(check(L)->seen));
  return 1;
}

static int collect(lua_State *L)
{
  struct set *s = bind_check_self(L, SEEN_TYPE);
  collection_remove(&s->collection);
  seen_free(s->seen);
  s->seen = nullptr;
  state_charge(L, &s->charged, 0);
  return 0;
}

static struct collection_size size_of(const struct collection *self)
{
  const struct set *s = (const void *)((const char *)self - offsetof(struct set, collection));
  return (struct collection_size){
    .kind = "set", .items = seen_count(s->seen), .memory_bytes = seen_bytes(s->seen)};
}

static void sample(const struct collection *self, collection_visitor *visit, void *ctx)
{
  enum { NEWEST = 12 };
  const struct set *s = (const void *)((const char *)self - offsetof(struct set, collection));
  const size_t count = seen_count(s->seen);
  for (size_t i = count > NEWEST ? count - NEWEST : 0; i < count; i++)
    visit(ctx, (struct collection_item){.number = i + 1, .text = seen_value(s->seen, i)});
}

/*** A new set. An empty one takes 0.5 KB.
 * @tparam[opt] table|seen array its first values
 * @treturn seen */
static int new_set(lua_State *L)
{
  lua_settop(L, 1);
  struct set *s = lua_newuserdatauv(L, sizeof *s, 0);
  *s = (struct set){.splice = {items}, .collection = {.size = size_of, .sample = sample}};
  luaL_setmetatable(L, SEEN_TYPE);
  s->seen = seen_new();
  if (s->seen == nullptr)
    return luaL_error(L, "out of memory");
  s->undo.maker = undo_maker(node_of(L));
  if (node_of(L) != nullptr)
    collection_add(&node_of(L)->collections, &s->collection);
  charge(L, s);
  if (!lua_isnil(L, 1))
    (void)add_all(L, s, 1, true);
  return 1;
}

int bind_seen(lua_State *L)
{
  static const luaL_Reg methods[] = {
    {"add", add},           {"difference", difference}, {"digest", digest}, {"has", has},
    {"merge", merge},       {"since", since},           {"values", values}, {"version", version},
    {"hearsay.form", form}, {"hearsay.keep", keep},     {nullptr, nullptr}};
  static const luaL_Reg meta[] = {
    {"__len", length},    {"__newindex", refuse_change},
    {"__pairs", iterate}, {"__tostring", to_string},
    {"__gc", collect},    {VALUE_SPLICE_FIELD, nullptr}, /* a mark, not a function */
    {nullptr, nullptr}};
  static const luaL_Reg functions[] = {{"new", new_set}, {nullptr, nullptr}};
  bind_new_type(L, SEEN_TYPE, meta, methods);
  bind_restrict_type(L, SEEN_TYPE);
  luaL_getmetatable(L, SEEN_TYPE); // metatable
  lua_pushvalue(L, -1);
  bind_push_methods(L, SEEN_TYPE); // metatable metatable methods
  lua_pushcclosure(L, get, 2);
  lua_setfield(L, -2, "__index"); // metatable
  luaL_newlib(L, functions);
  return 1;
}
