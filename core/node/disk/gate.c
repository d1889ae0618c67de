#include "node/disk/gate.h"

#include "node/disk/durable_data.h"
#include "node/output.h"
#include "node/tasks/task_data.h"
#include "wire/envelope.h"

#include <lauxlib.h>

enum { KEPT_BYTES = 1 << 20 };

#define NO_STAMP UINT64_MAX

/* The header of a held message. The name of its receiver and its line follow. */
struct header {
  uint64_t ticket;
  int64_t msg_id;      /* which the message has if it is a request */
  uint64_t stamp;      /* of the last change that the message may depend on */
  uint64_t task_stamp; /* of the last unsynced change that its task has made or read */
  size_t dest_length, line_length;
  uint8_t is_error, has_used_log;
  uint8_t is_refused; /* a change that it may depend on was lost when its log was closed */
};

/* The changes that cannot be synced at present. */
struct failure {
  uint64_t first_stamp; /* of the oldest one, or NO_STAMP */
  bool is_unattended;   /* whether the script has gone on without calling sync for one of them */
  struct error why;
};

static void pass_messages(struct waiter *self);

static void wake_soon(struct node *n)
{
  struct gate *g = &n->gate;
  if (gate_held_bytes(g) == 0 || g->waiter.item.sequence != 0)
    return;
  g->waiter.wake = pass_messages;
  heap_insert(&n->waiting, &g->waiter.item, n->now_us);
}

/* --- the logs ------------------------------------------------------------------------------ */

void gate_note_change(struct durable *d)
{
  struct gate *g = &d->node->gate;
  struct gated_log *log = &d->gated;
  if (d->wal.durable == d->wal.last)
    return;
  g->is_used = g->has_used_log = log->is_fresh = true;
  g->stamp++;
  log->needed = d->wal.last;
  if (log->first_stamp == 0) {
    log->first_stamp = g->stamp;
    log->next = g->logs;
    g->logs = d;
  } else if (log->syncing != 0 && log->next_stamp == 0) {
    log->next_stamp = g->stamp;
  }
  if (d->node->current != nullptr)
    d->node->current->gate_stamp = g->stamp;
}

void gate_note_read(struct durable *d, uint64_t position)
{
  struct node *n = d->node;
  if (!n->gate.is_used || n->current == nullptr)
    return;
  n->gate.has_used_log = true;
  if (position > d->wal.durable)
    n->current->gate_stamp = n->gate.stamp;
}

void gate_note_script_sync(struct durable *d)
{
  d->gated.is_fresh = false;
}

void gate_end_step(struct gate *g)
{
  g->has_used_log = false;
  for (struct durable *d = g->logs; d != nullptr; d = d->gated.next) {
    if (d->gated.is_fresh)
      d->gated.unattended = d->gated.needed;
    d->gated.is_fresh = false;
  }
}

