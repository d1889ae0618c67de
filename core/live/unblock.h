/* unblock.h - a deadline for calls of libnats that have none.
 *
 * With TLS, the library waits without a limit in a handshake, for the rest of a record, and for
 * room in the socket, even under an event loop. A signal makes each of these fail. */
#ifndef HEARSAY_LIVE_UNBLOCK_H
#define HEARSAY_LIVE_UNBLOCK_H

#include <stdint.h>

/* Starts to watch the calling thread, unless that was done before. Returns 0 or an errno. */
int unblock_start(void);

/* From this time of CLOCK_MONOTONIC on, the thread's blocking system calls fail with EINTR. On Linux
 * that is put off while the peer of the socket `fd` keeps taking bytes. -1: no socket. */
void unblock_at(int64_t deadline_us, int fd);

void unblock_never(void);

#endif
