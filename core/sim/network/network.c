#include "sim/network/network.h"

#include "base/hash.h"
#include "sim/network/journal.h"
#include "sim/observers/traffic.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

/* All nodes get the same topology at once, so the long lines of clients share equal bodies. */
struct long_body {
  size_t users;
  size_t length;
  char text[];
};

struct sending {
  int64_t sent_us;  /* when it was sent */
  int64_t began_us; /* when its first byte left */
  int64_t left_us;  /* when it had left the sender's queue */
  uint64_t bytes;   /* with the payload of its values */
  uint64_t hops;    /* between nodes, see NETWORK_LONG_CHAIN; else 0 */
};

struct message {
  struct heap_item item; /* must be first: its place in the receiver's queue */
  uint64_t id;
  struct endpoint *src;
  uint64_t link;
  struct sending sending;
  int64_t whole_us;   /* when its last byte arrives */
  int is_downloading; /* it has begun to arrive, and is due when the receiver has all its bytes */
  struct long_body *body; /* the rest of the line, or NULL */
  size_t length;
  char line[];
};

void network_init(struct network *n, struct schedule *schedule,
                  const struct network_options *options)
{
  *n = (struct network){.schedule = schedule, .options = *options};
  rng_init(&n->random, options->seed, "latency");
  rng_init(&n->links.random, options->seed, "links");
  rng_init(&n->pipe_random, options->seed, "pipes");
  static const char *const names[NETWORK_FAULTS] = {"loss", "duplicate", "reorder", "spike",
                                                    "peer-loss"};
  for (int i = 0; i < NETWORK_FAULTS; i++)
    rng_init(&n->fault_random[i], options->seed, names[i]);
}

/* NULL is allowed. */
static void release_body(struct long_body *body)
{
  if (body != nullptr && --body->users == 0)
    free(body);
}

/* Ends a message's part in its chain. An answer may then take its place. */
static void leave_chain(struct message *m)
{
  if (m->sending.hops >= NETWORK_LONG_CHAIN)
    circling_remove(&m->src->network->circling, m->link);
  m->sending.hops = 0;
}

/* Frees a message that was delivered or dropped. NULL is allowed. */
static void free_message(struct message *m)
{
  if (m == nullptr)
    return;
  struct network *n = m->src->network;
  leave_chain(m);
  pileup_remove(&n->pileup, m->id, n->clients.sent);
  m->src->pending_bytes -= sizeof *m + m->length;
  release_body(m->body);
  free(m);
}

/* Ends the wait for a client's message. The early ones follow it. */
static void stop_waiting(struct endpoint *e)
{
  e->is_waiting = false;
  while (e->early.first != nullptr) {
    struct heap_item *item = heap_pop(&e->early);
    heap_insert(&e->queue, item, item->deadline_us);
  }
}

static void free_endpoint(struct endpoint *e)
{
  bytes_free(&e->name);
  free(e);
}

void network_free(struct network *n)
{
  for (struct endpoint *e = n->newest; e != nullptr; e = e->next) {
    stop_waiting(e);
    while (e->queue.first != nullptr)
      free_message((struct message *)heap_pop(&e->queue)); /* a message begins with its item */
    while (e->backlog.first != nullptr)
      free_message((struct message *)heap_pop(&e->backlog));
    free_message(e->under_way);
  }
  for (struct endpoint *e = n->newest, *next; e != nullptr; e = next) {
    next = e->next;
    free_endpoint(e);
  }
  links_free(&n->links);
  traffic_free(n->traffic);
  release_body(n->body);
  bytes_free(&n->joined);
  bytes_free(&n->drops);
  pileup_free(&n->pileup);
  circling_free(&n->circling);
  map_free(&n->by_name);
  map_free(&n->cut_losses);
  map_free(&n->cuts);
  walls_free(&n->walls);
  for (int i = 0; i < NETWORK_FAULTS; i++)
    walls_free(&n->weak[i]);
}

/* --- endpoints ------------------------------------------------------- */

struct endpoint *network_find(const struct network *n, struct slice name)
{
  struct endpoint *e = map_get(&n->by_name, hash_bytes(name.data, name.length, 0));
  while (e != nullptr && !slice_equal(bytes_slice(&e->name), name))
    e = e->next_same;
  return e;
}

static void arrive(struct event *self);

