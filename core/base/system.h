/* system.h - system calls that differ between systems. Each has a version for Linux and a portable
 * one for macOS and others. `make POSIX=1` builds the portable versions on Linux. */
#ifndef HEARSAY_BASE_SYSTEM_H
#define HEARSAY_BASE_SYSTEM_H

#include "base/bytes.h"

#include <poll.h>
#include <stdint.h>
#include <time.h>

#ifdef __APPLE__
#define st_ctim st_ctimespec /* in struct stat */
#endif

/* Microseconds of CLOCK_MONOTONIC or CLOCK_REALTIME. */
int64_t system_clock_us(clockid_t clock);

/* poll(2) with a time-out in microseconds; a negative one counts as 0. The portable version may
 * round it up to milliseconds, and reports a hang-up as readiness to read or write. */
int system_poll(struct pollfd *fds, nfds_t count, int64_t timeout_us);

/* Writes as much as the descriptor accepts. Returns 0 if it wrote everything, or else errno. */
int system_write(int fd, struct slice data, size_t *written);

/* fsync(2) that also empties the drive's cache, which on macOS takes F_FULLFSYNC. */
int system_sync(int fd);

/* pipe(2) with flags for each end: O_NONBLOCK, or 0. Both ends are closed on exec. */
int system_pipe(int ends[2], int read_flags, int write_flags);

/* Asks Linux to kill this process when its parent ends. Does nothing on other systems. */
void system_end_with_parent(void);

/* Keeps this thread on the processor that it has, until system_roam. Returns its number; or -1 on
 * other systems than Linux. Threads and processes that start meanwhile inherit the limit. */
[[nodiscard]] int system_stay(void);
void system_roam(void);

/* How many processors this thread may use, at least 1. system_stay does not lower the count. */
int system_processors(void);

/* Sends SIGVTALRM to this thread after each second of its processor time. The portable version
 * counts the time of the whole process, and signals any of its threads. */
void system_start_ticks(void);
void system_stop_ticks(void);

#endif
