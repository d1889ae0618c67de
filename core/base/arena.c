/* Small blocks are rounded up to a multiple of 16 bytes, others to a power of two. Each size has a
 * free list. Large blocks are cut from the space. An arena cuts small blocks from slabs of its own,
 * so that the objects of one state lie close together. */
#include "base/arena.h"

#include "base/hash.h"

#include <stdatomic.h>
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
#define MOST_BYTES ((uint64_t)16 << 30) /* the highest limit that a space is sized for */

enum {
  ROOM = 4,            /* reserve this many times the limit, since rounding wastes space */
  FIRST_OFFSET = 4096, /* an offset of 0 means "outside" */
  SLAB_BYTES = 16 << 10,
  PAGE_BYTES = 64 << 10, /* the largest on arm64; a multiple of all other sizes */
  HUGE_PAGE_BYTES = 2 << 20,
  RETURNED_BYTES = 1 << 20, /* a free block of this size returns its pages to the system, except */
  KEPT_BYTES = 64 << 10     /* the first ones */
};

static_assert((ARENA_POOLED_BYTES / ARENA_STEP_BYTES + 1) * sizeof(void *) <= FIRST_OFFSET,
              "the lists of the pool lie before the first block");

struct arena_block {
  struct arena_block *next;
};

static atomic_int was_refused;

int arena_was_refused(void)
{
  return was_refused;
}