struct endpoint *network_add(struct network *n, enum endpoint_kind kind, struct slice name,
                             void (*deliver)(void *ctx, struct slice line), void *ctx)
{
  uint64_t hash = hash_bytes(name.data, name.length, 0);
  struct endpoint *e = calloc(1, sizeof *e);
  if (e == nullptr)
    return nullptr;
  e->next_same = map_get(&n->by_name, hash);
  if (bytes_append_slice(&e->name, name) != 0 || bytes_append_byte(&e->name, '\0') != 0 ||
      map_set(&n->by_name, hash, e) != 0) {
    free_endpoint(e);
    return nullptr;
  }
  e->name.length = name.length;
  e->arrival.run = arrive;
  e->kind = kind;
  e->network = n;
  e->deliver = deliver;
  e->ctx = ctx;
  e->index = n->count++;
  e->next = n->newest;
  n->newest = e;
  return e;
}

/* --- messages -------------------------------------------------- */

static struct network_counts *counts_for(struct network *n, const struct endpoint *a,
                                         const struct endpoint *b)
{
  return a->kind == ENDPOINT_CLIENT || b->kind == ENDPOINT_CLIENT ? &n->clients : &n->servers;
}

/* Whether a message was still in its sender's queue when the sender was killed. */
static int never_left(const struct message *m)
{
  return m->sending.sent_us <= m->src->killed_us && m->src->killed_us < m->sending.left_us;
}

static struct transit transit_of(const struct message *m, const struct endpoint *dest)
{
  return (struct transit){m->id, m->src->place, dest->place, m->sending.bytes, m->sending.sent_us};
}

/* Every message that the network drops passes through here. */
static void note_drop(struct network *n, struct transit m, enum drop_reason reason)
{
  if (m.id < n->journaled_ids && n->drops.length <= JOURNAL_BYTES)
    drops_write(&n->drops, n->schedule->now_us, m.id, reason);
  if (n->traffic != nullptr)
    traffic_drop(n->traffic, &m, reason == DROP_PARTITION || reason == DROP_RECEIVER_DOWN);
}

static enum drop_reason closed_reason(const struct endpoint *dest)
{
  return dest->kind == ENDPOINT_CLIENT ? DROP_CLIENT_GONE : DROP_RECEIVER_DOWN;
}

/* Returns why a message that its receiver takes up now is dropped, if it is. */
static enum drop_reason why_refused(const struct endpoint *dest, const struct message *m)
{
  if (network_is_cut(dest, m->src))
    return DROP_PARTITION;
  if (dest->is_closed)
    return closed_reason(dest);
  return never_left(m) ? DROP_SENDER_KILLED : DROP_NONE;
}

/* Drops a message that its receiver has refused, or keeps it for the restart of a killed node. */
static void refuse(struct endpoint *dest, struct message *m, enum drop_reason reason)
{
  constexpr size_t MAX_BACKLOG = 10; /* Maelstrom's max-queue-size */
  if (reason == DROP_RECEIVER_DOWN && dest->network->options.is_maelstroms &&
      dest->backlog_count < MAX_BACKLOG) {
    dest->backlog_count++;
    heap_insert(&dest->backlog, &m->item, m->item.deadline_us);
    return;
  }
  note_drop(dest->network, transit_of(m, dest), reason);
  free_message(m);
}

/* Dequeues the earliest message that is due by then, or returns NULL. Drops the messages before it
 * that cannot be delivered. */
static struct message *take(struct endpoint *dest, int64_t due_us)
{
  while (dest->queue.first != nullptr && dest->queue.first->deadline_us <= due_us) {
    struct message *m = (struct message *)heap_pop(&dest->queue);
    const enum drop_reason reason = why_refused(dest, m);
    if (reason == DROP_NONE)
      return m;
    refuse(dest, m, reason);
  }
  return nullptr;
}

/* Schedules the arrival of a receiver's next message. */
static void wait_for_next(struct endpoint *dest)
{
  struct network *n = dest->network;
  if (dest->is_paused)
    return;
  if (!n->options.head_of_line) {
    if (dest->queue.first != nullptr)
      schedule_at(n->schedule, &dest->arrival, dest->queue.first->deadline_us);
    return;
  }
  if (dest->under_way == nullptr)
    dest->under_way = take(dest, INT64_MAX);
  if (dest->under_way == nullptr || dest->arrival.item.sequence != 0)
    return;
  const int64_t at_us = dest->under_way->item.deadline_us, wait_us = at_us - n->schedule->now_us;
  const int is_rounded = n->options.sleeps_ms && wait_us > 1000;
  schedule_at(n->schedule, &dest->arrival, is_rounded ? at_us - wait_us % 1000 : at_us);
}

