/* Keys are found by hash in a map; the few that have the same hash are linked. */
#include "store/log.h"

#include "base/hash.h"
#include "base/map.h"
#include "wire/number.h"

#include <stdlib.h>
#include <string.h>

struct key {
  struct key *same_hash;
  struct key *previous;   /* the one that came before it */
  struct entries entries; /* without a store */
  struct places places;   /* with one */
  int64_t committed;      /* -1: none */
  int64_t start;
  uint64_t value_bytes; /* of its places */
  size_t length;
  char name[];
};

/* How to take back one change. */
struct note {
  struct key *key;
  enum log_kind kind;
  int64_t offset;         /* of the new entry; or the earlier committed or start offset */
  struct entries trimmed; /* the entries that a new start has removed */
};

enum { KEY_TEXT_BYTES = 16, KEPT_NOTES_BYTES = 4096 };

struct log {
  struct map keys; /* hash -> the newest key that has it */
  struct key *newest;
  size_t key_count;
  size_t total;               /* entries */
  size_t bytes;               /* of all keys */
  void (*changed)(void *ctx); /* or NULL */
  void *ctx;
  struct log_store *store; /* or NULL */
  size_t offset_count;     /* committed and start offsets */
  uint64_t live_bytes;     /* with a store: see log_live */
  size_t text_bytes;       /* without one: see log_text_bytes */
  bool has_notes;          /* whether it is between log_begin and log_end */
  struct bytes notes;      /* an array of struct note */
};

struct log *log_new(void)
{
  return calloc(1, sizeof(struct log));
}

