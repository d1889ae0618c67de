/* Scripts of earlier releases record a measure by printing "hearsay: measure depth = 3". But with
 * real clients, a script may also print such a line because a client has sent that text. We tell
 * the two cases apart by looking at the script's code: the line counts as a statement only if a
 * function on the call stack contains a pattern of it. A pattern is a string that matches the line
 * from "hearsay:" up to the string's end, or up to a "%" in the string. */
#include "bind/compat_print.h"

#include "bind/bind.h"
#include "node/node.h"
#include "script/slips.h"

enum {
  MAX_LEVELS = 20, /* the stack levels that we search */
  MAX_DEPTH = 3,   /* how deep we follow upvalues and fields */
  MAX_FIELDS = 100 /* the fields that we search in one table */
};

#define FIRST_WORD SLICE("hearsay:")

/* A printed line that has the form of a statement. */
struct candidate {
  struct slice text; /* from the marker on */
  size_t name_end;   /* the offset in `text` at which the subject's first word ends */
  size_t value_start;
  char before; /* the last byte of what was printed before the marker, or 0 */
};

/* Returns whether `bytes` contains a pattern of the line that is at most `longest` bytes long.
 * `bytes` may be bytecode, where the byte after a string is never printable ASCII. If other text
 * was printed before the marker, the line may be part of a client's text. A pattern must then also
 * include the last byte of that text, or the statement's name. */
static int has_pattern(struct slice bytes, const struct candidate *c, size_t longest)
{
  for (size_t at = 0;; at++) {
    at += slice_find((struct slice){bytes.data + at, bytes.length - at}, FIRST_WORD);
    if (at == bytes.length)
      return 0;
    size_t n = 0;
    while (at + n < bytes.length && n < c->text.length && bytes.data[at + n] == c->text.data[n])
      n++;
    const unsigned char next = at + n < bytes.length ? (unsigned char)bytes.data[at + n] : 0;
    const int is_placed =
      c->before == 0 || n >= c->name_end || (at > 0 && bytes.data[at - 1] == c->before);
    if (is_placed && n <= longest && (next == '%' || next < ' ' || next > '~'))
      return 1;
  }
}

static int append_code(lua_State *L, const void *data, size_t length, void *code)
{
  (void)L;
  return bytes_append(code, data, length);
}

/* Returns whether a pattern can be reached from the value at the top of the stack, and pops that
 * value. For a function of the script, we search its constants and upvalues. For a table, we search
 * its list of strings, and the fields whose names occur in `user`, the bytecode that refers to the
 * table. A string in a variable may be a client's text, so it does not count if it also contains
 * the statement's value. */
static int spells(lua_State *L, const struct candidate *c, struct slice user, int depth)
{
  const int top = lua_gettop(L);
  int is_found = 0;
  const int may_descend = depth < MAX_DEPTH && lua_checkstack(L, 3);
  if (lua_type(L, top) == LUA_TSTRING) {
    is_found = has_pattern(bind_check_slice(L, top), c, c->value_start);
  } else if (lua_isfunction(L, top) && slips_is_users_function(L)) {
    struct bytes code = {0};
    is_found =
      lua_dump(L, append_code, &code, 1) == 0 && has_pattern(bytes_slice(&code), c, c->text.length);
    for (int i = 1; !is_found && may_descend && lua_getupvalue(L, top, i) != NULL; i++)
      is_found = spells(L, c, bytes_slice(&code), depth + 1);
    bytes_free(&code);
  } else if (lua_istable(L, top) && may_descend) {
    lua_pushnil(L);
    for (int i = 0; !is_found && i < MAX_FIELDS && lua_next(L, top) != 0; i++) {
      const int is_named = lua_type(L, -2) == LUA_TSTRING && lua_rawlen(L, -2) > 0 &&
                           slice_find(user, bind_check_slice(L, -2)) < user.length;
      if (is_named || (lua_isinteger(L, -2) && lua_type(L, -1) == LUA_TSTRING))
        is_found = spells(L, c, user, depth + 1);
      else
        lua_pop(L, 1);
    }
  }
  lua_settop(L, top - 1);
  return is_found;
}

static struct candidate candidate_of(struct slice line, const struct statement *s, int may_be_bare)
{
  const size_t at = slice_find(line, SLICE(STATEMENT_MARKER));
  const char *start = line.data + at;
  struct candidate c = {.text = {start, line.length - at},
                        .name_end =
                          (size_t)(s->subject.data - start) + slice_find(s->subject, SLICE(" ")),
                        .value_start = (size_t)(s->value.data - start)};
  if (at > 0 || !may_be_bare)
    c.before = start[-1];
  return c;
}

static int is_spelt_out(lua_State *L, struct candidate c)
{
  lua_Debug frame;
  for (int level = 1; level <= MAX_LEVELS && lua_getstack(L, level, &frame); level++)
    if (lua_getinfo(L, "f", &frame) && spells(L, &c, SLICE(""), 0))
      return 1;
  return 0;
}

/* Warns that a printed measure was ignored. The script may have meant it, and its author should
 * notice that the measure is missing. */
static void warn_once(lua_State *L)
{
  struct node *n = node_of(L);
  if (!n->has_warned_of_print)
    node_log(n, SLICE("hearsay: warning a printed line looks like a metric, but is only text, "
                      "since it is not a literal in the code. To record it, call node.measure"));
  n->has_warned_of_print = 1;
}

int compat_print_is_meant(lua_State *L, struct slice line, const struct statement *s,
                          int may_be_bare)
{
  const int is_meant = is_spelt_out(L, candidate_of(line, s, may_be_bare));
  if (!is_meant && s->kind == STATEMENT_MEASURE)
    warn_once(L);
  return is_meant;
}
