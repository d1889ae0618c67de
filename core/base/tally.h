/* tally.h - counters with names, listed in the order in which the names were first seen. */
#ifndef HEARSAY_BASE_TALLY_H
#define HEARSAY_BASE_TALLY_H

#include "base/bytes.h"
#include "base/map.h"

struct tally_row {
  struct tally_row *next;
  uint64_t count;
  int number;
  size_t length;
  char name[]; /* ends with a zero byte */
};

/* A zero-initialised tally is empty. */
struct tally {
  struct tally_row *first, *last;
  struct map rows;    /* by the hash of name and number */
  bool is_incomplete; /* a count was lost for lack of memory */
};

/* Adds to the count of a name and a number, such as a file and a line. O(length of the name). */
void tally_add(struct tally *t, struct slice name, int number, uint64_t count);

/* Frees all rows, and leaves the tally empty and usable. */
void tally_free(struct tally *t);

#endif
