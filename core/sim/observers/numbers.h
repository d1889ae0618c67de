/* numbers.h - finds the integers in a message, and the field that holds each of them.
 *
 * A field is a path in the body, such as values[] or entries[].value. All items of a list belong to
 * one field, except in a list within a list, which is usually a tuple. All keys that contain a
 * digit count as the same key, since they are usually data, such as node ids. A key that is an
 * integer is reported as a number too. */
#ifndef HEARSAY_SIM_OBSERVERS_NUMBERS_H
#define HEARSAY_SIM_OBSERVERS_NUMBERS_H

#include "base/bytes.h"

#include <stdint.h>

struct number_found {
  int64_t integer;
  uint64_t path; /* a hash; its lowest bit says whether the field can hold several numbers */
};

/* The result of the last scan. A zeroed struct is ready for use. */
struct numbers {
  uint64_t type;        /* a hash of the message's type */
  int is_reply;         /* the message has an in_reply_to */
  struct bytes found;   /* an array of struct number_found */
  struct bytes scratch; /* private */
};

/* Finds the integers in a message's body, except msg_id and in_reply_to, and stores them in `n`.
 * Returns 0, or -1 if the line is not a message or on out of memory. O(length). */
int numbers_scan(struct numbers *n, struct slice line);

/* Returns the hash that numbers_scan stores in `type` for messages of this type. */
uint64_t numbers_type(struct slice type);

/* The type of the message in a line, or an empty text if it has none. It reads the line only as far
 * as the type. The result points into the line or into `scratch`. */
struct slice numbers_type_name(struct slice line, struct bytes *scratch);

static inline size_t numbers_count(const struct numbers *n)
{
  return n->found.length / sizeof(struct number_found);
}

static inline struct number_found numbers_at(const struct numbers *n, size_t i)
{
  struct number_found found;
  memcpy(&found, n->found.data + i * sizeof found, sizeof found);
  return found;
}

void numbers_free(struct numbers *n);

#endif
