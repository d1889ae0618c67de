/* arena.h - the memory of one Lua state, with a limit and with repeatable addresses.
 *
 * Lua hashes tables and functions by the low 32 bits of their addresses. An arena begins at a
 * multiple of 4 GiB, so the same sequence of allocations always gets the same low bits.
 *
 * An arena reserves all its address space at once, and uses memory only for the pages that it
 * touches. It belongs to one thread at a time. */
#ifndef HEARSAY_BASE_ARENA_H
#define HEARSAY_BASE_ARENA_H

#include <stddef.h>

enum { ARENA_SMALL_BYTES = 512, ARENA_STEP_BYTES = 16, ARENA_LISTS = 96 };

struct arena {
  size_t used_bytes;
  size_t most_bytes; /* a request that would go beyond this is refused */
  int was_refused;   /* the last failure was at this limit; 0: the system had no memory */

  /* private */
  char *base; /* NULL: the arena uses malloc */
  size_t reserved, cut;
  struct arena_block *free[ARENA_LISTS]; /* by size */
};

/* Makes an empty arena. The color shifts its blocks, so that the arenas of a cluster do not compete
 * for the same cache lines. It falls back to malloc under `ulimit -v` and with sanitizers. */
void arena_init(struct arena *a, size_t most_bytes, unsigned color);

/* Releases the memory. If the arena uses malloc, the caller must free all blocks first. */
void arena_free(struct arena *a);

/* As lua_Alloc: makes a block (`block` is NULL, and `old_bytes` means nothing), resizes it, or
 * frees it (`new_bytes` is 0). Returns NULL when there is no memory, and the old block is
 * unchanged. O(1), plus the copy. */
void *arena_allocate(void *arena, void *block, size_t old_bytes, size_t new_bytes);

/* The distance of an address from the arena's base, or 0 if it is outside. */
size_t arena_offset(const struct arena *a, const void *address);

/* Whether any arena has failed to reserve its address space. Safe from any thread. */
int arena_was_refused(void);

#endif
