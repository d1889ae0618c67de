#include "sim/supervisor/scheduler/futex_queue.h"

#include "base/hash.h"
#include "sim/supervisor/tracee/tracee.h"

#include <sys/syscall.h>
#include <unistd.h>

/* --- shared memory ------------------------------------------------------ */

struct search {
  long address;
  uint64_t key;
};

static int find_key(const struct mapping *m, void *ctx)
{
  struct search *s = ctx;
  if (s->address < m->start || s->address >= m->end)
    return 0;
  const uint64_t place[3] = {m->device, m->inode, m->offset + (uint64_t)(s->address - m->start)};
  s->key = m->is_shared ? hash_bytes(place, sizeof place, 0) | 1 : 0;
  return 1;
}

/* Returns the key of a futex. Reading the mappings is slow, so the key is looked up only when it is
 * needed, and then cached. */
static uint64_t key_of(const struct process *p, struct futex_wait *f)
{
  if (!f->has_key) {
    struct search s = {f->address, 0};
    (void)tracee_visit_mappings(p, find_key, &s);
    f->key = s.key;
    f->has_key = true;
  }
  return f->key;
}

static int waits_at(struct thread *t, const struct process *p, struct futex_wait *f)
{
  if (t->futex.address == 0 || !(t->futex.bits & f->bits))
    return 0;
  if (t->process == p && t->futex.address == f->address)
    return 1;
  return f->is_shared && t->futex.is_shared && key_of(t->process, &t->futex) != 0 &&
         t->futex.key == key_of(p, f);
}

/* --- queues ------------------------------------------------------------- */

void futex_join(struct thread *t, long address, uint32_t bits, bool is_shared)
{
  static uint64_t tickets;
  t->futex = (struct futex_wait){address, bits, tickets++, is_shared, false, 0};
}

void futex_release(struct thread *t)
{
  t->futex.address = 0;
  t->is_parked = false;
}

static struct thread *first_at(const struct process *p, struct futex_wait *f)
{
  struct thread *first = nullptr;
  for (int i = 0; i < node.thread_count; i++) {
    struct thread *t = node.threads[i];
    if ((first == nullptr || t->futex.ticket < first->futex.ticket) && waits_at(t, p, f))
      first = t;
  }
  return first;
}

struct thread *futex_first(const struct process *p, long address, uint32_t bits, bool is_shared)
{
  return first_at(p,
                  &(struct futex_wait){.address = address, .bits = bits, .is_shared = is_shared});
}

long futex_wake(const struct process *p, long address, long max, uint32_t bits, bool is_shared)
{
  struct futex_wait f = {.address = address, .bits = bits, .is_shared = is_shared};
  long count = 0;
  for (struct thread *t; count < max && (t = first_at(p, &f)) != nullptr; count++)
    futex_release(t);
  return count;
}

/* --- futexes with an owner ---------------------------------------------- */

int futex_hand_over(const struct thread *t, long address, uint32_t flags, bool is_shared)
{
  struct thread *next = futex_first(t->process, address, FUTEX_BITSET_MATCH_ANY, is_shared);
  const uint32_t value = flags | (next != nullptr ? (uint32_t)next->id | FUTEX_WAITERS : 0);
  if (next != nullptr)
    futex_release(next);
  return tracee_poke(t, address, &value, sizeof value);
}

/* The lowest bit of an entry says that its futex has priority inheritance. */
static void abandon(const struct thread *t, long entry, long offset)
{
  const long address = (entry & ~1L) + offset;
  uint32_t value;
  if (tracee_peek(t, address, &value, sizeof value) != 0 ||
      (value & FUTEX_TID_MASK) != (uint32_t)t->id)
    return;
  if (entry & 1) {
    (void)futex_hand_over(t, address, FUTEX_OWNER_DIED, true);
    return;
  }
  value = (value & FUTEX_WAITERS) | FUTEX_OWNER_DIED;
  (void)tracee_poke(t, address, &value, sizeof value);
  (void)futex_wake(t->process, address, 1, FUTEX_BITSET_MATCH_ANY, true);
}

void futex_abandon(const struct thread *t)
{
  struct {
    long first, offset, pending;
  } list = {}; /* the kernel's struct robust_list_head */
  long head = 0;
  size_t size;
  if (syscall(SYS_get_robust_list, t->tid, &head, &size) != 0 || head == 0 ||
      tracee_peek(t, head, &list, sizeof list) != 0)
    return;
  long entry = list.first;
  for (int count = 0; entry != head && count < ROBUST_LIST_LIMIT; count++) {
    abandon(t, entry, list.offset);
    if (tracee_peek(t, entry & ~1L, &entry, sizeof entry) != 0)
      return;
  }
  if (list.pending != 0)
    abandon(t, list.pending, list.offset);
}
