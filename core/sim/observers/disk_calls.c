#include "sim/observers/disk_calls.h"

#include "base/hash.h"

#include <stdlib.h>

void disk_calls_free(struct disk_calls *d)
{
  while (d->first != nullptr) {
    struct disk_tally *t = d->first;
    d->first = t->next;
    free(t);
  }
  d->last = nullptr;
  map_free(&d->by_hash);
}

int disk_calls_add(struct disk_calls *d, enum disk_call call, enum disk_outcome outcome,
                   const char *path, int64_t now_us)
{
  const size_t size = strlen(path) + 1;
  const uint64_t key = hash_bytes(path, size, (uint64_t)call * DISK_OUTCOMES + outcome);
  struct disk_tally *t = map_get(&d->by_hash, key);
  if (t == nullptr) {
    t = malloc(sizeof *t + size);
    if (t == nullptr || map_set(&d->by_hash, key, t) != 0) {
      free(t);
      return -1;
    }
    *t = (struct disk_tally){.call = call, .outcome = outcome};
    memcpy(t->path, path, size);
    *(d->last != nullptr ? &d->last->next : &d->first) = t;
    d->last = t;
  }
  t->count++;
  t->last_us = now_us;
  return 0;
}
