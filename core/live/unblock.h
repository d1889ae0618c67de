/*
 * unblock.h - sets a deadline for the calls of libnats that have no time-out of their own.
 *
 * With TLS, the library can block for ever, even under an event loop: in a handshake, while it
 * waits for the rest of a record, and while it waits for room in the socket. We interrupt these
 * calls with a signal.
 */
#ifndef HEARSAY_LIVE_UNBLOCK_H
#define HEARSAY_LIVE_UNBLOCK_H

#include <stdint.h>

/* Starts the thread that enforces deadlines for the calling thread, unless it is already running.
 * Returns 0 or an errno. */
int unblock_start(void);

/* Sets a deadline on CLOCK_MONOTONIC. After it, the watched thread's blocking system calls fail
 * with EINTR. On Linux, the deadline is extended while the peer of the socket `fd` keeps accepting
 * bytes. Pass -1 if there is no socket. */
void unblock_at(int64_t deadline_us, int fd);

void unblock_never(void);

#endif
