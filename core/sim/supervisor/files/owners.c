#include "sim/supervisor/files/owners.h"

#include "sim/supervisor/tracee/notes.h"

#include <errno.h>

int owners_set(const struct descriptor *d, struct f_owner_ex owner)
{
  const struct thread *t = node_thread(owner.pid);
  if (d->copy < 0)
    return -EBADF;
  if (owner.pid != 0 && owner.type == F_OWNER_PGRP)
    return notes_refuse(EINVAL, "called fcntl for F_SETOWN with a process group");
  if (owner.pid != 0 && t == nullptr)
    return -ESRCH;
  if (t != nullptr) {
    owner.pid = t->tid;
    t->process->owns_descriptors = 1;
  }
  return fcntl(d->copy, F_SETOWN_EX, &owner) == 0 ? 0 : -errno;
}

int owners_get(const struct descriptor *d, struct f_owner_ex *owner)
{
  if (fcntl(d->copy, F_GETOWN_EX, owner) != 0)
    return -errno;
  owner->pid = node_id_of_thread(owner->pid);
  return 0;
}
