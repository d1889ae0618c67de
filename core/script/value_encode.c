/* The encoder recurses up to JSON_MAX_DEPTH, which also catches cycles. After a failure each level
 * puts its key in front of the error: "messages[3].x: cannot encode a function". */
#include "base/nearest.h"
#include "script/lazy.h"
#include "script/shared.h"
#include "script/state_data.h"
#include "script/value.h"
#include "wire/json_read.h"
#include "wire/json_write.h"

#include <lauxlib.h>

#include <stdio.h>
#include <stdlib.h>

struct encoder {
  lua_State *L;
  struct state_data *data;
  struct bytes *out;
  struct error *e;
  int flags;
  int depth;
  const struct slice *reserved; /* see value_encode_body; NULL: the value is not a body */
  int has_type;
  int is_too_deep;
};

static int encode_other(struct encoder *c, int index, int type);

/* Puts a step of the path, such as ".name" or "[3]", in front of the message. Where there is no
 * room, the front of the path is left out. */
static int name_step(struct encoder *c, const char *step)
{
  char *text = c->e->text;
  size_t length = strlen(text), step_length = strlen(step);
  if (length + step_length < sizeof c->e->text) {
    memmove(text + step_length, text, length + 1);
    memcpy(text, step, step_length);
  }
  return -1;
}

/* Turns the result of an append into an error text. */
static inline int appended(struct encoder *c, int result, const char *why)
{
  if (result == 0)
    return 0;
  return error_set(c->e, ": %s", result == JSON_UNENCODABLE ? why : "out of memory");
}

static inline int append_byte(struct encoder *c, char byte)
{
  return appended(c, bytes_append_byte(c->out, byte), nullptr);
}

/* A small table that contains one value many times can have a huge text. */
static int check_length(struct encoder *c)
{
  if (c->out->length <= c->data->most_text_bytes)
    return 0;
  return error_set(c->e, ": longer than %zu bytes (the limit is twice --max-line)",
                   c->data->most_text_bytes);
}

/* Encodes the value at `index`. Returns its type, or -1. */
ALWAYS_INLINE int encode(struct encoder *c, int index)
{
  struct slice s;
  int type = lua_type(c->L, index), result;
  if (type == LUA_TSTRING) {
    s.data = lua_tolstring(c->L, index, &s.length);
    result = appended(c, json_write_string(c->out, s), "a string that is not valid UTF-8");
  } else if (lua_isinteger(c->L, index)) {
    result = appended(c, json_write_int(c->out, lua_tointeger(c->L, index)), nullptr);
  } else {
    result = encode_other(c, index, type);
  }
  return result != 0 || check_length(c) != 0 ? -1 : type;
}

static int refuse_key(struct encoder *c, int key)
{
  static const char rule[] = "object keys must be strings, and arrays must be 1..n without holes";
  if (!lua_isinteger(c->L, key))
    return error_set(c->e, ": %s", rule);
  return error_set(c->e, ": %s. The key %lld is an integer, so send a list, or use tostring(key)",
                   rule, (long long)lua_tointeger(c->L, key));
}

/* Explains why the table at `index` is not an array. A set of integers often looks like an array
 * with a hole, so the message also says how to send such a table. */
static int refuse_array(struct encoder *c, int index)
{
  lua_State *L = c->L;
  lua_Integer hole = 1, highest = 0;
  for (lua_pushnil(L); lua_next(L, index) != 0; lua_pop(L, 1)) { // key item
    if (!lua_isinteger(L, -2))
      return error_set(c->e, ": an array that also has other keys, or holes (nil)");
    const lua_Integer key = lua_tointeger(L, -2);
    if (key < 1)
      return refuse_key(c, -2);
    highest = key > highest ? key : highest;
  }
  for (; lua_rawgeti(L, index, hole) != LUA_TNIL; hole++)
    lua_pop(L, 1);
  return error_set(c->e,
                   ": arrays must be 1..n without holes, but this table has the key %lld and lacks "
                   "the key %lld. Send a list without gaps, or use tostring(key)",
                   (long long)highest, (long long)hole);
}

/* One pass encodes the items and finds keys that do not belong in an array. lua_next visits items
 * in order, unless they are in the hash part of the table. */
static int encode_array(struct encoder *c, int index)
{
  lua_State *L = c->L;
  lua_Integer length = (lua_Integer)lua_rawlen(L, index), i = 0;
  int key = lua_gettop(L) + 1;
  if (append_byte(c, '[') != 0)
    return -1;
  for (lua_pushnil(L); lua_next(L, index) != 0; lua_pop(L, 1)) { // key item
    if (++i > length)
      return refuse_array(c, index);
    if (!lua_isinteger(L, key) || lua_tointeger(L, key) != i) {
      lua_pop(L, 1);
      if (lua_rawgeti(L, index, i) == LUA_TNIL)
        return refuse_array(c, index);
    }
    if (i > 1 && append_byte(c, ',') != 0)
      return -1;
    if (encode(c, key + 1) < 0) {
      char step[32];
      (void)snprintf(step, sizeof step, "[%lld]", (long long)i);
      return name_step(c, step);
    }
  }
  return append_byte(c, ']');
}

