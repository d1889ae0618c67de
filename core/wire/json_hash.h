/* json_hash.h - hashes that ignore order. Nodes of different releases compare them, so they must
 * not change. */
#ifndef HEARSAY_WIRE_JSON_HASH_H
#define HEARSAY_WIRE_JSON_HASH_H

#include "base/bytes.h"

#include <stdint.h>

/* Hashes a text so that the order of its words does not matter. Words are separated by whitespace,
 * JSON's punctuation and escapes, and the characters ; | & =. */
uint64_t json_hash_words(struct slice text);

/* Says which part of a value a text holds. A large value may be split into several texts, whose
 * hashes add up to the hash of the whole value. */
enum json_share {
  JSON_SHARE_WHOLE,
  JSON_SHARE_MEMBERS, /* some members of an object; each counts, even if its value is empty */
  /* Any of the value's scalars, each under its keys; or a string with any of the value's words. So
   * the hash ignores which item of an array holds which scalar. */
  JSON_SHARE_ANY,
};

/* Hashes a JSON text. The hash ignores the order of keys, of an array's items and of a string's
 * words. It also ignores empty arrays and objects, and how a number is spelt. A string that
 * contains a JSON array or object is hashed as JSON too. The objects of an array count as one
 * object if they have no key in common.
 *
 * Returns NULL, or an error message. O(length). */
const char *json_hash(struct slice text, enum json_share share, uint64_t *out);

#endif
