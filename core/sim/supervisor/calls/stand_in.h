/* stand_in.h - an eventfd that the program gets in place of a timerfd or a signalfd. The supervisor
 * decides when it is readable. */
#ifndef HEARSAY_SIM_SUPERVISOR_CALLS_STAND_IN_H
#define HEARSAY_SIM_SUPERVISOR_CALLS_STAND_IN_H

#include "sim/supervisor/tracee/node.h"

struct stand_in {
  int copy;                      /* our copy of the descriptor */
  const struct process *process; /* the process in which we last found it, as `fd` */
  int fd;
};

/* Creates a stand-in in place of the thread's call. `flags` may have O_CLOEXEC and O_NONBLOCK.
 * Returns the program's descriptor, or -errno. */
long stand_in_open(struct stand_in *s, struct thread *t, long flags);

void stand_in_close(const struct stand_in *s);

/* Returns whether a descriptor of a process is this stand-in, or a duplicate of it. */
bool stand_in_is(const struct stand_in *s, const struct process *p, int fd);

/* Returns whether all processes have closed the stand-in. Closing a descriptor causes no stop, so
 * we ask the kernel. */
bool stand_in_is_closed(struct stand_in *s);

/* Adds to the count that a read returns. */
void stand_in_add(const struct stand_in *s, int64_t count);

bool stand_in_is_ready(const struct stand_in *s);
void stand_in_clear(const struct stand_in *s);

#endif
