#include "node/disk/reserve.h"

#include "node/disk/durable_data.h"

enum {
  RESERVE_BYTES = 128 << 10,
  STORED_BYTES_PER_BYTE = 4, /* of a request; escapes, keys and headers make it longer on disk */
  MIN_GAIN_BYTES = 16 << 10, /* less is not worth a copy, even on a full disk */
  RECHECK_US = 1000000
};

static void measure(struct node *n)
{
  struct reserve *r = &n->gate.reserve;
  struct file *file = r->log->wal.current.file;
  if (r->is_measured && r->measured_us == n->now_us)
    return;
  r->is_measured = true;
  r->measured_us = n->now_us;
  r->taken_bytes = n->taken_bytes - (int64_t)n->line.length;
  r->room_bytes = file->vtable->room != nullptr ? file->vtable->room(file) : UINT64_MAX;
  const struct durable *store = n->gate.store.log;
  r->store_bytes = store != nullptr ? store->wal.current.bytes + store->wal.rewrite.next.bytes : 0;
}

void reserve_measure_again(struct node *n)
{
  n->gate.reserve.is_measured = false;
}

/* --- the store's copies --------------------------------------------------------------------- */

static uint64_t minus(uint64_t a, uint64_t b)
{
  return a > b ? a - b : 0;
}

/* Returns the free space that a new file of the store could take. The last measurement may be older
 * than the store's own writes. */
static uint64_t store_room_bytes(const struct node *n)
{
  const struct reserve *r = &n->gate.reserve;
  if (r->room_bytes == UINT64_MAX)
    return UINT64_MAX;
  return minus(r->room_bytes + r->store_bytes, n->gate.store.log->wal.current.bytes);
}

static uint64_t live_bytes(const struct node *n)
{
  return minus(wal_live_bytes(&n->gate.store.log->wal), n->gate.reserve.waste_bytes);
}

/* Whether the store lacks room for its copy and a margin, once its held changes and so many further
 * bytes are written. The margin takes the removals, and the error of our estimate. */
static bool is_short(const struct node *n, uint64_t further_bytes)
{
  if (!n->gate.reserve.covers_copy)
    return false;
  const struct wal_file *f = &n->gate.store.log->wal.current;
  const uint64_t live = live_bytes(n), held_bytes = wal_file_end(f) - f->bytes;
  return store_room_bytes(n) < live + live / 8 + RESERVE_BYTES + held_bytes + further_bytes;
}

static bool can_squeeze(const struct node *n)
{
  const struct wal *w = &n->gate.store.log->wal;
  const uint64_t live = live_bytes(n);
  return minus(wal_file_end(&w->current), live) > live / 16 + MIN_GAIN_BYTES &&
         store_room_bytes(n) >= live + RESERVE_CLEAR_BYTES && w->failure.text[0] == '\0';
}

void reserve_note_waste(struct node *n, uint64_t waste_bytes)
{
  n->gate.reserve.covers_copy = true;
  n->gate.reserve.waste_bytes = waste_bytes;
}

bool reserve_is_near(struct node *n, uint64_t piece_bytes)
{
  if (!n->gate.reserve.covers_copy)
    return false;
  measure(n);
  return is_short(n, STORED_BYTES_PER_BYTE * piece_bytes);
}

bool reserve_must_squeeze(struct node *n)
{
  measure(n);
  return is_short(n, 0) && can_squeeze(n);
}

bool reserve_can_compact(struct node *n, uint64_t object_bytes)
{
  /* A rewrite that is under way would copy the waste, and the object's copy too. */
  const bool is_idle = n->gate.store.log->wal.state == WAL_IDLE;
  const uint64_t rewrite_bytes = is_idle ? 0 : n->gate.reserve.waste_bytes + object_bytes;
  measure(n);
  return !is_short(n, object_bytes + rewrite_bytes);
}

/* --- refusing changes ----------------------------------------------------------------------- */

static void recheck(struct waiter *self)
{
  (void)reserve_is_reached((struct node *)((char *)self - offsetof(struct node, gate.reserve)));
}

/* Tells the log and the live host when the node begins to refuse changes, and when that ends. `why`
 * is a static text, or null. */
static void report(struct node *n, const char *why)
{
  struct reserve *r = &n->gate.reserve;
  if (why != nullptr && node_is_live(n) && r->recheck.item.sequence == 0) {
    r->recheck.wake = recheck; /* so that an idle node recovers too */
    heap_insert(&n->waiting, &r->recheck.item, n->now_us + RECHECK_US);
  }
  if (why == r->reported)
    return;
  r->reported = why;
  node_logf(n, "%s", why != nullptr ? why : "its disk has room again");
  const struct field_value problem =
    why != nullptr ? field_text(slice_of(why)) : (struct field_value){};
  node_declare(n, DECLARATION(DECLARE_PROBLEM, field_text(SLICE("the disk's reserve")), problem));
}

bool reserve_is_reached(struct node *n)
{
  static const char full_disk[] = "its disk is full, so changes get error 11. Free some room";
  static const char full_store[] = "its store needs the rest of its disk for compactions, so "
                                   "changes get error 11. Remove data, or free some room";
  const struct reserve *r = &n->gate.reserve;
  if (r->log == nullptr) {
    report(n, nullptr);
    return false;
  }
  measure(n);
  if (r->room_bytes < RESERVE_BYTES)
    report(n, full_disk);
  else
    report(n, is_short(n, 0) && !can_squeeze(n) ? full_store : nullptr);
  /* One turn may take more than the disk has left. That is no news for the operator. */
  const uint64_t turn_bytes = STORED_BYTES_PER_BYTE * (uint64_t)(n->taken_bytes - r->taken_bytes);
  return r->reported != nullptr || r->room_bytes < turn_bytes;
}

bool reserve_has_room(struct node *n, uint64_t bytes)
{
  if (n->gate.reserve.log == nullptr)
    return true;
  measure(n);
  return n->gate.reserve.room_bytes >= bytes;
}
