/* Recursive descent, at most JSON_MAX_DEPTH deep. */
#include "script/shared.h"
#include "script/state_data.h"
#include "script/value.h"
#include "wire/json_read.h"

enum { SCRATCH_KEPT_BYTES = 64 << 10 };

/* Beside enum value_flags. Strings in arrays are data, and would only fill the cache. */
enum { IN_ARRAY = 8 };

/* Another flag: the value is in a message, and may be one that nodes share (shared.h). */
enum { MAY_BE_SHARED = 16 };

static const char key_twice[] = "the same key twice in one object";

static int push_other(lua_State *L, struct json_reader *r, enum json_kind kind, int flags);

/* Pushes a string, from the cache if it is short. Returns a hash of it. */
ALWAYS_INLINE unsigned push_string(lua_State *L, struct slice s, int flags)
{
  if (s.length == 0 || s.length > 8) {
    lua_pushlstring(L, s.data, s.length);
    return (unsigned)s.length;
  }
  const uint64_t word = slice_word(s);
  const unsigned slot = (unsigned)(word * 0x9e3779b97f4a7c15u >> (64 - STATE_NAME_BITS));
  struct state_data *d = state_data(L);
  struct state_name *name = &d->names[slot >> (STATE_NAME_BITS - d->name_bits)];
  if (USUALLY(name->word == word && name->length == s.length)) {
    lua_rawgeti(L, LUA_REGISTRYINDEX, name->reference);
    return slot;
  }
  lua_pushlstring(L, s.data, s.length);
  if (name->length == 0 && !(flags & IN_ARRAY)) {
    lua_pushvalue(L, -1);
    lua_rawseti(L, LUA_REGISTRYINDEX, name->reference);
    name->word = word;
    name->length = (unsigned)s.length;
  }
  return slot;
}

/* Pushes the next value, which is of this kind. If it is a number, `n` has it too. Returns 0; or -1
 * with the error in the reader, and then it may have pushed anything. */
ALWAYS_INLINE int push_value(lua_State *L, struct json_reader *r, enum json_kind kind, int flags,
                             struct number *n)
{
  const char *begin = r->at;
  struct slice string = {};
  if (kind != JSON_STRING && kind != JSON_NUMBER)
    return push_other(L, r, kind, flags);
  if ((kind == JSON_STRING ? json_read_string(r, &string) : json_read_number(r, n)) != 0)
    return -1;
  if (kind == JSON_STRING)
    (void)push_string(L, string, flags);
  else if (n->is_wide)
    value_push_raw(L, (struct slice){begin, (size_t)(r->at - begin)});
  else if (n->is_double)
    lua_pushnumber(L, n->real);
  else
    lua_pushinteger(L, n->integer);
  return 0;
}

/* Whether the table below the top has the key at the top. */
static int has_key(lua_State *L)
{
  lua_pushvalue(L, -1);
  int type = lua_rawget(L, -3);
  lua_pop(L, 1);
  return type != LUA_TNIL;
}

/* If the object is the body of a message, `m` gets the fields that the host needs. */
ALWAYS_INLINE int push_object(lua_State *L, struct json_reader *r, int flags,
                              struct value_message *m)
{
  struct slice key = {};
  struct number n;
  uint64_t hashes = 0; /* a Bloom filter of the keys so far */
  int more;
  if (json_enter(r) != 0)
    return -1;
  lua_createtable(L, 0, VALUE_USUAL_KEYS); // object
  while ((more = json_next_key(r, &key)) == 1) {
    const int is_type = m != nullptr && slice_equal(key, SLICE("type"));
    struct value_id *id = m == nullptr                             ? nullptr
                          : slice_equal(key, SLICE("msg_id"))      ? &m->msg_id
                          : slice_equal(key, SLICE("in_reply_to")) ? &m->in_reply_to
                                                                   : nullptr;
    const uint64_t bit = (uint64_t)1 << push_string(L, key, flags) % 64; // object key
    if ((hashes & bit) != 0 && (flags & VALUE_UNIQUE_KEYS) && has_key(L))
      return json_fail(r, r->key, key_twice);
    hashes |= bit;
    const enum json_kind kind = json_peek(r);
    if (push_value(L, r, kind, flags, &n) != 0) // object key value
      return -1;
    if (is_type) {
      m->type.data = kind == JSON_STRING ? lua_tolstring(L, -1, &m->type.length) : nullptr;
    } else if (id != nullptr && kind == JSON_NUMBER && !n.is_double) {
      *id = (struct value_id){1, n.integer};
    } else if (id != nullptr &&
               kind == JSON_NULL) { /* Maelstrom's services write a missing id so */
      lua_pop(L, 1);
      lua_pushnil(L);
    } else if (id != nullptr) {
      m->wrong = id == &m->msg_id ? "msg_id" : "in_reply_to";
    }
    lua_rawset(L, -3); // object
  }
  return more;
}

/* Estimates the number of items from the length of the first one, so that the table rarely has to
 * grow. One long string would look like many items, so with strings it counts the commas too. */
static int guess_items(const struct json_reader *r)
{
  enum { FEW = 8, MOST = 256 };
  const char *close = memchr(r->at, ']', (size_t)(r->end - r->at));
  const char *comma = close == nullptr ? nullptr : memchr(r->at, ',', (size_t)(close - r->at));
  if (comma == nullptr)
    return 1;
  const ptrdiff_t estimate = (close - r->at) / (comma - r->at) + 1;
  const int most = estimate < MOST ? (int)estimate : MOST;
  if (most < FEW || memchr(r->at, '"', (size_t)(close - r->at)) == nullptr)
    return most;
  int count = 1;
  for (; comma != nullptr && count < most; count++)
    comma = memchr(comma + 1, ',', (size_t)(close - comma - 1));
  return count;
}