static int is_intercepted(const struct endpoint *dest, const struct message *m, struct slice line)
{
  struct network *n = dest->network;
  if (n->intercept == nullptr || network_is_spared(m->src, dest))
    return 0;
  const enum interception outcome = n->intercept(n->intercept_ctx, m->src, dest, m->id, line);
  const struct transit transit = transit_of(m, dest);
  if (outcome == INTERCEPT_DROP)
    note_drop(n, transit, DROP_TARGETED);
  else if (outcome == INTERCEPT_HOLD && n->traffic != nullptr)
    traffic_hold(n->traffic, &transit);
  return outcome != INTERCEPT_PASS;
}

/* The line of a message, valid until the next one is delivered. No data on out of memory. */
static struct slice line_of(struct network *n, const struct message *m)
{
  if (m->body == nullptr)
    return (struct slice){m->line, m->length};
  n->joined.length = 0;
  if (bytes_append(&n->joined, m->line, m->length) != 0 ||
      bytes_append(&n->joined, m->body->text, m->body->length) != 0)
    return (struct slice){};
  return bytes_slice(&n->joined);
}

/* How long a message that has arrived waited for its receiver to resume. */
static int64_t paused_us(const struct message *m, const struct endpoint *dest)
{
  const int64_t since_us = m->whole_us > dest->paused_us ? m->whole_us : dest->paused_us;
  return dest->resumed_us > since_us ? dest->resumed_us - since_us : 0;
}

static void measure_arrival(struct network *n, const struct message *m, const struct endpoint *dest,
                            struct slice line)
{
  const int64_t now_us = n->schedule->now_us;
  const struct transit transit = transit_of(m, dest);
  if (m->src->kind == ENDPOINT_CLIENT && dest->place != 0)
    carriers_give(&n->traffic->carriers, line, dest->place - 1, now_us);
  else if (m->src->kind != ENDPOINT_CLIENT && dest->kind != ENDPOINT_CLIENT)
    traffic_receive(n->traffic, &transit, line, paused_us(m, dest), now_us);
}

static int needs_download(const struct endpoint *src, const struct endpoint *dest)
{
  return dest->uplink.in.bytes_per_us > 0 && src != dest && src->kind != ENDPOINT_CLIENT &&
         !dest->network->is_fast;
}

/* Puts a message whose first byte has just arrived back into the queue, if the receiver's bandwidth
 * is limited. Returns whether it did. */
static int begin_download(struct endpoint *dest, struct message *m)
{
  if (m->is_downloading || !needs_download(m->src, dest))
    return 0;
  m->is_downloading = 1;
  const int64_t now_us = dest->network->schedule->now_us;
  const int64_t taken_us = links_pass_us(&dest->uplink.in, now_us, m->sending.bytes);
  heap_insert(&dest->queue, &m->item, taken_us > m->whole_us ? taken_us : m->whole_us);
  return 1;
}

static void arrive(struct event *self)
{
  struct endpoint *dest = (struct endpoint *)self;
  struct network *n = dest->network;
  if (dest->is_paused)
    return; /* network_pause schedules it again */
  struct message *m = n->options.head_of_line ? dest->under_way : take(dest, n->schedule->now_us);
  dest->under_way = nullptr;
  if (m != nullptr && begin_download(dest, m))
    m = nullptr;
  if (m != nullptr && dest->is_closed) { /* it was closed while it waited for this message */
    refuse(dest, m, closed_reason(dest));
    m = nullptr;
  }
  const struct slice line = m != nullptr ? line_of(n, m) : (struct slice){};
  if (line.data != nullptr && !is_intercepted(dest, m, line)) {
    counts_for(n, m->src, dest)->received++;
    journal_record(n, "recv", m->id, m->src, line, 0);
    if (n->traffic != nullptr)
      measure_arrival(n, m, dest, line);
    n->delivered_id = m->id;
    n->delivered_hops = m->sending.hops;
    leave_chain(m);
    dest->deliver(dest->ctx, line);
    n->delivered_hops = 0;
    stop_waiting(dest);
  }
  free_message(m);
  wait_for_next(dest);
}

