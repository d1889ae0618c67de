/* proc.h - what a program sees of /proc and /sys.
 *
 * Runtimes read a few of these files. Those that are the same in every run are shown as they are.
 * Those that count memory or time, or have ids, are made up. The rest is hidden. */
#ifndef HEARSAY_SIM_SUPERVISOR_FILES_PROC_H
#define HEARSAY_SIM_SUPERVISOR_FILES_PROC_H

#include "sim/supervisor/tracee/node.h"

#include <limits.h>

/* A path in the folder of a process or thread, such as /proc/self/fd/1. */
struct proc_path {
  const struct thread *owner; /* NULL: the path is not in such a folder */
  const char *rest;           /* such as "/fd/1", or "" */
  bool has_ids;               /* the path has virtual ids, so the kernel cannot follow it */
};

/* Splits a path in /proc into its owner and the rest. In this file, all paths are absolute, and as
 * the thread `t` sees them. */
struct proc_path proc_split(const struct thread *t, const char *path);

/* Returns whether a path is below /proc or /sys, and hidden. */
bool proc_is_hidden(const struct thread *t, const char *path);

/* Refuses an open of a hidden file, and returns -ENOENT. The user gets a warning, either now or
 * only if the program ends because of the refusal. */
int proc_refuse(const struct thread *t, const char *path);

/* Replaces the real ids in a path with those that the program sees. */
void proc_hide_ids(char path[PATH_MAX]);

/* Writes the target of a link that the kernel does not know. Returns its length, or 0 if the path is
 * no such link. */
int proc_read_link(const struct thread *t, const char *path, char to[PATH_MAX]);

/* If `path` is a file that we make up, returns a descriptor of ours with its text. Otherwise
 * returns -1. */
[[nodiscard]] int proc_make_up(const struct thread *t, const char *path);

/* Sets the function that writes the rows of /proc/net/tcp and /proc/net/udp. */
void proc_on_sockets(void (*list)(int fd, int protocol));

#endif
