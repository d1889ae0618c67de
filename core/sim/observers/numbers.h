/* numbers.h - finds the integers in a message, and the field that holds each of them.
 *
 * A field is a path in the body, such as values[] or entries[].value. All items of a list belong to
 * one field. A list within a list is usually a tuple, so each of its first positions is a separate
 * field. Keys that contain a digit, such as "n1" and "n2", are treated as one key, since they are
 * usually data. A key that is an integer is reported as a number too. */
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
  bool is_reply;        /* the message has an in_reply_to */
  struct bytes found;   /* an array of struct number_found */
  struct bytes scratch; /* private */
};

/* Finds the numbers in a message's body, except msg_id and in_reply_to, and stores them in `n`. A
 * fraction or a huge number is stored as -1. Returns 0, or -1 if the line is not a message or on
 * out of memory. O(length). */
[[nodiscard]] int numbers_scan(struct numbers *n, struct slice line);

/* Returns the hash that numbers_scan stores in `type` for messages of this type. */
uint64_t numbers_type(struct slice type);

/* Returns the type of the message in a line, or an empty slice if the message has no type. It reads
 * the line only as far as the type. The result points into the line or into `scratch`. */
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
