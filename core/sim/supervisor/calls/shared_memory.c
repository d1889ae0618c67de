/* The shared memory of System V, for a server. Its keys and ids are the node's own.
 *
 * Each segment is backed by a real segment without a key, which we attach and then mark for
 * removal. Linux still lets the program attach it, and frees it with the last process. So no
 * segment outlives the run. */
#include "sim/supervisor/calls/calls.h"

#include "sim/supervisor/tracee/inject.h"
#include "sim/supervisor/tracee/notes.h"
#include "sim/supervisor/tracee/tracee.h"

#include <errno.h>
#include <sys/mman.h>
#include <sys/shm.h>
#include <sys/syscall.h>

enum { MAX_SEGMENTS = 256 };

static struct segment {
  int id; /* the id that the program sees; 0 if this slot is free */
  int real_id, creator;
  key_t key;
  size_t size;
  unsigned mode;
  void *ours; /* where we have attached it */
} segments[MAX_SEGMENTS];
static int last_id;

static void remove_segment(struct segment *s)
{
  (void)shmdt(s->ours);
  *s = (struct segment){};
}

void shared_memory_reset(void)
{
  for (struct segment *s = segments; s < segments + MAX_SEGMENTS; s++)
    if (s->id != 0)
      remove_segment(s);
  last_id = 0;
}

static struct segment *find(int id)
{
  for (struct segment *s = segments; s < segments + MAX_SEGMENTS; s++)
    if (s->id == id)
      return s;
  return nullptr;
}

static long make(const struct thread *t, key_t key, size_t size, int flags)
{
  struct segment *s = find(0);
  const int real_id = s != nullptr ? shmget(IPC_PRIVATE, size, 0600) : -1;
  if (real_id < 0)
    return s != nullptr ? -errno : -ENOSPC;
  void *ours = shmat(real_id, nullptr, SHM_RDONLY);
  (void)shmctl(real_id, IPC_RMID, nullptr);
  if ((intptr_t)ours == -1)
    return -ENOMEM;
  (void)madvise(ours, size, MADV_DONTFORK); /* or a program that we start counts as attached */
  *s =
    (struct segment){++last_id, real_id, t->process->id, key, size, (unsigned)flags & 0777, ours};
  return s->id;
}

static long get(const struct thread *t, key_t key, size_t size, int flags)
{
  for (struct segment *s = segments; key != IPC_PRIVATE && s < segments + MAX_SEGMENTS; s++)
    if (s->id != 0 && s->key == key)
      return flags & IPC_CREAT && flags & IPC_EXCL ? -EEXIST : size > s->size ? -EINVAL : s->id;
  return key == IPC_PRIVATE || flags & IPC_CREAT ? make(t, key, size, flags) : -ENOENT;
}

static long describe(const struct thread *t, const struct segment *s, long at)
{
  struct shmid_ds real, seen = {.shm_segsz = s->size, .shm_cpid = s->creator};
  if (shmctl(s->real_id, IPC_STAT, &real) != 0)
    return -errno;
  seen.shm_nattch = real.shm_nattch - 1;
  seen.shm_perm.uid = seen.shm_perm.cuid = node_user();
  seen.shm_perm.gid = seen.shm_perm.cgid = node_group();
  seen.shm_perm.mode = s->mode;
  return tracee_poke(t, at, &seen, sizeof seen);
}

long call_shared_memory(struct thread *t)
{
  const long *a = t->args;
  if (t->number == SYS_shmget)
    return get(t, (key_t)a[0], (size_t)a[1], (int)a[2]);
  struct segment *s = (int)a[0] > 0 ? find((int)a[0]) : nullptr;
  if (s == nullptr)
    return -EINVAL;
  if (t->number == SYS_shmat)
    return inject_call(t, SYS_shmat, (long[6]){s->real_id, a[1], a[2]});
  if ((int)a[1] == IPC_STAT)
    return describe(t, s, a[2]);
  if ((int)a[1] != IPC_RMID)
    return notes_refuse(EINVAL, "called shmctl for the command %d", (int)a[1]);
  remove_segment(s);
  return 0;
}
