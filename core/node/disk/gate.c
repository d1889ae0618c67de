#include "node/disk/gate.h"

#include "node/disk/durable_data.h"
#include "node/output.h"
#include "node/tasks/task_data.h"
#include "script/watchdog.h"
#include "wire/envelope.h"

#include <lauxlib.h>

enum { KEPT_BYTES = 1 << 20, LATER_US = 250000 };

#define NO_STAMP UINT64_MAX

/* The header of a held message. The name of its receiver and its line follow. */
struct header {
  uint64_t ticket;
  int64_t msg_id; /* which the message has if it is a request */
  uint64_t stamp; /* of the last change that the message may depend on */
  size_t dest_length, line_length;
  bool is_error;
  bool is_refused; /* a change that it may depend on is lost */
};

/* The changes that cannot be stored at present. */
struct failure {
  uint64_t first_stamp; /* of the oldest one, or NO_STAMP */
  struct error why;
};

static void pass_messages(struct waiter *self);
static void sync_rest(struct waiter *self);

static void wake_soon(struct node *n)
{
  struct gate *g = &n->gate;
  if (gate_held_bytes(g) == 0 || g->waiter.item.sequence != 0)
    return;
  g->waiter.wake = pass_messages;
  heap_insert(&n->waiting, &g->waiter.item, n->now_us);
}

static void wake_later(struct node *n)
{
  struct waiter *later = &n->gate.later;
  if (later->item.sequence != 0)
    return;
  later->wake = sync_rest;
  heap_insert(&n->waiting, &later->item, n->now_us + LATER_US);
}

static void add_failure(struct failure *f, uint64_t stamp, const struct error *why)
{
  if (stamp < f->first_stamp)
    *f = (struct failure){stamp, *why};
}

/* --- the logs ------------------------------------------------------------------------------ */

void gate_add_log(struct durable *d)
{
  d->is_gated = true;
  d->node->gate.is_used = true;
  d->node->gate.reserve.log = d;
}

static void hold_from(struct durable *d, uint64_t stamp)
{
  struct gate *g = &d->node->gate;
  struct gated_log *log = &d->gated;
  if (d->wal.durable == d->wal.last)
    return;
  g->reserve.log = d;
  log->needed = d->wal.last;
  if (log->first_stamp == 0) {
    log->first_stamp = stamp;
    log->next = g->logs;
    g->logs = d;
  } else if (log->syncing != 0 && log->next_stamp == 0) {
    log->next_stamp = stamp;
  }
  wake_later(d->node);
}

void gate_note_change(struct durable *d)
{
  hold_from(d, ++d->node->gate.stamp);
}

static void forget(struct durable *d)
{
  struct durable **link = &d->node->gate.logs;
  while (*link != d) // NOLINT(clang-analyzer-core.NullDereference): the log is in the list
    link = &(*link)->gated.next;
  *link = d->gated.next;
  d->gated = (struct gated_log){};
  d->node->gate.has_failed_sync &= d->node->gate.logs != nullptr;
}

void gate_before_sync(struct durable *d)
{
  if (d->gated.syncing == 0)
    d->gated.syncing = d->gated.needed;
}

void gate_after_sync(struct durable *d)
{
  struct gated_log *log = &d->gated;
  if (log->first_stamp == 0)
    return;
  if (d->wal.durable >= log->needed) {
    forget(d);
  } else if (log->syncing != 0 && d->wal.durable >= log->syncing) {
    log->first_stamp = log->next_stamp;
    log->syncing = log->next_stamp = 0;
  }
  wake_soon(d->node);
}

static size_t size_of(const struct header *h)
{
  return sizeof *h + h->dest_length + h->line_length;
}

static void refuse_from(struct gate *g, uint64_t stamp)
{
  struct header h;
  for (size_t at = g->first; at < g->held.length; at += size_of(&h)) {
    memcpy(&h, g->held.data + at, sizeof h);
    h.is_refused |= h.stamp >= stamp;
    memcpy(g->held.data + at, &h, sizeof h);
  }
}

int gate_close_log(struct durable *d, struct error *e)
{
  struct gate *g = &d->node->gate;
  if (g->reserve.log == d)
    g->reserve.log = g->store.log != d ? g->store.log : nullptr;
  if (g->store.log == d)
    g->store = (struct gate_store){};
  if (d->gated.first_stamp == 0)
    return 0;
  const int result = d->sync_now(d, e);
  if (result != 0)
    refuse_from(g, d->gated.first_stamp);
  forget(d);
  wake_soon(d->node);
  return result;
}

/* Starts a sync of each log that has a change up to `last_stamp`, and fills `f`. Returns the stamp
 * of the oldest change that is worth waiting for, or NO_STAMP. */
