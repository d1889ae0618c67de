/* print.c - a script's log, and the statements that it prints as other programs do.
 *
 * A script may print "hearsay: measure depth = 3" on purpose, or because a client has sent that
 * text. Its code tells the two apart: a line counts only if a function of the script that is running
 * spells out its beginning. That is "hearsay: " for a line that begins so, and else also the next
 * two words. */
#include "bind/bind.h"
#include "node/node.h"
#include "node/statement.h"
#include "script/slips.h"

#include <string.h>

enum { MAX_LEVELS = 20, MAX_DEPTH = 2 }; /* of the stack, and of upvalues */

static int has_words(struct slice text, struct slice words)
{
  return slice_find(text, words) < text.length;
}

static int append_code(lua_State *L, const void *data, size_t length, void *code)
{
  (void)L;
  return bytes_append(code, data, length);
}

/* Whether the value at the top has the words: a string, or a function of the script in its constants
 * or its upvalues. Pops it. */
static int spells(lua_State *L, struct slice words, int depth)
{
  int is_found = lua_type(L, -1) == LUA_TSTRING && has_words(bind_check_slice(L, -1), words);
  luaL_checkstack(L, 2, NULL);
  if (lua_isfunction(L, -1) && slips_is_users_function(L)) {
    struct bytes code = {0};
    is_found = lua_dump(L, append_code, &code, 1) == 0 && has_words(bytes_slice(&code), words);
    bytes_free(&code);
    for (int i = 1; !is_found && depth < MAX_DEPTH && lua_getupvalue(L, -1, i) != NULL; i++)
      is_found = spells(L, words, depth + 1);
  }
  lua_pop(L, 1);
  return is_found;
}

/* The beginning of a line's statement, as far as the code must spell it out. */
static struct slice words_to_spell(struct slice line, const struct statement *s, int may_be_bare)
{
  const struct slice marker = SLICE(STATEMENT_MARKER);
  const size_t at = slice_find(line, marker);
  if (at == 0 && may_be_bare)
    return marker;
  const char *end = s->subject.data + slice_find(s->subject, SLICE(" "));
  return (struct slice){line.data + at, (size_t)(end - (line.data + at))};
}

static int is_spelt_out(lua_State *L, struct slice words)
{
  lua_Debug frame;
  for (int level = 1; level <= MAX_LEVELS && lua_getstack(L, level, &frame); level++)
    if (lua_getinfo(L, "f", &frame) && spells(L, words, 0))
      return 1;
  return 0;
}

/* Hands a statement to the platform, if that takes its kind. Returns whether it also belongs into
 * the log. */
static int take(const struct platform *p, const struct statement *s)
{
  if (p->vtable->state != NULL) {
    p->vtable->state(p->ctx, s);
    return s->kind != STATEMENT_HAS;
  }
  if (s->kind != STATEMENT_MEASURE)
    return 1;
  p->vtable->monitor(p->ctx, s);
  return 0;
}

void bind_print(lua_State *L, struct slice text)
{
  const struct platform *p = &node_of(L)->platform;
  if ((p->vtable->state == NULL && p->vtable->monitor == NULL) ||
      !has_words(text, SLICE(STATEMENT_MARKER))) {
    node_log(node_of(L), text);
    return;
  }
  int is_for_log = 0, may_be_bare = 1; /* a line after some text may be a part of that text */
  for (size_t at = 0; at < text.length;) {
    const struct slice rest = {text.data + at, text.length - at};
    const struct slice line = {rest.data, slice_find(rest, SLICE("\n"))};
    struct statement s;
    const int counts =
      statement_read(&s, line) && is_spelt_out(L, words_to_spell(line, &s, may_be_bare));
    if (!counts || take(p, &s))
      is_for_log = 1;
    may_be_bare = counts;
    at += line.length + 1;
  }
  if (is_for_log)
    node_log(node_of(L), text);
}