void log_free(struct log *l)
{
  if (l == nullptr)
    return;
  (void)log_end(l, false);
  bytes_free(&l->notes);
  for (struct key *k = l->newest, *previous; k != nullptr; k = previous) {
    previous = k->previous;
    entries_free(&k->entries);
    places_free(&k->places);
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

static size_t count_of(const struct key *k)
{
  return k->entries.count + k->places.count;
}

static uint64_t hash_of(struct slice name)
{
  return hash_bytes(name.data, name.length, 0);
}

static struct key *find(const struct log *l, struct slice name)
{
  struct key *k = map_get(&l->keys, hash_of(name));
  while (k != nullptr && !slice_equal(name_of(k), name))
    k = k->same_hash;
  return k;
}

/* Finds a key, or makes it. Returns NULL on out of memory. */
static struct key *need(struct log *l, struct slice name)
{
  struct key *k = find(l, name);
  if (k != nullptr)
    return k;
  uint64_t hash = hash_of(name);
  k = calloc(1, sizeof *k + name.length);
  if (k == nullptr)
    return nullptr;
  k->committed = -1;
  k->length = name.length;
  if (name.length > 0)
    memcpy(k->name, name.data, name.length);
  k->same_hash = map_get(&l->keys, hash);
  if (map_set(&l->keys, hash, k) != 0) {
    free(k);
    return nullptr;
  }
  k->previous = l->newest;
  l->newest = k;
  l->key_count++;
  l->bytes += sizeof *k + name.length;
  l->text_bytes += KEY_TEXT_BYTES + name.length;
  return k;
}

/* Undoes `need` after a change that did not happen. Only the newest key can be blank. */
static void forget_if_blank(struct log *l, struct key *k)
{
  if (count_of(k) > 0 || k->committed >= 0 || k->start > 0)
    return;
  uint64_t hash = hash_of(name_of(k));
  (void)map_remove(&l->keys, hash);
  if (k->same_hash != nullptr)
    (void)map_set(&l->keys, hash, k->same_hash); /* there is room */
  l->newest = k->previous;
  l->key_count--;
  l->bytes -= sizeof *k + k->length;
  l->text_bytes -= KEY_TEXT_BYTES + k->length;
  free(k);
}

size_t log_key_count(const struct log *l)
{
  return l->key_count;
}

void log_keys(const struct log *l, struct slice *out)
{
  size_t count = 0;
  for (const struct key *k = l->newest; k != nullptr; k = k->previous)
    out[count++] = name_of(k);
  qsort(out, count, sizeof *out, slice_compare);
}

/* --- entries ------------------------------------------------------------------------ */

static int64_t last_of(const struct key *k)
{
  if (k->places.count > 0)
    return k->places.last;
  return k->entries.count > 0 ? entries_last(&k->entries) : k->start - 1;
}

/* These two return as log_insert. */
static int add_entry(struct log *l, struct key *k, int64_t offset, struct slice value)
{
  struct slice old;
  const size_t before = k->entries.size_bytes, length = k->entries.text_bytes;
  const int result = entries_insert(&k->entries, offset, value, &old);
  l->bytes += k->entries.size_bytes - before;
  l->text_bytes += k->entries.text_bytes - length;
  if (result == 0)
    return slice_equal(old, value) ? 0 : LOG_CONFLICT;
  return result < 0 ? LOG_NO_MEMORY : 1;
}

static int add_place(struct log *l, struct key *k, int64_t offset, struct slice value,
                     struct place **place)
{
  struct slice old;
  const struct place *same = places_get(&k->places, offset);
  if (same != nullptr) {
    if (l->store->read(l->store, name_of(k), same, 1, &old) != 0)
      return LOG_UNREADABLE;
    return slice_equal(old, value) ? 0 : LOG_CONFLICT;
  }
  const size_t before = k->places.size_bytes;
  *place = places_add(&k->places, offset);
  l->bytes += k->places.size_bytes - before;
  if (*place == nullptr)
    return LOG_NO_MEMORY;
  (*place)->value_bytes = (uint32_t)value.length;
  k->value_bytes += value.length;
  l->live_bytes += k->length + value.length;
  return 1;
}

/* Counts a key's first committed or start offset. Later ones replace it. */
static void count_offset(struct log *l, const struct key *k)
{
  l->offset_count++;
  l->live_bytes += k->length;
}

static void trim(struct log *l, struct key *k, int64_t start)
{
  l->bytes -= k->entries.size_bytes + k->places.size_bytes;
  l->total -= count_of(k);
  l->text_bytes -= k->entries.text_bytes;
  entries_trim(&k->entries, start);
  l->text_bytes += k->entries.text_bytes;
  const size_t places = k->places.count;
  const uint64_t value_bytes = places_trim(&k->places, start);
  k->value_bytes -= value_bytes;
  l->live_bytes -= value_bytes + (uint64_t)(places - k->places.count) * k->length;
  if (k->start == 0)
    count_offset(l, k);
  l->bytes += k->entries.size_bytes + k->places.size_bytes;
  l->total += count_of(k);
  k->start = start;
}

/* Changes a key in memory. Returns 1; or 0 if nothing has changed, or a log_failure, and then a new
 * key is gone. */
ALWAYS_INLINE int apply(struct log *l, struct key *k, const struct log_record *r,
                        struct place **place)
{
  int result = 1;
  if (r->kind == LOG_ENTRY && r->offset >= k->start) {
    result = l->store == nullptr ? add_entry(l, k, r->offset, r->value)
                                 : add_place(l, k, r->offset, r->value, place);
    l->total += result == 1;
  } else if (r->kind == LOG_COMMIT && r->offset > k->committed) {
    if (k->committed < 0)
      count_offset(l, k);
    k->committed = r->offset;
  } else if (r->kind == LOG_START && r->offset > k->start) {
    trim(l, k, r->offset);
  } else {
    result = 0;
  }
  if (result != 1)
    forget_if_blank(l, k);
  return result;
}

/* Prepares the note of a change, and the room for it. Returns 0, or -1 on out of memory. */
static int prepare_note(struct log *l, struct key *k, const struct log_record *r, struct note *note)
{
  *note = (struct note){k, r->kind, r->offset, {}};
  if (r->kind != LOG_ENTRY)
    note->offset = r->kind == LOG_COMMIT ? k->committed : k->start;
  struct slice same;
  for (struct entries_range one = {};
       r->kind == LOG_START && (one = entries_find(&k->entries, one.next, r->offset, 1)).count > 0;)
    if (entries_insert(&note->trimmed, one.next - 1, entries_value(one), &same) < 0)
      return -1;
  return bytes_reserve(&l->notes, sizeof *note);
}

/* As apply, with a note. */
static int apply_with_note(struct log *l, struct key *k, const struct log_record *r)
{
  struct note note;
  struct place *no_place;
  int result = LOG_NO_MEMORY;
  if (prepare_note(l, k, r, &note) == 0)
    result = apply(l, k, r, &no_place);
  else
    forget_if_blank(l, k);
  if (result == 1)
    (void)bytes_append(&l->notes, &note, sizeof note);
  else
    entries_free(&note.trimmed);
  return result;
}

/* As apply, and in the store too. */
ALWAYS_INLINE int change(struct log *l, struct key *k, enum log_kind kind, int64_t offset,
                         struct slice value)
{
  struct place *place = nullptr;
  if (l->store != nullptr && l->store->reserve(l->store, k->length + value.length) != 0) {
    forget_if_blank(l, k);
    return LOG_NO_MEMORY;
  }
  const struct log_record r = {kind, offset, name_of(k), value};
  const int result = l->has_notes ? apply_with_note(l, k, &r) : apply(l, k, &r, &place);
  if (result == 1 && l->store != nullptr)
    l->store->write(l->store, &r, place);
  if (result == 1 && l->changed != nullptr)
    l->changed(l->ctx);
  return result;
}

int log_insert(struct log *l, struct slice key, int64_t offset, struct slice value)
{
  struct key *k = need(l, key);
  return k == nullptr ? LOG_NO_MEMORY : change(l, k, LOG_ENTRY, offset, value);
}

int64_t log_append(struct log *l, struct slice key, struct slice value)
{
  struct key *k = need(l, key);
  if (k == nullptr)
    return LOG_NO_MEMORY;
  int64_t last = last_of(k);
  if (last == LOG_OFFSET_MAX)
    return LOG_FULL;
  return change(l, k, LOG_ENTRY, last + 1, value) == 1 ? last + 1 : LOG_NO_MEMORY;
}

static int64_t raise_offset(struct log *l, struct slice key, enum log_kind kind, int64_t offset)
{
  struct key *k = need(l, key);
  if (k == nullptr)
    return LOG_NO_MEMORY;
  const int64_t before = kind == LOG_COMMIT ? k->committed : k->start;
  if (change(l, k, kind, offset, SLICE("")) < 0)
    return LOG_NO_MEMORY;
  return offset > before ? offset : before;
}

int64_t log_commit(struct log *l, struct slice key, int64_t offset)
{
  return raise_offset(l, key, LOG_COMMIT, offset);
}

int64_t log_trim(struct log *l, struct slice key, int64_t start)
{
  return raise_offset(l, key, LOG_START, start);
}

void log_watch(struct log *l, void (*changed)(void *ctx), void *ctx)
{
  l->changed = changed;
  l->ctx = ctx;
}

/* --- going back ----------------------------------------------------------------------- */

void log_begin(struct log *l)
{
  l->has_notes = true;
}

static void remove_entry(struct log *l, struct key *k, int64_t offset)
{
  const struct entries before = k->entries;
  entries_remove(&k->entries, offset);
  l->bytes -= before.size_bytes - k->entries.size_bytes;
  l->text_bytes -= before.text_bytes - k->entries.text_bytes;
  l->total--;
}

static int take_back(struct log *l, const struct note *note)
{
  struct key *k = note->key;
  if (note->kind == LOG_ENTRY)
    remove_entry(l, k, note->offset);
  else if (note->kind == LOG_COMMIT)
    k->committed = note->offset;
  else
    k->start = note->offset;
  for (struct entries_range one = {};
       (one = entries_find(&note->trimmed, one.next, INT64_MAX, 1)).count > 0; l->total++)
    if (add_entry(l, k, one.next - 1, entries_value(one)) < 0)
      return -1;
  forget_if_blank(l, k); /* the notes go backwards, so a key that they have made is the newest */
  return 0;
}

int log_end(struct log *l, bool is_undone)
{
  int result = 0;
  while (l->notes.length > 0) {
    struct note note;
    l->notes.length -= sizeof note;
    memcpy(&note, l->notes.data + l->notes.length, sizeof note);
    if (is_undone && result == 0)
      result = take_back(l, &note);
    entries_free(&note.trimmed);
  }
  bytes_trim(&l->notes, KEPT_NOTES_BYTES);
  l->has_notes = false;
  return result;
}

/* --- values outside of memory --------------------------------------------------------- */

void log_use_store(struct log *l, struct log_store *store)
{
  l->store = store;
}

int64_t log_restore(struct log *l, const struct log_record *r, struct place **place)
{
  struct key *k = need(l, r->key);
  *place = nullptr;
  return k == nullptr ? LOG_NO_MEMORY : apply(l, k, r, place);
}

int log_needs(const struct log *l, const struct log_record *r, struct place **place)
{
  const struct key *k = find(l, r->key);
  *place = nullptr;
  if (k == nullptr)
    return 0;
  if (r->kind != LOG_ENTRY)
    return r->offset == (r->kind == LOG_COMMIT ? k->committed : k->start);
  *place = places_get(&k->places, r->offset);
  return *place != nullptr;
}

struct log_live log_live(const struct log *l)
{
  return (struct log_live){l->total + l->offset_count, l->live_bytes};
}

struct log_live log_live_entries(const struct log *l, struct slice key)
{
  const struct key *k = find(l, key);
  if (k == nullptr)
    return (struct log_live){};
  return (struct log_live){k->places.count, k->value_bytes + k->places.count * k->length};
}

/* Finds from the index alone how many entries a query returns, and the length of their text. */
static size_t count_stored(const struct key *k, struct log_query query, uint64_t *bytes)
{
  size_t count = 0, digits = 1, left;
  uint64_t power = 10; /* the lowest offset with more digits */
  *bytes = 0;
  for (const struct place *p; (p = places_from(&k->places, query.from, &left)) != nullptr;)
    for (; left > 0; left--, p++, count++) {
      for (; (uint64_t)p->offset >= power; power *= 10)
        digits++;
      const uint64_t more = (count > 0) + digits + p->value_bytes + 3;
      if (count == query.max || p->offset >= query.below ||
          (count > 0 && *bytes + more > query.max_bytes))
        return count;
      *bytes += more;
      query.from = p->offset + 1;
    }
  return count;
}

/* There must be room in `text`. */
static void append_pair(struct bytes *text, int64_t offset, struct slice value)
{
  char *at = text->data + text->length;
  if (text->length > 0)
    *at++ = ',';
  *at++ = '[';
  at += number_write_int(at, offset);
  *at++ = ',';
  memcpy(at, value.data, value.length);
  at[value.length] = ']';
  text->length = (size_t)(at - text->data) + value.length + 1;
}

static int read_stored(struct log_store *store, const struct key *k, struct log_query query,
                       struct bytes *text, struct entries_range *out)
{
  uint64_t bytes;
  const size_t count = count_stored(k, query, &bytes);
  if (bytes > store->max_bytes)
    return LOG_TOO_LARGE;
  if (bytes_reserve(text, (size_t)bytes) != 0)
    return LOG_NO_MEMORY;
  while (out->count < count) {
    size_t left;
    const struct place *p = places_from(&k->places, out->next, &left);
    if (left > count - out->count)
      left = count - out->count;
    for (struct slice value; left > 0; left--, p++) {
      if (store->read(store, name_of(k), p, left, &value) != 0)
        return LOG_UNREADABLE;
      append_pair(text, p->offset, value);
      *out = (struct entries_range){bytes_slice(text), out->count + 1, p->offset + 1};
    }
  }
  return 0;
}

/* --- reading ------------------------------------------------------------------------- */

struct log_key log_key(const struct log *l, struct slice name)
{
  const struct key *k = find(l, name);
  if (k == nullptr)
    return (struct log_key){.last = -1, .committed = -1};
  return (struct log_key){
    .last = last_of(k),
    .committed = k->committed,
    .start = k->start,
    .count = count_of(k),
  };
}

int log_has_below(const struct log *l, struct slice key, int64_t offset)
{
  const struct key *k = find(l, key);
  if (k == nullptr)
    return 0;
  size_t count;
  const struct place *first = places_from(&k->places, 0, &count);
  return first != nullptr ? first->offset < offset
                          : entries_find(&k->entries, 0, offset, 1).count > 0;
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
  if (k != nullptr && l->store != nullptr)
    return read_stored(l->store, k, query, text, out);
  while (k != nullptr) {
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

size_t log_text_bytes(const struct log *l)
{
  return l->text_bytes;
}

size_t log_bytes(const struct log *l)
{
  enum { SLOT_BYTES = sizeof(uint64_t) + sizeof(void *) }; /* of the map */
  return sizeof *l + l->keys.capacity * SLOT_BYTES + l->bytes + l->notes.capacity;
}