void network_set_closed(struct endpoint *e, int is_closed)
{
  const int64_t now_us = e->network->schedule->now_us;
  e->is_closed = is_closed;
  if (is_closed) {
    e->killed_us = now_us;
    e->uplink.out.free_us = e->uplink.in.free_us = 0;
  }
  network_note_change(e);
}

void network_redeliver(struct endpoint *e)
{
  const int64_t now_us = e->network->schedule->now_us;
  for (; e->backlog_count > 0; e->backlog_count--) {
    struct heap_item *item = heap_pop(&e->backlog);
    heap_insert(&e->queue, item, item->deadline_us > now_us ? item->deadline_us : now_us);
  }
  wait_for_next(e);
}

void network_note_change(const struct endpoint *e)
{
  if (e->place != 0)
    traffic_change(e->network->traffic, e->place, e->network->schedule->now_us);
}

void network_pause(struct endpoint *e, int is_paused)
{
  if (is_paused && !e->is_paused)
    e->paused_us = e->network->schedule->now_us;
  else if (!is_paused && e->is_paused)
    e->resumed_us = e->network->schedule->now_us;
  e->is_paused = is_paused;
  wait_for_next(e);
}

/* Stretches the time for which a message still waits at `src`. Returns its new deadline. */
static int64_t retime(struct message *m, const struct endpoint *src, double factor)
{
  const int64_t wait_us = m->sending.left_us - src->network->schedule->now_us;
  if (m->src != src || wait_us <= 0 || never_left(m))
    return m->item.deadline_us;
  const int64_t shift_us = (int64_t)fmin((double)wait_us * factor, 1e18) - wait_us;
  m->sending.left_us += shift_us;
  m->whole_us += shift_us;
  return m->item.deadline_us + shift_us;
}

void network_set_bandwidth(struct endpoint *e, double bytes_per_us)
{
  struct lane *out = &e->uplink.out;
  const double now_us = (double)e->network->schedule->now_us;
  const double factor = bytes_per_us > 0 ? out->bytes_per_us / bytes_per_us : 0;
  out->bytes_per_us = bytes_per_us;
  if (factor == 0 || out->free_us <= now_us)
    return;
  out->free_us = now_us + (out->free_us - now_us) * factor;
  for (struct endpoint *dest = e->network->newest; dest != nullptr; dest = dest->next) {
    struct heap waiting = {};
    while (dest->queue.first != nullptr) {
      struct heap_item *item = heap_pop(&dest->queue);
      heap_insert(&waiting, item, retime((struct message *)item, e, factor));
    }
    while (waiting.first != nullptr) {
      struct heap_item *item = heap_pop(&waiting);
      heap_insert(&dest->queue, item, item->deadline_us);
    }
    wait_for_next(dest);
  }
}

/* Takes the body off the end of a line. Returns a shared copy of it, or NULL if it stays there. */
static struct long_body *share_body(struct network *n, struct slice *line)
{
  const char *start = memchr(line->data + 1, '{', line->length - 1);
  if (start == nullptr)
    return nullptr;
  const struct slice text = {start, line->length - (size_t)(start - line->data)};
  if (n->body == nullptr || !slice_equal(text, (struct slice){n->body->text, n->body->length})) {
    struct long_body *body = malloc(sizeof *body + text.length);
    if (body == nullptr)
      return nullptr;
    *body = (struct long_body){1, text.length};
    memcpy(body->text, text.data, text.length);
    release_body(n->body);
    n->body = body;
  }
  n->body->users++;
  line->length -= text.length;
  return n->body;
}

