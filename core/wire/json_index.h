/* json_index.h - a copy of a JSON list of strings, or of an object, in which each item can be found
 * in O(1) by its place or its name. An item's name is the string itself, or its key. */
#ifndef HEARSAY_WIRE_JSON_INDEX_H
#define HEARSAY_WIRE_JSON_INDEX_H

#include "base/map.h"
#include "wire/json_read.h"

struct json_item {
  size_t place; /* the item's position, starting at 0 */
  struct slice name;
  struct slice text; /* the JSON text of the member's value, or of the list's string */
};

/* A zero-initialised struct is an empty index. */
struct json_index {
  bool is_list;
  bool has_reference; /* whether JSON_INDEX_REFERENCE is accepted in place of its text */
  size_t count;
  struct json_item *items;

  /* private */
  struct bytes text;
  struct map by_name;
};

void json_index_free(struct json_index *index);

#define JSON_INDEX_REFERENCE "[\"(shared)\"]"

/* Fills an index from a text. From then on, json_index_skip accepts JSON_INDEX_REFERENCE in place
 * of that text. Returns 0, or -1 if the text cannot be indexed. */
[[nodiscard]] int json_index_take(struct json_index *index, struct slice text);

/* If the reader's next value is exactly `text`, which must be a list or an object, skips the value
 * and returns 1. Otherwise returns 0. */
int json_skip_text(struct json_reader *r, struct slice text);

/* Skips the reader's next value and returns 1, if that value is the index's text or the reference
 * to it. An empty index is first filled from that value. Returns 0, without advancing the reader,
 * if the value differs or cannot be indexed. A value cannot be indexed if it is invalid, if a name
 * has an escape or occurs twice, or if memory runs out. */
int json_index_skip(struct json_index *index, struct json_reader *r);

/* Returns the item with this name, or NULL if there is none. */
const struct json_item *json_index_find(const struct json_index *index, struct slice name);

#endif
