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

static void recheck(struct waiter *self)
{
  (void)reserve_is_reached((struct node *)((char *)self - offsetof(struct node, gate.reserve)));
}

/* Tells the log and the live host when the node begins to refuse changes, and when that ends. */
static void report(struct node *n, bool is_full)
{
  static const char why[] = "its disk is full, so changes get error 11. Free some room";
  struct reserve *r = &n->gate.reserve;
  if (is_full && node_is_live(n) && r->recheck.item.sequence == 0) {
    r->recheck.wake = recheck; /* so that an idle node recovers too */
    heap_insert(&n->waiting, &r->recheck.item, n->now_us + RECHECK_US);
  }
  if (is_full == r->is_reported)
    return;
  r->is_reported = is_full;
  node_logf(n, "%s", is_full ? why : "its disk has room again");
  const struct field_value problem = is_full ? field_text(slice_of(why)) : (struct field_value){};
  node_declare(n, DECLARATION(DECLARE_PROBLEM, field_text(SLICE("the disk's reserve")), problem));
}

bool reserve_is_reached(struct node *n)
{
  const struct reserve *r = &n->gate.reserve;
  if (r->log == nullptr) {
    report(n, false);
    return false;
  }
  measure(n);
  report(n, r->room_bytes < RESERVE_BYTES);
  /* One turn may take more than the disk has left. That is no news for the operator. */
  const uint64_t turn_bytes = STORED_BYTES_PER_BYTE * (uint64_t)(n->taken_bytes - r->taken_bytes);
  return r->is_reported || r->room_bytes < turn_bytes;
}
