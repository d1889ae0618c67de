/* value.h - JSON text to Lua values, and back.
 *
 *   JSON            Lua
 *   object          table with string keys
 *   array           table 1..n with the array mark (a metatable), so that [] stays []
 *   integer         integer, all 64 bits
 *   other number    float
 *   string          string (UTF-8)
 *   true, false     boolean
 *   null            light userdata NULL
 *
 * An unmarked table with elements 1..n is encoded as an array too, an empty one as an object. Three
 * kinds of value bring their own JSON text: tables from value_push_raw, lazy lists (lazy.h), and
 * userdata that begin with a struct value_splice.
 *
 * An empty table with __pairs or __len is encoded by its metamethods, so encoding may run Lua. */
#ifndef HEARSAY_SCRIPT_VALUE_H
#define HEARSAY_SCRIPT_VALUE_H

#include "base/bytes.h"
#include "base/error.h"

#include <lua.h>

/* First member of a userdata whose metatable has the field VALUE_SPLICE_FIELD. It is encoded as an
 * array. `items` finds the text between the brackets, and returns NULL; or returns why it cannot. */
struct value_splice {
  const char *(*items)(const struct value_splice *self, lua_State *L, struct slice *text);
};
#define VALUE_SPLICE_FIELD "__splice"

enum value_flags {
  VALUE_UNIQUE_KEYS = 1, /* decode: the same key twice in one object is an error */
  VALUE_WIDE = 2,        /* allow JSON_WIDE_DEPTH; decode: longer integers become raw values */
  VALUE_SORTED_KEYS = 4, /* encode: keys in byte order, so that equal values have equal texts */
  VALUE_WHOLE_FLOATS = 8 /* encode: 2.0 as 2, which is equal to it in Lua */
};

/* Prepares a state. Call it once for each. Raises. */
void value_open(lua_State *L);

/* Pushes the value of a JSON text and returns 0; or pushes nothing, fills `e` with the byte
 * position and the reason, and returns -1. Raises only on out of memory. */
[[nodiscard]] int value_decode(lua_State *L, struct slice text, int flags, struct error *e);

enum { VALUE_USUAL_KEYS = 4 }; /* a decoded object begins with room for these */

struct value_id {
  int is_there;
  int64_t number;
};

struct value_message {
  int src, dest, body; /* indices in the stack */
  struct value_id msg_id, in_reply_to;
  struct slice type; /* valid until the body changes */

  /* private */
  const char *wrong; /* the name of an id that is not an integer */
};

/* Decodes a message, and pushes its src, dest and body in any order. The stack must be empty.
 * Returns 0, or -1 with `e` filled. Raises only on out of memory. */
[[nodiscard]] int value_decode_message(lua_State *L, struct slice line, struct value_message *m,
                                       struct error *e);

/* An empty buffer. It is valid until the next call of Lua. */
struct bytes *value_scratch(lua_State *L);

/* Appends the JSON text of the value at `index`. Returns 0; or -1 with the path of the bad value in
 * `e`, and then `out` is unchanged. Raises only on out of memory while it sorts keys or fills a
 * view (shared.h). */
[[nodiscard]] int value_encode(lua_State *L, int index, int flags, struct bytes *out,
                               struct error *e);

/* Appends the text of a table that is the body of a message: it must have a string field "type".
 * Leaves out the field `reserved`, which the host writes. Returns as value_encode. */
[[nodiscard]] int value_encode_body(lua_State *L, int index, struct slice reserved,
                                    struct bytes *out, struct error *e);

/* Pushes the JSON text of the value at `index` as a string. Returns as value_encode. */
[[nodiscard]] int value_push_text(lua_State *L, int index, int flags, struct error *e);

/* Pushes the field of a table, without metamethods. Returns its type. */
int value_field(lua_State *L, int index, const char *key);

/* Gives the table at the top of the stack the array mark. */
void value_mark_array(lua_State *L);

/* Whether the value at `index` is a table with the array mark, or stands for one. */
int value_is_array(lua_State *L, int index);

/* A script's copy of an array or a raw value has no mark. It has the twin that getmetatable returns
 * for the mark, or a copy of that twin. This tells which, by the metatable's __name. */
enum value_twin { VALUE_NO_TWIN, VALUE_ARRAY_TWIN, VALUE_RAW_TWIN };
enum value_twin value_twin_of(lua_State *L, int index);

/* Pushes a table that is encoded as this JSON text. Raises on out of memory. */
void value_push_raw(lua_State *L, struct slice text);

#endif