static void forget(struct durable *d)
{
  struct durable **link = &d->node->gate.logs;
  while (*link != d)
    link = &(*link)->gated.next;
  *link = d->gated.next;
  d->gated = (struct gated_log){};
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

static void add_failure(struct failure *f, const struct durable *d)
{
  if (d->gated.first_stamp < f->first_stamp)
    f->first_stamp = d->gated.first_stamp;
  f->is_unattended |= d->gated.is_fresh || d->gated.unattended > d->wal.durable;
}

/* The rule for a failed sync, which gate.h describes. */
static bool may_leave(const struct header *h, const struct failure *f)
{
  if (h->stamp < f->first_stamp || h->is_error)
    return true;
  return h->task_stamp < f->first_stamp && (h->has_used_log || !f->is_unattended);
}

static size_t size_of(const struct header *h)
{
  return sizeof *h + h->dest_length + h->line_length;
}

static void refuse_dependents(struct gate *g, const struct failure *f)
{
  struct header h;
  for (size_t at = g->first; at < g->held.length; at += size_of(&h)) {
    memcpy(&h, g->held.data + at, sizeof h);
    if (!may_leave(&h, f))
      h.is_refused = 1;
    memcpy(g->held.data + at, &h, sizeof h);
  }
}

int gate_close_log(struct durable *d, struct error *e)
{
  struct failure f = {.first_stamp = NO_STAMP};
  if (d->gated.first_stamp == 0)
    return 0;
  if (d->sync_now(d, e) != 0) {
    add_failure(&f, d);
    refuse_dependents(&d->node->gate, &f);
  }
  forget(d);
  wake_soon(d->node);
  return f.is_unattended ? -1 : 0;
}

/* --- stores in Lua ------------------------------------------------------------------------- */

void gate_add_store(lua_State *L)
{
  struct gate *g = &node_of(L)->gate;
  if (g->stores == 0) {
    lua_newtable(L);
    g->stores = luaL_ref(L, LUA_REGISTRYINDEX);
  }
  lua_rawgeti(L, LUA_REGISTRYINDEX, g->stores); // function stores
  lua_insert(L, -2);
  lua_rawseti(L, -2, (lua_Integer)lua_rawlen(L, -2) + 1);
  lua_pop(L, 1);
  g->is_used = true;
}

int gate_collect(struct node *n, lua_State *L, struct error *e)
{
  struct gate *g = &n->gate;
  int status = LUA_OK;
  if (g->stores == 0 || g->is_collecting)
    return 0;
  g->is_collecting = true;
  const int top = lua_gettop(L);
  lua_rawgeti(L, LUA_REGISTRYINDEX, g->stores); // stores
  for (lua_Integer i = 1; status == LUA_OK && lua_rawgeti(L, top + 1, i) != LUA_TNIL; i++)
    status = lua_pcall(L, 0, 0, 0);
  if (status != LUA_OK)
    error_set(e, "cannot store the changes before it: %s", state_error_text(L, status));
  lua_settop(L, top);
  g->is_collecting = false;
  return status == LUA_OK ? 0 : -1;
}

/* --- the messages -------------------------------------------------------------------------- */

int gate_hold(struct node *n, struct slice dest, struct slice line, bool is_error)
{
  struct gate *g = &n->gate;
  const struct header h = {.ticket = g->tickets + 1,
                           .msg_id = n->next_msg_id,
                           .stamp = g->stamp,
                           .task_stamp = n->current != nullptr ? n->current->gate_stamp : 0,
                           .dest_length = dest.length,
                           .line_length = line.length,
                           .is_error = is_error,
                           .has_used_log = g->has_used_log};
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

/* Starts the syncs that the held messages need, and fills `f`. Returns the stamp of the oldest
 * change that is worth waiting for, or NO_STAMP. */
static uint64_t start_syncs(struct gate *g, struct failure *f)
{
  uint64_t first_stamp = NO_STAMP;
  for (struct durable *d = g->logs, *next; d != nullptr; d = next) {
    struct error e;
    next = d->gated.next;
    if (d->gated.first_stamp > g->held_stamp)
      continue;
    const int result = d->sync(d, &e);
    gate_after_sync(d); /* a compaction or a conversion may have made the changes durable */
    if (d->gated.first_stamp == 0)
      continue;
    if (result != 0) {
      add_failure(f, d);
      f->why = e;
    } else {
      durable_note_wait(d);
      first_stamp = d->gated.first_stamp < first_stamp ? d->gated.first_stamp : first_stamp;
    }
  }
  return first_stamp;
}

static void refuse(struct node *n, struct slice line, const struct failure *f)
{
  struct envelope m = {};
  struct error ignored;
  const char *why = f->why.text[0] != '\0' ? f->why.text : "a closed log could not be synced";
  if (!n->gate.is_failing)
    node_logf(n, "%s; replies that may depend on unsynced changes get error 13", why);
  n->gate.is_failing = true;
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
  const uint64_t first_stamp = start_syncs(g, &f);
  while (gate_held_bytes(g) > 0) {
    struct header h;
    memcpy(&h, g->held.data + g->first, sizeof h);
    if (h.stamp >= first_stamp)
      break;
    const struct slice dest = {g->held.data + g->first + sizeof h, h.dest_length};
    const struct slice line = {dest.data + dest.length, h.line_length};
    g->leaving = h.ticket;
    if (h.is_refused || !may_leave(&h, &f))
      refuse(n, line, &f);
    else if (output_transmit(n, dest, line) != 0)
      node_log(n, SLICE("out of memory: a message is lost"));
    g->leaving = 0;
    start_time_out(n, &h);
    g->first += size_of(&h);
  }
  g->is_failing &= g->logs != nullptr;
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
}
