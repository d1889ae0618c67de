#include "store/dict.h"

#include "wire/json_read.h"
#include "wire/json_write.h"

static const char no_memory[] = "out of memory";

/* A key that is noted although its change then fails does no harm: its present value is written. */
static int put(struct dict *d, struct slice key, struct slice text, bool is_noted)
{
  struct btree_item *item = btree_item_new(d->pool, key, text);
  if (item == nullptr)
    return -1;
  int result = is_noted ? btree_put(d->pool, &d->changed, item) : 0;
  if (result == 0)
    result = btree_put(d->pool, &d->items, item);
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
  if (d->notes_changes && btree_put(d->pool, &d->changed, old) != 0)
    return -1;
  return btree_remove(d->pool, &d->items, key);
}

void dict_clear(struct dict *d)
{
  btree_clear(d->pool, &d->items);
  btree_clear(d->pool, &d->changed);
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
