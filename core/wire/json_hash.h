/* json_hash.h - hashes that ignore order. Nodes of different releases compare them, so they must
 * not change. */
#ifndef HEARSAY_WIRE_JSON_HASH_H
#define HEARSAY_WIRE_JSON_HASH_H

#include "base/bytes.h"

#include <stdint.h>

/* Hashes a text, whatever the order of its words. The punctuation of JSON separates them, as do its
 * escapes and the usual marks between fields. */
uint64_t json_hash_words(struct slice text);

/* What a text is of the value that is compared. The hashes of a value's texts add up. */
enum json_share {
  JSON_SHARE_WHOLE,
  JSON_SHARE_MEMBERS, /* some members of an object. Each counts, even if its value is empty */
  /* Any of its scalars, each under its keys; or a string with any of its words. So it does not
   * count which item of an array has which value. */
  JSON_SHARE_ANY,
};

/* Hashes a JSON text. The order of keys, of items and of a string's words does not count, nor do
 * empty arrays and objects, nor the spelling of a number. A string that is the text of an array or
 * object is hashed as JSON too. An array's objects count as one if they have no key in common.
 *
 * Returns NULL, or why it has failed. O(length). */
const char *json_hash(struct slice text, enum json_share share, uint64_t *out);

#endif
