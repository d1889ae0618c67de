/* nearest.h - finds the word in a list that is closest to a misspelt one. */
#ifndef HEARSAY_BASE_NEAREST_H
#define HEARSAY_BASE_NEAREST_H

#include "base/bytes.h"

/* The state of a search. The caller passes the candidates one by one. */
struct nearest {
  struct slice word;
  size_t least; /* a better candidate needs fewer edits than this */
};

/* Begins a search. The word must outlive it. */
void nearest_begin(struct nearest *n, struct slice word);

/* Returns whether this candidate is the best match so far. It matches if it begins with the word
 * (of three letters or more), or if editing a third of the word's letters gives the candidate. One
 * edit is always allowed. O(length of the word * length of the candidate). */
int nearest_is(struct nearest *n, struct slice candidate);

#endif
