/* A stream of bytes, cut into lines and each line's envelope: however the bytes arrive, the lines
 * are the same; and an envelope says what the JSON of its line says. */
#include "wire/envelope.h"
#include "fuzz.h"
#include "script/state.h"
#include "script/value.h"
#include "wire/lines.h"

enum { LIMIT = 200 };

static lua_State *L;
static struct envelope m;

/* The field of the table at the top, as the slice that it would be in an envelope. */
static struct slice field(const char *name)
{
  size_t length = 0;
  lua_getfield(L, -1, name); // table value
  const char *text = lua_type(L, -1) == LUA_TSTRING ? lua_tolstring(L, -1, &length) : NULL;
  lua_pop(L, 1); // the table keeps it
  return slice_of_bytes(text, length);
}

static void check_envelope(struct slice line)
{
  struct error e;
  if (envelope_read(&m, line, &e) != 0) {
    envelope_salvage(&m, line);
    must(m.names.length <= line.length, "salvaged names", line);
    return;
  }
  if (value_decode(L, line, VALUE_WIDE | VALUE_UNIQUE_KEYS, &e) != 0)
    return; /* the envelope ignores what follows the message */
  must(slice_equal(field("src"), m.src) && slice_equal(field("dest"), m.dest), "addresses", line);
  must(m.body.length >= 2 && m.body.data[0] == '{', "the body", line);
  if (lua_getfield(L, -1, "body") == LUA_TTABLE) { // line body
    int has = lua_getfield(L, -1, "msg_id") == LUA_TNUMBER && lua_isinteger(L, -1);
    must(has == m.has_msg_id && (!has || lua_tointeger(L, -1) == m.msg_id), "msg_id", line);
  }
  lua_settop(L, 0);
}

/* Appends each line and how it was reported, when the bytes come in pieces. */
static void cut(struct slice text, size_t piece, struct bytes *out)
{
  struct lines l;
  struct slice line;
  enum lines_result result;
  lines_init(&l, LIMIT);
  for (size_t at = 0; at <= text.length; at += piece) {
    size_t room, count = text.length - at < piece ? text.length - at : piece;
    char *to = lines_room(&l, piece, &room);
    must(to != NULL && room >= piece, "no room", text);
    if (count > 0)
      memcpy(to, text.data + at, count);
    lines_added(&l, count);
    while ((result = lines_next(&l, &line)) != LINES_MORE) {
      must(line.length <= LIMIT, "a line over the limit", line);
      (void)bytes_append_byte(out, (char)('0' + (int)result));
      (void)bytes_append_slice(out, line);
      if (piece == text.length + 1)
        check_envelope(line);
    }
  }
  if ((result = lines_last(&l, &line)) != LINES_MORE) {
    (void)bytes_append_byte(out, (char)('0' + (int)result));
    (void)bytes_append_slice(out, line);
  }
  lines_free(&l);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
  if (L == NULL) {
    struct error e = {""};
    L = state_new(&(struct state_options){.root = "."}, &e);
    must(L != NULL, "no state", slice_of(e.text));
  }
  struct slice text = slice_of_bytes(data, size);
  struct bytes whole = {0}, pieces = {0};
  cut(text, size + 1, &whole);
  cut(text, size > 0 ? 1 + data[0] % 7 : 1, &pieces);
  must(slice_equal(bytes_slice(&whole), bytes_slice(&pieces)), "other lines in pieces", text);
  bytes_free(&whole);
  bytes_free(&pieces);
  return 0;
}
