/* Keys are found by hash in a map; the few that have the same hash are linked. */
#include "store/log.h"

#include "base/hash.h"
#include "base/map.h"

#include <stdlib.h>
#include <string.h>

struct key {
  struct key *same_hash;
  struct key *previous; /* the one that came before it */
  struct entries entries;
  int64_t committed; /* -1: none */
  int64_t start;
  size_t length;
  char name[];
};

struct log {
  struct map keys; /* hash -> the newest key that has it */
  struct key *newest;
  size_t key_count;
  size_t total;                                           /* entries */
  size_t bytes;                                           /* of all keys */
  void (*changed)(void *ctx, const struct log_record *r); /* or NULL */
  void *ctx;
};

struct log *log_new(void)
{
  return calloc(1, sizeof(struct log));
}

void log_free(struct log *l)
{
  if (l == NULL)
    return;
  for (struct key *k = l->newest, *previous; k != NULL; k = previous) {
    previous = k->previous;
    entries_free(&k->entries);
    free(k);
  }
  map_free(&l->keys);
  free(l);
}

/* --- keys ------------------------------------------------------------------------- */

static struct slice name_of(const struct key *k)
{
  return (struct slice){k->name, k->length};
}

static uint64_t hash_of(struct slice name)
{
  return hash_bytes(name.data, name.length, 0);
}

static struct key *find(const struct log *l, struct slice name)
{
  struct key *k = map_get(&l->keys, hash_of(name));
  while (k != NULL && !slice_equal(name_of(k), name))
    k = k->same_hash;
  return k;
}

/* Finds a key, or makes it. Returns NULL on out of memory. */
static struct key *need(struct log *l, struct slice name)
{
  struct key *k = find(l, name);
  if (k != NULL)
    return k;
  uint64_t hash = hash_of(name);
  k = calloc(1, sizeof *k + name.length);
  if (k == NULL)
    return NULL;
  k->committed = -1;
  k->length = name.length;
  if (name.length > 0)
    memcpy(k->name, name.data, name.length);
  k->same_hash = map_get(&l->keys, hash);
  if (map_set(&l->keys, hash, k) != 0) {
    free(k);
    return NULL;
  }
  k->previous = l->newest;
  l->newest = k;
  l->key_count++;
  l->bytes += sizeof *k + name.length;
  return k;
}

/* Undoes `need` after a change that did not happen. Only the newest key can be blank. */
static void forget_if_blank(struct log *l, struct key *k)
{
  if (k->entries.count > 0 || k->committed >= 0 || k->start > 0)
    return;
  uint64_t hash = hash_of(name_of(k));
  (void)map_remove(&l->keys, hash);
  if (k->same_hash != NULL)
    (void)map_set(&l->keys, hash, k->same_hash); /* there is room */
  l->newest = k->previous;
  l->key_count--;
  l->bytes -= sizeof *k + k->length;
  free(k);
}

size_t log_key_count(const struct log *l)
{
  return l->key_count;
}

void log_keys(const struct log *l, struct slice *out)
{
  size_t count = 0;
  for (const struct key *k = l->newest; k != NULL; k = k->previous)
    out[count++] = name_of(k);
  qsort(out, count, sizeof *out, slice_compare);
}

/* --- entries ------------------------------------------------------------------------ */

static int64_t last_of(const struct key *k)
{
  return k->entries.count > 0 ? entries_last(&k->entries) : k->start - 1;
}

static void tell(struct log *l, enum log_kind kind, const struct key *k, int64_t offset,
                 struct slice value)
{
  if (l->changed != NULL)
    l->changed(l->ctx, &(struct log_record){kind, offset, name_of(k), value});
}

static int insert(struct log *l, struct key *k, int64_t offset, struct slice value)
{
  struct slice old;
  if (offset < k->start)
    return 0;
  const size_t before = k->entries.size_bytes;
  const int result = entries_insert(&k->entries, offset, value, &old);
  l->bytes += k->entries.size_bytes - before;
  if (result == 0)
    return slice_equal(old, value) ? 0 : LOG_CONFLICT;
  if (result < 0) {
    forget_if_blank(l, k);
    return LOG_NO_MEMORY;
  }
  l->total++;
  tell(l, LOG_ENTRY, k, offset, value);
  return 1;
}

int log_insert(struct log *l, struct slice key, int64_t offset, struct slice value)
{
  struct key *k = need(l, key);
  return k == NULL ? LOG_NO_MEMORY : insert(l, k, offset, value);
}

