#include "sim/observers/measures.h"

#include "base/hash.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#define LARGEST 1e100 /* so that sums and squares stay finite */

void measures_free(struct measures *m)
{
  while (m->oldest != nullptr) {
    struct series *next = m->oldest->next;
    bytes_free(&m->oldest->readings);
    free(m->oldest);
    m->oldest = next;
  }
  map_free(&m->by_name);
}

/* Parses the whole text as a number into *value. Returns whether it is a number that a measure
 * accepts. */
static int read_number(struct slice text, double *value)
{
  char copy[128], *end;
  if (text.length == 0 || text.length >= sizeof copy)
    return 0;
  memcpy(copy, text.data, text.length);
  copy[text.length] = '\0';
  *value = strtod(copy, &end);
  return end == copy + text.length && fabs(*value) <= LARGEST;
}

static uint64_t key_of(struct slice name, int group)
{
  return hash_bytes(name.data, name.length, (uint64_t)(group - MEASURES_ALL));
}

/* Finds or makes a series. Returns NULL on out of memory. */
static struct series *series_of(struct measures *m, struct slice name, int group)
{
  const uint64_t key = key_of(name, group);
  struct series *s = map_get(&m->by_name, key);
  if (s != nullptr)
    return s;
  s = calloc(1, sizeof *s + name.length);
  if (s == nullptr || map_set(&m->by_name, key, s) != 0) {
    free(s);
    return nullptr;
  }
  s->group = group;
  s->min = INFINITY;
  s->max = -INFINITY;
  s->name_length = name.length;
  memcpy(s->name, name.data, name.length);
  rng_init(&s->random, key, "measures");
  *(m->newest == nullptr ? &m->oldest : &m->newest->next) = s;
  m->newest = s;
  m->names += group == MEASURES_ALL;
  return s;
}

/* Adds a reading to a series. Returns 0, or -1 on out of memory. `s` is NULL if its allocation has
 * failed. */
static int record(struct series *s, struct reading r)
{
  if (s == nullptr || (s->count < MEASURES_KEPT && bytes_append(&s->readings, &r, sizeof r) != 0))
    return -1;
  s->count++;
  s->sum += r.value;
  s->min = fmin(s->min, r.value);
  s->max = fmax(s->max, r.value);
  const uint64_t place = s->count > MEASURES_KEPT ? rng_below(&s->random, s->count) : MEASURES_KEPT;
  if (place < MEASURES_KEPT)
    memcpy(s->readings.data + place * sizeof r, &r, sizeof r);
  return 0;
}

/* Returns why a statement cannot be recorded. If it can, returns NULL and sets *value to its
 * number. */
static const char *why_refused(const struct measures *m, const struct statement *s, double *value)
{
  if (s->subject.length == 0 || s->subject.length > MEASURES_NAME_BYTES)
    return "expected a name of 1 to 100 bytes";
  if (!read_number(s->value, value))
    return "expected a finite number, without a unit";
  if (m->names == MEASURES_NAMES &&
      map_get(&m->by_name, key_of(s->subject, MEASURES_ALL)) == nullptr)
    return "a run can have at most 100 metric names";
  return nullptr;
}

static int quoted_length(struct slice s)
{
  return s.length < MEASURES_NAME_BYTES ? (int)s.length : MEASURES_NAME_BYTES;
}

int measures_take(struct measures *m, const struct statement *s, const char *node, int group,
                  int64_t now_us)
{
  struct reading r = {.time_us = now_us, .node = node};
  const char *why = why_refused(m, s, &r.value);
  if (why != nullptr) {
    if (m->refused_count++ == 0) {
      m->refused_node = node;
      error_set(&m->refusal, "%.*s = %.*s: %s", quoted_length(s->subject), s->subject.data,
                quoted_length(s->value), s->value.data, why);
    }
    return 0;
  }
  if (record(series_of(m, s->subject, MEASURES_ALL), r) != 0)
    return -1;
  return group == MEASURES_ALL ? 0 : record(series_of(m, s->subject, group), r);
}