static uint64_t start_syncs(struct gate *g, uint64_t last_stamp, struct failure *f)
{
  uint64_t first_stamp = NO_STAMP;
  for (struct durable *d = g->logs, *next; d != nullptr; d = next) {
    struct error e;
    next = d->gated.next;
    if (d->gated.first_stamp > last_stamp)
      continue;
    const int result = d->sync(d, &e);
    gate_after_sync(d); /* a compaction or a conversion may have made the changes durable */
    if (d->gated.first_stamp == 0)
      continue;
    if (result != 0) {
      add_failure(f, d->gated.first_stamp, &e);
      g->has_failed_sync = true;
    } else {
      durable_note_wait(d);
      first_stamp = d->gated.first_stamp < first_stamp ? d->gated.first_stamp : first_stamp;
    }
  }
  return first_stamp;
}

/* --- the store ----------------------------------------------------------------------------- */

void gate_store_open(lua_State *L, struct durable *d)
{
  struct gate *g = &d->node->gate;
  g->store.look = luaL_ref(L, LUA_REGISTRYINDEX);
  g->store.commit = luaL_ref(L, LUA_REGISTRYINDEX);
  g->store.log = g->reserve.log = d;
  g->is_used = true;
}

bool gate_store_has_unreported(lua_State *L)
{
  const struct gate_store *s = &node_of(L)->gate.store;
  if (!s->has_opaque)
    return false;
  lua_rawgeti(L, LUA_REGISTRYINDEX, s->look);
  lua_call(L, 0, 1);
  const bool has_changed = lua_toboolean(L, -1);
  lua_pop(L, 1);
  return has_changed;
}

void gate_store_news(struct node *n)
{
  if (n->gate.store.log == nullptr)
    return; /* the store looks at each object when it loads it */
  n->gate.store.has_news = true;
  wake_later(n);
}

static void suspect_change(struct gate *g)
{
  if (g->store.stamp == 0)
    g->store.stamp = ++g->stamp;
}

void gate_store_change(struct node *n)
{
  if (n->gate.store.log == nullptr)
    return;
  suspect_change(&n->gate);
  n->gate.store.has_own_change = true;
  gate_store_news(n);
}

void gate_store_lose(struct node *n)
{
  if (n->gate.store.stamp != 0)
    refuse_from(&n->gate, n->gate.store.stamp);
}

void gate_store_committed(struct node *n, bool has_own_change)
{
  struct gate *g = &n->gate;
  struct gate_store *s = &g->store;
  if (has_own_change || s->has_own_change) {
    suspect_change(g);
    hold_from(s->log, s->stamp);
  }
  s->stamp = 0;
  s->has_own_change = false;
  s->failure.text[0] = '\0';
  if (s->log->wal.durable < s->log->wal.last)
    wake_later(n);
}

/* Lets the store commit. No task may be running. Returns 0, or -1 with the store's `failure` set. */
static int commit(struct node *n)
{
  struct gate_store *s = &n->gate.store;
  lua_rawgeti(n->L, LUA_REGISTRYINDEX, s->commit);
  watchdog_begin(n->L, &n->limits);
  const int status = lua_pcall(n->L, 0, 0, 0);
  (void)watchdog_end();
  if (status == LUA_OK)
    return 0;
  const bool is_known = s->failure.text[0] != '\0';
  error_set(&s->failure, "cannot store a change: %s", state_error_text(n->L, status));
  lua_pop(n->L, 1);
  if (!is_known)
    node_logf(n, "%s", s->failure.text);
  return -1;
}

/* --- changes that no message follows ------------------------------------------------------- */

/* Whether a log has changes that a later sync may still store. */
static bool is_worth_a_sync(const struct durable *d)
{
  return d != nullptr && d->wal.durable < d->wal.last && d->wal.failure.text[0] == '\0';
}

static void sync_rest(struct waiter *self)
{
  struct node *n = (struct node *)((char *)self - offsetof(struct node, gate.later));
  struct gate *g = &n->gate;
  struct gate_store *s = &g->store;
  struct failure f = {.first_stamp = NO_STAMP};
  if (s->has_news)
    s->has_news = commit(n) != 0;
  (void)start_syncs(g, NO_STAMP, &f);
  if (is_worth_a_sync(s->log) && s->log->gated.first_stamp == 0)
    (void)s->log->sync(s->log, &f.why); /* a failure shows with the script's next change */
  bool is_done = !s->has_news && !is_worth_a_sync(s->log);
  for (const struct durable *d = g->logs; d != nullptr; d = d->gated.next)
    is_done = is_done && !is_worth_a_sync(d);
  if (!is_done)
    wake_later(n);
}

