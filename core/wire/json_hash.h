/* json_hash.h - hashes that ignore order. Nodes of different releases compare them, so they must
 * not change. */
#ifndef HEARSAY_WIRE_JSON_HASH_H
#define HEARSAY_WIRE_JSON_HASH_H

#include "base/bytes.h"

#include <stdint.h>

/* Hashes a text, whatever the order of its words. The punctuation of JSON separates them, as do its
 * escapes and the usual marks between fields. */
uint64_t json_hash_words(struct slice text);

/* Hashes a JSON text. The order of keys, of items and of a string's words does not count, nor do
 * empty arrays and objects, nor the spelling of a number. A string that is the text of an array or
 * object is hashed as JSON too.
 *
 * If the members or items of a value are spread over several texts, their hashes add up to that of
 * the whole. With `splits_items` that also holds for the values inside an item; then it does not
 * count which item has which value.
 *
 * Returns NULL, or why it has failed. O(length). */
const char *json_hash(struct slice text, int splits_items, uint64_t *out);

#endif
