/* print.c - writes what a script prints to its log, and recognises printed statements such as
 * "hearsay: measure depth = 3", which is how programs in other languages make them.
 *
 * In a simulation, every line of that form counts, so that no violation goes unnoticed. With real
 * clients, such a line may be a client's text. There, scripts should call node.measure;
 * compat_print.h supports older scripts that do not. */
#include "bind/bind.h"
#include "bind/compat_print.h"
#include "node/node.h"
#include "node/statement.h"

#include <string.h>

static int has_words(struct slice text, struct slice words)
{
  return slice_find(text, words) < text.length;
}

/* Passes a statement to the platform, if the platform accepts its kind. Returns whether the line
 * should also be logged. */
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

/* As statement_read, but if the first marker in the line begins no statement, it tries the later
 * markers. */
static int read_anywhere(struct statement *s, struct slice line)
{
  while (!statement_read(s, line)) {
    const size_t end = slice_find(line, SLICE(STATEMENT_MARKER)) + strlen(STATEMENT_MARKER);
    if (end >= line.length)
      return 0;
    line = (struct slice){line.data + end, line.length - end};
  }
  return 1;
}

/* Pushes a copy of `text` in which spaces replace the tabs that print puts between its arguments,
 * and returns the copy. Raises. */
static struct slice push_without_tabs(lua_State *L, struct slice text)
{
  char *copy = lua_newuserdatauv(L, text.length, 0);
  for (size_t i = 0; i < text.length; i++)
    copy[i] = (char)(text.data[i] == '\t' ? ' ' : text.data[i]);
  return (struct slice){copy, text.length};
}

void bind_print(lua_State *L, struct slice text)
{
  const struct platform *p = &node_of(L)->platform;
  if ((p->vtable->state == NULL && p->vtable->monitor == NULL) ||
      !has_words(text, SLICE("hearsay:"))) {
    node_log(node_of(L), text);
    return;
  }
  const int is_simulated = p->vtable->state != NULL;
  const struct slice plain =
    is_simulated && has_words(text, SLICE("\t")) ? push_without_tabs(L, text) : text;
  /* A line that follows ordinary text may be part of that text. */
  int is_for_log = 0, may_be_bare = 1;
  for (size_t at = 0; at < text.length;) {
    const struct slice rest = {plain.data + at, plain.length - at};
    const struct slice line = {rest.data, slice_find(rest, SLICE("\n"))};
    struct statement s;
    const int has_form = is_simulated ? read_anywhere(&s, line) : statement_read(&s, line);
    const int counts =
      has_form && (is_simulated || compat_print_is_meant(L, line, &s, may_be_bare));
    if (!counts || take(p, &s))
      is_for_log = 1;
    may_be_bare = counts;
    at += line.length + 1;
  }
  if (is_for_log)
    node_log(node_of(L), text);
}
