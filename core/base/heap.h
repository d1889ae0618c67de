/* heap.h - a priority queue of deadlines. Items with the same deadline come out in the order in
 * which they went in. Callers embed the items in their own structs, so nothing here allocates. */
#ifndef HEARSAY_BASE_HEAP_H
#define HEARSAY_BASE_HEAP_H

#include <stdint.h>

/* All zeroes is an item that is in no heap. */
struct heap_item {
  int64_t deadline_us;
  uint64_t sequence;                      /* number of its insertion, from 1; 0: it is in no heap */
  struct heap_item *child, *next, **link; /* private */
};

/* All zeroes is an empty heap. */
struct heap {
  struct heap_item *first; /* has the earliest deadline; NULL: the heap is empty */
  uint64_t sequence;       /* of the latest insertion */
};

/* Inserts an item that is in no heap. O(1). */
void heap_insert(struct heap *h, struct heap_item *item, int64_t deadline_us);

/* Removes an item. Does nothing if it is in no heap. Amortised O(log n). */
void heap_remove(struct heap *h, struct heap_item *item);

/* Removes and returns the first item of a heap that is not empty. */
struct heap_item *heap_pop(struct heap *h);

#endif
