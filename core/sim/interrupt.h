/* interrupt.h - lets the program end in good order after ^C or SIGTERM. */
#ifndef HEARSAY_SIM_INTERRUPT_H
#define HEARSAY_SIM_INTERRUPT_H

#include <stdint.h>

/* Catches SIGINT and SIGTERM. A second signal, at least 0.2 s later, ends the process. It also
 * ends, with status 2, if it goes on computing for 1.5 s after the first. */
void interrupt_watch(void);

/* Takes back a ^C, for a prompt. Returns 0; or -1 if SIGTERM has come, which stays. */
[[nodiscard]] int interrupt_forget(void);

/* Interrupts this thread from a time of CLOCK_MONOTONIC on. 0 takes that back. */
void interrupt_at(int64_t deadline_us);

/* Interrupts this thread while a flag is set, which another thread may do. NULL takes that back. */
void interrupt_while(const _Atomic int *flag);

/* Interrupts this thread once a condition holds, which it tests ten times a second. NULL takes that
 * back. */
void interrupt_when(bool (*holds)(void));

/* Whether one of these signals has come, or this thread is interrupted. */
int interrupt_came(void);

#endif
