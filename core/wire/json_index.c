#include "wire/json_index.h"

#include "base/hash.h"

#include <stdlib.h>

void json_index_free(struct json_index *index)
{
  free(index->items);
  bytes_free(&index->text);
  map_free(&index->by_name);
  *index = (struct json_index){};
}

static uint64_t hash_of(struct slice name)
{
  return hash_bytes(name.data, name.length, 0);
}

const struct json_item *json_index_find(const struct json_index *index, struct slice name)
{
  const struct json_item *item = map_get(&index->by_name, hash_of(name));
  return item != nullptr && slice_equal(item->name, name) ? item : nullptr;
}

/* Reads the next item. The text must be valid. The item's name points into that text unless it has
 * escapes. Returns 1; 0 at the end; or -1 if a list has an item that is not a string. */
static int read_item(struct json_reader *r, bool is_list, struct json_item *item)
{
  const int more = is_list ? json_next(r, ']') : json_next_key(r, &item->name);
  if (more != 1)
    return more;
  const enum json_kind kind = json_peek(r);
  item->text.data = r->at;
  if (is_list ? kind != JSON_STRING || json_read_string(r, &item->name) != 0 : json_skip(r) != 0)
    return -1;
  item->text.length = (size_t)(r->at - item->text.data);
  return 1;
}

/* Counts the items of the index's text, and also stores them if `items` is allocated. Returns 0 or
 * -1. */
static int read_items(struct json_index *index, struct bytes *scratch)
{
  struct json_reader r;
  struct json_item item = {};
  int more;
  json_reader_init(&r, bytes_slice(&index->text), JSON_MAX_DEPTH, scratch);
  index->is_list = json_peek(&r) == JSON_ARRAY;
  if (json_enter(&r) != 0)
    return -1;
  for (; (more = read_item(&r, index->is_list, &item)) == 1; item.place++) {
    if (item.name.data < r.text || item.name.data > r.end)
      return -1; /* the name was decoded into the scratch buffer */
    if (index->items == nullptr)
      continue;
    index->items[item.place] = item;
    if (map_get(&index->by_name, hash_of(item.name)) != nullptr ||
        map_set(&index->by_name, hash_of(item.name), &index->items[item.place]) != 0)
      return -1;
  }
  index->count = item.place;
  return more;
}

/* Indexes the reader's next value. The reader is passed by value, so the caller's reader does not
 * advance. Returns 0 or -1. */
static int build(struct json_index *index, struct json_reader r)
{
  const enum json_kind kind = json_peek(&r);
  const char *begin = r.at;
  if ((kind != JSON_ARRAY && kind != JSON_OBJECT) || json_skip(&r) != 0 ||
      bytes_append(&index->text, begin, (size_t)(r.at - begin)) != 0 ||
      read_items(index, r.scratch) != 0)
    return -1;
  index->items = calloc(index->count + 1, sizeof *index->items);
  return index->items == nullptr ? -1 : read_items(index, r.scratch);
}

int json_index_take(struct json_index *index, struct slice text)
{
  struct json_reader r;
  struct bytes scratch = {};
  json_index_free(index);
  json_reader_init(&r, text, JSON_MAX_DEPTH, &scratch);
  const int result = build(index, r);
  bytes_free(&scratch);
  if (result != 0)
    json_index_free(index);
  index->has_reference = result == 0;
  return result;
}

int json_skip_text(struct json_reader *r, struct slice text)
{
  if (text.length > (size_t)(r->end - r->at) || memcmp(r->at, text.data, text.length) != 0)
    return 0;
  r->at += text.length; /* the closing bracket has matched, so the value ends here */
  return 1;
}

int json_index_skip(struct json_index *index, struct json_reader *r)
{
  if (index->text.length == 0 && build(index, *r) != 0) {
    json_index_free(index);
    return 0;
  }
  return json_skip_text(r, bytes_slice(&index->text)) ||
         (index->has_reference && json_skip_text(r, SLICE(JSON_INDEX_REFERENCE)));
}