/* Puts a copy of a line into the receiver's queue. Returns 0, or -1 on out of memory. */
static int put(struct endpoint *src, struct endpoint *dest, uint64_t id, struct slice line,
               struct sending sending, int64_t due_us)
{
  struct long_body *body =
    journal_is_long_request(src, line) ? share_body(src->network, &line) : nullptr;
  struct message *m = malloc(sizeof *m + line.length);
  if (m == nullptr) {
    release_body(body);
    return -1;
  }
  *m = (struct message){.id = id, .src = src, .length = line.length};
  m->link = links_key(src->index, dest->index);
  m->sending = sending;
  m->body = body;
  m->whole_us = due_us;
  if (needs_download(src, dest)) /* the receiver takes the bytes while they are sent */
    due_us -= sending.left_us - sending.began_us;
  memcpy(m->line, line.data, line.length);
  src->pending_bytes += sizeof *m + m->length;
  pileup_add(&src->network->pileup, id);
  if (sending.hops >= NETWORK_LONG_CHAIN)
    circling_add(&src->network->circling, m->link);
  const int is_early = dest->is_waiting && src->kind != ENDPOINT_CLIENT;
  heap_insert(is_early ? &dest->early : &dest->queue, &m->item, due_us);
  wait_for_next(dest);
  return 0;
}

static struct sending at_once(int64_t now_us, struct slice line)
{
  return (struct sending){now_us, now_us, now_us, line.length, 0};
}

int network_put_back(struct endpoint *src, struct endpoint *dest, uint64_t id, struct slice line)
{
  const int64_t now_us = src->network->schedule->now_us;
  return put(src, dest, id, line, at_once(now_us, line), now_us);
}

uint64_t network_hops(const struct endpoint *src, const struct endpoint *dest)
{
  const bool is_nodes = src->kind == ENDPOINT_NODE && dest->kind == ENDPOINT_NODE;
  return is_nodes ? src->network->delivered_hops + 1 : 0;
}

/* Queues a line between servers at its sender. */
static struct sending depart(struct endpoint *src, const struct endpoint *dest, struct slice line)
{
  struct network *n = src->network;
  const int64_t now_us = n->schedule->now_us;
  const uint64_t bytes =
    n->traffic ? traffic_send(n->traffic, src->place, dest->place, line) : line.length;
  const int is_instant = src == dest || n->is_fast;
  const int64_t began_us = is_instant ? now_us : links_pass_us(&src->uplink.out, now_us, 0);
  const int64_t left_us = is_instant ? now_us : links_pass_us(&src->uplink.out, now_us, bytes);
  const uint64_t hops = network_hops(src, dest);
  if (hops >= NETWORK_LONG_CHAIN) {
    n->chain_hops = hops;
    n->chain_us = now_us;
  }
  return (struct sending){now_us, began_us, left_us, bytes, hops};
}

int network_send(struct network *n, struct endpoint *src, struct endpoint *dest, struct slice line)
{
  if (line.length > 0 && line.data[line.length - 1] == '\n')
    line.length--;
  const int64_t now_us = n->schedule->now_us;
  const int is_clients = src->kind == ENDPOINT_CLIENT || dest->kind == ENDPOINT_CLIENT;
  const int is_nodes = src->kind == ENDPOINT_NODE && dest->kind == ENDPOINT_NODE;
  n->bytes += line.length;
  n->clients_bytes += src->kind == ENDPOINT_CLIENT ? line.length : 0;
  if (!is_clients && line.length > n->longest.length)
    n->longest = (struct network_longest){line.length, src, dest};
  if (n->observe != nullptr)
    n->observe(n->observe_ctx, src, dest, line);
  if (n->tap != nullptr)
    n->tap(n->tap_ctx, src, dest, line);
  const struct sending sending = is_clients ? at_once(now_us, line) : depart(src, dest, line);
  /* The journal has the message first, since `put` may drop it at once. */
  const uint64_t id = n->next_message_id++;
  n->fingerprint = hash_bytes(line.data, line.length, n->fingerprint ^ dest->index);
  journal_record(n, "send", id, src, line, sending.began_us - now_us);
  const enum drop_reason loss = is_clients ? DROP_NONE : network_draw_loss(n, src, dest);
  if (loss != DROP_NONE) {
    note_drop(n, (struct transit){id, src->place, dest->place, sending.bytes, now_us}, loss);
  } else {
    const int64_t at_us =
      is_clients ? latency_client_due_us(src, dest) : latency_due_us(n, src, dest, sending.left_us);
    if (put(src, dest, id, line, sending, at_us) != 0)
      return -1;
  }
  /* Without memory there is no duplicate. */
  if (is_nodes && !network_is_spared(src, dest) && network_draw_fault(n, NETWORK_DUPLICATE))
    (void)put(src, dest, id, line, sending, latency_due_us(n, src, dest, sending.left_us));
  counts_for(n, src, dest)->sent++;
  return 0;
}
