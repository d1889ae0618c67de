/* descriptors.h - the descriptors that a thread waits for.
 *
 * A thread that waits for descriptors stays at its stop, and we poll copies of them. So there is no
 * table of descriptors here, and pipes, eventfd and epoll are the kernel's own. */
#ifndef HEARSAY_SIM_SUPERVISOR_SCHEDULER_DESCRIPTORS_H
#define HEARSAY_SIM_SUPERVISOR_SCHEDULER_DESCRIPTORS_H

#include "sim/supervisor/tracee/node.h"

#include <sys/stat.h>

/* A descriptor of the thread's call. */
struct descriptor {
  int fd;   /* the program's number */
  int copy; /* our watched copy; -1 if `fd` is not open, and then `file` is all zeros */
  struct stat file;
};

/* Watches a descriptor as descriptors_watch does, and finds out what it is. */
struct descriptor descriptors_find(struct thread *t, int fd, int events);

/* Adds a copy of the thread's descriptor to those that it waits for. Returns the copy, or -1. */
[[nodiscard]] int descriptors_watch(struct thread *t, int fd, int events);

/* Returns the thread's watched copies, in the order in which they were added. */
struct pollfd *descriptors_watched(const struct thread *t);

/* Returns the number of watched descriptors that are ready. */
int descriptors_ready(struct thread *t);

/* Makes a parked thread try its call again whenever another has run. This is for what poll cannot
 * watch, such as a lock. */
void descriptors_await_change(struct thread *t);

/* Makes the threads that called descriptors_await_change try again, even if no other thread has
 * run. */
void descriptors_note_change(void);

/* Sets O_NONBLOCK on a copy, which also affects the program's descriptor. Returns the old flags. */
int descriptors_unblock(int copy);
/* Undoes descriptors_unblock. `flags` is the result of that call. */
void descriptors_restore(int copy, int flags);

/* Closes the copies. */
void descriptors_forget(struct thread *t);

/* Wakes the parked threads that have a ready descriptor, or await a change. */
void descriptors_wake(void);

#endif
