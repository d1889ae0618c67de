#include "node/disk/reserve.h"

#include "node/disk/durable_data.h"

enum {
  RESERVE_BYTES = 128 << 10,
  STORED_BYTES_PER_BYTE = 4, /* of a request; escapes, keys and headers make it longer on disk */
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
}

/* --- the store's copies --------------------------------------------------------------------- */

static uint64_t minus(uint64_t a, uint64_t b)
{
  return a > b ? a - b : 0;
}

/* Returns the free space that the store needs for its copies, with a margin for the changes that
 * come before and during them. It needs none unless it has an object that compacts itself. */
static uint64_t needed_bytes(const struct node *n)
{
  const struct reserve *r = &n->gate.reserve;
  if (r->copy_bytes + r->waste_bytes == 0)
    return 0;
  const uint64_t live_bytes = minus(wal_live_bytes(&n->gate.store.log->wal), r->waste_bytes);
  return r->copy_bytes + live_bytes + live_bytes / 8 + RESERVE_BYTES;
}

/* Returns the free space below which compactions begin, so that clients are seldom refused. */
static uint64_t near_bytes(const struct node *n)
{
  return needed_bytes(n) + needed_bytes(n) / 32 + RESERVE_BYTES;
}

/* Whether the store's file leaves less free space than that, even once its garbage has gone. */
static bool leaves_less_than(const struct node *n, uint64_t bytes)
{
  const uint64_t room_bytes = n->gate.reserve.room_bytes;
  if (room_bytes >= bytes)
    return false;
  const struct wal *w = &n->gate.store.log->wal;
  return room_bytes + compaction_gain_bytes(w, room_bytes) < bytes;
}

void reserve_note_store(struct node *n, uint64_t copy_bytes, uint64_t waste_bytes)
{
  n->gate.reserve.copy_bytes = copy_bytes;
  n->gate.reserve.waste_bytes = waste_bytes;
  n->gate.store.log->compaction.wanted_room_bytes = needed_bytes(n) > 0 ? near_bytes(n) : 0;
}

bool reserve_is_near(struct node *n)
{
  measure(n);
  return leaves_less_than(n, near_bytes(n));
}

bool reserve_can_compact(struct node *n, uint64_t live_bytes, uint64_t waste_bytes)
{
  const struct wal *w = &n->gate.store.log->wal;
  const uint64_t file_copy_bytes = minus(wal_live_bytes(w), waste_bytes);
  /* A rewrite that is under way would copy the waste, and the object's copy too. */
  const uint64_t rewrite_bytes = w->state == WAL_IDLE ? 0 : waste_bytes + live_bytes;
  measure(n);
  return n->gate.reserve.room_bytes >=
         live_bytes + file_copy_bytes + rewrite_bytes + RESERVE_REMOVAL_BYTES;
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
    report(n, leaves_less_than(n, needed_bytes(n)) ? full_store : nullptr);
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
