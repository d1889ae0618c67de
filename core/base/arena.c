/* Small blocks are rounded up to a multiple of 16 bytes, others to a power of two. Each size has a
 * free list. New blocks are cut from the end of the used space. */
#include "base/arena.h"

#include <stdatomic.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define IS_OFF 1
#elif defined(__has_feature)
#if __has_feature(address_sanitizer) || __has_feature(thread_sanitizer)
#define IS_OFF 1
#endif
#endif
#ifndef IS_OFF
#define IS_OFF (SIZE_MAX <= UINT32_MAX)
#endif

#define ALIGNMENT ((uint64_t)1 << 32)
#define MOST_BYTES ((uint64_t)16 << 30) /* the limit assumed for an arena that has none */

enum {
  ROOM = 4, /* reserve this many times the limit, since rounding wastes space */
  COLORS = 64,
  COLOR_BYTES = 4096 + 64,  /* shifts blocks by a page and a cache line */
  RETURNED_BYTES = 1 << 20, /* a free block of this size returns its pages to the system, except */
  KEPT_BYTES = 64 << 10     /* the first ones */
};

struct arena_block {
  struct arena_block *next;
};

static atomic_int was_refused;

int arena_was_refused(void)
{
  return was_refused;
}

/* Reserves address space from a multiple of ALIGNMENT on. */
static char *reserve(size_t bytes)
{
  char *p = IS_OFF ? MAP_FAILED
                   : mmap(NULL, bytes + ALIGNMENT, PROT_READ | PROT_WRITE,
                          MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (p == MAP_FAILED) {
    was_refused = !IS_OFF;
    return NULL;
  }
  size_t before = (size_t)(-(uint64_t)(uintptr_t)p % ALIGNMENT);
  if (before > 0)
    (void)munmap(p, before);
  (void)munmap(p + before + bytes, (size_t)(ALIGNMENT - before));
  return p + before;
}

void arena_init(struct arena *a, size_t most_bytes, unsigned color)
{
  const uint64_t most = most_bytes; /* a size may have only 32 bits */
  *a = (struct arena){.most_bytes = most_bytes};
  a->reserved = ROOM * (size_t)(most < MOST_BYTES ? most : MOST_BYTES);
  a->reserved = (size_t)((a->reserved + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT);
  a->base = reserve(a->reserved);
  a->cut = (size_t)(color % COLORS + 1) * COLOR_BYTES;
}

void arena_free(struct arena *a)
{
  if (a->base != NULL)
    (void)munmap(a->base, a->reserved);
}

/* Returns the free list for a size, and rounds the size up to that of the list's blocks. */
static inline size_t list_of(size_t *bytes)
{
  if (*bytes <= ARENA_SMALL_BYTES) {
    *bytes = (*bytes + ARENA_STEP_BYTES - 1) / ARENA_STEP_BYTES * ARENA_STEP_BYTES;
    return *bytes / ARENA_STEP_BYTES;
  }
  const size_t bits = (size_t)(64 - __builtin_clzll(*bytes - 1));
  *bytes = (size_t)1 << bits;
  return ARENA_SMALL_BYTES / ARENA_STEP_BYTES + bits;
}

static inline void *take(struct arena *a, size_t bytes)
{
  size_t list = list_of(&bytes);
  struct arena_block *block = a->free[list];
  if (block != NULL) {
    a->free[list] = block->next;
    __builtin_prefetch(block->next); /* in a large heap it is rarely in the cache */
    return block;
  }
  if (bytes > a->reserved - a->cut)
    return NULL;
  a->cut += bytes;
  return a->base + a->cut - bytes;
}

static inline void give(struct arena *a, struct arena_block *block, size_t bytes)
{
  size_t list = list_of(&bytes);
  block->next = a->free[list];
  a->free[list] = block;
  if (bytes >= RETURNED_BYTES)
    (void)madvise((char *)a->base + ((char *)block - a->base + KEPT_BYTES) / 4096 * 4096,
                  bytes - KEPT_BYTES, MADV_DONTNEED);
}

/* The general case of arena_allocate. */
__attribute__((noinline)) static void *resize(struct arena *a, void *block, size_t from, size_t to)
{
  size_t old_size = from, new_size = to;
  void *moved = NULL;
  if (to > from && a->used_bytes + to - from > a->most_bytes) {
    a->was_refused = 1;
    return NULL;
  }
  if (a->base == NULL && to == 0) {
    free(block);
  } else if (a->base == NULL) {
    moved = realloc(block, to);
  } else if (to == 0) {
    give(a, block, from);
  } else if (list_of(&old_size) == list_of(&new_size)) {
    moved = block;
  } else if ((moved = take(a, to)) != NULL && block != NULL) {
    memcpy(moved, block, from < to ? from : to);
    give(a, block, from);
  }
  if (moved != NULL || to == 0)
    a->used_bytes += to - from;
  else
    a->was_refused = 0;
  return moved;
}

/* Nearly all calls reuse or free a small block, so those two cases come first. */
void *arena_allocate(void *arena, void *block, size_t old_bytes, size_t new_bytes)
{
  struct arena *a = arena;
  size_t size = new_bytes;
  if (block == NULL) {
    if (size == 0)
      return NULL;
    if (size > ARENA_SMALL_BYTES || a->used_bytes + size > a->most_bytes ||
        a->free[list_of(&size)] == NULL)
      return resize(a, NULL, 0, new_bytes);
    a->used_bytes += new_bytes;
    return take(a, new_bytes);
  }
  if (new_bytes > 0 || old_bytes > ARENA_SMALL_BYTES || a->base == NULL)
    return resize(a, block, old_bytes, new_bytes);
  a->used_bytes -= old_bytes;
  give(a, block, old_bytes);
  return NULL;
}

size_t arena_offset(const struct arena *a, const void *address)
{
  uintptr_t offset = (uintptr_t)address - (uintptr_t)a->base;
  return a->base != NULL && offset < a->reserved ? offset : 0;
}
