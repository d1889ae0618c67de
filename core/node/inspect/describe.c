#include "node/inspect/describe.h"

#include "node/inspect/describe_lines.h"

#include <stdlib.h>

enum { MAX_COLLECTIONS = 5, MAX_TYPES = 8, MAX_MEASURES = 16 };

/* --- memory ----------------------------------------------------------------- */

static void say_collection(struct description *d, struct collection_size size)
{
  say(d, "  %s", size.kind);
  if (size.file.length > 0) {
    say(d, " ");
    say_quoted(d, size.file);
  }
  say(d, ": ");
  say_count(d, size.items, "value");
  say(d, ", ");
  say_bytes(d, size.memory_bytes);
  if (size.file.length > 0) {
    say(d, ", and ");
    say_bytes(d, size.file_bytes);
    say(d, " on disk");
  }
  say(d, "\n");
}

static uint64_t weight_of(struct collection_size size)
{
  return size.memory_bytes + size.file_bytes;
}

static void describe_memory(struct description *d)
{
  const struct state_data *state = state_data(d->node->L);
  struct collection_size largest[MAX_COLLECTIONS + 1]; /* the last slot is scratch space */
  uint64_t count = 0, total_bytes = 0;
  for (const struct collection *c = d->node->collections; c != nullptr; c = c->next, count++) {
    const struct collection_size size = c->size(c);
    total_bytes += size.memory_bytes;
    size_t at = count < MAX_COLLECTIONS ? (size_t)count : MAX_COLLECTIONS;
    for (; at > 0 && weight_of(largest[at - 1]) < weight_of(size); at--)
      largest[at] = largest[at - 1];
    largest[at] = size;
  }
  say(d, "memory, with garbage: ");
  say_bytes(d, state->memory.used_bytes);
  say(d, " of Lua, ");
  say_bytes(d, total_bytes);
  say(d, " of sets and logs\n");
  for (size_t i = 0; i < count && i < MAX_COLLECTIONS; i++)
    say_collection(d, largest[i]);
  if (count > MAX_COLLECTIONS) {
    say(d, "  and ");
    say_count(d, count - MAX_COLLECTIONS, "smaller one");
    say(d, "\n");
  }
}

/* --- figures ---------------------------------------------------------------- */

static int by_name(const void *left, const void *right)
{
  return strcmp((*(const struct figure *const *)left)->name,
                (*(const struct figure *const *)right)->name);
}

/* Sorts the message types with the most errors first, and then by how frequent they are. */
static int by_interest(const void *left, const void *right)
{
  const struct figure *a = *(const struct figure *const *)left;
  const struct figure *b = *(const struct figure *const *)right;
  if (a->errors != b->errors)
    return a->errors > b->errors ? -1 : 1;
  if (a->count != b->count)
    return a->count > b->count ? -1 : 1;
  return by_name(left, right);
}

static void say_type(struct description *d, const struct figure *type)
{
  say_count(d, type->count, nullptr);
  if (type->errors > 0) {
    say(d, ", ");
    say_count(d, type->errors, "error");
  }
}

static void say_measure(struct description *d, const struct figure *measure)
{
  say(d, "last %.10g, max %.10g, of ", measure->last, measure->max);
  say_count(d, measure->count, "value");
}

static void say_figures(struct description *d, const struct figures *f, size_t max,
                        int (*order)(const void *, const void *),
                        void (*say_figure)(struct description *, const struct figure *))
{
  const struct figure *all[FIGURES_MAX + 1] = {};
  size_t count = 0;
  for (const struct figure *one = f->first; one != nullptr; one = one->next)
    all[count++] = one;
  qsort(all, count, sizeof(const struct figure *), order);
  for (size_t i = 0; i < count && i < max; i++) {
    say(d, "  ");
    say_quoted(d, (struct slice){all[i]->name, all[i]->length});
    say(d, ": ");
    say_figure(d, all[i]);
    say(d, "\n");
  }
  if (count > max)
    say(d, "  and %zu more\n", count - max);
}

static void say_if_any(struct description *d, const char *heading, uint64_t count)
{
  if (count == 0)
    return;
  say(d, "%s: ", heading);
  say_count(d, count, nullptr);
  say(d, "\n");
}

static void describe_figures(struct description *d)
{
  const struct node *n = d->node;
  uint64_t received = 0;
  for (const struct figure *type = n->received.first; type != nullptr; type = type->next)
    received += type->count;
  say(d, "messages: ");
  say_count(d, n->sent_count, nullptr);
  say(d, " sent, ");
  say_count(d, received, nullptr);
  say(d, " received\n");
  say_figures(d, &n->received, MAX_TYPES, by_interest, say_type);
  say_if_any(d, "lines that were not messages", n->bad_lines);
  say_if_any(d, "errors in timers and spawned tasks", n->other_errors);
  say_if_any(d, "measures", n->measures.count);
  say_figures(d, &n->measures, MAX_MEASURES, by_name, say_measure);
}

int describe(struct node *n, lua_State *running, int64_t now_us, struct bytes *to)
{
  struct description d = {.node = n, .now_us = now_us, .to = to};
  if (running != nullptr)
    describe_running(&d, running);
  describe_waits(&d);
  describe_memory(&d);
  describe_figures(&d);
  return d.result;
}
