#include "node/node.h"

#include "node/receive.h"
#include "node/task.h"
#include "script/sandbox.h"
#include "script/watchdog.h"
#include "wire/error_code.h"

#include <lauxlib.h>

#include <stdio.h>
#include <stdlib.h>

enum { LINES_A_PACE = 256 };

static void read_clock(struct node *n)
{
  n->now_us = n->platform.vtable->monotonic_us(n->platform.ctx);
}

/* --- making one ---------------------------------------------------------------------- */

struct node *node_new(const struct platform *platform, const struct state_options *options,
                      int counts, struct error *e)
{
  struct node *n = calloc(1, sizeof *n);
  struct state_options own = *options;
  if (n == NULL) {
    error_set(e, "out of memory");
    return NULL;
  }
  n->platform = *platform;
  n->limits = options->limits == NULL ? limits_default : *options->limits;
  n->dispatch = n->types = LUA_NOREF;
  /* Requests of an earlier run had other numbers, so a late answer to one of them is nobody's. A
   * double, which other languages read numbers into, holds all 15 digits: 9 are the run's, 6
   * count. */
  n->next_msg_id = (int64_t)(options->random_seed % 1000000000) * 1000000 + 1;
  read_clock(n);
  n->started_us = n->now_us;
  own.owner = n;
  own.limits = &n->limits;
  n->L = state_new(&own, e);
  if (n->L == NULL) {
    free(n);
    return NULL;
  }
  if (counts)
    watchdog_count(n->L);
  return n;
}

void node_free(struct node *n)
{
  if (n == NULL)
    return;
  if (n->L != NULL)
    state_close(n->L);
  map_free(&n->rpcs);
  bytes_free(&n->id);
  bytes_free(&n->head);
  bytes_free(&n->out);
  free(n);
}

struct script {
  const char *path;
  int word_count;
  char *const *words;
};

static int run_script(lua_State *L)
{
  const struct script *s = lua_touserdata(L, 1);
  const char *slash = strrchr(s->path, '/');
  struct error e;
  task_open(L);
  state_require(L, "hearsay"); /* answers init, even if the script does not require it */
  lua_pushlstring(L, s->path, slash == NULL ? 0 : (size_t)(slash - s->path));
  sandbox_add_folder(L, slash == NULL ? "." : lua_tostring(L, -1));
  if (state_load_file(L, s->path, &e) != 0)
    return luaL_error(L, "%s", e.text);
  state_push_arguments(L, s->path, s->word_count, s->words);
  state_forbid_new_globals(L);
  lua_call(L, s->word_count, 0);
  return 0;
}

int node_load(struct node *n, const char *path, int word_count, char *const *words, struct error *e)
{
  struct script s = {path, word_count, words};
  lua_pushcfunction(n->L, run_script);
  lua_pushlightuserdata(n->L, &s);
  watchdog_begin(n->L, &n->limits);
  int status = lua_pcall(n->L, 1, 0, 0);
  if (status != LUA_OK) {
    error_set(e, "%s", state_error_text(n->L, status));
    error_flatten(e); /* some of Lua's texts have several lines */
    lua_pop(n->L, 1);
  }
  (void)watchdog_end();
  return status == LUA_OK ? 0 : -1;
}

/* --- its turns ----------------------------------------------------------------------- */

static void begin_line(struct node *n, struct slice line)
{
  if (n->lines++ % LINES_A_PACE == 0)
    state_pace(n->L);
  read_clock(n);
  n->line = line;
  if (n->trace != NULL)
    n->trace(n->trace_ctx, 0, line);
}

void node_receive(struct node *n, struct slice line)
{
  begin_line(n, line);
  receive_line(n);
  n->line.length = 0;
}

void node_refuse_long_line(struct node *n, struct slice start)
{
  char why[96];
  begin_line(n, start);
  (void)snprintf(why, sizeof why, "longer than %llu bytes; the limit is set by --max-line",
                 (unsigned long long)n->limits.line_bytes);
  receive_refuse(n, ERROR_MALFORMED_REQUEST, why);
  n->line.length = 0;
}

void node_advance(struct node *n)
{
  struct heap_item *first;
  const uint64_t last = n->waiting.sequence; /* later insertions wait for the next turn */
  read_clock(n);
  while ((first = n->waiting.first) != NULL && first->deadline_us <= n->now_us &&
         first->sequence <= last) {
    struct waiter *w = (struct waiter *)heap_pop(&n->waiting);
    w->wake(w);
  }
}

int64_t node_next_deadline_us(const struct node *n)
{
  const struct heap_item *first = n->waiting.first;
  return first == NULL ? NODE_NEVER : first->deadline_us;
}

void node_close_input(struct node *n)
{
  n->input_is_closed = 1;
  read_clock(n);
  task_fail_requests(n);
}

void node_each_type(struct node *n, void (*fn)(void *ctx, struct slice type), void *ctx)
{
  if (lua_rawgeti(n->L, LUA_REGISTRYINDEX, n->types) == LUA_TTABLE) // types
    for (lua_Integer i = 1; lua_rawgeti(n->L, 1, i) == LUA_TSTRING; lua_pop(n->L, 1), i++)
      fn(ctx, slice_of(lua_tostring(n->L, -1)));
  lua_settop(n->L, 0);
}
