#include "node/inspect/describe_lines.h"

#include "base/hash.h"
#include "node/inspect/quote.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

enum { COLUMNS = 80 };

void say(struct description *d, const char *format, ...)
{
  char text[256];
  va_list args;
  va_start(args, format);
  (void)vsnprintf(text, sizeof text, format, args);
  va_end(args);
  d->result |= bytes_append_slice(d->to, slice_of(text));
}

void say_count(struct description *d, uint64_t count, const char *noun)
{
  uint64_t unit = 1;
  while (count / unit >= 1000)
    unit *= 1000;
  say(d, "%d", (int)(count / unit));
  for (unit /= 1000; unit > 0; unit /= 1000)
    say(d, ",%03d", (int)(count / unit % 1000));
  if (noun != nullptr)
    say(d, " %s%s", noun, count == 1 ? "" : "s");
}

void say_bytes(struct description *d, uint64_t bytes)
{
  if (bytes < 1000) {
    say_count(d, bytes, "byte");
    return;
  }
  const uint64_t unit = bytes < 1000000 ? 1000 : 1000000;
  say_count(d, bytes / unit, nullptr);
  say(d, ".%d %s", (int)(bytes % unit * 10 / unit), unit == 1000 ? "kB" : "MB");
}

void say_seconds(struct description *d, int64_t us)
{
  say(d, "%.3f s", us > 0 ? (double)us / 1e6 : 0);
}

void say_quoted(struct description *d, struct slice text)
{
  d->result |= quote_text(text, d->to);
}

void say_end_of_line(struct description *d)
{
  size_t start = d->to->length;
  while (start > 0 && d->to->data[start - 1] != '\n')
    start--;
  size_t characters = 0, cut = start;
  for (size_t at = start; at < d->to->length; at++) {
    const bool is_continuation = ((unsigned char)d->to->data[at] & 0xc0) == 0x80;
    if (!is_continuation && ++characters == COLUMNS - 1)
      cut = at;
  }
  if (characters > COLUMNS) {
    d->to->length = cut;
    say(d, "..");
  }
  say(d, "\n");
}

/* --- groups --------------------------------------------------------------- */

static struct group *find_group(struct groups *g, struct slice text)
{
  const uint64_t hash = hash_bytes(text.data, text.length, 0);
  struct group *group = map_get(&g->by_hash, hash);
  if (group != nullptr)
    return group;
  group = malloc(sizeof *group + text.length);
  if (group == nullptr || map_set(&g->by_hash, hash, group) != 0) {
    free(group);
    return nullptr;
  }
  *group = (struct group){.next = g->first, .time_us = INT64_MAX, .length = text.length};
  memcpy(group->text, text.data, text.length);
  g->first = group;
  return group;
}

void groups_add(struct groups *g, struct description *d, size_t start, int64_t time_us,
                const void *member)
{
  if (d->result != 0)
    return;
  struct group *group = find_group(g, (struct slice){d->to->data + start, d->to->length - start});
  d->to->length = start;
  if (group == nullptr) {
    d->result = -1;
    return;
  }
  g->members++;
  group->count++;
  if (time_us < group->time_us) {
    group->time_us = time_us;
    group->example = member;
  }
}

/* Ties are broken by the text, since the order of the list depends on addresses. */
static bool is_before(const struct group *a, const struct group *b)
{
  const struct slice a_text = {a->text, a->length}, b_text = {b->text, b->length};
  return a->time_us != b->time_us ? a->time_us < b->time_us : slice_compare(&a_text, &b_text) < 0;
}

static struct group *take_earliest(struct groups *g)
{
  struct group **earliest = &g->first;
  for (struct group **link = &g->first; *link != nullptr; link = &(*link)->next)
    if (is_before(*link, *earliest))
      earliest = link;
  struct group *group = *earliest;
  *earliest = group->next;
  return group;
}

void groups_say(struct groups *g, struct description *d, int max,
                void (*say_group)(struct description *d, const struct group *group))
{
  for (int i = 0; i < max && g->first != nullptr; i++) {
    struct group *group = take_earliest(g);
    say_group(d, group);
    g->members -= group->count;
    free(group);
  }
  if (g->members > 0) {
    say(d, "  and ");
    say_count(d, g->members, nullptr);
    say(d, " more\n");
  }
  while (g->first != nullptr) {
    struct group *group = g->first;
    g->first = group->next;
    free(group);
  }
  map_free(&g->by_hash);
}
