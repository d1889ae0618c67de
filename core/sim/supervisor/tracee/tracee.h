/* tracee.h - the memory and the descriptors of a stopped thread. */
#ifndef HEARSAY_SIM_SUPERVISOR_TRACEE_TRACEE_H
#define HEARSAY_SIM_SUPERVISOR_TRACEE_TRACEE_H

#include "sim/supervisor/tracee/node.h"

enum { TRACEE_FACT_BYTES = 4096 };

/* Returns the size of a page of memory. On arm64 it depends on the kernel. */
long tracee_page_bytes(void);

/* Copies bytes from the program's memory. Returns 0, or -EFAULT. */
int tracee_peek(const struct thread *t, long address, void *to, size_t count);
/* Copies bytes into the program's memory. Returns 0, or -EFAULT. */
int tracee_poke(const struct thread *t, long address, const void *from, size_t count);

/* Reads a string. Returns 0, -EFAULT or -ENAMETOOLONG. */
int tracee_peek_string(const struct thread *t, long address, char *to, size_t room);

/* Fills memory with the node's random bits. Returns `count`, or -EFAULT. */
long tracee_randomize(const struct thread *t, long address, size_t count);

/* Reads the thread's file `name` in /proc. Returns how many bytes it has read. */
size_t tracee_read_fact(const struct thread *t, const char *name, void *to, size_t room);

/* Reads the thread's file `name` in /proc as a string. `to` must have room for TRACEE_FACT_BYTES.
 * Returns `to`. */
char *tracee_fact(const struct thread *t, const char *name, char *to);

/* Returns the number that follows `label` in the text of a /proc file, or 0 if the label is
 * missing. */
uint64_t tracee_number(const char *text, const char *label, int base);

/* A line of /proc/PID/maps. */
struct mapping {
  long start, end;
  bool is_readable, is_writable, is_executable, is_shared;
  uint64_t offset, inode;
  dev_t device;
  const char *path; /* valid only during `visit` */
};

/* Calls `visit` for each mapping of a process, and stops at the first nonzero result. Returns that
 * result, or 0. */
int tracee_visit_mappings(const struct process *p, int (*visit)(const struct mapping *m, void *ctx),
                          void *ctx);

/* Calls `visit` for each descriptor of a process, and stops at the first nonzero result. Returns
 * that result, or 0. */
int tracee_visit_fds(const struct process *p, int (*visit)(int fd, void *ctx), void *ctx);

/* Checks whether two descriptors lead to the same open file. Returns 1 or 0; or -1 if the kernel
 * cannot tell. */
[[nodiscard]] int tracee_is_same_file(pid_t pid, int fd, pid_t other_pid, int other_fd);

/* Returns a pidfd, or -1. */
[[nodiscard]] int tracee_open(pid_t pid);

/* Returns our copy of a descriptor of the process, or -1. */
[[nodiscard]] int tracee_copy_fd(const struct process *p, int fd);

/* Closes all descriptors of the calling process from `first` upwards. */
void tracee_close_from(unsigned first);

#endif