/* Writes one field. Its key is at `key`, and its value above it, at the top of the stack. */
ALWAYS_INLINE int encode_field(struct encoder *c, int key)
{
  lua_State *L = c->L;
  struct slice name;
  if (lua_type(L, key) != LUA_TSTRING)
    return refuse_key(c, key);
  name.data = lua_tolstring(L, key, &name.length);
  const int is_body = c->reserved != nullptr && c->depth == 1;
  if (is_body && name.length > 0 && slice_equal(name, *c->reserved))
    return 0; /* the host writes this field */
  if (c->out->data[c->out->length - 1] != '{' && append_byte(c, ',') != 0)
    return -1;
  if (appended(c, json_write_string(c->out, name), "a key that is not valid UTF-8") != 0 ||
      append_byte(c, ':') != 0)
    return -1;
  const int type = encode(c, key + 1);
  c->has_type |= is_body && type == LUA_TSTRING && slice_equal(name, SLICE("type"));
  if (type >= 0)
    return 0;
  char step[64];
  (void)snprintf(step, sizeof step, ".%s", name.data);
  return name_step(c, step);
}

/* Sorts copies of the keys, since a metamethod of a value may remove them from the table. */
static int encode_sorted_fields(struct encoder *c, int index)
{
  lua_State *L = c->L;
  size_t count = 0, size_bytes = 0, i = 0;
  int top = lua_gettop(L);
  for (lua_pushnil(L); lua_next(L, index) != 0; lua_pop(L, 1), count++) {
    if (lua_type(L, -2) != LUA_TSTRING)
      return encode_field(c, top + 1); /* sets the error */
    size_bytes += (size_t)lua_rawlen(L, -2);
  }
  struct slice *keys = lua_newuserdatauv(L, (count + 1) * sizeof *keys + size_bytes, 0); // keys
  char *text = (char *)(keys + count);
  for (lua_pushnil(L); lua_next(L, index) != 0; lua_pop(L, 1), i++) {
    const char *key = lua_tolstring(L, -2, &keys[i].length);
    keys[i].data = memcpy(text, key, keys[i].length);
    text += keys[i].length;
  }
  qsort(keys, count, sizeof *keys, slice_compare);
  for (i = 0; i < count; i++) {
    lua_pushlstring(L, keys[i].data, keys[i].length); // keys key
    lua_pushvalue(L, -1);
    lua_rawget(L, index); // keys key value
    if (encode_field(c, top + 2) != 0)
      return -1;
    lua_pop(L, 2);
  }
  lua_pop(L, 1);
  return 0;
}

static int encode_object(struct encoder *c, int index)
{
  lua_State *L = c->L;
  int key = lua_gettop(L) + 1;
  if (append_byte(c, '{') != 0)
    return -1;
  if (c->flags & VALUE_SORTED_KEYS) {
    if (encode_sorted_fields(c, index) != 0)
      return -1;
  } else {
    for (lua_pushnil(L); lua_next(L, index) != 0; lua_pop(L, 1))
      if (encode_field(c, key) != 0)
        return -1;
  }
  return append_byte(c, '}');
}

static int append_items(struct bytes *out, struct slice items)
{
  return bytes_append_byte(out, '[') != 0 || bytes_append_slice(out, items) != 0
           ? -1
           : bytes_append_byte(out, ']');
}

static int encode_raw(struct encoder *c, int index)
{
  struct slice text;
  lua_rawgeti(c->L, index, 1); // text
  text.data = lua_tolstring(c->L, -1, &text.length);
  if (text.data == nullptr)
    return error_set(c->e, ": a json.raw value that has lost its text");
  int result = bytes_append_slice(c->out, text);
  lua_pop(c->L, 1);
  return appended(c, result, nullptr);
}

/* Returns a plain copy of the table at 1: by its __pairs, or else by its __len and __index. */
static int copy_proxy(lua_State *L)
{
  lua_newtable(L); // proxy copy
  if (luaL_getmetafield(L, 1, "__pairs") == LUA_TNIL) {
    lua_len(L, 1);
    const lua_Integer length = lua_tointeger(L, -1);
    for (lua_Integer i = 1; i <= length && lua_geti(L, 1, i) != LUA_TNIL; i++)
      lua_rawseti(L, 2, i);
  } else {
    lua_pushvalue(L, 1);
    lua_call(L, 1, 3); // proxy copy next state key
    for (;;) {
      for (int i = 3; i <= 5; i++)
        lua_pushvalue(L, i);
      lua_call(L, 2, 2); // proxy copy next state key key value
      if (lua_isnil(L, -2))
        break;
      lua_copy(L, -2, 5);
      lua_rawset(L, 2);
    }
  }
  lua_settop(L, 2);
  return 1;
}

