#include "store/dict.h"

#include "wire/json_read.h"
#include "wire/json_write.h"

static const char no_memory[] = "out of memory";

/* --- changes ---------------------------------------------------------------- */

static void copy_trees(struct dict *d)
{
  struct dict_history *h = d->history;
  if (h == nullptr || h->has_copy)
    return;
  h->items = btree_copy(&d->items);
  h->changed = btree_copy(&d->changed);
  h->has_copy = true;
}

/* Call this before a change of one key. Returns whether the history needs a note of it. */
static bool needs_note(struct dict *d)
{
  if (d->history != nullptr && d->history->count == DICT_NOTES)
    copy_trees(d);
  return d->history != nullptr && !d->history->has_copy;
}

/* `changed_count` is the count of that tree before the change. */
static void add_note(struct dict *d, struct btree_item *item, bool was_there, size_t changed_count)
{
  item->references++;
  d->history->notes[d->history->count++] =
    (struct dict_note){item, was_there, d->changed.count == changed_count};
}

/* A key that is noted although its change then fails does no harm: its present value is written. */
static int put(struct dict *d, struct slice key, struct slice text, bool is_noted)
{
  struct btree_item *item = btree_item_new(d->pool, key, text);
  if (item == nullptr)
    return -1;
  const bool has_note = needs_note(d);
  const size_t changed_count = d->changed.count;
  struct btree_item *old = nullptr;
  int result = is_noted ? btree_put(d->pool, &d->changed, item) : 0;
  if (result == 0)
    result = btree_exchange(d->pool, &d->items, item, has_note ? &old : nullptr);
  if (result == 0 && has_note)
    add_note(d, old != nullptr ? old : item, old != nullptr, changed_count);
  if (old != nullptr)
    btree_item_release(d->pool, old);
  btree_item_release(d->pool, item);
  return result;
}

int dict_set(struct dict *d, struct slice key, struct slice text)
{
  return put(d, key, text, d->notes_changes);
}

int dict_remove(struct dict *d, struct slice key)
{
  struct btree_item *old = btree_get(&d->items, key);
  if (old == nullptr)
    return 0;
  const bool has_note = needs_note(d);
  const size_t changed_count = d->changed.count;
  if (d->notes_changes && btree_put(d->pool, &d->changed, old) != 0)
    return -1;
  if (has_note)
    add_note(d, old, true, changed_count);
  return btree_remove(d->pool, &d->items, key);
}

void dict_clear(struct dict *d)
{
  copy_trees(d);
  btree_clear(d->pool, &d->items);
  btree_clear(d->pool, &d->changed);
}

/* --- going back ------------------------------------------------------------- */

void dict_begin(struct dict *d, struct dict_history *history)
{
  history->count = 0;
  history->has_copy = false;
  d->history = history;
}

static int take_back(struct dict *d, const struct dict_note *note)
{
  const struct slice key = btree_key(note->item);
  const int result = note->was_there ? btree_put(d->pool, &d->items, note->item)
                                     : btree_remove(d->pool, &d->items, key);
  return result != 0 || note->was_changed ? result : btree_remove(d->pool, &d->changed, key);
}

int dict_end(struct dict *d, bool is_undone)
{
  struct dict_history *h = d->history;
  int result = 0;
  d->history = nullptr;
  if (h->has_copy && is_undone) {
    dict_clear(d);
    d->items = h->items;
    d->changed = h->changed;
  } else if (h->has_copy) {
    btree_clear(d->pool, &h->items);
    btree_clear(d->pool, &h->changed);
  }
  while (h->count > 0) {
    const struct dict_note *note = &h->notes[--h->count];
    if (is_undone && take_back(d, note) != 0)
      result = -1;
    btree_item_release(d->pool, note->item);
  }
  return result;
}

/* --- pieces ----------------------------------------------------------------- */

static int write_change(const struct dict *d, struct slice key, struct bytes *out)
{
  const struct btree_item *item = btree_get(&d->items, key);
  if (bytes_append_byte(out, '[') != 0 || json_write_string(out, key) != 0)
    return -1;
  if (item != nullptr &&
      (bytes_append_byte(out, ',') != 0 || bytes_append_slice(out, btree_text(item)) != 0))
    return -1;
  return bytes_append_byte(out, ']');
}

int dict_write_piece(const struct dict *d, struct btree_cursor *keys, size_t enough_bytes,
                     struct bytes *out)
{
  if (bytes_append_byte(out, '[') != 0)
    return -1;
  for (bool is_first = true; is_first || out->length < enough_bytes; is_first = false) {
    const struct btree_item *item = btree_next(keys);
    if (item == nullptr)
      break;
    if ((!is_first && bytes_append_byte(out, ',') != 0) ||
        write_change(d, btree_key(item), out) != 0)
      return -1;
  }
  return bytes_append_byte(out, ']');
}

size_t dict_piece_bytes(const struct dict *d)
{
  return d->items.data_bytes + d->items.count * strlen("[\"\",],");
}

static int enter_array(struct json_reader *r)
{
  return json_peek(r) == JSON_ARRAY ? json_enter(r) : json_fail(r, r->at, "expected an array");
}

/* Reads the beginning of a change, and copies its key, which may be in the reader's buffer. */
static int read_key(struct json_reader *r, struct bytes *key)
{
  struct slice found;
  if (enter_array(r) != 0 || json_next(r, ']') != 1 || json_peek(r) != JSON_STRING ||
      json_read_string(r, &found) != 0)
    return json_fail(r, r->at, "expected a key");
  key->length = 0;
  if (bytes_reserve(key, 1) != 0 || bytes_append_slice(key, found) != 0)
    return json_fail(r, r->at, no_memory);
  return 0;
}

/* Applies the next change. Returns 0, or -1 with the error in the reader. */
static int load_change(struct dict *d, struct json_reader *r, struct bytes *key)
{
  const int has_value = read_key(r, key) == 0 ? json_next(r, ']') : -1;
  if (has_value < 0)
    return -1;
  int result;
  if (has_value) {
    const char *begin = r->at;
    if (json_skip(r) != 0)
      return -1;
    const struct slice text = {begin, (size_t)(r->at - begin)};
    if (json_next(r, ']') != 0)
      return json_fail(r, r->at, "expected the end of a change");
    result = put(d, bytes_slice(key), text, false);
  } else {
    result = btree_remove(d->pool, &d->items, bytes_slice(key));
  }
  return result == 0 ? 0 : json_fail(r, r->at, no_memory);
}

const char *dict_load_piece(struct dict *d, struct slice piece)
{
  struct bytes key = {}, scratch = {};
  struct json_reader r;
  json_reader_init(&r, piece, JSON_WIDE_DEPTH, &scratch);
  r.takes_wide = true;
  int result = enter_array(&r);
  while (result == 0 && json_next(&r, ']') == 1)
    result = load_change(d, &r, &key);
  bytes_free(&key);
  bytes_free(&scratch);
  return r.error != nullptr || json_end(&r) != 0 ? r.error : nullptr;
}
