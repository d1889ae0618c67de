#include "sim/recorder/snapshot_changes.h"

#include "base/hash.h"

enum { MAX_CHANGED_FIELDS = 3, VALUE_BYTES = 100 };

struct comparison {
  const struct snapshot *before, *after;
  struct bytes path, value;
  void (*fn)(void *ctx, struct snapshot_change change);
  void *ctx;
  int result;
};

static bool is_same_atom(struct snapshot_atom a, struct snapshot_atom b)
{
  return a.type == b.type && a.bits == b.bits;
}

static bool is_same(const struct snapshot_entry *a, const struct snapshot_entry *b)
{
  for (size_t i = 0; i < a->span; i++)
    if (a[i].span != b[i].span || a[i].count != b[i].count || !is_same_atom(a[i].key, b[i].key) ||
        !is_same_atom(a[i].value, b[i].value))
      return false;
  return true;
}

static void report(struct comparison *c, struct snapshot_change change)
{
  change.path = bytes_slice(&c->path);
  change.value = bytes_slice(&c->value);
  if (c->result == 0)
    c->fn(c->ctx, change);
  c->value.length = 0;
}

/* Reports that the current path has the new value `e`, or is now nil if `e` is NULL. */
static void report_value(struct comparison *c, const struct snapshot_entry *e, uint64_t field)
{
  c->result |= e == nullptr ? bytes_append_slice(&c->value, SLICE("nil"))
                            : snapshot_print(c->after, e, VALUE_BYTES, &c->value);
  report(c, (struct snapshot_change){.field = field});
}

static void report_added(struct comparison *c, const struct snapshot_entry *set, uint32_t added)
{
  const uint32_t known = added < set->span ? added : set->span - 1;
  for (uint32_t at = set->span - known; at < set->span; at++) {
    c->result |= bytes_append_slice(&c->value, slice_of(c->value.length > 0 ? ", " : ""));
    c->result |= snapshot_print(c->after, set + at, VALUE_BYTES, &c->value);
  }
  if (known < added)
    c->result |= bytes_format(&c->value, " and %lu more", (unsigned long)(added - known));
  report(c, (struct snapshot_change){.is_added = true, .field = set->value.bits});
}

static uint64_t key_of(const struct snapshot_entry *e)
{
  return hash_u64(e->key.bits) + e->key.type;
}

/* The fields in which two tables differ. An entry is NULL on the side that lacks the field. */
struct pairs {
  const struct snapshot_entry *old[MAX_CHANGED_FIELDS], *new[MAX_CHANGED_FIELDS];
  size_t count; /* all differences, which may be more than the arrays hold */
};

static void add_pair(struct pairs *p, const struct snapshot_entry *old,
                     const struct snapshot_entry *new)
{
  if (p->count < MAX_CHANGED_FIELDS) {
    p->old[p->count] = old;
    p->new[p->count] = new;
  }
  p->count++;
}

/* Returns the fields that differ between two snapshots of a table. A field that is missing from a
 * truncated snapshot is not reported, because it may be in the omitted part. */
static struct pairs changed_fields(struct comparison *c, const struct snapshot_entry *old,
                                   const struct snapshot_entry *new)
{
  struct pairs changed = {};
  struct map unmatched = {};
  for (const struct snapshot_entry *e = old + 1; e < old + old->span; e += e->span)
    c->result |= map_set(&unmatched, key_of(e), (void *)(uintptr_t)e);
  for (const struct snapshot_entry *e = new + 1; e < new + new->span; e += e->span) {
    const struct snapshot_entry *match = map_remove(&unmatched, key_of(e));
    if (match == nullptr ? !old->value.is_cut : !is_same(match, e))
      add_pair(&changed, match, e);
  }
  for (const struct snapshot_entry *e = old + 1; e < old + old->span; e += e->span)
    if (!new->value.is_cut && map_get(&unmatched, key_of(e)) != nullptr)
      add_pair(&changed, e, nullptr);
  map_free(&unmatched);
  return changed;
}

// NOLINTNEXTLINE(misc-no-recursion): SNAPSHOT_DEPTH ends it
static void compare(struct comparison *c, const struct snapshot_entry *old,
                    const struct snapshot_entry *new, uint64_t field)
{
  if (old == nullptr || new == nullptr || !is_same_atom(old->value, new->value)) {
    report_value(c, new, field);
    return;
  }
  if (new->value.type == SNAPSHOT_SET && new->count > old->count) {
    report_added(c, new, new->count - old->count);
    return;
  }
  const struct pairs changed = changed_fields(c, old, new);
  if (changed.count > MAX_CHANGED_FIELDS || (new->value.type == SNAPSHOT_LOG && new->span == 1)) {
    report_value(c, new, new->value.bits);
    return;
  }
  const size_t length = c->path.length;
  for (size_t i = 0; i < changed.count; i++) {
    c->result |= changed.new[i] != nullptr
                   ? snapshot_print_index(c->after, changed.new[i], &c->path)
                   : snapshot_print_index(c->before, changed.old[i], &c->path);
    const uint64_t key = key_of(changed.new[i] != nullptr ? changed.new[i] : changed.old[i]);
    compare(c, changed.old[i], changed.new[i], new->value.bits ^ key);
    c->path.length = length;
  }
}

int snapshot_changes(const struct snapshot *before, const struct snapshot *after,
                     void (*fn)(void *ctx, struct snapshot_change change), void *ctx)
{
  struct comparison c = {.before = before, .after = after, .fn = fn, .ctx = ctx};
  const struct snapshot_entry *old = before->entries.length > 0 ? snapshot_root(before) : nullptr;
  if (old != nullptr && is_same(old, snapshot_root(after)))
    return 0;
  c.result = bytes_reserve(&c.path, 1);
  compare(&c, old, snapshot_root(after), 0);
  bytes_free(&c.path);
  bytes_free(&c.value);
  return c.result;
}
