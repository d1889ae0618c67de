/* failing_calls.h - makes system calls fail, or transfer less than asked:
 *
 *   for (long n = 0;; n++) {
 *     failing_calls_set(CALL_READ, n, EINTR);
 *     .. unit under test ..
 *     if (failing_calls_off() == 0)
 *       break;
 *     .. check that nothing is lost ..
 *   }
 *
 * FAILING_CALLS in the Makefile tells the linker which calls to wrap. Calls from shared libraries
 * are not counted, those of the test itself are. For one thread at a time. Where the linker cannot
 * wrap calls, a test that asks for a failure is skipped. */
#ifndef HEARSAY_TESTS_FAILING_CALLS_H
#define HEARSAY_TESTS_FAILING_CALLS_H

#include <stdatomic.h>
#include <stddef.h>

enum failing_call {
  CALL_READ,
  CALL_WRITE,
  CALL_POLL,
  CALL_PIPE,
  CALL_FORK,
  CALL_FCNTL,
  CALL_WAIT, /* waitpid */
  CALL_TRUNCATE,
  CALL_SYNC, /* fsync */
  CALL_RENAME,
  CALL_COUNT
};

/* The n-th call of this kind from now (0: the next one) fails with this errno, once. */
void failing_calls_set(enum failing_call call, long n, int error);

/* The n-th call and all after it fail. */
void failing_calls_set_all(enum failing_call call, long n, int error);

/* Each read and write transfers at most this many bytes. */
void failing_calls_shorten(size_t bytes);

/* Ends all faults. Returns how many calls failed or transferred less. */
long failing_calls_off(void);

/* Calls of fsync: how many have begun, and how many run now. Call unit_need_wrapped_calls first. */
extern struct syncs {
  atomic_int begun, running;
  atomic_int delay_us; /* each takes that much longer; less than a second */
} syncs;

#endif