static int is_empty(lua_State *L, int index)
{
  lua_pushnil(L);
  if (lua_next(L, index) == 0)
    return 1;
  lua_pop(L, 2);
  return 0;
}

/* Encodes an empty table that may show its contents through metamethods. */
static int encode_proxy(struct encoder *c, int index)
{
  lua_State *L = c->L;
  const struct bytes written = *c->out; /* a metamethod may send or encode, in the same buffer */
  *c->out = (struct bytes){};
  lua_pushcfunction(L, copy_proxy);
  lua_pushvalue(L, index);
  const int status = lua_pcall(L, 1, 1, 0), copy = lua_gettop(L);
  bytes_free(c->out);
  *c->out = written;
  if (status != LUA_OK)
    return error_set(c->e, ": %s",
                     lua_type(L, copy) == LUA_TSTRING ? lua_tostring(L, copy)
                                                      : "a metamethod failed");
  const int result = lua_rawlen(L, copy) > 0 ? encode_array(c, copy) : encode_object(c, copy);
  lua_settop(L, copy - 1);
  return result;
}

/* Whether the fields of a table with a metatable are private, as those of a dict are. */
static bool is_opaque(const struct encoder *c, int index)
{
  (void)lua_getmetatable(c->L, index);
  lua_rawgeti(c->L, LUA_REGISTRYINDEX, c->data->data_key);
  const bool is_marked = lua_rawget(c->L, -2) != LUA_TNIL; /* see node/inspect/snapshot.h */
  lua_pop(c->L, 2);
  return is_marked;
}

/* Names the method that returns such a table's contents, if lua/hearsay/internal/table_use.lua has
 * put it into the metatable. */
static int refuse_opaque(struct encoder *c, int index)
{
  static const char text[] = ": cannot encode an object of the library; take its contents from it";
  (void)lua_getmetatable(c->L, index);
  if (value_field(c->L, lua_gettop(c->L), "__hearsay_contents") != LUA_TSTRING)
    return error_set(c->e, "%s", text);
  return error_set(c->e, "%s with %s", text, lua_tostring(c->L, -1));
}

static int encode_table(struct encoder *c, int index)
{
  if (lua_getmetatable(c->L, index)) {
    const void *mark = lua_topointer(c->L, -1);
    lua_pop(c->L, 1);
    if (mark == c->data->array_mark.address)
      return encode_array(c, index);
    if (mark == c->data->lazy_mark.address)
      return appended(c, append_items(c->out, lazy_items(c->L, index)), nullptr);
    if (mark == c->data->raw_mark.address)
      return encode_raw(c, index);
    if (shared_is_view(c->L, index)) {
      shared_fill(c->L, index);
      return encode_table(c, index);
    }
    if (is_opaque(c, index))
      return refuse_opaque(c, index);
    const enum value_twin twin = value_twin_of(c->L, index);
    if (twin == VALUE_RAW_TWIN)
      return encode_raw(c, index);
    if (is_empty(c->L, index))
      return twin == VALUE_ARRAY_TWIN ? encode_array(c, index) : encode_proxy(c, index);
  }
  return lua_rawlen(c->L, index) > 0 ? encode_array(c, index) : encode_object(c, index);
}

static int encode_nested(struct encoder *c, int index)
{
  enum { SHOWN_STEPS = 6 }; /* of the path to a value that is nested too deeply */
  static const char too_deep[] = ": nested too deeply (does a table contain itself?)";
  if (c->depth == (c->flags & VALUE_WIDE ? JSON_WIDE_DEPTH : JSON_MAX_DEPTH)) {
    c->is_too_deep = 1;
    return error_set(c->e, "%s", too_deep);
  }
  if (!lua_checkstack(c->L, 8))
    return error_set(c->e, ": out of memory for the stack");
  c->depth++;
  int result = encode_table(c, index);
  c->depth--;
  if (result != 0 && c->is_too_deep && c->depth == SHOWN_STEPS)
    return error_set(c->e, "..%s", too_deep);
  return result;
}

static int encode_userdata(struct encoder *c, int index)
{
  /* Not luaL_getmetafield: it may run a finalizer, and that may send. */
  if (!lua_getmetatable(c->L, index) || lua_getfield(c->L, -1, VALUE_SPLICE_FIELD) == LUA_TNIL)
    return error_set(c->e, ": cannot encode this userdata");
  lua_pop(c->L, 2);
  const struct value_splice *splice = lua_touserdata(c->L, index);
  struct slice items;
  const char *why = splice->items(splice, c->L, &items);
  if (why != nullptr)
    return error_set(c->e, ": %s", why);
  return appended(c, append_items(c->out, items), nullptr);
}

