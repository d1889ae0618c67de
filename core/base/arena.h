/* arena.h - the memory of one Lua state, with a limit and with repeatable addresses.
 *
 * Lua hashes tables and functions by the low 32 bits of their addresses. An arena lies in a space
 * that begins at a multiple of 4 GiB, so the same sequence of allocations always gets the same low
 * bits. The nodes of a cluster share one space. A space uses memory only for the pages that are
 * touched, and belongs to one thread at a time. */
#ifndef HEARSAY_BASE_ARENA_H
#define HEARSAY_BASE_ARENA_H

#include <stddef.h>
#include <stdint.h>

enum { ARENA_SMALL_BYTES = 512, ARENA_POOLED_BYTES = 4096, ARENA_STEP_BYTES = 16 };

struct arena_space {
  char *base; /* NULL: its arenas use malloc, as under `ulimit -v` and with sanitizers */
  size_t reserved, cut;
  struct arena_block *free[64]; /* large blocks, by the logarithm of their size */
  struct arena_block **pool;    /* small blocks of pooled arenas, by size; NULL: there are none */
};

/* A request that has failed, or its retry. Lua retries most requests after a full collection. */
struct arena_request {
  size_t old_bytes, new_bytes;
  int is_retry, is_met;
};

struct arena {
  size_t used_bytes;
  size_t most_bytes; /* a request that would go beyond this is refused */
  uint64_t failures; /* requests that got no memory */
  uint64_t unmet;    /* the same, but once for a request and its retry, and not if that succeeds */
  int was_refused;   /* the last failure was at this limit; 0: the system had no memory */

  /* While this is not 0, requests may exceed the limit by so much, and arena_fail_some spares them.
   * The retry of a failed request gets none of it. */
  size_t reserve_bytes;
  void (*on_shortage)(struct arena *a, struct arena_request request); /* may be NULL */

  /* Is called before a request is refused at the limit, and may lower `used_bytes`. May be NULL. */
  void (*reclaim)(struct arena *a);

  /* private */
  struct arena_space *space;
  struct arena_block **lists; /* `free`, or the pool of the space */
  size_t quick_bytes;         /* most_bytes; or 0, so that each request takes the slow path */
  uint32_t fail_one_in;
  uint64_t dice;
  int refuses_retry;
  size_t retry_bytes;  /* of the last request for more, if it has failed and was no retry; else 0 */
  size_t small_bytes;  /* the largest block in these lists */
  size_t malloc_bytes; /* blocks of this size or more come from malloc */
  struct arena_block *free[ARENA_SMALL_BYTES / ARENA_STEP_BYTES + 1]; /* small blocks, by size */
  struct arena_block *slabs;                                          /* a list, newest first */
  size_t slab_left;                                                   /* bytes free in the newest */
  struct arena_space own_space;
};

/* Makes a space whose arenas can hold `most_bytes` together, up to 16 GiB. */
void arena_space_init(struct arena_space *s, uint64_t most_bytes);
void arena_space_free(struct arena_space *s);

/* Makes an empty arena. The space must outlive it. If `space` is NULL, it makes its own. */
void arena_init(struct arena *a, size_t most_bytes, struct arena_space *space);

/* Makes an empty arena share its small blocks with the other pooled arenas of its space. Among
 * thousands of arenas, a block that another has just freed is still in the processor's cache.
 * Does nothing in a space that uses malloc. */
void arena_pool(struct arena *a);

/* Makes an empty arena take blocks above ARENA_POOLED_BYTES from malloc, which neither rounds them
 * up to a power of two nor keeps them by size. Tables and functions are smaller, so their addresses
 * stay repeatable. */
void arena_malloc_large(struct arena *a);

/* For tests of a script: from now on, one request for more memory in `one_in` is refused, and so is
 * the one after it, which is Lua's retry. The seed decides which. 0 ends that. */
void arena_fail_some(struct arena *a, uint32_t one_in, uint64_t seed);

/* Changes the limit of arena_init. */
void arena_limit(struct arena *a, size_t most_bytes);

/* Releases the memory. The caller must free all blocks first. */
void arena_free(struct arena *a);

/* As lua_Alloc: makes a block (`block` is NULL, and `old_bytes` means nothing), resizes it, or
 * frees it (`new_bytes` is 0). Returns NULL when there is no memory, and the old block is
 * unchanged. O(1), plus the copy. */
void *arena_allocate(void *arena, void *block, size_t old_bytes, size_t new_bytes);

/* The distance of an address from the base of the arena's space, or 0 if it is outside. */
size_t arena_offset(const struct arena *a, const void *address);

/* Whether any space has failed to reserve its addresses. Safe from any thread. */
int arena_was_refused(void);

#endif
