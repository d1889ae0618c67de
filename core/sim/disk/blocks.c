#include "sim/disk/blocks.h"

/* No two ranges overlap or touch. */
struct range {
  int64_t first, end;
};

static struct range *ranges_of(const struct blocks *b)
{
  return (struct range *)(void *)b->ranges.data;
}

static size_t count_of(const struct blocks *b)
{
  return b->ranges.length / sizeof(struct range);
}

/* Returns the index of the first range whose `end` is at least `block`. */
static size_t search(const struct blocks *b, int64_t block)
{
  size_t low = 0, high = count_of(b);
  while (low < high) {
    const size_t middle = (low + high) / 2;
    if (ranges_of(b)[middle].end < block)
      low = middle + 1;
    else
      high = middle;
  }
  return low;
}

void blocks_free(struct blocks *b)
{
  bytes_free(&b->ranges);
}

int blocks_set(struct blocks *b, int64_t first, int64_t end, bool is_member)
{
  if (first >= end)
    return 0;
  if (bytes_reserve(&b->ranges, sizeof(struct range)) != 0)
    return -1;
  struct range *all = ranges_of(b), whole = {first, end}, parts[2];
  const size_t count = count_of(b), from = search(b, first);
  size_t to = from, part_count = 0;
  for (; to < count && all[to].first <= end; to++) {
    whole.first = all[to].first < whole.first ? all[to].first : whole.first;
    whole.end = all[to].end > whole.end ? all[to].end : whole.end;
  }
  if (is_member)
    parts[part_count++] = whole;
  if (!is_member && whole.first < first)
    parts[part_count++] = (struct range){whole.first, first};
  if (!is_member && whole.end > end)
    parts[part_count++] = (struct range){end, whole.end};
  memmove(all + from + part_count, all + to, (count - to) * sizeof *all);
  for (size_t i = 0; i < part_count; i++)
    all[from + i] = parts[i];
  b->ranges.length = (count - (to - from) + part_count) * sizeof *all;
  return 0;
}

int64_t blocks_count(const struct blocks *b, int64_t first, int64_t end)
{
  const struct range *all = ranges_of(b);
  int64_t count = 0;
  for (size_t i = search(b, first); first < end && i < count_of(b) && all[i].first < end; i++)
    count += (all[i].end < end ? all[i].end : end) - (all[i].first > first ? all[i].first : first);
  return count;
}

int64_t blocks_find_missing(const struct blocks *b, int64_t first, int64_t skipped)
{
  const struct range *all = ranges_of(b);
  for (size_t i = search(b, first); i < count_of(b) && all[i].first <= first + skipped; i++) {
    skipped -= all[i].first > first ? all[i].first - first : 0;
    first = all[i].end;
  }
  return first + skipped;
}

int64_t blocks_last_below(const struct blocks *b, int64_t end)
{
  const size_t i = search(b, end);
  if (i < count_of(b) && ranges_of(b)[i].first < end)
    return end - 1;
  return i > 0 ? ranges_of(b)[i - 1].end - 1 : -1;
}