/* Encodes any value but a string or an integer. */
static int encode_other(struct encoder *c, int index, int type)
{
  lua_State *L = c->L;
  struct slice s;
  switch (type) {
  case LUA_TNUMBER:
    if (c->flags & VALUE_WHOLE_FLOATS) {
      int is_whole;
      const lua_Integer whole = lua_tointegerx(L, index, &is_whole);
      if (is_whole)
        return appended(c, json_write_int(c->out, whole), nullptr);
    }
    return appended(c, json_write_double(c->out, lua_tonumber(L, index)),
                    "JSON has no number for infinity or nan");
  case LUA_TBOOLEAN:
    s = lua_toboolean(L, index) ? SLICE("true") : SLICE("false");
    return appended(c, bytes_append_slice(c->out, s), nullptr);
  case LUA_TTABLE:
    return encode_nested(c, index);
  case LUA_TUSERDATA:
    return encode_userdata(c, index);
  case LUA_TLIGHTUSERDATA:
    if (lua_touserdata(L, index) == nullptr)
      return appended(c, bytes_append(c->out, "null", 4), nullptr);
    break;
  default:
    break;
  }
  return error_set(c->e, ": cannot encode a %s", lua_typename(L, type));
}

/* Fills `e` for a body without a type, and names a field that may be meant as one. */
static void refuse_typeless(lua_State *L, int index, struct error *e)
{
  static const char text[] = "a body needs a string field \"type\"";
  struct nearest search;
  nearest_begin(&search, SLICE("type"));
  error_set(e, "%s", text);
  for (lua_pushnil(L); lua_next(L, index) != 0; lua_pop(L, 1)) {
    const char *key = lua_type(L, -2) == LUA_TSTRING ? lua_tostring(L, -2) : "type";
    if (strcmp(key, "type") != 0 && nearest_is(&search, slice_of(key)))
      error_set(e, "%s; this one has \"%.40s\"", text, key);
  }
}

/* Encodes the value at `index`. */
ALWAYS_INLINE int run(struct encoder *c, int index)
{
  struct error *e = c->e;
  const size_t before = c->out->length;
  int top = lua_gettop(c->L), is_body = c->reserved != nullptr;
  index = index > 0 ? index : lua_absindex(c->L, index);
  c->data->encodings++;
  if ((is_body ? encode_object(c, index) : encode(c, index)) >= 0 && check_length(c) == 0) {
    if (c->has_type || !is_body)
      return 0;
    refuse_typeless(c->L, index, e);
  }
  c->out->length = before;
  lua_settop(c->L, top);
  /* Drops the leading ": " of an error without a path, or the leading dot of a path. */
  size_t skip = e->text[0] == ':' ? 2 : e->text[0] == '.' ? 1 : 0;
  memmove(e->text, e->text + skip, strlen(e->text + skip) + 1);
  return -1;
}

int value_is_array(lua_State *L, int index)
{
  if (!lua_getmetatable(L, index))
    return 0;
  const void *mark = lua_topointer(L, -1);
  lua_pop(L, 1);
  if (mark == state_data(L)->array_mark.address || mark == state_data(L)->lazy_mark.address)
    return 1;
  if (lua_isuserdata(L, index) && luaL_getmetafield(L, index, VALUE_SPLICE_FIELD) != LUA_TNIL) {
    lua_pop(L, 1);
    return 1;
  }
  return shared_is_list(L, index) || value_twin_of(L, index) == VALUE_ARRAY_TWIN;
}

int value_encode(lua_State *L, int index, int flags, struct bytes *out, struct error *e)
{
  struct encoder c = {.L = L, .data = state_data(L), .out = out, .e = e, .flags = flags};
  return run(&c, index);
}

int value_encode_body(lua_State *L, int index, struct slice reserved, struct bytes *out,
                      struct error *e)
{
  struct encoder c = {
    .L = L, .data = state_data(L), .out = out, .e = e, .depth = 1, .reserved = &reserved};
  return run(&c, index);
}

/* A finalizer may encode meanwhile. It appends to the same buffer, and removes its text again. */
int value_push_text(lua_State *L, int index, int flags, struct error *e)
{
  enum { KEPT_BYTES = 64 << 10 };
  struct bytes *text = &state_data(L)->text;
  const size_t start = text->length;
  if (value_encode(L, index, flags, text, e) != 0)
    return -1;
  const size_t length = text->length - start;
  text->length = start; /* before anything raises */
  lua_pushlstring(L, text->data + start, length);
  bytes_trim(text, KEPT_BYTES);
  return 0;
}
