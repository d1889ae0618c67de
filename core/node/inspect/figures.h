/* figures.h - the statistics that a node keeps for its description (describe.h). They are stored
 * outside Lua's memory, and scripts cannot see them. */
#ifndef HEARSAY_NODE_INSPECT_FIGURES_H
#define HEARSAY_NODE_INSPECT_FIGURES_H

#include "base/bytes.h"

/* Names come from messages and scripts, so we limit them. A longer name is truncated. Once there
 * are FIGURES_MAX names, all further names share the figure "(others)". */
enum { FIGURE_NAME_BYTES = 100, FIGURES_MAX = 64 };

/* The statistics of one message type, or of one measure. */
struct figure {
  struct figure *next;
  uint64_t count;
  uint64_t errors;  /* messages that were refused, or whose handler ended with an error */
  double last, max; /* the measure's latest and highest value */
  size_t length;
  char name[]; /* ends with a zero byte */
};

/* A list of figures. A zero-initialised list is empty. */
struct figures {
  struct figure *first; /* the most recently used figure */
  size_t count;
};

struct figure *figures_search(struct figures *f, struct slice name);

/* Returns the figure with this name, and creates the figure if the name is new. Returns NULL on out
 * of memory. The figure is valid until figures_free. The call takes O(1) if the name is the same as
 * in the previous call, and otherwise O(FIGURES_MAX). */
ALWAYS_INLINE struct figure *figures_find(struct figures *f, struct slice name)
{
  struct figure *first = f->first;
  if (first != nullptr && slice_equal(name, (struct slice){first->name, first->length}))
    return first;
  return figures_search(f, name);
}

/* Adds a value to a measure. On out of memory it is not counted. */
void figures_measure(struct figures *f, struct slice name, double value);

void figures_free(struct figures *f);

/* The size of a collection, which is a seen-set or a log object. */
struct collection_size {
  const char *kind;  /* "set" or "log" */
  struct slice file; /* the file's name; empty if the collection is only in memory */
  uint64_t items, memory_bytes, file_bytes;
};

/* One value of a set, or the state of one key of a log object. */
struct collection_item {
  uint64_t number; /* the value's position, from 1 */
  struct slice key, text;
};

typedef void collection_visitor(void *ctx, struct collection_item item);

/* Each set and each log object embeds this struct, so that the node can list them. A
 * zero-initialised collection is in no list. */
struct collection {
  struct collection *next, **link;
  struct collection_size (*size)(const struct collection *self);
  /* Calls `visit` for a set's newest values, or for all keys of a log object that has only a few
   * keys. It reads no file. */
  void (*sample)(const struct collection *self, collection_visitor *visit, void *ctx);
};

/* Puts a collection at the front of a list. It must be removed before it is freed. */
void collection_add(struct collection **list, struct collection *c);

/* Removes a collection from its list. Does nothing if it is in no list. */
void collection_remove(struct collection *c);

#endif
