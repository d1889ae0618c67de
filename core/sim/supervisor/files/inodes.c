#include "sim/supervisor/files/inodes.h"

#include <stdio.h>
#include <stdlib.h>

enum { FIRST_INODE = 10000 };

static struct map numbers; /* maps real inodes to virtual inodes, which are cast to pointers */
static uintptr_t count;

void inodes_reset(void)
{
  map_free(&numbers);
  count = 0;
}

ino_t inodes_translate(ino_t real)
{
  if (map_get(&numbers, real) == nullptr &&
      map_set(&numbers, real, (void *)(FIRST_INODE + count++)) != 0)
    (void)node_need(nullptr);
  return (uintptr_t)map_get(&numbers, real);
}

void inodes_translate_link(char *target, size_t room)
{
  if (strncmp(target, "socket:[", 8) != 0 && strncmp(target, "pipe:[", 6) != 0)
    return;
  const size_t at = strcspn(target, "[") + 1;
  (void)snprintf(target + at, room - at, "%lu]",
                 inodes_translate(strtoul(target + at, nullptr, 10)));
}
