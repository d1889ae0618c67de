/* figures.h - what a node keeps count of, so that it can describe itself (describe.h). None of it
 * is in the memory of Lua, and no script can see it. */
#ifndef HEARSAY_NODE_INSPECT_FIGURES_H
#define HEARSAY_NODE_INSPECT_FIGURES_H

#include "base/bytes.h"

/* Names come from messages and scripts. Longer ones are cut, and later ones share one figure. */
enum { FIGURE_NAME_BYTES = 100, FIGURES_MAX = 64 };

/* Of a type of message, or of a measure. */
struct figure {
  struct figure *next;
  uint64_t count;
  uint64_t errors;  /* messages that were refused, or whose handler ended with an error */
  double last, max; /* values of the measure */
  size_t length;
  char name[]; /* ends with a zero byte */
};

/* All zeroes is empty. */
struct figures {
  struct figure *first; /* the latest one that was found */
  size_t count;
};

struct figure *figures_search(struct figures *f, struct slice name);

/* Returns the figure of a name, and makes it if it is new; NULL on out of memory. It is valid until
 * figures_free. O(1) for the same name again, else O(FIGURES_MAX). */
ALWAYS_INLINE struct figure *figures_find(struct figures *f, struct slice name)
{
  struct figure *first = f->first;
  if (first != NULL && slice_equal(name, (struct slice){first->name, first->length}))
    return first;
  return figures_search(f, name);
}

/* Adds a value to a measure. On out of memory it is not counted. */
void figures_measure(struct figures *f, struct slice name, double value);

void figures_free(struct figures *f);

/* The size of a set or of logs. */
struct collection_size {
  const char *kind;  /* "set" or "log" */
  struct slice file; /* its name; empty if it is in memory only */
  uint64_t items, memory_bytes, file_bytes;
};

/* A value of a set, or the state of a key of logs. */
struct collection_item {
  uint64_t number; /* of the value, from 1 */
  struct slice key, text;
};

typedef void collection_visitor(void *ctx, struct collection_item item);

/* A member of each set and each log. All zeroes is in no list. */
struct collection {
  struct collection *next, **link;
  struct collection_size (*size)(const struct collection *self);
  /* Visits a set's newest values, or all keys of logs that have few. Reads no file. */
  void (*sample)(const struct collection *self, collection_visitor *visit, void *ctx);
};

/* Puts a collection at the front of a list. It must be removed before it is freed. */
void collection_add(struct collection **list, struct collection *c);

/* Does nothing if it is in no list. */
void collection_remove(struct collection *c);

#endif