int64_t log_append(struct log *l, struct slice key, struct slice value)
{
  struct key *k = need(l, key);
  if (k == NULL)
    return LOG_NO_MEMORY;
  int64_t last = last_of(k);
  if (last == LOG_OFFSET_MAX)
    return LOG_FULL;
  return insert(l, k, last + 1, value) == 1 ? last + 1 : LOG_NO_MEMORY;
}

int64_t log_commit(struct log *l, struct slice key, int64_t offset)
{
  struct key *k = need(l, key);
  if (k == NULL)
    return LOG_NO_MEMORY;
  if (offset > k->committed) {
    k->committed = offset;
    tell(l, LOG_COMMIT, k, offset, SLICE(""));
  }
  return k->committed;
}

int64_t log_trim(struct log *l, struct slice key, int64_t start)
{
  struct key *k = need(l, key);
  if (k == NULL)
    return LOG_NO_MEMORY;
  if (start <= k->start) {
    start = k->start;
    forget_if_blank(l, k);
    return start;
  }
  const struct entries before = k->entries;
  entries_trim(&k->entries, start);
  l->bytes -= before.size_bytes - k->entries.size_bytes;
  l->total -= before.count - k->entries.count;
  k->start = start;
  tell(l, LOG_START, k, start, SLICE(""));
  return start;
}

int64_t log_apply(struct log *l, const struct log_record *r)
{
  switch (r->kind) {
  case LOG_ENTRY:
    return log_insert(l, r->key, r->offset, r->value);
  case LOG_COMMIT:
    return log_commit(l, r->key, r->offset);
  case LOG_START:
    return log_trim(l, r->key, r->offset);
  }
  return LOG_CONFLICT;
}

void log_watch(struct log *l, void (*changed)(void *ctx, const struct log_record *r), void *ctx)
{
  l->changed = changed;
  l->ctx = ctx;
}

int log_each(const struct log *l, int (*take)(void *ctx, const struct log_record *r), void *ctx)
{
  int result = 0;
  for (const struct key *k = l->newest; k != NULL && result == 0; k = k->previous) {
    struct log_record r = {LOG_START, k->start, name_of(k), SLICE("")};
    if (k->start > 0)
      result = take(ctx, &r);
    r.kind = LOG_COMMIT;
    r.offset = k->committed;
    if (result == 0 && k->committed >= 0)
      result = take(ctx, &r);
    r.kind = LOG_ENTRY;
    struct entries_range one = {0};
    for (size_t i = 0; i < k->entries.count && result == 0; i++) {
      one = entries_find(&k->entries, one.next, INT64_MAX, 1);
      r.offset = one.next - 1;
      r.value = entries_value(one);
      result = take(ctx, &r);
    }
  }
  return result;
}

/* --- reading ------------------------------------------------------------------------- */

struct log_key log_key(const struct log *l, struct slice name)
{
  const struct key *k = find(l, name);
  if (k == NULL)
    return (struct log_key){.last = -1, .committed = -1};
  return (struct log_key){
    .last = last_of(k),
    .committed = k->committed,
    .start = k->start,
    .count = k->entries.count,
  };
}

size_t log_total(const struct log *l)
{
  return l->total;
}

int log_read(const struct log *l, struct slice key, struct log_query query, struct bytes *text,
             struct entries_range *out)
{
  const struct key *k = find(l, key);
  *out = (struct entries_range){.next = query.from};
  while (k != NULL) {
    const size_t used = out->text.length + (out->count > 0);
    const struct entries_range all =
      entries_find(&k->entries, out->next, query.below, query.max - out->count);
    struct entries_range part =
      entries_fit(&k->entries, out->next, all, used < query.max_bytes ? query.max_bytes - used : 0);
    if (out->count == 0 && part.count == 0 && all.count > 0)
      part = entries_find(&k->entries, out->next, query.below, 1);
    if (part.count == 0)
      break;
    if (out->count == 0) {
      *out = part;
      continue;
    }
    if (text->length == 0 && bytes_append_slice(text, out->text) != 0)
      return LOG_NO_MEMORY;
    if (bytes_append_byte(text, ',') != 0 || bytes_append_slice(text, part.text) != 0)
      return LOG_NO_MEMORY;
    *out = (struct entries_range){bytes_slice(text), out->count + part.count, part.next};
  }
  return 0;
}

size_t log_bytes(const struct log *l)
{
  enum { SLOT_BYTES = sizeof(uint64_t) + sizeof(void *) }; /* of the map */
  return sizeof *l + l->keys.capacity * SLOT_BYTES + l->bytes;
}
