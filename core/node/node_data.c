#include "node/node_data.h"

#include <stdarg.h>
#include <stdio.h>

void node_log(struct node *n, struct slice text)
{
  const long long ms = (n->now_us - n->started_us) / 1000;
  struct bytes line = {};
  struct slice id = n->id.length > 0 ? bytes_slice(&n->id) : SLICE("node");
  const int result =
    bytes_format(&line, "%5lld.%03lld %.*s ", ms / 1000, ms % 1000, (int)id.length, id.data);
  for (size_t i = 0; i < line.length; i++) /* the id came in a message */
    if ((unsigned char)line.data[i] < 0x20)
      line.data[i] = '?';
  if (result == 0 && bytes_append_slice(&line, text) == 0)
    text = bytes_slice(&line);
  n->platform.vtable->log(n->platform.ctx, text);
  bytes_free(&line);
}

void node_report(const struct node *n, const struct statement *s)
{
  if (node_is_checked(n))
    n->platform.vtable->state(n->platform.ctx, s);
  else if (node_is_live(n))
    n->platform.vtable->monitor(n->platform.ctx, s);
}

bool node_has_reader(const struct node *n, const struct declaration_kind *kind)
{
  return (node_is_checked(n) && kind->use & FOR_SIMULATOR) ||
         (node_is_live(n) && kind->use & FOR_LIVE_HOST);
}

void node_declare(const struct node *n, const struct declaration *d)
{
  struct bytes room = {};
  struct statement s;
  if (node_has_reader(n, d->kind) && declaration_write(d, &s, &room) == 0)
    node_report(n, &s);
  bytes_free(&room);
}

void node_logf(struct node *n, const char *format, ...)
{
  char text[4096];
  va_list args;
  va_start(args, format);
  (void)vsnprintf(text, sizeof text, format, args);
  va_end(args);
  node_log(n, slice_of(text));
}

int node_has_id(const struct node *n, struct slice name)
{
  int is_found = 0;
  if (lua_rawgeti(n->L, LUA_REGISTRYINDEX, n->ids) == LUA_TTABLE) // ids
    for (size_t i = 1; i <= n->count && !is_found; i++) {
      if (lua_rawgeti(n->L, -1, (lua_Integer)i) == LUA_TSTRING) { // ids id
        struct slice id;
        id.data = lua_tolstring(n->L, -1, &id.length);
        is_found = slice_equal(id, name);
      }
      lua_pop(n->L, 1);
    }
  lua_pop(n->L, 1);
  return is_found;
}