static int push_array(lua_State *L, struct json_reader *r, int flags)
{
  struct number n;
  lua_createtable(L, guess_items(r), 0); // array
  value_mark_array(L);
  int more = json_enter(r) == 0 ? json_next(r, ']') : -1;
  for (lua_Integer i = 1; more == 1; more = json_next(r, ']'), i++) {
    if (push_value(L, r, json_peek(r), flags | IN_ARRAY, &n) != 0) // array item
      return -1;
    lua_rawseti(L, -2, i); // array
  }
  return more;
}

/* Pushes any value but a string or a number. */
static int push_other(lua_State *L, struct json_reader *r, enum json_kind kind, int flags)
{
  switch (kind) {
  case JSON_ERROR:
    return -1;
  case JSON_ARRAY:
  case JSON_OBJECT:
    if (!lua_checkstack(L, 5))
      return json_fail(r, r->at, "out of memory for the stack");
    if ((flags & MAY_BE_SHARED) && state_data(L)->shared != nullptr && shared_push(L, r))
      return 0;
    flags &= ~MAY_BE_SHARED;
    return kind == JSON_ARRAY ? push_array(L, r, flags) : push_object(L, r, flags, nullptr);
  case JSON_NULL:
    lua_pushlightuserdata(L, nullptr);
    return json_read_word(r, kind);
  default:
    lua_pushboolean(L, kind == JSON_TRUE);
    return json_read_word(r, kind);
  }
}

struct bytes *value_scratch(lua_State *L)
{
  struct bytes *scratch = &state_data(L)->scratch;
  scratch->length = 0;
  bytes_trim(scratch, SCRATCH_KEPT_BYTES);
  return scratch;
}

int value_decode(lua_State *L, struct slice text, int flags, struct error *e)
{
  struct json_reader r;
  struct number n;
  int top = lua_gettop(L);
  json_reader_init(&r, text, flags & VALUE_WIDE ? JSON_WIDE_DEPTH : JSON_MAX_DEPTH,
                   value_scratch(L));
  r.takes_wide = (flags & VALUE_WIDE) != 0;
  if (push_value(L, &r, json_peek(&r), flags, &n) == 0 && json_end(&r) == 0)
    return 0;
  lua_settop(L, top);
  return error_set(e, "byte %zu: %s", r.error_position, r.error);
}

/* --- messages --------------------------------------------------------------- */

/* As json_next_key, with a short cut for the keys that every envelope has. */
ALWAYS_INLINE int next_envelope_key(struct json_reader *r, struct slice *key)
{
  const int more = json_next(r, '}');
  if (more != 1)
    return more;
  if (json_take_key(r, SLICE("\"src\":"), key) || json_take_key(r, SLICE("\"dest\":"), key) ||
      json_take_key(r, SLICE("\"body\":"), key) || json_take_key(r, SLICE("\"id\":"), key))
    return 1;
  return json_read_key(r, key);
}

/* Pushes src, dest and body in the order in which they come, and skips other fields. */
static int push_parts(lua_State *L, struct json_reader *r, struct value_message *m)
{
  struct slice key = {};
  struct number n;
  int top = 0, more;
  if (json_peek(r) != JSON_OBJECT || json_enter(r) != 0)
    return json_fail(r, r->text, "expected an object");
  while ((more = next_envelope_key(r, &key)) == 1) {
    int *index = slice_equal(key, SLICE("src"))    ? &m->src
                 : slice_equal(key, SLICE("dest")) ? &m->dest
                 : slice_equal(key, SLICE("body")) ? &m->body
                                                   : nullptr;
    const enum json_kind kind = json_peek(r);
    if (index != nullptr && *index != 0)
      return json_fail(r, r->key, key_twice);
    if (index == &m->body && kind != JSON_OBJECT)
      return json_fail(r, r->at, "expected \"body\" to be an object");
    if (index == nullptr || (index != &m->body && kind != JSON_STRING)) {
      more = kind == JSON_NUMBER ? json_read_number(r, &n) : json_skip(r);
    } else {
      *index = ++top;
      more = kind == JSON_STRING ? push_value(L, r, kind, 0, &n)
                                 : push_object(L, r, VALUE_UNIQUE_KEYS | MAY_BE_SHARED, m);
    }
    if (more != 0)
      return -1;
  }
  return more;
}

int value_decode_message(lua_State *L, struct slice line, struct value_message *m, struct error *e)
{
  struct json_reader r;
  *m = (struct value_message){};
  json_reader_init(&r, line, JSON_MAX_DEPTH + 1, value_scratch(L));
  if (push_parts(L, &r, m) != 0 || json_end(&r) != 0)
    return error_set(e, "byte %zu: %s", r.error_position, r.error);
  if (m->src == 0 || m->dest == 0)
    return error_set(e, "expected \"src\" and \"dest\", strings");
  if (m->body == 0)
    return error_set(e, "expected \"body\", an object");
  if (m->type.data == nullptr)
    return error_set(e, "expected a string \"type\" in the body");
  return m->wrong == nullptr ? 0 : error_set(e, "expected \"%s\" to be an integer", m->wrong);
}