void arena_space_init(struct arena_space *s, uint64_t most_bytes)
{
  const uint64_t room = ROOM * (most_bytes < MOST_BYTES ? most_bytes : MOST_BYTES);
  const size_t bytes = (size_t)((room + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT);
  *s = (struct arena_space){.reserved = bytes, .cut = FIRST_OFFSET};
  char *p = IS_OFF ? MAP_FAILED
                   : mmap(nullptr, bytes + ALIGNMENT, PROT_READ | PROT_WRITE,
                          MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0);
  if (p == MAP_FAILED) {
    was_refused = !IS_OFF;
    return;
  }
  const size_t before = (size_t)(-(uint64_t)(uintptr_t)p % ALIGNMENT);
  s->base = p + before;
  (void)munmap(p, before); /* does nothing if `before` is 0 */
  (void)munmap(s->base + bytes, (size_t)(ALIGNMENT - before));
#ifdef MADV_HUGEPAGE /* fewer page faults and TLB misses; a heap below 2 MiB keeps small pages */
  (void)madvise(s->base + HUGE_PAGE_BYTES, bytes - HUGE_PAGE_BYTES, MADV_HUGEPAGE);
#endif
}

void arena_space_free(struct arena_space *s)
{
  if (s->base != nullptr)
    (void)munmap(s->base, s->reserved);
}

/* Rounds a size up to that of its block. */
static inline size_t rounded(const struct arena *a, size_t bytes)
{
  if (bytes <= a->small_bytes)
    return (bytes + ARENA_STEP_BYTES - 1) / ARENA_STEP_BYTES * ARENA_STEP_BYTES;
  return (size_t)1 << (64 - __builtin_clzll(bytes - 1));
}

static inline struct arena_block **list_of(struct arena *a, size_t bytes)
{
  return bytes <= a->small_bytes ? &a->lists[rounded(a, bytes) / ARENA_STEP_BYTES]
                                 : &a->space->free[__builtin_ctzll(rounded(a, bytes))];
}

static inline void *pop(struct arena_block **list)
{
  struct arena_block *block = *list;
  *list = block->next;
  __builtin_prefetch(block->next); /* in a large heap it is rarely in the cache */
  return block;
}

static void *take(struct arena *a, size_t bytes)
{
  struct arena_space *s = a->space;
  bytes = rounded(a, bytes);
  if (*list_of(a, bytes) != nullptr)
    return pop(list_of(a, bytes));
  if (bytes > a->small_bytes || a->lists == s->pool) {
    if (bytes > s->reserved - s->cut)
      return nullptr;
    s->cut += bytes;
    return s->base + s->cut - bytes;
  }
  if (bytes > a->slab_left) {
    struct arena_block *slab = take(a, SLAB_BYTES);
    if (slab == nullptr)
      return nullptr;
    slab->next = a->slabs;
    a->slabs = slab;
    a->slab_left = SLAB_BYTES - ARENA_STEP_BYTES;
  }
  a->slab_left -= bytes;
  return (char *)a->slabs + (SLAB_BYTES - a->slab_left - bytes);
}

static inline void give(struct arena *a, struct arena_block *block, size_t bytes)
{
  block->next = *list_of(a, bytes);
  *list_of(a, bytes) = block;
  if (rounded(a, bytes) >= RETURNED_BYTES)
    (void)madvise((void *)(((uintptr_t)block + KEPT_BYTES) / PAGE_BYTES * PAGE_BYTES),
                  rounded(a, bytes) - KEPT_BYTES, MADV_DONTNEED);
}

void arena_init(struct arena *a, size_t most_bytes, struct arena_space *space)
{
  *a = (struct arena){.most_bytes = most_bytes, .space = space != nullptr ? space : &a->own_space};
  a->lists = a->free;
  a->small_bytes = ARENA_SMALL_BYTES;
  a->quick_bytes = most_bytes;
  if (space == nullptr)
    arena_space_init(a->space, most_bytes);
  a->malloc_bytes = a->space->base == nullptr ? 0 : SIZE_MAX;
}

void arena_malloc_large(struct arena *a)
{
  if (a->space->base != nullptr)
    a->malloc_bytes = ARENA_POOLED_BYTES + 1;
}

void arena_pool(struct arena *a)
{
  struct arena_space *s = a->space;
  if (s->base == nullptr)
    return;
  if (s->pool == nullptr) /* the unused bytes before the first block; they are zeroes */
    s->pool = (struct arena_block **)(void *)s->base;
  a->lists = s->pool;
  a->small_bytes = ARENA_POOLED_BYTES;
}

void arena_free(struct arena *a)
{
  while (a->slabs != nullptr)
    give(a, pop(&a->slabs), SLAB_BYTES);
  arena_space_free(&a->own_space);
}

static void set_quick_bytes(struct arena *a)
{
  a->quick_bytes = a->fail_one_in == 0 && a->retry_bytes == 0 ? a->most_bytes : 0;
}

void arena_limit(struct arena *a, size_t most_bytes)
{
  a->most_bytes = most_bytes;
  set_quick_bytes(a);
}

void arena_fail_some(struct arena *a, uint32_t one_in, uint64_t seed)
{
  a->fail_one_in = one_in;
  set_quick_bytes(a);
  a->dice = seed;
  a->refuses_retry = 0;
}

static int is_chosen_to_fail(struct arena *a)
{
  const int is_retry = a->refuses_retry;
  a->refuses_retry = !is_retry && hash_u64(a->dice++) % a->fail_one_in == 0;
  return is_retry || a->refuses_retry;
}

/* Counts a request for more memory. After a failure, Lua collects its garbage and asks again. */
static void count_request(struct arena *a, size_t from, size_t bytes, int is_met)
{
  const int is_retry = bytes == a->retry_bytes;
  a->retry_bytes = is_met || is_retry ? 0 : bytes;
  set_quick_bytes(a);
  if (is_met && is_retry)
    a->unmet--;
  else if (!is_met && !is_retry)
    a->unmet++;
  if (a->on_shortage != nullptr && (is_retry || !is_met))
    a->on_shortage(a, (struct arena_request){from, bytes, is_retry, is_met});
}

static int must_refuse(struct arena *a, size_t from, size_t to)
{
  if (a->used_bytes + to - from <= a->quick_bytes)
    return 0;
  if (a->used_bytes + to - from > a->most_bytes && a->reclaim != nullptr)
    a->reclaim(a);
  const size_t total = a->used_bytes + to - from;
  if (a->reserve_bytes != 0 && to != a->retry_bytes)
    return total > a->most_bytes + a->reserve_bytes;
  return total > a->most_bytes || (a->fail_one_in != 0 && is_chosen_to_fail(a));
}

static void release(struct arena *a, void *block, size_t bytes)
{
  if (bytes >= a->malloc_bytes)
    free(block);
  else
    give(a, block, bytes);
}

/* The general case of arena_allocate. */
[[gnu::noinline]] static void *resize(struct arena *a, void *block, size_t from, size_t to)
{
  void *moved = nullptr;
  if (to > from && must_refuse(a, from, to)) {
    a->was_refused = 1;
    a->failures++;
    count_request(a, from, to, 0);
    return nullptr;
  }
  if (to == 0) {
    release(a, block, from);
  } else if (to >= a->malloc_bytes && from >= a->malloc_bytes) {
    moved = realloc(block, to);
  } else if (rounded(a, from) == rounded(a, to)) {
    moved = block;
  } else if ((moved = to >= a->malloc_bytes ? malloc(to) : take(a, to)) != nullptr &&
             block != nullptr) {
    memcpy(moved, block, from < to ? from : to);
    release(a, block, from);
  }
  if (moved != nullptr || to == 0) {
    a->used_bytes += to - from;
  } else {
    a->was_refused = 0;
    a->failures++;
  }
  if (to > from && (moved == nullptr || a->retry_bytes != 0)) /* else there is nothing to count */
    count_request(a, from, to, moved != nullptr);
  return moved;
}

/* Nearly all calls reuse or free a small block, so those two cases come first. */
void *arena_allocate(void *arena, void *block, size_t old_bytes, size_t new_bytes)
{
  struct arena *a = arena;
  if (block == nullptr) {
    if (new_bytes == 0)
      return nullptr;
    if (new_bytes > a->small_bytes || a->used_bytes + new_bytes > a->quick_bytes ||
        *list_of(a, new_bytes) == nullptr)
      return resize(a, nullptr, 0, new_bytes);
    a->used_bytes += new_bytes;
    return pop(list_of(a, new_bytes));
  }
  if (new_bytes > 0 || old_bytes > a->small_bytes || a->space->base == nullptr)
    return resize(a, block, old_bytes, new_bytes);
  a->used_bytes -= old_bytes;
  give(a, block, old_bytes);
  return nullptr;
}

size_t arena_offset(const struct arena *a, const void *address)
{
  uintptr_t offset = (uintptr_t)address - (uintptr_t)a->space->base;
  return a->space->base != nullptr && offset < a->space->reserved ? offset : 0;
}