static void flush_log(struct durable *d)
{
  struct error e;
  if (d != nullptr && d->wal.durable < d->wal.last && d->sync_now(d, &e) != 0)
    node_logf(d->node, "hearsay: warning the last changes are lost: %s", e.text);
}

void gate_flush(struct node *n)
{
  struct gate *g = &n->gate;
  if (g->store.has_news)
    (void)commit(n);
  if (g->store.log != nullptr && g->store.log->gated.first_stamp == 0)
    flush_log(g->store.log);
  for (struct durable *d = g->logs; d != nullptr; d = d->gated.next)
    flush_log(d);
}

/* --- the messages -------------------------------------------------------------------------- */

int gate_hold(struct node *n, struct slice dest, struct slice line, bool is_error)
{
  struct gate *g = &n->gate;
  if (g->store.has_opaque)
    suspect_change(g);
  const struct header h = {.ticket = g->tickets + 1,
                           .msg_id = n->next_msg_id,
                           .stamp = g->stamp,
                           .dest_length = dest.length,
                           .line_length = line.length,
                           .is_error = is_error};
  if (bytes_reserve(&g->held, size_of(&h)) != 0)
    return -1;
  (void)bytes_append(&g->held, &h, sizeof h);
  (void)bytes_append_slice(&g->held, dest);
  (void)bytes_append_slice(&g->held, line);
  g->tickets++;
  g->held_stamp = g->stamp;
  OBSERVER_NOTE(n, NODE_MESSAGE_WAITS, .ticket = h.ticket);
  wake_soon(n);
  return 0;
}

static void refuse(struct node *n, struct slice line, const struct failure *f)
{
  struct envelope m = {};
  struct error ignored;
  const char *why = f->why.text[0] != '\0' ? f->why.text : "an earlier change could not be stored";
  if (!n->gate.has_warned)
    node_logf(n, "%s; replies that may depend on unsynced changes get error 13", why);
  n->gate.has_warned = true;
  line.length--; /* the newline */
  if (envelope_read(&m, line, &ignored) == 0 && m.is_reply &&
      (output_write_error(n, bytes_slice(&n->id), m.dest, m.in_reply_to, ERROR_CRASH,
                          output_crash_text(n, slice_of(why))) != 0 ||
       output_transmit(n, m.dest, bytes_slice(&n->out)) != 0))
    node_log(n, SLICE("out of memory: an error reply is lost"));
  envelope_free(&m);
}

/* If a message that has left or was dropped is a request, this starts its time-out. */
static void start_time_out(struct node *n, const struct header *h)
{
  struct task *t = map_get(&n->rpcs, (uint64_t)h->msg_id);
  if (t == nullptr || t->gate_ticket != h->ticket)
    return;
  t->gate_ticket = 0;
  heap_insert(&n->waiting, &t->waiter.item,
              n->now_us + (n->input_is_closed ? 0 : t->rpc_timeout_us));
}

static void pass_messages(struct waiter *self)
{
  struct gate *g = (struct gate *)self;
  struct node *n = (struct node *)((char *)g - offsetof(struct node, gate));
  struct failure f = {.first_stamp = NO_STAMP};
  const uint64_t uncommitted = g->store.stamp;
  if (uncommitted != 0 && uncommitted <= g->held_stamp && commit(n) != 0)
    add_failure(&f, uncommitted, &g->store.failure);
  const uint64_t first_stamp = start_syncs(g, g->held_stamp, &f);
  while (gate_held_bytes(g) > 0) {
    struct header h;
    memcpy(&h, g->held.data + g->first, sizeof h);
    if (h.stamp >= first_stamp)
      break;
    const struct slice dest = {g->held.data + g->first + sizeof h, h.dest_length};
    const struct slice line = {dest.data + dest.length, h.line_length};
    g->leaving = h.ticket;
    if (!h.is_error && (h.is_refused || h.stamp >= f.first_stamp))
      refuse(n, line, &f);
    else if (output_transmit(n, dest, line) != 0)
      node_log(n, SLICE("out of memory: a message is lost"));
    g->leaving = 0;
    start_time_out(n, &h);
    g->first += size_of(&h);
  }
  g->has_warned &= g->logs != nullptr || g->store.stamp != 0;
  if (g->first >= g->held.length / 2) { /* so moving the rest takes amortised linear time */
    bytes_consume(&g->held, g->first);
    g->first = 0;
  }
  if (g->held.length == 0)
    bytes_trim(&g->held, KEPT_BYTES);
  heap_remove(&n->waiting, &self->item); /* the end of a sync wakes the gate again */
}

void gate_free(struct gate *g)
{
  while (g->logs != nullptr)
    forget(g->logs);
  bytes_free(&g->held);
  g->first = 0;
  g->store = (struct gate_store){};
}
