#include "sim/network/walls.h"

#include <stdlib.h>

void walls_free(struct walls *w)
{
  while (w->newest != nullptr) {
    struct wall *wall = w->newest;
    w->newest = wall->older;
    free(wall);
  }
}

struct wall *walls_add(struct walls *w, size_t count)
{
  struct wall *wall = calloc(1, sizeof *wall + count);
  if (wall == nullptr)
    return nullptr;
  wall->older = w->newest;
  wall->number = ++w->last_number;
  wall->count = count;
  w->newest = wall;
  return wall;
}

uint64_t walls_remove(struct walls *w, int64_t number)
{
  struct wall **link = &w->newest;
  while (*link != nullptr && (*link)->number != number)
    link = &(*link)->older;
  struct wall *wall = *link;
  if (wall == nullptr)
    return 0;
  const uint64_t blocked = wall->blocked;
  *link = wall->older;
  free(wall);
  return blocked;
}

bool walls_block(struct walls *w, size_t receiver, size_t sender)
{
  bool is_blocked = false;
  for (struct wall *wall = w->newest; wall != nullptr; wall = wall->older)
    if (receiver < wall->count && sender < wall->count &&
        (wall->roles[receiver] & WALL_RECEIVER) != 0 && (wall->roles[sender] & WALL_SENDER) != 0) {
      wall->blocked++;
      is_blocked = true;
    }
  return is_blocked;
}
